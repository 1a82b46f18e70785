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
  else if (const NodeId remote = cluster.config[id].connects;
           remote && settings.target_role != Role::kStopped &&
           cluster.config[remote].kind == Node::Kind::kRemote && cluster.observed[remote].shutting_down &&
           state.ceiling != Role::kStopped)
    sheet.rule_out({.kind = Term::Kind::kStopped, .id = "its remote node is shutting down"},
                   Obstacle::kNoNode);
  if (state.ceiling == Role::kStopped) {
    const bool waits = settings.reconnect_interval.count() > 0;
    const Term term{.kind = Term::Kind::kStopped,
                    .id = waits ? "reconnect_interval" : "on-fail=stop",
                    .failure = state.failure};
    // The healthy instances of a clone go on where they are.
    const NodeId spared = cluster.config.anonymous(id) && !state.failed ? home_of(cluster, id) : NodeId();
    if (!spared) sheet.rule_out(term, Obstacle::kFailure);
    for (const NodeId node : cluster.config.nodes.ids())
      if (spared && node != spared) sheet.ban(term, node);
  }
  if (state.active.size() > 1 && !state.migration && settings.multiple_active == MultipleActive::kStopOnly)
    sheet.rule_out({.kind = Term::Kind::kMultiple}, Obstacle::kNoNode);
}

// Compares nodes for one resource.
class Judge {
 public:
  Judge(const Board& board, const Row& scores, NodeId home, NodeId wanted)
      : board_(board),
        scores_(scores),
        home_(home),
        wanted_(wanted),
        strategy_(board.config().policy.strategy) {}

  bool eligible(NodeId node) const { return board_.usable(node) && scores_[node] >= 0; }

  struct Lead {
    int amount = 0;  // Above 0 if the first node is better, below 0 if the second is.
    Choice criterion = Choice::kName;
  };

  Lead compare(NodeId a, NodeId b) const {
    const auto is = [&](NodeId node) { return int{a == node} - int{b == node}; };
    if (!eligible(a) || !eligible(b)) return {int{eligible(a)} - int{eligible(b)}, Choice::kOnly};
    if (scores_[a] != scores_[b]) return {scores_[a] - scores_[b], Choice::kScore};
    if (is(wanted_) != 0) return {is(wanted_), wanted_ == home_ ? Choice::kCurrent : Choice::kRequested};

    if (strategy_ == Strategy::kMinimal) return {};
    if (const int room = strategy_ == Strategy::kBalanced ? compare_room(board_, a, b) : 0)
      return {room, Choice::kCapacity};
    if (board_.load(a) != board_.load(b)) return {board_.load(b) - board_.load(a), Choice::kLoad};
    return {is(home_), is(home_) != 0 ? Choice::kCurrent : Choice::kName};
  }

  // With several capacities, three nodes can beat each other in a circle, so the winner is found by a
  // knock-out.
  NodeId winner(std::span<const NodeId> nodes) const {
    if (nodes.size() < 2) return nodes.empty() ? NodeId() : nodes.front();
    const NodeId a = winner(nodes.first(nodes.size() / 2)), b = winner(nodes.subspan(nodes.size() / 2));
    return compare(a, b).amount >= 0 ? a : b;
  }

  // What decided against the closest of the other nodes.
  Choice criterion(NodeId chosen) const {
    Choice closest = Choice::kOnly;
    for (const NodeId node : board_.nodes_by_name())
      if (node != chosen) closest = std::max(closest, compare(chosen, node).criterion);
    return closest;
  }

  // LoadTie::rivals
  std::vector<NodeId> rivals(NodeId chosen) const {
    std::vector<NodeId> nodes;
    if (chosen == wanted_ || strategy_ == Strategy::kMinimal) return nodes;
    for (const NodeId node : board_.nodes_by_name())
      if (eligible(node) && scores_[node] == scores_[chosen])
        nodes.insert(node == home_ ? nodes.begin() : nodes.end(), node);
    if (nodes.size() < 2) nodes.clear();
    return nodes;
  }

 private:
  const Board& board_;
  const Row& scores_;
  const NodeId home_, wanted_;
  const Strategy strategy_;
};

// Whether a resource that must not be with this one runs on the node, or can run nowhere else.
bool would_displace(const Board& board, ResourceId primitive, NodeId node) {
  return std::ranges::any_of(board.links().dependents(primitive), [&](const Link* link) {
    const Sheet& theirs = board.sheet(head_of(board.config(), link->dependent));
    const auto is_refuge = [&](NodeId other) {
      return other != node && board.usable(other) && theirs[other] >= 0;
    };
    return link->score <= -kInfinity &&
           (any_primitive(board.config(), link->dependent,
                          [&](ResourceId id) { return board.cluster().observed[id].on(node) != nullptr; }) ||
            (theirs[node] >= 0 && std::ranges::none_of(board.nodes_by_name(), is_refuge)));
  });
}

// Scores change only if the best node is sick and new to the resource, so a sickness moves nothing at rest.
// The dependents have been heard, so a healthy node counts only if they can run there too.
void spare_sick_nodes(const Board& board, ResourceId primitive, const Judge& judge, Sheet& sheet) {
  const auto is_sick = [&](NodeId node) { return board.config()[node].avoided; };
  const ResourceState& state = board.cluster().observed[primitive];
  const auto nodes = board.nodes_by_name();
  if (state.migration || std::ranges::none_of(nodes, is_sick)) return;
  const auto is_spared = [&](NodeId node) { return !state.on(node) && avoids(board, primitive, node); };
  const auto is_open = [&](NodeId node) {
    return judge.eligible(node) && !is_sick(node) && !would_displace(board, primitive, node);
  };
  if (!is_spared(judge.winner(nodes)) || std::ranges::none_of(nodes, is_open)) return;
  for (const NodeId node : nodes)
    if (is_spared(node)) sheet.ban({.kind = Term::Kind::kSick}, node);
}

}  // namespace

bool avoids(const Board& board, ResourceId resource, NodeId node) {
  const Configuration& config = board.config();
  return config[node].avoided &&
         std::ranges::none_of(board.options().corrections, [&](const Correction& each) {
           return each.term.node == node && each.term.score > 0 &&
                  config[each.resource].top == config[resource].top;
         });
}

Verdict choose(const Board& board, ResourceId primitive, Sheet sheet, NodeId wanted) {
  const ResourceState& state = board.cluster().observed[primitive];
  const NodeId home = home_of(board.cluster(), primitive);
  if (!state.managed) {
    if (!home) sheet.mention({.kind = Term::Kind::kUnmanaged});
    // Of several copies, one in a guest that is to be restarted does not remain.
    const auto remains = std::ranges::find_if(
        state.active, [&](const Activity& at) { return !board.cluster().observed[at.node].unclean; });
    const bool ends = home && board.config()[home].container && board.cluster().observed[home].unclean &&
                      remains != state.active.end();
    return {.sheet = std::move(sheet), .node = ends ? remains->node : home};
  }
  add_stop_orders(board.cluster(), primitive, sheet);
  if (state.migration) wanted = state.migration->target;
  const Strategy strategy = board.config().policy.strategy;
  if (strategy != Strategy::kDefault) {
    const NodeId roomiest = require_room(board, primitive, sheet);
    if (!wanted) wanted = roomiest;
  }

  // A resource that likes its node keeps it among equals, except where unique instances are to even out.
  const bool unique = board.config()[primitive].clone && !board.config().anonymous(primitive);
  if (home && sheet[home] > 0 && !unique && (!wanted || sheet[wanted] < sheet[home] || !board.usable(wanted)))
    wanted = home;
  const Judge judge(board, sheet.scores(), home, wanted);
  spare_sick_nodes(board, primitive, judge, sheet);
  Verdict verdict;
  if (const NodeId best = judge.winner(board.nodes_by_name()); best && judge.eligible(best)) {
    verdict.node = best;
    if (board.options().reasons) verdict.choice = judge.criterion(best);
    if (board.options().ties) verdict.rivals = judge.rivals(best);
  }
  verdict.sheet = std::move(sheet);
  return verdict;
}

std::vector<NodeId> nodes_by_preference(const Board& board) {
  const Row no_scores(board.config().nodes.size());
  const Judge judge(board, no_scores, {}, {});
  std::vector<NodeId> left(board.nodes_by_name().begin(), board.nodes_by_name().end()), sorted;
  while (!left.empty()) {
    sorted.push_back(judge.winner(left));
    std::erase(left, sorted.back());
  }
  return sorted;
}

}  // namespace systole::pengine::engine::placing
