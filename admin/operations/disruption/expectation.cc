#include "admin/operations/disruption/expectation.h"

#include "admin/operations/restart.h"
#include "admin/state/running.h"
#include "admin/state/votes.h"
#include "base/ocf.h"
#include "cib/document/fail_counts.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/explain.h"
#include "pengine/analysis/whatif_events.h"
#include "report/status/cluster_view_parts.h"

namespace systole::crm {
namespace {

using NodeKind = pengine::NodeStatus::Kind;

// The histories that a cleanup is about. Those of a bundle's parts and of a guest's connection count too.
class CleanupScope {
 public:
  CleanupScope(const cli::Cleanup& what, const pengine::ClusterStatus& status) : what_(what) {
    add_parts(status.resources, false);
    for (const pengine::NodeStatus& node : status.nodes) {
      if (node.kind == NodeKind::kGuest && ids_.contains(node.container)) ids_.insert(node.name);
      if (node.kind == NodeKind::kRemote && node.lost) spared_.insert(node.name);
    }
  }

  // The history of a lost remote node is kept until it is fenced.
  bool has_node(const std::string& node) const {
    return (what_.node.empty() || what_.node == node) && !spared_.contains(node);
  }
  bool has_resource(const std::string& id) const {
    return what_.resource.empty() || ids_.contains(id) || ids_.contains(cib::configured_id(id));
  }

 private:
  void add_parts(const std::vector<pengine::ResourceStatus>& resources, bool within) {
    for (const pengine::ResourceStatus& part : resources) {
      // A replica has the name of its primitive, but holds its container too.
      const bool here = within || (!part.is_replica() && cib::without_instance(part.id) == what_.resource);
      if (here) ids_.insert(cib::configured_id(part.id));
      add_parts(part.children, here);
    }
  }

  const cli::Cleanup& what_;
  std::set<std::string> ids_{what_.resource}, spared_;
};

// The cluster erases the whole history of a failed resource and probes it again. To plan what follows, the
// probe is assumed to find what the newest operation has found: a resource that did not stop still runs, and
// one that a monitor found stopped is stopped, as is a connection that broke. After other failures it is as
// its last good operation left it.
void forget_failure(pugi::xml_node entry) {
  pugi::xml_node history = entry.parent();
  const int call = entry.attribute("call-id").as_int();
  const bool newest =
      !history.find_child([&](pugi::xml_node op) { return op.attribute("call-id").as_int() > call; });
  const bool runs = newest && attr(entry, "operation") == "stop",
             stopped = newest && (entry.attribute("rc-code").as_int() == ocf::kNotRunning ||
                                  attr(history, "type") == "remote");
  for (pugi::xml_node operation : elements(history)) {
    if (operation.attribute("call-id").as_int() != call) continue;
    if (runs && attr(operation, "id").ends_with("_last_0")) {
      for (const char* name : {"transition-key", "transition-magic", "exit-reason"})
        operation.remove_attribute(name);
      set_attr(operation, "operation", "start");
      set_attr(operation, "rc-code", "0");
      set_attr(operation, "op-status", "0");
    } else {
      history.remove_child(operation);
    }
  }
  if ((stopped && !runs) || !history.find_child_by_attribute("lrm_rsc_op", "interval", "0"))
    history.parent().remove_child(history);
}

// A probe that found the agent or its software missing is not listed among the failures.
bool has_only_refused_probes(pugi::xml_node history) {
  const auto is_refused_probe = [](pugi::xml_node op) {
    const int code = op.attribute("rc-code").as_int();
    return attr(op, "operation") == "monitor" && attr(op, "interval") == "0" && code >= ocf::kInvalidArgs &&
           code <= ocf::kNotInstalled;
  };
  return history.first_child() && std::ranges::all_of(elements(history), is_refused_probe);
}

class Expecter {
 public:
  Expecter(Expectation& expected, const cli::ClusterInfo& info, WallTime now)
      : document_(expected.document),
        assumptions_(expected.assumptions),
        info_(info),
        now_(local_time(now)) {}

  void operator()(const TransientAttribute& attribute) {
    for (const pugi::xml_node state : cib::all_node_states(document_))
      if (attribute.node.empty() || attr(state, "uname") == attribute.node)
        remove_attributes(state, [&](std::string_view name) { return name == attribute.name; });
    if (attribute.value) (void)send_orders(*cli::memory_session(document_, {}, ""), {attribute});
  }

  void operator()(const cli::Cleanup& what) {
    const pengine::ClusterStatus status = pengine::cluster_status(document_, now_);
    const CleanupScope scope(what, status);
    Probes probes;
    for (const pengine::FailureStatus& failure : status.failures) {
      if (!scope.has_node(failure.node) || !scope.has_resource(failure.resource)) continue;
      forget_failure(cli::failure_entry(document_, failure));
      probes.emplace(cib::configured_id(failure.resource), failure.node);
    }
    for (const pugi::xml_node state : cib::all_node_states(document_)) {
      const std::string node(attr(state, "uname"));
      if (!scope.has_node(node)) continue;
      for (const pugi::xml_node history : elements(state.child("lrm").child("lrm_resources"))) {
        const std::string id(attr(history, "id"));
        if (!scope.has_resource(id) || !has_only_refused_probes(history)) continue;
        history.parent().remove_child(history);
        probes.emplace(cib::configured_id(id), node);
      }
      remove_attributes(state, [&](std::string_view name) {
        const auto failure = cib::failure_attribute(name);
        return failure && scope.has_resource(std::string(failure->resource));
      });
    }
    tell_of(probes);
    if (what.refresh && (probes.empty() || what.node.empty()))
      assumptions_.push_back(
          fmt::format("This assumes that the {}probes find what the cluster has on record.",
                      probes.empty() ? "" : "other "));
  }

  void operator()(const ConfirmOff& off) {
    const NodeKind kind = kind_of(off.node);
    pengine::inject_node(document_, off.node, false, true);
    if (kind == NodeKind::kMember) return;
    pugi::xml_node state = cib::node_state(document_, off.node);
    state.remove_attribute("remote-life");
    set_attr(state, "node_fenced", std::to_string(epoch_seconds(now_)));
    if (kind == NodeKind::kGuest) return;
    // The scheduler would fence the node again for its broken connection, which the DC knows to be needless.
    // So the connection counts as whole, and has only to be stopped.
    for (const Place& holder : places_of(pengine::cluster_status(document_, now_), off.node))
      if (holder.note != "UNCLEAN")
        for (const char* task : {"stop", "start"})
          (void)pengine::inject_op(document_, {off.node, task, holder.node}, now_);
    keep_disconnected(off.node);
  }

  void operator()(const Fence& fence) {
    const NodeKind kind = kind_of(fence.node);
    if (kind == NodeKind::kMember) {
      lose_member(fence.node);
    } else {
      pengine::Situation situation{std::move(document_)};
      pengine::fail_remote_node(situation, fence.node, now_);
      document_ = std::move(situation.document);
    }
    if (kind == NodeKind::kGuest) return;
    if (kind == NodeKind::kRemote) keep_disconnected(fence.node);
    assumptions_.push_back(fmt::format(
        "This assumes that {} stays down. If it comes back, resources that prefer it may run there again.",
        fence.node));
  }

  void operator()(const StopWaiting&) { pengine::inject_quorum(document_, true); }
  void operator()(const ExpectVotes&) { pengine::inject_quorum(document_, true); }
  void operator()(const Dismiss&) {}
  void operator()(const Restart& restart) { (void)put_requests(document_, restart, now_); }
  void operator()(const AfterStop&) {}

 private:
  using Probes = std::set<std::pair<std::string, std::string>>;  // Resources and nodes.

  static void remove_attributes(pugi::xml_node state, const std::function<bool(std::string_view)>& matches) {
    for (pugi::xml_node set : state.child("transient_attributes").children())
      for (const pugi::xml_node pair : elements(set))
        if (matches(attr(pair, "name"))) set.remove_child(pair);
  }

  void tell_of(const Probes& probes) {
    constexpr std::size_t kMostNamed = 3;
    if (probes.empty()) return;
    const pengine::ClusterStatus status = pengine::cluster_status(document_, now_);
    std::size_t named = 0;
    for (const auto& [id, node] : probes) {
      if (++named > kMostNamed) break;
      const bool runs = std::ranges::count(places_of(status, id), node, &Place::node) > 0;
      assumptions_.push_back(fmt::format("This assumes that the probe of {} on {} succeeds, and finds it {}.",
                                         id, node, runs ? "running" : "stopped"));
    }
    if (probes.size() > kMostNamed)
      assumptions_.emplace_back("This assumes that the probes after the other failures succeed too.");
  }

  NodeKind kind_of(const std::string& name) const {
    if (info_.find(name) != nullptr) return NodeKind::kMember;
    const auto nodes = pengine::cluster_status(document_, now_).nodes;
    const auto node = std::ranges::find(nodes, name, &pengine::NodeStatus::name);
    return node == nodes.end() ? NodeKind::kMember : node->kind;
  }

  // The cluster will try to connect to the remote node from each member. This is where that ends.
  void keep_disconnected(const std::string& remote) {
    for (const std::string& member : pengine::living_nodes(document_))
      pengine::apply({pengine::Change::Kind::kPrefer, remote, member, "-INFINITY"}, document_);
  }

  void lose_member(const std::string& name) {
    pengine::inject_node(document_, name, false, false);
    const pengine::Present present = cli::present_of(info_);
    pengine::follow_membership(document_, present);
    // The ring knows of a lost member before the CIB does.
    const cli::ClusterInfo::Node* node = info_.find(name);
    if (node != nullptr && !info_.auto_tie_breaker) {
      const auto device =
          static_cast<unsigned>(present.device - present.device_for(pengine::living_nodes(document_)));
      pengine::inject_quorum(document_,
                             info_.votes >= info_.threshold + (node->member ? node->votes + device : 0));
    }
    if (!info_.quorate) pengine::inject_quorum(document_, false);
  }

  cib::Document& document_;
  std::vector<std::string>& assumptions_;
  const cli::ClusterInfo& info_;
  LocalTime now_;
};

}  // namespace

Expectation expect_orders(cib::Document changed, const std::vector<Order>& orders,
                          const cli::ClusterInfo& info, WallTime now) {
  Expectation expected{std::move(changed)};
  for (const Order& order : orders) std::visit(Expecter(expected, info, now), order);
  return expected;
}

}  // namespace systole::crm
