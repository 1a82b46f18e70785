#include "sim/past/other_cluster.h"

#include <ranges>

#include "sim/past/administrator.h"

namespace systole::sim {
namespace {

// A trial: one service, and no fencing.
std::string trial_cib(unsigned admin_epoch) {
  return fmt::format(
      R"(<cib validate-with="pacemaker-3.9" admin_epoch="{}" epoch="1" num_updates="0"><configuration>)"
      R"(<crm_config><cluster_property_set id="cib-bootstrap-options">)"
      R"(<nvpair id="no-fencing" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>)"
      R"(<nodes/><resources><primitive id="{}" class="ocf" provider="pacemaker" type="Dummy"/></resources>)"
      R"(<constraints/></configuration><status/></cib>)",
      admin_epoch, kForeignResource);
}

}  // namespace

OtherDisks run_other_cluster(std::uint64_t seed, const OtherCluster& other) {
  ClusterShape shape{.nodes = other.nodes,
                     .cib = trial_cib(other.admin_epoch),
                     .name = other.name,
                     .uuid = other.uuid,
                     .boots = false,
                     .labels_quorum_state = true};
  shape.quorum.last_man_standing = shape.quorum.auto_tie_breaker = other.elects && other.nodes > 2;
  shape.quorum.last_man_standing_window = Milliseconds(500);
  World world(seed);
  Cluster cluster(world, shape);
  const Workload no_workload;
  Bench bench{cluster, no_workload, {}};
  Administrator administrator(bench);
  for (const auto& m : cluster.machines()) m->disk.records.emplace();
  // A node that restarts alone raises the numbers as well, at less cost.
  Cluster::Machine& first = *cluster.machines()[0];
  for (unsigned i = 0; i < other.restarts; ++i) {
    cluster.boot(first);
    administrator.pause(Milliseconds(100));
    cluster.crash_host(first);
  }
  for (const auto& m : cluster.machines()) cluster.boot(*m);
  administrator.set_property("trial", 1 + other.changes);
  for (const auto& m : cluster.machines() | std::views::reverse) {
    administrator.take_down(*m, false);
    if (other.elects) administrator.pause(Seconds(5));
  }
  OtherDisks left{.violation = bench.violation};
  for (const auto& m : cluster.machines()) left.disks.push_back(StoredState::of(*m));
  return left;
}

}  // namespace systole::sim
