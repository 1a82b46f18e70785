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

// The member dies between the order and a moment after the "on" would have been sent.
void Injector::fencer_dies(Cluster::Machine& m, SeededRandom& random) {
  if (!m.alive() || cluster_.machines().size() < 2) return;
  const Duration after = random.between({}, Milliseconds(random.chance(0.7) ? 150 : 700)),
                 away = random.between(Milliseconds(50), Seconds(20));
  const bool whole_host = random.chance(0.3);
  next_reading_ = [this, after, away, whole_host](const std::string& target, const std::string& by) {
    world_.after(after, [this, target, by, away, whole_host] {
      Cluster::Machine& fencer = cluster_.machine(by);
      if (!fencer.alive()) return;
      world_.trace(fmt::format("FAULT {} dies while it reboots {}", by, target));
      cluster_.disturb();
      whole_host ? cluster_.crash_host(fencer) : cluster_.crash_daemon(fencer);
      cluster_.boot_after(fencer, away + (whole_host ? Seconds(8) : Seconds(0)));
    });
  };
  cluster_.crash_daemon(m);
  cluster_.boot_after(m, Seconds(90));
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
