#include "pengine/placement/spread.h"

#include <tuple>

#include "pengine/placement/agenda.h"
#include "pengine/placement/choice.h"
#include "pengine/placement/primaries.h"
#include "pengine/placement/promotion.h"
#include "pengine/placement/tree.h"
#include "pengine/placement/wishes.h"

namespace systole::pengine::engine::placing {
namespace {

// All that is needed for a verdict on a primitive whose primaries are placed.
Verdict appraise(const Board& board, ResourceId primitive, Sheet sheet, NodeId wanted = {}) {
  for (const Step& step : colocation_steps(board.links(), primitive)) {
    if (step.kind == Step::Kind::kFollow)
      follow(board, primitive, *step.link, sheet);
    else
      add_wishes(board, primitive, *step.link, Force::kFull, sheet);
  }
  return choose(board, primitive, std::move(sheet), wanted);
}

void place_rest(Board& board, ResourceId id) {
  each_primitive(board.config(), id, [&](ResourceId primitive) {
    if (!board.decided(primitive))
      board.accept(primitive, appraise(board, primitive, board.sheet(primitive)));
  });
}

class Spreader {
 public:
  // `instances` are primitives or groups.
  Spreader(Board& board, ResourceId collection, std::vector<ResourceId> instances)
      : board_(board),
        config_(board.config()),
        collection_(collection),
        limits_(config_.arrangement(collection)),
        instances_(std::move(instances)),
        counts_(config_.nodes.size()) {}

  void run() && {
    for (const Link* link : board_.links().dependents(collection_))
      add_wishes(board_, collection_, *link, Force::kGentle, board_.sheet(collection_));
    sort_by_claim();
    const auto open_nodes =
        std::ranges::count_if(board_.nodes_by_name(), [&](NodeId node) { return open(node); });
    const int share = std::max(1, limits_.max / std::max(1, static_cast<int>(open_nodes)));
    for (const ResourceId instance : instances_) try_to_stay(instance, share);
    for (const ResourceId instance : instances_)
      if (!board_.decided(instance)) settle(instance, appraise_head(instance, {}, {}));
    // Those that follow the clone need not look at thousands of stopped instances.
    std::size_t stopped = 0;
    std::erase_if(instances_, [&](ResourceId id) {
      return !board_[head_of(config_, id)].node && ++stopped > config_.nodes.size();
    });
    board_.set_ranking(collection_, std::move(instances_));
  }

 private:
  bool open(NodeId node) const { return board_.usable(node) && board_.sheet(collection_)[node] >= 0; }

  bool failed(ResourceId instance) const {
    return any_primitive(config_, instance,
                         [&](ResourceId id) { return board_.cluster().observed[id].failed; });
  }

  // How much the clone's partners like the node.
  int affinity(NodeId node) const {
    NodeSet only;
    only.insert(node);
    Sheet sheet(config_.nodes.size(), only, false);
    add_outlook(board_, collection_, sheet);
    return sheet[node];
  }

  // The smaller goes first.
  auto claim(ResourceId instance) const {
    const NodeId home = home_of(board_.cluster(), instance);
    const bool expelled =
        home && any_primitive(config_, instance, [&](ResourceId id) { return board_.sheet(id)[home] < 0; });
    const bool scattered = any_primitive(
        config_, instance, [&](ResourceId id) { return board_.cluster().observed[id].active.size() > 1; });
    const bool settled = home && !expelled && board_.usable(home);
    return std::tuple(scattered, expelled, -best_promotion_score(board_, instance), !home, !settled,
                      failed(instance), settled ? -affinity(home) : 0, instance);
  }

  void sort_by_claim() {
    std::vector<decltype(claim(ResourceId()))> claims;
    claims.reserve(instances_.size());
    for (const ResourceId instance : instances_) claims.push_back(claim(instance));
    std::ranges::sort(claims);
    std::ranges::transform(claims, instances_.begin(),
                           [](const auto& entry) { return std::get<ResourceId>(entry); });
  }

  // A healthy instance keeps its node if the other instances are enough to fill all places that are better.
  void try_to_stay(ResourceId instance, int share) {
    const NodeId home = home_of(board_.cluster(), instance);
    if (!home || !open(home) || counts_[home] >= share || placed_ >= limits_.max) return;
    if (config_[instance].removed || (config_[instance].is_primitive() && failed(instance))) return;
    int others = limits_.max - placed_ - 1;
    NodeSet left_to_others;
    while (others >= 0) {
      Verdict verdict = appraise_head(instance, left_to_others, home);
      if (verdict.node == home) return settle(instance, std::move(verdict));
      if (!verdict.node || left_to_others.contains(verdict.node)) return;
      others -= limits_.node_max - counts_[verdict.node];
      left_to_others.insert(verdict.node);
    }
  }

  Verdict appraise_head(ResourceId instance, const NodeSet& left_to_others, NodeId wanted) const {
    const ResourceId head = head_of(config_, instance);
    Sheet sheet = board_.sheet(head);
    add_promotion_scores(board_, instance, sheet);
    const Term full{.kind = Term::Kind::kInstances, .other = collection_, .limit = limits_.node_max};
    for (const NodeId node : board_.nodes_by_name()) {
      if (counts_[node] >= limits_.node_max || left_to_others.contains(node))
        sheet.ban(full, node);
      else if (board_.sheet(collection_)[node] < 0 && sheet[node] > -kInfinity)
        sheet.ban({.kind = Term::Kind::kInstances, .id = "clone", .other = collection_}, node);
    }
    if (placed_ >= limits_.max)
      sheet.rule_out(
          {.kind = Term::Kind::kInstances, .id = "clone-max", .other = collection_, .limit = limits_.max},
          Obstacle::kNoNode);
    return appraise(board_, head, std::move(sheet), wanted);
  }

  void settle(ResourceId instance, Verdict verdict) {
    if (verdict.node) {
      ++counts_[verdict.node];
      ++placed_;
    }
    board_.accept(head_of(config_, instance), std::move(verdict));
    place_rest(board_, instance);
  }

  Board& board_;
  const Configuration& config_;
  const ResourceId collection_;
  const Arrangement& limits_;
  std::vector<ResourceId> instances_;
  Table<NodeId, int> counts_;
  int placed_ = 0;
};

// A container on a remote node is reached from the cluster node that connects to that one.
void route_connection(Board& board, const Replica& replica) {
  const NodeId host = board[replica.container].node;
  if (!replica.connection || !host || !board.config()[host].connection) return;
  const Link link{.id = board.config()[host].name,
                  .dependent = replica.connection,
                  .primary = board.config()[host].connection};
  follow(board, replica.connection, link, board.sheet(replica.connection));
}

void spread_clone(Board& board, ResourceId clone) {
  std::vector<ResourceId> instances = board.config()[clone].children;
  std::erase_if(instances, [&](ResourceId id) { return board.decided(id); });  // Groups without members.
  Spreader(board, clone, std::move(instances)).run();
  if (board.config().arrangement(clone).promotable) promote(board, clone);
}

}  // namespace

void spread(Board& board, ResourceId collection) {
  const Resource& resource = board.config()[collection];
  if (is_bundle(resource)) {
    std::vector<ResourceId> containers;
    containers.reserve(resource.replicas.size());
    for (const Replica& replica : resource.replicas) containers.push_back(replica.container);
    Spreader(board, collection, std::move(containers)).run();
    for (const Replica& replica : resource.replicas) route_connection(board, replica);
    for (const ResourceId child : resource.children)
      if (board.config()[child].is_primitive()) place_rest(board, child);
  }
  if (const ResourceId clone = clone_in(board.config(), collection)) spread_clone(board, clone);
}

}  // namespace systole::pengine::engine::placing
