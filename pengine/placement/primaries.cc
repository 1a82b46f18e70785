#include "pengine/placement/primaries.h"

#include "pengine/placement/tree.h"

namespace systole::pengine::engine::placing {
namespace {

Position position_of(const Board& board, ResourceId copy) {
  Position position{.primitive = head_of(board.config(), copy)};
  position.node = board[position.primitive].node;
  any_primitive(board.config(), copy, [&](ResourceId id) {
    if (!board[id].node) position.missing = id;
    return bool(position.missing);
  });
  return position;
}

// An instance that failed and cannot be recovered is nothing to be with.
bool blocked(const Cluster& cluster, ResourceId instance) {
  return any_primitive(cluster.config, instance,
                       [&](ResourceId id) { return cluster.observed[id].block != Block::kNone; });
}

class Follower {
 public:
  Follower(const Board& board, ResourceId subject, const Link& link, Sheet& sheet)
      : board_(board),
        config_(board.config()),
        subject_(subject),
        link_(link),
        sheet_(sheet),
        term_{.kind = Term::Kind::kColocation, .id = link.id, .other = link.primary},
        positions_(positions(board, subject, link)) {}

  void run() {
    if (interleaved()) keep_partner();
    // An interleaved instance needs a partner in whichever role it has, unless the primary is stopped
    // altogether.
    const bool needs_partner =
        interleaved() && link_.binds() && link_.primary_role == Role::kUnknown && !positions_.empty();
    if (about_promotion(config_, link_) && !needs_partner) {
      if (link_.primary_role != Role::kUnknown && !link_.binds()) prefer_all();
      if (link_.primary_role == Role::kUnknown && link_.binds()) fill_promotable_nodes_first();
    } else if (link_.binds()) {
      require();
    } else if (link_.mandatory()) {
      avoid();
    } else {
      prefer_all();
    }
  }

 private:
  // A dislike of every node is not applied to the last one. That is where the subject runs, so that it stays;
  // but a primary that is placed later reads these scores, and must not be moved by where the subject is.
  void prefer_all() {
    const auto placed = [&](const Link* link) { return board_.decided(link->primary); };
    const bool stays = link_.score < 0 && std::ranges::all_of(board_.links().primaries(subject_), placed);
    const NodeId home = stays ? home_of(board_.cluster(), subject_) : NodeId();
    if (home)
      std::stable_partition(positions_.begin(), positions_.end(),
                            [&](const Position& position) { return position.node != home; });
    for (const Position& position : positions_) prefer(position);
  }

  // What can be promoted only beside another clone takes that clone's nodes before any other.
  void fill_promotable_nodes_first() {
    if (config_[link_.primary].kind != Resource::Kind::kClone) return;
    Row amounts(config_.nodes.size(), -kInfinity);
    for (const Position& position : positions_)
      for (const NodeId node : amounts.ids())
        if (position.node && at(node, position)) amounts[node] = 0;
    if (board_.leaves_a_node(sheet_, amounts)) sheet_.add(term_, amounts);
  }

  bool interleaved() const {
    const Resource& primary = config_[link_.primary];
    if (!has_instances(primary) || !has_instances(config_[link_.dependent])) return false;
    if (link_.score < 0) return false;
    return is_bundle(primary) || config_.arrangement(link_.dependent).interleave;
  }

  // Only complete instances of the primary count for an interleaved one. If there is one on its own node, and
  // it may stay there, the others do not.
  void keep_partner() {
    const ResourceId group = group_of(config_, subject_);
    const NodeId home = follows_in_group(config_, subject_)
                            ? board_[head_of(config_, group)].node
                            : home_of(board_.cluster(), group ? group : subject_);
    std::erase_if(positions_, [](const Position& position) { return bool(position.missing); });
    const auto partner = std::ranges::find(positions_, home, &Position::node);
    if (partner != positions_.end() && (!home || sheet_[home] >= 0)) positions_ = {*partner};
  }

  bool at(NodeId node, const Position& position) const {
    // A mandatory colocation with a clone is about the very node of an instance.
    const bool exact = link_.binds() && config_[link_.primary].kind == Resource::Kind::kClone;
    return board_.same_place(
        runs_in_bundle(config_, subject_) && !config_[position.node].bundle ? board_.host(node) : node,
        position.node, exact ? std::string_view() : link_.attribute);
  }

  void require() {
    ResourceId missing;
    const bool whole = !has_instances(config_[link_.primary]);
    std::erase_if(positions_, [&](const Position& position) {
      if (!missing) missing = position.missing;
      return !position.node || (whole && position.missing);
    });
    if (positions_.empty()) return sheet_.rule_out(term_, Obstacle::kPrimary, root_cause(missing));
    Row amounts(config_.nodes.size(), -kInfinity);
    for (const Position& position : positions_)
      for (const NodeId node : amounts.ids())
        if (at(node, position)) amounts[node] = std::max(amounts[node], attraction(position));
    sheet_.add(term_, amounts);
  }

  // Of several instances in the role that is asked for, the one with the higher score is preferred.
  int attraction(const Position& position) const {
    const ResourceId instance = position.primitive;
    if (link_.primary_role == Role::kUnknown) return 0;
    if (follows_in_group(config_, subject_) || !board_.cluster().observed[instance].managed) return 0;
    return std::max(0, board_.sheet(instance)[position.node]);
  }

  ResourceId root_cause(ResourceId missing) const {
    if (!missing) return link_.primary;
    return board_[missing].blocker ? board_[missing].blocker : missing;
  }

  void avoid() {
    Row amounts(config_.nodes.size());
    for (const Position& position : positions_)
      for (const NodeId node : amounts.ids())
        if (position.node && at(node, position)) amounts[node] = -kInfinity;
    // The members of a group that follow an unmanaged one go to its node, which need not be the group's.
    if (is_group(config_[link_.primary]) && link_.primary_role == Role::kUnknown && !positions_.empty())
      for (const ResourceId member : config_[link_.primary].children)
        for (const NodeId node : amounts.ids())
          if (board_.cluster().observed[member].managed && board_[member].node &&
              at(node, {board_[member].node}))
            amounts[node] = -kInfinity;
    // What is unmanaged stays on every node where it is active, though it is placed on only one.
    each_primitive(config_, link_.primary, [&](ResourceId id) {
      const ResourceState& state = board_.cluster().observed[id];
      if (state.managed || state.active.size() < 2) return;
      const ResourceState& own = board_.cluster().observed[subject_];
      const bool restarts = own.failed || own.active.size() > 1;
      for (const Activity& stays : state.active)
        for (const NodeId node : amounts.ids())
          if ((link_.primary_role == Role::kUnknown || link_.primary_role == stays.role) &&
              at(node, {stays.node}) && (restarts || own.on(node) == nullptr))
            amounts[node] = -kInfinity;
    });
    sheet_.add(term_, amounts);
    if (std::ranges::count(amounts, -kInfinity) == 0) sheet_.mention(term_);
  }

  // A preference never takes the last node away. One for a stopped primary counts against every node.
  void prefer(const Position& position) {
    Row amounts(config_.nodes.size(), position.node ? 0 : std::min(0, -link_.score));
    for (const NodeId node : amounts.ids())
      if (position.node && at(node, position)) amounts[node] = link_.score;
    if (board_.leaves_a_node(sheet_, amounts) && (position.node || link_.score > 0))
      sheet_.add(term_, amounts);
    else
      sheet_.mention(term_);
  }

  const Board& board_;
  const Configuration& config_;
  const ResourceId subject_;
  const Link& link_;
  Sheet& sheet_;
  const Term term_;
  std::vector<Position> positions_;
};

// Neighbours in a group that an earlier release has put on different nodes are not moved for that alone.
bool is_split(const Cluster& cluster, const Link& link) {
  const NodeId one = home_of(cluster, link.primary), other = home_of(cluster, link.dependent);
  return one && other && one != other;
}

void leave_room_for_late_member(const Board& board, const Link& link, Sheet& sheet) {
  if (is_split(board.cluster(), link)) return;
  const Term term{.kind = Term::Kind::kColocation, .id = link.id, .other = link.primary};
  for (const NodeId node : board.nodes_by_name())
    if (board.sheet(link.primary)[node] <= -kInfinity) sheet.ban(term, node);
}

}  // namespace

bool about_promotion(const Configuration& config, const Link& link) {
  if (link.dependent_role != Role::kUnpromoted) return link.dependent_role == Role::kPromoted;
  return !(link.binds() && has_instances(config[link.primary]) && link.primary_role != Role::kUnpromoted);
}

bool restricts_place(const Configuration& config, const Link& link) {
  if (link.primary_role == Role::kUnknown) return true;
  const ResourceId clone = clone_in(config, link.primary);
  if (!(clone && config.arrangement(clone).promotable) && !config.promotable(link.primary)) return false;
  // Between instances and replicas, the role in the bundle counts for promotion only.
  return !is_bundle(config[link.primary]) || !has_instances(config[link.dependent]);
}

std::vector<Position> positions(const Board& board, ResourceId subject, const Link& link) {
  const Configuration& config = board.config();
  const Resource& primary = config[link.primary];
  std::vector<Position> found;
  if (!board.decided(link.primary)) return found;
  const auto add = [&](ResourceId copy, ResourceId with_role) {
    const bool any_role = link.primary_role == Role::kUnknown;
    if (any_role || (with_role && board[head_of(config, with_role)].role == link.primary_role))
      found.push_back(position_of(board, copy));
  };
  if (is_bundle(primary)) {
    for (const Replica& replica : primary.replicas) add(replica.container, replica.inner);
  } else if (has_instances(primary)) {
    for (const ResourceId instance : board.ranking(link.primary))
      if (!blocked(board.cluster(), instance)) add(instance, instance);
  } else if (is_group(primary) && !config.arrangement(link.primary).colocated) {
    for (const ResourceId member : primary.children) add(member, member);
  } else {
    add(link.primary, link.primary);
  }
  if (runs_in_bundle(config, link.primary) && !runs_in_bundle(config, subject))
    for (Position& position : found) position.node = board.host(position.node);
  return found;
}

bool primary_leaves(const Board& board, const Link& link, NodeId node) {
  const auto is_there = [&](NodeId host, Role role) {
    return (link.primary_role == Role::kUnknown || role == link.primary_role) &&
           board.same_place(host, board.host(node), link.attribute);
  };
  const auto is_there_now = [&](const Activity& at) {
    const Node& on = board.config()[at.node];
    return is_there(on.bundle ? home_of(board.cluster(), on.container) : at.node, at.role);
  };
  return any_primitive(board.config(), link.primary, [&](ResourceId id) {
    return std::ranges::any_of(board.cluster().observed[id].active, is_there_now) &&
           !is_there(board.host(board[id].node), board[id].role);
  });
}

void stay_with_early_member(const Board& board, ResourceId member, Sheet& sheet) {
  const Configuration& config = board.config();
  if (member == config[config[member].parent].children.back()) return;
  for (const Link* link : board.links().dependents(member)) {
    const NodeId taken = link->in_group ? board[link->dependent].node : NodeId();
    if (!taken || is_split(board.cluster(), *link)) continue;
    const Term term{.kind = Term::Kind::kDependent, .id = link->id, .other = link->dependent};
    for (const NodeId node : board.nodes_by_name())
      if (node != taken && sheet[node] > -kInfinity) sheet.ban(term, node);
  }
}

void follow(const Board& board, ResourceId subject, const Link& link, Sheet& sheet) {
  if (link.in_group && !board.decided(link.primary)) leave_room_for_late_member(board, link, sheet);
  if (!board.decided(link.primary)) return;  // In a loop of colocations, one of them has to go first.
  if (restricts_place(board.config(), link)) Follower(board, subject, link, sheet).run();
}

}  // namespace systole::pengine::engine::placing
