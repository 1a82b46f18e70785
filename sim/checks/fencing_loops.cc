// L13: a node is not fenced again and again for the same stop failure.
#include <algorithm>

#include "controller/records/attributes.h"
#include "pengine/observed/stop_records.h"
#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

class FencingLoops : public Checker {
 public:
  using Checker::Checker;

  void on_boot(Cluster::Machine& m) override { begin_life(m.name); }
  void happened(const ClusterWorld::Event& event) override {
    using Kind = ClusterWorld::Event::Kind;
    if (event.kind == Kind::kRemoteStarts) begin_life(event.node);
    if (event.kind == Kind::kAgentEnds) agent_ended(event);
    if (event.kind == Kind::kAgentRuns && event.action == "stop") container_stops(event);
    if (event.kind == Kind::kFenceRuns && event.action != "status" && event.action != "on") ordered(event);
    if (event.kind == Kind::kPowerOff) fenced(event.node);
  }

 private:
  // One more than the daemons aim at: their record can be lost with disks that fail.
  static constexpr unsigned kMostFencings = 2;
  // Where the resource has run elsewhere, the node is rebooted once more, and at last switched off.
  static constexpr unsigned kMostOfBrokenNode = kMostFencings + 2;

  struct NodeHistory {
    std::set<std::string> failed;              // Resources that failed to stop in this incarnation.
    // Those of them for which its fencing has been ordered. That counts once it has cut the power.
    std::optional<std::set<std::string>> causes;
    std::map<std::string, unsigned> fencings;  // By resource, since its last successful action here.
    std::set<std::string> ran_elsewhere;       // Of those.
  };

  void begin_life(const std::string& node) {
    nodes_[node].failed.clear();
    nodes_[node].causes.reset();
  }

  // That is how a guest or a bundle's replica is fenced.
  void container_stops(const ClusterWorld::Event& stop) {
    for (const auto& [name, guest] : bench_.cluster.remotes().all()) {
      if (guest.container != stop.resource || guest.carrier == nullptr || guest.carrier->name() != stop.node)
        continue;
      ordered({.kind = stop.kind, .node = name, .by = bench_.cluster.through(name).name});
      fenced(name);
    }
  }

  void agent_ended(const ClusterWorld::Event& event) {
    NodeHistory& node = nodes_[event.node];
    if (event.action == "stop" && event.code != 0) node.failed.insert(event.resource);
    if (event.code == 0 && event.action != "monitor" && event.action != "notify") {
      node.fencings.erase(event.resource);
      node.ran_elsewhere.erase(event.resource);
    }
    if ((event.code != 0 && event.code != 8) || (event.action != "start" && event.action != "monitor"))
      return;
    for (auto& [name, other] : nodes_)
      if (name != event.node && other.fencings.contains(event.resource))
        other.ran_elsewhere.insert(event.resource);
  }

  // A node that is lost, leaves, or whose ticket is revoked, has another reason. What a partition without
  // quorum has recorded may be dropped when it rejoins.
  bool is_for_failed_stop(const ClusterWorld::Event& event) {
    const Cluster::Machine& by = bench_.cluster.machine(event.by);
    if (!by.member() || !by.quorum.quorate) return false;
    if (bench_.workload.ticket_loss == "fence" && !ticket_granted(by.node->cib().document())) return false;
    if (controller::attribute_value(by.node->cib().document(), event.node, "shutdown", false).value_or("0") !=
        "0")
      return false;
    const RemoteHosts::Remote* remote = bench_.cluster.remotes().find(event.node);
    return (remote == nullptr || remote->node) &&
           std::ranges::count(by.view.members, bench_.cluster.through(event.node).life) > 0;
  }

  static bool is_by_device(const ClusterWorld::Event& event) {
    return event.kind == ClusterWorld::Event::Kind::kFenceRuns;
  }

  // A blocked resource is not why its node is fenced, unless no other has failed there. A container is
  // stopped for many other reasons.
  std::set<std::string> causes(const ClusterWorld::Event& event, const std::set<std::string>& failed) {
    std::set<std::string> unblocked = failed;
    const cib::Document& document = bench_.cluster.machine(event.by).node->cib().document();
    std::erase_if(unblocked, [&](const std::string& resource) {
      return pengine::stop_failure_blocks(document, event.node, resource);
    });
    return unblocked.empty() && is_by_device(event) ? failed : unblocked;
  }

  void ordered(const ClusterWorld::Event& event) {
    NodeHistory& node = nodes_[event.node];
    if (!node.failed.empty() && !node.causes && is_for_failed_stop(event))
      node.causes = causes(event, node.failed);
  }

  void fenced(const std::string& name) {
    NodeHistory& node = nodes_[name];
    if (!node.causes) return;
    const std::set<std::string> resources = std::exchange(*node.causes, {});
    bool loop = !resources.empty();
    for (const std::string& resource : resources) {
      // Another instance of a clone may run on, and not be monitored between two fencings.
      if (std::ranges::any_of(bench_.real().where(resource), [&](const auto& on) { return on != name; }))
        node.ran_elsewhere.insert(resource);
      const bool broken = node.ran_elsewhere.contains(resource);
      loop = ++node.fencings[resource] > (broken ? kMostOfBrokenNode : kMostFencings) && loop;
    }
    if (!loop) return;
    bench_.violated("L13 no fencing loop",
                    fmt::format("{} is fenced {} times in a row because {} fails to stop", name,
                                node.fencings[*resources.begin()], fmt::join(resources, " and ")));
  }

  std::map<std::string, NodeHistory> nodes_;
};

}  // namespace

std::unique_ptr<Checker> check_fencing_loops(Bench& bench) { return std::make_unique<FencingLoops>(bench); }

}  // namespace systole::sim
