#include "pengine/placement/loops.h"

#include <set>

#include "pengine/placement/primaries.h"
#include "pengine/placement/tree.h"

namespace systole::pengine::engine::placing {
namespace {

// One end of a colocation.
struct End {
  ResourceId resource;
  Role role;  // kUnknown: any.

  bool counts(Role other) const { return role == Role::kUnknown || role == other; }
  bool by_promotion() const { return role == Role::kPromoted; }
};

End dependent_of(const Link& link) { return {link.dependent, link.dependent_role}; }
End primary_of(const Link& link) { return {link.primary, link.primary_role}; }

// A colocation for the unpromoted role only weighs in the election. One within a clone has no primary.
bool is_enforced(const Configuration& config, const Link& link) {
  const ResourceId top = config[link.dependent].top;
  if (!link.mandatory() || link.dependent_role == Role::kUnpromoted) return false;
  if (!link.in_group && top == config[link.primary].top && has_instances(config[top])) return false;
  return link.dependent_role == Role::kPromoted || restricts_place(config, link);
}

// Those whose dependent was placed, at least in part, before all of the primary.
std::vector<const Link*> skipped_links(const Board& board) {
  const Configuration& config = board.config();
  Table<ResourceId, std::size_t> first(config.resources.size()), last(config.resources.size());
  std::size_t turn = 0;
  for (const ResourceId id : board.sequence()) {
    ++turn;
    for (ResourceId at = id; at; at = config[at].parent) {
      if (first[at] == 0) first[at] = turn;
      last[at] = turn;
    }
  }
  std::vector<const Link*> skipped;
  for (const Link& link : board.links().all())
    if (first[link.dependent] < last[link.primary] && is_enforced(config, link)) skipped.push_back(&link);
  return skipped;
}

class LoopCloser {
 public:
  explicit LoopCloser(Board& board)
      : board_(board), config_(board.config()), observed_(board.cluster().observed) {}

  // Nothing is given back, so this ends.
  void run() {
    for (const Link* link : skipped_links(board_)) {
      // A group moves as a whole, so one member cannot be sent to another.
      const bool proposes = config_[link->dependent].top != config_[link->primary].top;
      link->binds() ? keep_together(*link, proposes) : keep_apart(*link, proposes);
    }
    while (!diminished_.empty()) {
      const std::set<ResourceId> tops = std::exchange(diminished_, {});
      for (const Link& link : board_.links().all())
        if (tops.contains(config_[link.primary].top) && is_enforced(config_, link))
          link.binds() ? keep_together(link, false) : keep_apart(link, false);
    }
  }

 private:
  void keep_together(const Link& link, bool proposes) {
    const End dependent = dependent_of(link);
    std::vector<NodeId> places;
    ResourceId missing;
    for (const Position& position : positions(board_, link.dependent, link)) {
      if (!missing) missing = position.missing;
      if (position.node && (has_instances(config_[link.primary]) || !position.missing))
        places.push_back(board_.host(position.node));
    }
    if (!missing) missing = link.primary;
    if (board_[missing].blocker) missing = board_[missing].blocker;
    std::vector<NodeId> lost;
    for (const ResourceId id : members(dependent)) {
      const NodeId node = board_[id].node;
      if (!observed_[id].managed || is_among(places, node, link)) continue;
      if (stays(id, dependent) && !primary_leaves(board_, link, node)) {
        tolerate(id, dependent, link);
        continue;
      }
      revoke(id, dependent, link, places.empty() ? missing : ResourceId());
      lost.push_back(node);
    }
    if (lost.empty() || !proposes) return;
    // The primary may lack a node only because of those that the dependent had taken.
    if (places.empty()) return ban(dependent, link, [&](NodeId node) { return is_among(lost, node, link); });
    if (const NodeId node = hold_primary(link)) places = {node};
    ban(dependent, link, [&](NodeId node) { return !is_among(places, node, link); });
  }

  // The dependent gives way, unless the primary could then not run either.
  void keep_apart(const Link& link, bool proposes) {
    End yielding = dependent_of(link), keeping = primary_of(link);
    if (needs(link.primary, link.dependent)) std::swap(yielding, keeping);
    std::vector<NodeId> places;
    bool lost = false;
    for (const ResourceId kept : members(keeping)) places.push_back(board_.host(board_[kept].node));
    for (const ResourceId kept : members(keeping))
      for (const ResourceId id : members(yielding)) {
        if (!observed_[id].managed || !board_[kept].node || !meet(board_[id].node, board_[kept].node, link))
          continue;
        if (stays(id, yielding) && stays(kept, keeping)) {
          tolerate(id, yielding, link);
          tolerate(kept, keeping, link);
        } else {
          revoke(id, yielding, link, {});
          lost = true;
        }
      }
    if (!lost || !proposes) return;
    if (const NodeId node = yielding.resource == link.dependent ? hold_primary(link) : NodeId())
      places = {node};
    ban(yielding, link, [&](NodeId node) { return is_among(places, node, link); });
  }

  // The primitives that are placed in the role. A bundle's connections may be anywhere.
  std::vector<ResourceId> members(const End& end) const {
    std::vector<ResourceId> ids = config_.primitives(end.resource);
    std::erase_if(ids, [&](ResourceId id) {
      return !board_[id].node || !end.counts(board_[id].role) ||
             (config_[id].connects && config_[id].replica >= 0);
    });
    return ids;
  }

  bool meet(NodeId one, NodeId other, const Link& link) const {
    return board_.same_place(board_.host(one), board_.host(other), link.attribute);
  }

  bool is_among(const std::vector<NodeId>& places, NodeId node, const Link& link) const {
    return std::ranges::any_of(places, [&](NodeId place) { return meet(node, place, link); });
  }

  // Whether it is healthy, has its node and the role already, and keeps them without a restart.
  bool stays(ResourceId id, const End& end) const {
    const Activity* at = observed_[id].on(board_[id].node);
    return at != nullptr && !observed_[id].failed && at->change != Change::kRestart && end.counts(at->role);
  }

  // Whether a chain of colocations binds the one to the other, in whichever role it has.
  bool needs(ResourceId one, ResourceId other) const {
    std::set<ResourceId> seen;
    for (std::vector<ResourceId> open = config_.primitives(one); !open.empty();) {
      const ResourceId id = open.back();
      open.pop_back();
      for (const Link* link : board_.links().primaries(id)) {
        if (!link->binds() || link->dependent_role != Role::kUnknown) continue;
        if (config_.contains(link->primary, other) || config_.contains(other, link->primary)) return true;
        if (seen.insert(link->primary).second)
          each_primitive(config_, link->primary, [&](ResourceId next) { open.push_back(next); });
      }
    }
    return false;
  }

  static Term term_against(const End& end, const Link& link, NodeId node) {
    if (end.resource == link.dependent)
      return {Term::Kind::kColocation, node, -kInfinity, link.id, link.primary};
    return {Term::Kind::kDependent, node, -kInfinity, link.id, link.dependent};
  }

  void tolerate(ResourceId id, const End& end, const Link& link) {
    board_.tolerate({id, term_against(end, link, board_[id].node), end.by_promotion()});
  }

  void revoke(ResourceId id, const End& end, const Link& link, ResourceId blocker) {
    const Term term = term_against(end, link, board_[id].node);
    end.by_promotion() ? board_.revoke_role(id, term) : board_.revoke_node(id, term, blocker);
    diminished_.insert(config_[id].top);
  }

  // The next placement is to keep it from these nodes, except where it has been left.
  template <class Test>
  void ban(const End& end, const Link& link, const Test& is_barred) {
    NodeSet left;
    for (const ResourceId id : members(end)) left.insert(board_[id].node);
    const ResourceId clone = end.by_promotion() ? clone_in(config_, end.resource) : ResourceId();
    for (const NodeId node : config_.nodes.ids())
      if (!left.contains(node) && (end.by_promotion() || !config_[node].bundle) && is_barred(node))
        board_.propose({clone ? clone : end.resource, term_against(end, link, node), end.by_promotion()});
  }

  // A single primary was placed against a single dependent's guess, which is no reason for it to move.
  // Returns the node that the next placement is to give it.
  NodeId hold_primary(const Link& link) {
    const ResourceId primary = head_of(config_, link.primary), dependent = head_of(config_, link.dependent);
    const ResourceId top = config_[primary].top, other = config_[dependent].top;
    if (has_instances(config_[top]) || has_instances(config_[other])) return {};
    if (!standing_) standing_.emplace(board_.cluster(), no_options_);
    const NodeId home = home_of(board_.cluster(), primary);
    const bool may_stay = home && standing_->usable(home) && standing_->sheet(primary)[home] >= 0 &&
                          standing_->sheet(dependent)[home] > -kInfinity;
    const NodeId node = may_stay ? home : board_[primary].node;
    if (node) board_.propose({primary, {Term::Kind::kDependent, node, kInfinity, link.id, dependent}});
    return node;
  }

  Board& board_;
  const Configuration& config_;
  const Observed& observed_;
  std::set<ResourceId> diminished_;  // Top-level resources whose dependents have to be looked at again.
  const PlacementOptions no_options_;
  std::optional<Board> standing_;  // Before anything is placed.
};

}  // namespace

void close_loops(Board& board) { LoopCloser(board).run(); }

}  // namespace systole::pengine::engine::placing
