// The events of a chapter. Only those are drawn after which the committed configuration must win.
#include <algorithm>

#include "sim/past/other_cluster.h"
#include "sim/past/play.h"
#include "sim/past/twin.h"

namespace systole::sim {

void Play::bring_event() {
  const std::size_t nodes = cluster_.machines().size();
  switch (chapter_.event) {
    case Chapter::Event::kNothing:
    case Chapter::Event::kFounding:
      return;
    case Chapter::Event::kLongHistory:
      return write_history();
    case Chapter::Event::kForeignHost:
      return bring_foreign_hosts(some_nodes(minority()));
    case Chapter::Event::kWipe:
      return wipe(some_nodes(minority()));
    case Chapter::Event::kWipeAllButOne: {
      const Machine* keeper = some_nodes(1)[0];
      std::vector<Machine*> others;
      for (const auto& m : cluster_.machines())
        if (m.get() != keeper) others.push_back(m.get());
      if (random_.chance(0.7)) boots_late_[keeper->name] = random_.between(Seconds(1), Seconds(50));
      return wipe(others);
    }
    case Chapter::Event::kRestore:
      return restore();
    case Chapter::Event::kClone:
      return clone(*some_nodes(1)[0]);
    case Chapter::Event::kTwin: {
      const Machine& original = *cluster_.machines()[random_.below(nodes)];
      const Duration lasts = random_.between(Seconds(1), Seconds(12));
      cluster_.world().trace("PAST a twin of " + original.name + " boots");
      return run_twin(run_.checkers().bench(), original, lasts, random_.next());
    }
    case Chapter::Event::kAddNode:
      return add_node();
    case Chapter::Event::kRemoveNode:
      return remove_node();
    case Chapter::Event::kOlderRelease:
      return run_older_release();
  }
}

std::vector<Cluster::Machine*> Play::some_nodes(std::size_t most) {
  std::vector<Machine*> nodes;
  for (const auto& m : cluster_.machines()) nodes.push_back(m.get());
  for (const std::size_t count = 1 + random_.below(most); nodes.size() > count;)
    nodes.erase(nodes.begin() + static_cast<std::ptrdiff_t>(random_.below(nodes.size())));
  return nodes;
}

// Where nodes elect, the manual asks that a node with a replaced disk can reach the others when it starts.
void Play::change_disk(Machine& m, const StoredState& state, Origin origin, const std::string& what) {
  const bool runs = m.alive();
  if (runs) administrator_.take_down(m, random_.chance(0.6));
  cluster_.world().trace(fmt::format("PAST {} {}", m.name, what));
  state.put_on(cluster_, m);
  judge_->expect(m, origin);
  needs_calm_ |= run_.workload().elects();
  if (!runs) return;
  administrator_.bring_up(m, random_.between(Milliseconds(100), Seconds(15)));
  if (needs_calm_) administrator_.wait_until_settled();
}

// Without a founder, the disks have the workload's document as release 0.3.0 stores it.
void Play::found() {
  const bool has_founder = random_.chance(0.7), each_alone = random_.chance(0.3);
  for (const auto& m : cluster_.machines()) {
    m->disk.records.emplace();
    if (has_founder) m->disk.entries.clear();
    if (!each_alone) continue;
    cluster_.boot(*m);
    administrator_.pause(Seconds(6));
    cluster_.crash_host(*m);
  }
  boot_all();
  if (has_founder) administrator_.load(cluster_.shape().cib);
}

void Play::write_history() {
  Machine* away = random_.chance(0.5) ? some_nodes(1)[0] : nullptr;
  const auto changes = static_cast<unsigned>(520 + random_.below(random_.chance(0.8) ? 40 : 600));
  cluster_.world().trace(fmt::format("PAST {} changes{}", changes, away ? " without " + away->name : ""));
  if (away != nullptr) administrator_.take_down(*away, true);
  administrator_.set_property("note", changes);
  if (away != nullptr) administrator_.bring_up(*away, Seconds(1));
}

// A cluster of the same name and cluster_uuid is a lookalike. If one of its hosts meets a node that has not
// yet been in a majority, that is a tie. So it comes late, and without faults.
void Play::bring_foreign_hosts(const std::vector<Machine*>& hosts) {
  OtherCluster other;
  other.name = random_.chance(0.5) ? heritage_.name : "trial";
  other.uuid = random_.chance(0.4) ? heritage_.uuid : random_.chance(0.5) ? "" : std::string(32, 'f');
  other.nodes = static_cast<unsigned>(hosts.size() + random_.below(3));
  other.restarts = static_cast<unsigned>(random_.below(random_.chance(0.5) ? 2 : 12));
  other.changes = static_cast<unsigned>(random_.below(40));
  other.admin_epoch = random_.chance(0.3) ? 7 : 0;
  other.elects = random_.chance(0.2);
  const bool is_old = random_.chance(0.3);
  const bool has_other_uuid = !is_old && (heritage_.has_identity || chapter_.live) && !other.uuid.empty() &&
                              !heritage_.uuid.empty() && other.uuid != heritage_.uuid;
  // Two nodes at rest cannot be a majority before the foreign one has come.
  if (!chapter_.live && cluster_.machines().size() == 2 && !has_other_uuid) other.name = "trial";
  const bool is_lookalike = other.name == heritage_.name && !has_other_uuid;
  needs_calm_ |= is_lookalike;
  const OtherDisks left = run_other_cluster(random_.next(), other);
  if (!left.violation.empty())
    return run_.checkers().bench().violated("P6 no command", "in the other cluster, " + left.violation);
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    // The files of the ring and the quorum count only on a host that keeps its node id.
    const std::size_t same_id = raw(hosts[i]->id) - 1, from = same_id < other.nodes ? same_id : i;
    if (is_lookalike && !chapter_.live) boots_late_[hosts[i]->name] = Seconds(10);
    change_disk(*hosts[i], is_old ? left.disks[from].without_identity() : left.disks[from],
                is_old && is_lookalike ? Origin::kOldNamesake : Origin::kOtherCluster,
                fmt::format("was n{} of {} in the cluster {} (uuid \"{}\", {} restarts, admin_epoch {}{})",
                            from + 1, other.nodes, other.name, other.uuid, other.restarts, other.admin_epoch,
                            is_old ? ", release 0.3.0" : ""));
  }
}

void Play::wipe(const std::vector<Machine*>& hosts) {
  for (Machine* m : hosts) {
    if (random_.chance(0.5))
      change_disk(*m, StoredState::of(*m).without_journal(), Origin::kNowhere, "loses its journal");
    else
      change_disk(*m, {}, Origin::kNowhere, "loses all its state");
  }
}

// A majority of restored nodes would rightly go on with the older configuration.
void Play::restore() {
  for (Machine* m : some_nodes(chapter_.live ? minority() : cluster_.machines().size() / 2)) {
    const std::vector<StoredState>& backups = heritage_.disks.at(m->name);
    const std::size_t which = random_.below(std::max<std::size_t>(1, backups.size() - 1));
    change_disk(*m, backups[which], Origin::kThisCluster,
                fmt::format("is restored from its backup {}", which + 1));
  }
}

void Play::clone(Machine& m) {
  const Machine& original = *cluster_.machines()[raw(m.id) % cluster_.machines().size()];
  change_disk(m, StoredState::of(original), Origin::kThisCluster, "is a clone of " + original.name);
}

// The Injector adds a node to a running cluster. At rest, corosync.conf already has it.
void Play::add_node() {
  Machine& m = *cluster_.machines().back();
  const std::uint64_t past = random_.below(4);
  if (past == 0) return clone(m);
  if (past == 1 && heritage_.disks.contains(m.name))
    return change_disk(m, heritage_.disks[m.name].back(), Origin::kThisCluster, "returns with its old disk");
  if (past == 1) return change_disk(m, {}, Origin::kNowhere, "is new");
  bring_foreign_hosts({&m});
}

// The node stays in the CIB until somebody deletes it at the end of a chapter.
void Play::remove_node() {
  if (!chapter_.live) return;
  administrator_.take_down(*cluster_.machines().back(), random_.chance(0.6));
  if (!administrator_.wait_until_settled()) return;
  cluster_.world().trace("PAST " + cluster_.machines().back()->name + " is removed from corosync.conf");
  --run_.workload().nodes;
  administrator_.remove_last_node();
}

// The nodes that still speak the older level are upgraded, one after the other, or stay as they are.
void Play::run_older_release() {
  const bool all = random_.chance(0.5), upgrades = random_.chance(0.7);
  const membership::Levels previous{membership::kLevels.oldest,
                                    static_cast<std::uint8_t>(membership::kLevels.newest - 1)};
  Duration when = cluster_.world().now().time_since_epoch();
  for (const auto& m : cluster_.machines()) {
    if (!all && random_.chance(0.5)) continue;
    cluster_.world().trace("PAST " + m->name + " has run release 0.3.0");
    StoredState::of(*m).without_identity().put_on(cluster_, *m);
    if (random_.chance(0.5)) continue;
    m->levels = previous;
    when += random_.between(Seconds(5), Seconds(20));
    if (upgrades) run_.workload().faults.push_back({"upgrade-next", when, 0});
  }
}

}  // namespace systole::sim
