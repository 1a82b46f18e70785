// Faults of power: a host that is switched off, and devices that are slow or misread the power state.
#include "sim/faults/faults.h"

namespace systole::sim {
namespace {

// The default stonith-timeout, less the time that an agent needs to read the state back.
constexpr Duration kSlowestSwitch = Seconds(58);

}  // namespace

void Injector::power_off(Cluster::Machine& m, SeededRandom& random) {
  if (!m.alive()) return;
  for (const char* device : {"fence_sim", "fence_sim2"})
    cluster_.real().cut_power(m.name, device, "somebody");
  world_.after(random.between(Seconds(2), Seconds(40)), [this, &m] {
    for (const char* device : {"fence_sim", "fence_sim2"})
      cluster_.real().give_power(m.name, device, "somebody");
  });
}

void Injector::fencing_slow(Cluster::Machine&, SeededRandom& random) {
  const Duration delay = random.between(Milliseconds(500), random.chance(0.6) ? Seconds(6) : kSlowestSwitch);
  for (const char* device : {"fence_sim", "fence_sim2"}) cluster_.real().devices[device].acts_after = delay;
}

void Injector::status_wrong(Cluster::Machine&, SeededRandom& random) {
  const double often = random.chance(0.5) ? 1 : 0.3;
  for (const char* device : {"fence_sim", "fence_sim2"}) cluster_.real().devices[device].misreads = often;
}

}  // namespace systole::sim
