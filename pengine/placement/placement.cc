#include "pengine/placement/placement.h"

#include <tuple>

#include "pengine/placement/agenda.h"
#include "pengine/placement/choice.h"
#include "pengine/placement/loops.h"
#include "pengine/placement/primaries.h"
#include "pengine/placement/spread.h"
#include "pengine/placement/tree.h"
#include "pengine/placement/wishes.h"

namespace systole::pengine::engine {
namespace placing {
namespace {

// Where capacity counts, who comes first gets it: by priority, then by the score on the node where the
// resource is active, then by its scores on all nodes. The greater goes first.
auto urgency(const Board& board, ResourceId root, std::span<const NodeId> nodes) {
  const ResourceId head = head_of(board.config(), root);
  Sheet sheet = board.sheet(head);
  add_outlook(board, head, sheet);
  const auto& replicas = board.config()[root].replicas;
  NodeId home = replicas.empty() ? home_of(board.cluster(), root) : NodeId();
  for (const Replica& replica : replicas)
    if (!home) home = home_of(board.cluster(), replica.container);
  std::vector<int> scores;
  scores.reserve(nodes.size());
  for (const NodeId node : nodes) scores.push_back(sheet[node]);
  return std::tuple(board.config().settings(root).priority, home ? sheet[home] : -kInfinity,
                    std::move(scores));
}

// Connections go first, as their places decide which remote and guest nodes can be used.
std::vector<ResourceId> order_of_turns(const Board& board) {
  const Configuration& config = board.config();
  std::vector<ResourceId> roots = config.roots;
  if (config.policy.strategy != Strategy::kDefault) {
    Table<ResourceId, decltype(urgency(board, {}, {}))> urgencies(config.resources.size());
    const std::vector<NodeId> nodes = nodes_by_preference(board);
    for (const ResourceId root : roots) urgencies[root] = urgency(board, root, nodes);
    std::ranges::stable_sort(roots, [&](ResourceId a, ResourceId b) { return urgencies[a] > urgencies[b]; });
    const std::vector<ResourceId>& first = board.options().first;
    std::ranges::stable_sort(roots, {}, [&](ResourceId root) { return std::ranges::find(first, root); });
  }
  std::stable_partition(roots.begin(), roots.end(),
                        [&](ResourceId root) { return bool(config[root].connects); });
  return roots;
}

void take(Board& board, const Step& step) {
  const ResourceId id = step.resource;
  if (group_of(board.config(), id)) stay_with_early_member(board, id, board.sheet(id));
  switch (step.kind) {
    case Step::Kind::kBeginTurn:
      return board.begin_turn(id);
    case Step::Kind::kEndTurn:
      return board.end_turn();
    case Step::Kind::kFollow:
      return follow(board, id, *step.link, board.sheet(id));
    case Step::Kind::kListen:
      return add_wishes(board, id, *step.link, Force::kFull, board.sheet(id));
    case Step::Kind::kChoose:
      return board.accept(id, choose(board, id, std::move(board.sheet(id))));
    case Step::Kind::kSpread:
      return spread(board, id);
  }
}

// Without quorum, what is active is stopped or demoted as no-quorum-policy says, and nothing else may start.
void apply_quorum_policy(const Cluster& cluster, Placement& placement) {
  const Policy& policy = cluster.config.policy;
  if (policy.quorate || policy.no_quorum == NoQuorum::kIgnore) return;
  for (const ResourceId id : placement.sequence) {
    const ResourceState& state = cluster.observed[id];
    if (cluster.config.settings(id).needs == Requires::kNothing || !state.managed) continue;
    Assignment& assignment = placement.resources[id];
    assignment.lacks_quorum = true;
    if (!assignment.node || state.active.empty() || policy.no_quorum == NoQuorum::kFreeze) continue;
    const bool stays = policy.no_quorum == NoQuorum::kDemote && cluster.config.promotable(id);
    if (stays && assignment.role != Role::kPromoted) continue;
    assignment.obstacle = Obstacle::kNoQuorum;
    assignment.role = stays ? Role::kUnpromoted : Role::kStopped;
    if (!stays) assignment.node = {};
  }
}

}  // namespace
}  // namespace placing

Placement place(const Cluster& cluster, const PlacementOptions& options) {
  placing::Board board(cluster, options);
  const placing::Links& links = board.links();
  for (const placing::Step& step : make_agenda(cluster.config, links, placing::order_of_turns(board)))
    placing::take(board, step);
  placing::close_loops(board);
  Placement placement = std::move(board).finish();
  placing::apply_quorum_policy(cluster, placement);
  placement.renewals = options.renewals;
  return placement;
}

}  // namespace systole::pengine::engine
