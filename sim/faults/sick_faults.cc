// Sickness: disks that hang, fail or turn read-only, and an executor that is stuck. Each ends by itself.
#include "sim/faults/faults.h"

namespace systole::sim {

// A reboot does not repair the disk.
void Injector::sicken_disk(Cluster::Machine& m, const DiskFaults& faults) {
  if (m.disk.faults.takes_no_write()) return;
  const auto set = [this, &m](const DiskFaults& next) {
    m.disk.faults = next;
    m.host->files().read_only = next.read_only;
    m.host->writes_hang = next.hangs;
    m.condition_since = world_.now();
    cluster_.disturb();
  };
  set(faults);
  if (faults.hangs) m.host->disk_returns = world_.now() + lasts_;
  world_.after(lasts_, [this, &m, set] {
    world_.trace(fmt::format("FAULT the disk of {} works again", m.name));
    set({});
  });
}

void Injector::disk_hangs(Cluster::Machine& m, SeededRandom&) { sicken_disk(m, {.hangs = true}); }

void Injector::disk_read_only(Cluster::Machine& m, SeededRandom&) {
  sicken_disk(m, {.full = true, .read_only = true});
}

void Injector::disk_dies(Cluster::Machine& m, SeededRandom&) {
  sicken_disk(m, {.full = true, .read_only = true, .unreadable = true});
}

void Injector::executor_sticks(Cluster::Machine& m, SeededRandom&) {
  if (!m.alive() || m.executor_stuck()) return;
  m.helper->set_stuck(true);
  m.condition_since = world_.now();
  world_.after(lasts_, [this, &m, life = m.life] {
    if (!m.alive() || m.life != life) return;
    world_.trace(fmt::format("FAULT the executor of {} works again", m.name));
    m.helper->set_stuck(false);
    m.condition_since = world_.now();
  });
}

}  // namespace systole::sim
