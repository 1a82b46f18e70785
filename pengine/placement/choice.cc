#include "pengine/placement/choice.h"

#include "pengine/placement/capacity.h"
#include "pengine/placement/tree.h"

namespace systole::pengine::engine::placing {
namespace {

// What stops a resource wherever it is. It is no standing term: a stopped resource still has wishes, so that
// its primary does not move when it is stopped and started.
void add_stop_orders(const Cluster& cluster, ResourceId id, Sheet& sheet) {
  const Settings& settings = cluster.config.settings(id);
  const ResourceState& state = cluster.observed[id];
  if (cluster.config[id].removed) sheet.rule_out({.kind = Term::Kind::kRemoved}, Obstacle::kRemoved);
  if (settings.target_role == Role::kStopped)
    sheet.rule_out({.kind = Term::Kind::kStopped, .id = "target-role"}, Obstacle::kTargetRole);
  if (cluster.config.policy.stop_all)
    sheet.rule_out({.kind = Term::Kind::kStopped, .id = "stop-all-resources"}, Obstacle::kTargetRole);
  if (state.ceiling == Role::kStopped)
    sheet.rule_out({.kind = Term::Kind::kStopped, .id = "on-fail=stop", .failure = state.failure},
                   Obstacle::kFailure);
  if (state.active.size() > 1 && !state.migration && settings.multiple_active == MultipleActive::kStopOnly)
    sheet.rule_out({.kind = Term::Kind::kMultiple}, Obstacle::kNoNode);
}

// Narrows down the usable nodes by one criterion after the other. They stay in the order of their names.
class Shortlist {
 public:
  Shortlist(const Board& board, const Sheet& sheet) {
    nodes_.reserve(board.nodes_by_name().size());
    for (const NodeId node : board.nodes_by_name())
      if (board.usable(node) && sheet[node] >= 0) nodes_.push_back(node);
    if (nodes_.size() == 1) decided_by_ = Choice::kOnly;
  }

  const std::vector<NodeId>& nodes() const { return nodes_; }
  bool open() const { return nodes_.size() > 1; }
  Choice decided_by() const { return open() ? Choice::kName : decided_by_; }

  // Keeps the best. `lead(a, b)` is above 0 if a is better than b, and below 0 if it is worse.
  template <class Lead>
  void keep_best(Choice criterion, const Lead& lead) {
    if (!open()) return;
    NodeId best = nodes_.front();
    for (const NodeId node : nodes_)
      if (lead(node, best) > 0) best = node;
    std::erase_if(nodes_, [&](NodeId node) { return lead(node, best) < 0; });
    decided_by_ = criterion;
  }

  void keep_if_listed(Choice criterion, NodeId node) {
    if (!open() || std::ranges::find(nodes_, node) == nodes_.end()) return;
    nodes_ = {node};
    decided_by_ = criterion;
  }

 private:
  std::vector<NodeId> nodes_;
  Choice decided_by_ = Choice::kNone;
};

std::vector<NodeId> home_first(std::vector<NodeId> nodes, NodeId home) {
  std::ranges::stable_partition(nodes, [&](NodeId node) { return node == home; });
  return nodes;
}

}  // namespace

Verdict choose(const Board& board, ResourceId primitive, Sheet sheet, NodeId wanted) {
  const ResourceState& state = board.cluster().observed[primitive];
  const NodeId home = home_of(board.cluster(), primitive);
  if (!state.managed) {
    if (!home) sheet.rule_out({.kind = Term::Kind::kUnmanaged}, Obstacle::kNoNode);
    return {.sheet = std::move(sheet), .node = home};
  }
  add_stop_orders(board.cluster(), primitive, sheet);
  if (state.migration) wanted = state.migration->target;
  const Strategy strategy = board.config().policy.strategy;
  if (strategy != Strategy::kDefault) {
    const NodeId roomiest = require_room(board, primitive, sheet);
    if (!wanted) wanted = roomiest;
  }

  Verdict verdict;
  Shortlist list(board, sheet);
  list.keep_best(Choice::kScore, [&](NodeId a, NodeId b) { return sheet[a] - sheet[b]; });
  list.keep_if_listed(wanted == home ? Choice::kCurrent : Choice::kRequested, wanted);
  if (strategy == Strategy::kBalanced)
    list.keep_best(Choice::kCapacity, [&](NodeId a, NodeId b) { return compare_room(board, a, b); });
  if (strategy != Strategy::kMinimal) {
    if (board.options().ties && list.open()) verdict.rivals = home_first(list.nodes(), home);
    list.keep_best(Choice::kLoad, [&](NodeId a, NodeId b) { return board.load(b) - board.load(a); });
    list.keep_if_listed(Choice::kCurrent, home);
  }
  if (!list.nodes().empty()) verdict.node = list.nodes().front();
  verdict.choice = list.decided_by();
  verdict.sheet = std::move(sheet);
  return verdict;
}

}  // namespace systole::pengine::engine::placing
