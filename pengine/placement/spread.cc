#include "pengine/placement/spread.h"

#include <optional>

#include "pengine/placement/agenda.h"
#include "pengine/placement/choice.h"
#include "pengine/placement/primaries.h"
#include "pengine/placement/promotion.h"
#include "pengine/placement/ranking.h"
#include "pengine/placement/seats.h"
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

// The verdict on an instance, or on its first member, if the seats on the `promised` nodes go to others.
Verdict apply_for_seat(const Board& board, const Seats& seats, ResourceId instance,
                       const NodeSet& promised = {}, NodeId wanted = {}) {
  const ResourceId head = head_of(board.config(), instance);
  Sheet sheet = board.sheet(head);
  add_promotion_scores(board, instance, sheet);
  seats.restrict(sheet, promised);
  return appraise(board, head, std::move(sheet), wanted);
}

// The node that an instance has a right to keep, if it has one.
NodeId tenure(const Board& board, const Seats& seats, ResourceId instance) {
  const Resource& resource = board.config()[instance];
  const bool sound =
      !resource.removed && !(resource.is_primitive() && board.cluster().observed[instance].failed);
  const NodeId home = sound && seats.left() > 0 ? home_of(board.cluster(), instance) : NodeId();
  return home && seats.below_even_share(home) ? home : NodeId();
}

// The verdict that leaves an instance on its node, if that node's seat is among those that will be filled.
// All seats that score higher are counted first. A dependent's wish can ban the node only while another
// one is left, so the node is looked at again without them.
std::optional<Verdict> keep_seat(const Board& board, const Seats& seats, ResourceId instance, NodeId home) {
  NodeSet better;
  for (int position = 1; position <= seats.left();) {
    Verdict verdict = apply_for_seat(board, seats, instance, better, home);
    if (verdict.node == home) return verdict;
    const int before = position;
    for (const NodeId node : board.nodes_by_name()) {
      const int score = verdict.sheet[node];
      if (!verdict.node || !board.usable(node) || score < 0) continue;
      if (score <= verdict.sheet[home] && node != verdict.node) continue;
      better.insert(node);
      position += seats.left_on(node);
    }
    if (position == before) break;
  }
  return std::nullopt;
}

// First those that stay get their seats, then those that cannot leave, and then all others.
void seat_instances(Board& board, ResourceId collection, std::vector<ResourceId> instances) {
  for (const Link* link : board.links().dependents(collection))
    add_wishes(board, collection, *link, Force::kGentle, board.sheet(collection));
  instances = rank_instances(board, collection, std::move(instances));
  Seats seats(board, collection);
  const auto seat = [&](ResourceId instance, Verdict verdict) {
    if (verdict.node) seats.take(verdict.node);
    board.accept(head_of(board.config(), instance), std::move(verdict));
    place_rest(board, instance);
  };
  for (const ResourceId instance : instances)
    if (const NodeId home = tenure(board, seats, instance))
      if (auto verdict = keep_seat(board, seats, instance, home)) seat(instance, std::move(*verdict));
  for (const bool managed : {false, true})
    for (const ResourceId instance : instances)
      if (!board.decided(instance) && (managed || board.anchor(head_of(board.config(), instance))))
        seat(instance, apply_for_seat(board, seats, instance));
  // Those that follow the clone need not look at thousands of stopped instances.
  std::size_t stopped = 0;
  std::erase_if(instances, [&](ResourceId id) {
    return !board[head_of(board.config(), id)].node && ++stopped > board.config().nodes.size();
  });
  board.set_ranking(collection, std::move(instances));
}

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
  const std::optional<Sheet> impartial = impartial_scores(board, clone);
  seat_instances(board, clone, std::move(instances));
  if (board.config().arrangement(clone).promotable) promote(board, clone, impartial);
}

}  // namespace

void spread(Board& board, ResourceId collection) {
  const Resource& resource = board.config()[collection];
  if (is_bundle(resource)) {
    std::vector<ResourceId> containers;
    containers.reserve(resource.replicas.size());
    for (const Replica& replica : resource.replicas) containers.push_back(replica.container);
    seat_instances(board, collection, std::move(containers));
    for (const Replica& replica : resource.replicas) route_connection(board, replica);
    for (const ResourceId child : resource.children)
      if (board.config()[child].is_primitive()) place_rest(board, child);
  }
  if (const ResourceId clone = clone_in(board.config(), collection)) spread_clone(board, clone);
}

}  // namespace systole::pengine::engine::placing
