// What administrators change of the ring while it runs: the cluster's key, and corosync.conf.
#include "base/paths.h"
#include "membership/crypto/seal.h"
#include "sim/faults/faults.h"

namespace systole::sim {

using Machine = Cluster::Machine;

void Injector::rotate_key(Machine& m, SeededRandom&) {
  if (m.alive()) m.node->rotate_key(told<controller::RingChanges::Outcome>(m, "rotate the key"));
}

void Injector::copy_conf(const Machine* forgotten) {
  ++conf_.version;
  for (const auto& other : cluster_.machines()) {
    if (other->host->up() && other.get() != forgotten) (void)other->ring_files->copy_conf(conf_);
  }
}

// As docs/reference/quorum.md has it: the others read the new nodelist, and then the node is started. Asked
// for again until it is done.
void Injector::add_node(Machine& m, SeededRandom& random) {
  if (!workload_.newcomer || !m.alive() || world_.now() < adding_until_) return;
  adding_until_ = world_.now() + Seconds(25);
  conf_.nodes = cluster_.machines().size();
  copy_conf(nullptr);
  const Duration later = random.between({}, Seconds(20));
  m.node->reload_ring([this, &m, later, answer = told<controller::RingChanges::Outcome>(m, "add a node")](
                          const auto& outcome) {
    answer(outcome);
    Machine& newcomer = *cluster_.machines().back();
    if (!outcome || !newcomer.awaited || !newcomer.ring_files->copy_conf(conf_) ||
        !newcomer.ring_files->copy_key(m.ring_files->keys().key))
      return;
    newcomer.awaited = false;
    cluster_.boot_after(newcomer, later);
  });
}

// What the daemons ask for in their logs: who knows an old nodelist reads the new one, and where it cannot
// for want of a quorum it waits for no more nodes, or is restarted.
void Injector::finish_adding() {
  if (!workload_.newcomer || world_.now() < adding_until_) return;
  const auto& all = cluster_.machines();
  const auto behind = [&](const auto& m) {
    return m->alive() && m->ring->status().peers.size() + 1 < all.size();
  };
  for (const auto& m : all) {
    if (!m->member() || !(behind(m) || all.back()->awaited)) continue;
    if (m->quorum.quorate) return add_node(*m, world_.random());
    const bool enough = m->quorum.votes >= m->quorum.threshold;
    if (m->quorum.waiting_for_all && enough && m->ring->cancel_wait_for_all()) return;
  }
  for (const auto& m : all) {
    if (!behind(m) || all.back()->awaited) continue;
    adding_until_ = world_.now() + Seconds(25);
    (void)m->ring_files->copy_conf(conf_);
    m->node->shutdown();
  }
}

// A restored /etc has the file with which the node was first set up, and which lists only itself.
void Injector::start_with_old_file(Machine& m, SeededRandom& random) {
  const std::string record = Paths().state + "/quorum-voters";
  if (!m.member() || !m.quorum.quorate || conf_.nodes < 2 || m.levels != membership::kLevels ||
      !m.host->files().status(record) ||
      !m.ring_files->copy_conf(
          {.token = conf_.token, .version = 1, .nodes = raw(m.id), .skipped = raw(m.id) - 1}))
    return;
  if (random.chance(0.5)) {
    m.node->shutdown();
  } else {
    cluster_.crash_host(m);
    cluster_.boot_after(m, Seconds(8));
  }
  world_.after(random.between(Seconds(20), Seconds(90)), [this, &m] { replace_old_file(m); });
}

// As health advises.
void Injector::replace_old_file(Machine& m) {
  if (m.ring_files->config().nodes.size() == 1 && (!m.host->up() || !m.ring_files->copy_conf(conf_)))
    return (void)world_.after(Seconds(5), [this, &m] { replace_old_file(m); });
  cluster_.disturb();
  world_.trace("an administrator has copied the right corosync.conf to " + m.name);
  if (m.alive() && m.node->config().nodes.size() == 1) m.node->shutdown();
}

// The new file is copied to all hosts that are up, or somebody forgets one. A node that reads an older one
// when it starts runs by other timers than the rest.
void Injector::reload_timers(Machine& m, SeededRandom& random) {
  conf_.token = Milliseconds(100 * (5 + random.below(8)));
  const Machine* forgotten = random.chance(0.2) ? &any(random) : nullptr;
  const bool by_all = random.chance(0.3);  // As automation does.
  copy_conf(forgotten);
  for (const auto& other : cluster_.machines()) {
    if (other->alive() && (by_all || other.get() == &m))
      other->node->reload_ring(told<controller::RingChanges::Outcome>(*other, "reload corosync.conf"));
  }
}

// The files are edited some time before the reload, so a node may start with the new one meanwhile.
void Injector::change_arbitrator(Machine& m, SeededRandom& random) {
  using Device = RingFiles::Device;
  conf_.device = conf_.device == Device::kFirst ? Device::kSecond : Device::kFirst;
  copy_conf(random.chance(0.1) ? &any(random) : nullptr);
  const Duration later = random.chance(0.7) ? Duration{} : random.between({}, Seconds(4));
  Machine* const victim = random.chance(0.4) ? &any(random) : nullptr;
  const Duration into = random.between({}, Milliseconds(100));
  world_.after(later, [this, &m, victim, into] {
    if (!m.alive()) return;
    cluster_.disturb();
    m.node->reload_ring(told<controller::RingChanges::Outcome>(m, "change the arbitrator"));
    if (victim == nullptr) return;
    world_.after(into, [this, victim] {
      if (!victim->alive()) return;
      world_.trace(victim->name + " loses power while the arbitrator is changed");
      cluster_.crash_host(*victim);
      cluster_.boot_after(*victim, Seconds(8));
    });
  });
}

// What health asks for on a node that runs with another arbitrator than the others.
void Injector::finish_arbitrator_change() {
  Machine* const dc = cluster_.dc();
  if (!cluster_.shape().device_changes || world_.now() < changing_until_ || dc == nullptr ||
      dc->view.members.size() < cluster_.machines().size())
    return;
  const auto done = [this](const auto& m) {
    return m->alive() && m->ring->status().device_problem.empty() &&
           (m->device_ring->config().quorum.device.host == kSecondArbitrator) ==
               (conf_.device == RingFiles::Device::kSecond);
  };
  if (std::ranges::all_of(cluster_.machines(), done)) return;
  changing_until_ = world_.now() + Seconds(25);
  copy_conf(nullptr);
  cluster_.disturb();
  dc->node->reload_ring(told<controller::RingChanges::Outcome>(*dc, "complete the change of the arbitrator"));
}

// To whose daemon has said that it could not store the new one. It may have been restarted since, and be out.
void Injector::copy_keys() {
  const Machine* source = nullptr;
  for (const auto& m : cluster_.machines()) {
    if (m->member() && !m->ring_files->lacks_key() &&
        (source == nullptr || m->view.members.size() > source->view.members.size()))
      source = m.get();
  }
  if (source == nullptr) return;
  const Bytes key = source->ring_files->keys().key;
  for (const auto& m : cluster_.machines()) {
    if (!m->ring_files->lacks_key() || !m->ring_files->copy_key(key)) continue;
    world_.trace(fmt::format("an administrator copies the key of {} to {}", source->name, m->name));
    const auto uses = [&](const Machine& each) { return each.ring->status().key.fingerprint; };
    if (m->alive() && uses(*m) != uses(*source)) m->node->shutdown();
  }
}

}  // namespace systole::sim
