#include "pengine/placement/promotion.h"

#include <tuple>

#include "pengine/placement/choice.h"
#include "pengine/placement/primaries.h"
#include "pengine/placement/standing.h"
#include "pengine/placement/tree.h"
#include "pengine/placement/wishes.h"

namespace systole::pengine::engine::placing {
namespace {

// What the agents of an instance have set for a node. The members of a group add up. A score counts only
// where the instance has a history, unless it has none at all. Once an anonymous instance is `placed`, the
// history of any instance will do.
std::optional<int> agent_score(const Board& board, ResourceId instance, NodeId node, bool placed = false) {
  std::optional<int> total;
  each_primitive(board.config(), instance, [&](ResourceId id) {
    const ResourceState& state = board.cluster().observed[id];
    const NodeSet& nodes = placed && board.config().anonymous(id) ? state.known : state.recorded;
    if (!state.recorded.empty() && !nodes.contains(node) && !state.recorded.contains(node) && !state.on(node))
      return;
    const bool of_host = board.config().settings(id).attributes_of_host && board.config()[node].bundle;
    const NodeId holder = of_host ? board.host(node) : node;
    if (const auto score = holder ? promotion_attribute(board.cluster(), id, holder) : std::nullopt)
      total = add_scores(total.value_or(0), *score);
  });
  return total;
}

template <class Visit>
void each_attraction(const Board& board, ResourceId instance, const Visit& visit) {
  if (!board.config().promotable(instance)) return;
  const Sheet& sheet = board.sheet(instance);
  for (const NodeId node : board.nodes_by_name())
    if (board.usable(node) && sheet[node] >= 0)
      if (const int score = agent_score(board, instance, node).value_or(0); score > 0) visit(node, score);
}

struct Candidate {
  ResourceId instance;
  NodeId node;
  int merit = 0;  // Its own claim. Negative: it cannot be promoted.
  int score = 0;  // With what the clone and its dependents make of the node.
  bool promoted_now = false, managed = true, able = true;
  bool fixed = false;  // It is promoted, and cannot be demoted.
  bool spared = false;  // Its node is sick, and enough others can take the role.
  std::vector<Term> terms;
};

class Election {
 public:
  Election(Board& board, ResourceId clone)
      : board_(board), config_(board.config()), clone_(clone), top_(config_[clone].top) {}

  void run(const std::optional<Sheet>& impartial) {
    each_primitive(config_, clone_, [&](ResourceId id) {
      const ResourceState& state = board_.cluster().observed[id];
      if (state.ceiling == Role::kStopped && config_.anonymous(id)) halted_by_ = state.failure;
    });
    for (const ResourceId instance : board_.ranking(clone_))
      if (const NodeId node = board_[head_of(config_, instance)].node)
        candidates_.push_back(nominate(instance, node));
    rate_candidates(impartial);
    spare_sick_candidates();
    std::ranges::stable_sort(candidates_, {}, [](const Candidate& candidate) {
      return std::tuple(!candidate.fixed, candidate.spared, -candidate.score, !candidate.promoted_now);
    });
    const Arrangement& limits = config_.arrangement(clone_);
    Table<NodeId, int> on_node(config_.nodes.size());
    int promoted = 0;
    for (const Candidate& candidate : candidates_) {
      const bool room = promoted < limits.promoted_max && on_node[candidate.node] < limits.promoted_node_max;
      const bool elected = candidate.fixed || (candidate.managed && room && eligible(candidate));
      promoted += elected ? 1 : 0;
      on_node[candidate.node] += elected ? 1 : 0;
      announce(candidate, elected);
    }
  }

 private:
  // The constraints on a bundle count for the primitive in it.
  template <class Visit>
  void each_link(LinkList (Links::*list)(ResourceId) const, const Visit& visit) const {
    for (const Link* link : (board_.links().*list)(clone_)) visit(*link);
    if (top_ != clone_)
      for (const Link* link : (board_.links().*list)(top_)) visit(*link);
  }

  bool names(ResourceId named, ResourceId instance) const {
    return config_.contains(constrained(config_, named), instance);
  }

  void credit(Candidate& candidate, Term term, int score) const {
    candidate.merit = add_scores(candidate.merit, score);
    term.node = candidate.node;
    term.score = score;
    if (board_.options().reasons && score != 0) candidate.terms.push_back(term);
  }

  Candidate nominate(ResourceId instance, NodeId node) const {
    Candidate candidate{.instance = instance, .node = node};
    const Observed& observed = board_.cluster().observed;
    candidate.promoted_now =
        any_primitive(config_, instance, [&](ResourceId id) { return observed[id].role == Role::kPromoted; });
    candidate.managed = observed[head_of(config_, instance)].managed;
    candidate.fixed = !candidate.managed && candidate.promoted_now;
    if (candidate.fixed) credit(candidate, {.kind = Term::Kind::kUnmanaged}, kInfinity);
    add_corrections(candidate, [](const Term& term) { return term.kind == Term::Kind::kHeld; });
    if (candidate.fixed) return candidate;
    credit(candidate, {.kind = Term::Kind::kPromotion},
           is_assumed_fit(node) ? 0 : agent_score(board_, instance, node, true).value_or(-1));
    add_locations(candidate);
    add_limits(candidate);
    const int own_merit = candidate.merit;
    each_link(&Links::primaries, [&](const Link& link) { add_primary(candidate, link); });
    // A group is promoted only as a whole, and not against its colocations.
    if (is_group(config_[instance]))
      candidate.able = candidate.merit >= own_merit &&
                       !any_primitive(config_, instance, [&](ResourceId id) { return !board_[id].node; });
    // An instance in a bundle keeps its node even if the container has none. It must not take the role there.
    if (!board_.host(node) && observed[head_of(config_, instance)].active.empty()) candidate.able = false;
    // What keeps the role in place does not give it to an instance that may not have it.
    add_corrections(candidate, [&](const Term& term) { return term.score < 0 || candidate.merit >= 0; });
    return candidate;
  }

  // Only while a rescue is tested that needs a preparation. Such a placement is never carried out.
  bool is_assumed_fit(NodeId node) const {
    return std::ranges::any_of(board_.options().corrections, [&](const Correction& each) {
      return each.term.kind == Term::Kind::kPromotion && each.term.node == node && each.resource == clone_;
    });
  }

  template <class Test>
  void add_corrections(Candidate& candidate, const Test& applies) const {
    for (const auto& [resource, term, promotion] : board_.options().corrections) {
      if (!promotion || candidate.fixed || term.node != candidate.node || !applies(term)) continue;
      if (config_[resource].top != top_ ||
          (resource != clone_ && !config_.contains(candidate.instance, resource)))
        continue;
      candidate.fixed = term.kind == Term::Kind::kHeld;
      credit(candidate, term, term.score);
    }
  }

  void add_locations(Candidate& candidate) const {
    for (const Location* location : board_.promotion_locations(top_)) {
      if (!names(location->resource, candidate.instance)) continue;
      // A score for a host counts for the replica that runs there. Pacemaker ignores a negative one, and
      // configurations may rely on that, so only a ban by command counts.
      const bool by_host = config_[candidate.node].bundle &&
                           std::ranges::count(location->scores, candidate.node, &NodeScore::node) == 0;
      for (const auto& [node, score] : location->scores)
        if (node == candidate.node || (by_host && (score > 0 || location->id.starts_with("cli-")) &&
                                       node == board_.host(candidate.node)))
          credit(candidate, location_term(*location), score);
    }
  }

  void add_limits(Candidate& candidate) const {
    if (halted_by_ && !candidate.promoted_now)
      credit(candidate, {.kind = Term::Kind::kStopped, .id = "on-fail=stop", .failure = halted_by_},
             -kInfinity);
    each_primitive(config_, candidate.instance, [&](ResourceId id) {
      const ResourceState& state = board_.cluster().observed[id];
      if (config_.settings(id).target_role == Role::kUnpromoted)
        credit(candidate, {.kind = Term::Kind::kStopped, .id = "target-role"}, -kInfinity);
      if (state.has_outdated_value && !candidate.promoted_now)
        credit(candidate, {.kind = Term::Kind::kOutdated}, -kInfinity);
      if (state.ceiling == Role::kUnpromoted)
        credit(candidate, {.kind = Term::Kind::kFailure, .failure = state.failure}, -kInfinity);
    });
    for (std::size_t index = 0; index < config_.tickets.size(); ++index) {
      const TicketDependency& ticket = config_.tickets[index];
      if (only_demotes(ticket) && names(ticket.resource, candidate.instance) &&
          ticket_withheld(board_.cluster(), ticket, candidate.instance))
        credit(candidate, {.kind = Term::Kind::kTicket, .id = ticket.id, .count = static_cast<int>(index)},
               -kInfinity);
    }
  }

  // A mandatory colocation with a clone in any role: the nodes are rated as that clone rates them.
  bool shares_rating(const Link& link) const {
    return link.dependent_role == Role::kPromoted && link.binds() && link.primary_role == Role::kUnknown &&
           config_[link.primary].kind == Resource::Kind::kClone &&
           !config_.arrangement(link.dependent).interleave;
  }

  // What is promoted without the other clone already may stay so. If that clone runs nowhere, a new promotion
  // is planned and shown as blocked.
  void do_without(Candidate& candidate, const Link& link, bool anywhere) const {
    const Term ban{Term::Kind::kColocation, candidate.node, -kInfinity, link.id, link.primary};
    const auto is_promoted_here = [&](ResourceId id) {
      const Activity* at = board_.cluster().observed[id].on(candidate.node);
      return at != nullptr && at->role == Role::kPromoted;
    };
    const bool promoted_here = any_primitive(config_, candidate.instance, is_promoted_here);
    if (promoted_here ? primary_leaves(board_, link, candidate.node) : anywhere)
      credit(candidate, ban, ban.score);
    else if (promoted_here)
      each_primitive(config_, candidate.instance, [&](ResourceId id) { board_.tolerate({id, ban, true}); });
  }

  void add_primary(Candidate& candidate, const Link& link) const {
    if (!about_promotion(config_, link) || !board_.decided(link.primary)) return;
    const NodeId node = runs_in_bundle(config_, link.primary) ? candidate.node : board_.host(candidate.node);
    const bool whole = link.binds() && !has_instances(config_[link.primary]);
    bool together = false, anywhere = false;
    for (const Position& position : positions(board_, candidate.instance, link)) {
      anywhere = anywhere || position.node;
      together = together ||
                 (!(whole && position.missing) && board_.same_place(node, position.node, link.attribute));
    }
    const Term term{.kind = Term::Kind::kColocation, .id = link.id, .other = link.primary};
    if (link.dependent_role == Role::kUnpromoted)
      credit(candidate, term, together ? -link.score : 0);
    else if (together)
      credit(candidate, term, shares_rating(link) ? 0 : link.score);
    else if (shares_rating(link))
      do_without(candidate, link, anywhere);
    else if (link.binds())
      credit(candidate, term, -kInfinity);
  }

  // The candidates' merits are added to the clone's own scores, and those that need the promoted role are
  // heard.
  Sheet rate_nodes(Sheet nodes) const {
    for (const Candidate& candidate : candidates_)
      if (candidate.merit >= 0) nodes.add({.kind = Term::Kind::kPromotion}, candidate.node, candidate.merit);
    each_link(&Links::primaries, [&](const Link& link) {
      if (shares_rating(link))
        nodes.add({.kind = Term::Kind::kColocation, .id = link.id, .other = link.primary}, rating_by(link));
    });
    each_link(&Links::dependents, [&](const Link& link) {
      if (link.primary_role == Role::kPromoted) add_wishes(board_, clone_, link, Force::kGentle, nodes);
    });
    return nodes;
  }

  // What follows the unpromoted role would draw the promoted one to its node, and have to leave, in every
  // plan. So its wishes count only where they keep the roles as they are.
  void rate_candidates(const std::optional<Sheet>& impartial) {
    const Sheet with = rate_nodes(board_.sheet(clone_)), without = impartial ? rate_nodes(*impartial) : with;
    for (Candidate& candidate : candidates_) {
      const bool favoured = with[candidate.node] > without[candidate.node];
      const Sheet& nodes = favoured == candidate.promoted_now ? with : without;
      const bool fixed = candidate.merit < 0 || candidate.fixed;
      candidate.score = fixed ? candidate.merit : nodes[candidate.node];
      if (fixed) continue;
      for (const Term& term : nodes.terms())
        if (term.node == candidate.node && term.kind != Term::Kind::kPromotion)
          candidate.terms.push_back(term);
    }
  }

  // A copy that its agent rates lower may lack data, so it does not take the role from one on a sick node.
  void spare_sick_candidates() {
    const auto is_avoided = [&](const Candidate& one) {
      const NodeId host = board_.host(one.node);
      return host && !one.promoted_now && avoids(board_, clone_, host);
    };
    const auto rating = [&](const Candidate& one) {
      return agent_score(board_, one.instance, one.node, true);
    };
    for (Candidate& candidate : candidates_) {
      if (!is_avoided(candidate) || !eligible(candidate)) continue;
      const auto others = std::ranges::count_if(candidates_, [&](const Candidate& other) {
        return !is_avoided(other) && other.managed && eligible(other) && rating(other) >= rating(candidate);
      });
      if (others < config_.arrangement(clone_).promoted_max) continue;
      // It stays promotable, so that a correction can still send the role there.
      credit(candidate, {.kind = Term::Kind::kSick}, -candidate.score);
      candidate.score = 0;
      candidate.spared = true;
    }
  }

  // With a node-attribute, the best of the nodes that have the same value.
  Row rating_by(const Link& link) const {
    const Sheet& primary = board_.sheet(link.primary);
    Row rating(config_.nodes.size(), -kInfinity);
    for (const NodeId node : rating.ids()) {
      const NodeId host = board_.host(node);
      if (!host) continue;
      rating[node] = primary[host];
      if (link.attribute.empty()) continue;
      for (const NodeId other : rating.ids())
        if (board_.usable(other) && board_.same_place(host, other, link.attribute))
          rating[node] = std::max(rating[node], primary[other]);
    }
    return rating;
  }

  // While the cluster is frozen, only what is promoted can be so.
  bool eligible(const Candidate& candidate) const {
    const bool frozen = !config_.policy.quorate && config_.policy.no_quorum == NoQuorum::kFreeze;
    return candidate.able && candidate.score >= 0 && (candidate.promoted_now || !frozen);
  }

  void announce(const Candidate& candidate, bool elected) {
    board_.report_promotion(candidate.instance, candidate.node, candidate.score);
    each_primitive(config_, candidate.instance, [&](ResourceId id) {
      const ResourceState& state = board_.cluster().observed[id];
      const bool promoted = state.managed ? elected : state.role == Role::kPromoted;
      board_.set_role(id, promoted ? Role::kPromoted : Role::kUnpromoted, candidate.score, candidate.terms);
    });
  }

  Board& board_;
  const Configuration& config_;
  const ResourceId clone_, top_;
  std::vector<Candidate> candidates_;
  FailureId halted_by_;  // With on-fail=stop: no other instance takes over.
};

}  // namespace

void add_promotion_scores(const Board& board, ResourceId instance, Sheet& sheet) {
  if (!board.config()[instance].is_primitive()) return;
  each_attraction(board, instance,
                  [&](NodeId node, int score) { sheet.add({.kind = Term::Kind::kPromotion}, node, score); });
}

int best_promotion_score(const Board& board, ResourceId instance) {
  int best = 0;
  each_attraction(board, instance, [&](NodeId, int score) { best = std::max(best, score); });
  return best;
}

int own_merit(const Board& board, ResourceId primitive, NodeId node) {
  int merit = promotion_attribute(board.cluster(), primitive, node).value_or(0);
  if (follows_in_group(board.config(), primitive)) return merit;
  for (const Location* location : board.promotion_locations(board.config()[primitive].top))
    for (const NodeScore& entry : location->scores)
      if (entry.node == node) merit = add_scores(merit, entry.score);
  return merit;
}

std::optional<Sheet> impartial_scores(const Board& board, ResourceId clone) {
  const LinkList dependents = board.links().dependents(clone);
  if (std::ranges::count(dependents, Role::kUnpromoted, &Link::primary_role) == 0) return std::nullopt;
  Sheet sheet = board.sheet(clone);
  for (const Link* link : dependents)
    if (link->primary_role != Role::kUnpromoted) add_wishes(board, clone, *link, Force::kGentle, sheet);
  return sheet;
}

void promote(Board& board, ResourceId clone, const std::optional<Sheet>& impartial) {
  Election(board, clone).run(impartial);
}

}  // namespace systole::pengine::engine::placing
