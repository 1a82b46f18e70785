// Scores alone can leave a resource down beside a node on which it could run with all that it must be with:
// an infinite preference outweighs a ban, two of its primaries choose different nodes, or the capacity that
// it needs goes to something that had a choice.
#include <set>
#include <tuple>

#include "pengine/placement/board.h"
#include "pengine/placement/corrections.h"
#include "pengine/placement/promotion.h"
#include "pengine/placement/tree.h"

namespace systole::pengine::engine {
namespace placing {
namespace {

// Something that has to be on the node, with the colocation that says so.
struct Requirement {
  ResourceId resource;  // A primitive, or a clone.
  bool promoted = false;
  const Link* link = nullptr;
  bool influenced = true;  // No colocation on the way to it has influence=false.
};

bool is_meant_to_stop(const Assignment& wanted) {
  return !wanted.node && wanted.obstacle != Obstacle::kNoNode && wanted.obstacle != Obstacle::kPrimary;
}

class Rescuer {
 public:
  Rescuer(const Cluster& cluster, const Placement& placement)
      : cluster_(cluster), config_(cluster.config), placement_(placement), board_(cluster, options_) {}

  std::optional<Rescue> best_rescue(ResourceId id, bool promoted, const TriedRescues& tried) const {
    const std::vector<Requirement> stack = stack_of({promoted ? config_[id].clone : id, promoted});
    if (stack.size() < 2) return std::nullopt;
    // Its own preferences can draw the primary's instance to a node without a score, so that none is
    // promoted.
    if (placement_[id].obstacle == Obstacle::kPrimary) return prepared_rescue(id, stack, tried);
    if (!is_due(id, stack)) return std::nullopt;
    const std::vector<NodeId> nodes = nodes_for(stack, [&](const Requirement& part, NodeId node) {
      return !tried.contains({id, node, false}) && (!part.promoted || merit(part, node) >= 0);
    });
    if (nodes.empty()) return prepared_rescue(id, stack, tried);
    return rescue_on(std::ranges::max(nodes, {}, [&](NodeId node) { return appeal(stack, node); }), id,
                     stack);
  }

 private:
  template <class Test>
  std::vector<NodeId> nodes_for(const std::vector<Requirement>& stack, const Test& suits) const {
    std::vector<NodeId> nodes;
    for (const NodeId node : board_.nodes_by_name()) {
      const auto fits = [&](const Requirement& part) { return suits(part, node) && admits(part, node); };
      if (placement_.usable.contains(node) && std::ranges::all_of(stack, fits)) nodes.push_back(node);
    }
    if (!nodes.empty())
      for (const NodeId anchor : anchors_on(stack))
        std::erase_if(nodes, [&](NodeId node) { return node != anchor; });
    return nodes;
  }

  // An instance that runs on such a node already may be catching up, so it stays there whatever its score is.
  // Otherwise it would go from node to node.
  std::optional<Rescue> prepared_rescue(ResourceId id, const std::vector<Requirement>& stack,
                                        const TriedRescues& tried) const {
    if (!is_stranded(id, stack, [&](ResourceId each) { return promoted_on(each); })) return std::nullopt;
    std::vector<NodeId> nodes = nodes_for(stack, [&](const Requirement& part, NodeId node) {
      return !tried.contains({id, node, true}) &&
             (!part.promoted ||
              (!bans_role(part, node) && (merit(part, node) >= 0 || role_on(part.resource, node))));
    });
    const auto unrated_on = [&](NodeId node) {
      std::vector<Requirement> parts = stack;
      std::erase_if(parts, [&](const Requirement& part) { return !part.promoted || is_rated(part, node); });
      return parts;
    };
    std::erase_if(nodes, [&](NodeId node) { return unrated_on(node).empty(); });
    if (nodes.empty()) return std::nullopt;
    const NodeId node = std::ranges::max(nodes, {}, [&](NodeId each) {
      const auto runs = [&](const Requirement& part) { return role_on(part.resource, each).has_value(); };
      return std::pair(std::ranges::any_of(unrated_on(each), runs), appeal(stack, each));
    });
    Rescue rescue = rescue_on(node, id, stack);
    for (const Requirement& part : unrated_on(node)) {
      rescue.corrections.push_back({part.resource, {.kind = Term::Kind::kPromotion, .node = node}, true});
      const auto moves = [&](ResourceId each) { return placement_[each].node != home_of(cluster_, each); };
      if (role_on(part.resource, node) && !any_primitive(config_, part.resource, moves)) continue;
      if (!bring_instance(part, node, id, stack, rescue.preparation)) return std::nullopt;
    }
    if (rescue.preparation.empty()) return std::nullopt;
    rescue.corrections.append_range(rescue.preparation);
    return rescue;
  }

  // The primary keeps its node, so that the newcomer can copy from it. If all instances run, the replica with
  // the lowest score gives way, but none that is itself waiting for a score. False: there is no such replica.
  bool bring_instance(const Requirement& part, NodeId node, ResourceId id,
                      const std::vector<Requirement>& stack, std::vector<Correction>& corrections) const {
    std::vector<NodeId> replicas;
    int vacancies = 0;
    corrections.push_back({part.resource, term_for(part, id, stack, node, kInfinity)});
    for (const NodeId other : board_.nodes_by_name()) {
      const std::optional<Role> role = role_on(part.resource, other);
      const bool may_stay = role && placement_.usable.contains(other);
      vacancies += (is_placed_on(part.resource, other) ? 1 : 0) - (may_stay ? 1 : 0);
      if (may_stay && role != Role::kPromoted && is_rated(part, other)) replicas.push_back(other);
    }
    each_primitive(config_, part.resource, [&](ResourceId each) {
      if (const NodeId home = promoted_on(each))
        corrections.push_back({each, {Term::Kind::kNoGain, home, kInfinity}});
    });
    if (vacancies > 0 || role_on(part.resource, node)) return true;
    if (replicas.empty()) return false;
    const NodeId worst = std::ranges::min(replicas, {}, [&](NodeId each) { return merit(part, each); });
    corrections.push_back({part.resource, term_for(part, id, stack, worst, -kInfinity)});
    return true;
  }

  NodeId promoted_on(ResourceId instance) const {
    return cluster_.observed[instance].role == Role::kPromoted ? home_of(cluster_, instance) : NodeId();
  }

  // The highest role that an instance has there now.
  std::optional<Role> role_on(ResourceId clone, NodeId node) const {
    std::optional<Role> role;
    each_primitive(config_, clone, [&](ResourceId id) {
      if (const Activity* at = cluster_.observed[id].on(node)) role = std::max(role, std::optional(at->role));
    });
    return role;
  }

  // Whether its agent allows a promotion there.
  bool is_rated(const Requirement& part, NodeId node) const {
    return any_primitive(config_, part.resource, [&](ResourceId id) {
      return promotion_attribute(cluster_, id, node).value_or(-1) >= 0;
    });
  }

  bool bans_role(const Requirement& part, NodeId node) const {
    return std::ranges::any_of(board_.promotion_locations(part.resource), [&](const Location* location) {
      return std::ranges::any_of(location->scores, [&](const NodeScore& entry) {
        return entry.node == node && entry.score <= -kInfinity;
      });
    });
  }

  // The nodes of what must be with a part of the stack, and is unmanaged or blocked. It could not follow.
  std::vector<NodeId> anchors_on(const std::vector<Requirement>& stack) const {
    std::vector<NodeId> anchors;
    std::vector<Requirement> open = stack;
    std::set<ResourceId> seen;
    while (!open.empty()) {
      const Requirement part = open.back();
      open.pop_back();
      const bool everywhere = has_instances(config_[part.resource]);
      for (const Link* link : board_.links().dependents(part.resource)) {
        if (!link->binds() || (everywhere && (!part.promoted || link->primary_role != Role::kPromoted)) ||
            !seen.insert(link->dependent).second)
          continue;
        const bool by_role = link->dependent_role == Role::kPromoted;
        if (has_instances(config_[link->dependent])) open.push_back({link->dependent, by_role});
        each_primitive(config_, link->dependent, [&](ResourceId id) {
          if (!config_[id].clone) open.push_back({id});
          if (board_.anchor(id) && (!by_role || cluster_.observed[id].role == Role::kPromoted))
            anchors.push_back(board_.anchor(id));
        });
      }
    }
    return anchors;
  }

  // The resource and all that it must be with. Empty if one of them is not the cluster's to move for it.
  std::vector<Requirement> stack_of(const Requirement& subject) const {
    std::vector<Requirement> stack{subject};
    std::set<std::pair<ResourceId, Role>> seen{
        {subject.resource, subject.promoted ? Role::kPromoted : Role::kUnknown}};
    for (std::size_t next = 0; next < stack.size(); ++next) {
      const Requirement part = stack[next];
      for (const Link* link : board_.links().primaries(part.resource)) {
        if (!link->binds() || (link->dependent_role == Role::kPromoted && !part.promoted)) continue;
        const Resource& top = config_[config_[link->primary].top];
        if (is_bundle(top) || !link->attribute.empty() || (!link->influence && keeps_a_node(link->primary)))
          return {};
        const auto parts = has_instances(top) ? std::vector{top.top} : config_.primitives(link->primary);
        for (const ResourceId primary : parts)
          if (seen.emplace(primary, link->primary_role).second)
            stack.push_back(
                {primary, link->primary_role == Role::kPromoted, link, part.influenced && link->influence});
      }
    }
    return stack;
  }

  // Whether a part of it stays where it is active.
  bool keeps_a_node(ResourceId resource) const {
    return any_primitive(config_, resource, [&](ResourceId id) {
      return placement_[id].node && cluster_.observed[id].on(placement_[id].node) != nullptr;
    });
  }

  // A cluster at rest is disturbed only if the resource is banned from the node of the promoted role.
  bool is_due(ResourceId id, const std::vector<Requirement>& stack) const {
    const ResourceId whole = config_[id].clone ? config_[id].clone : id;
    const auto changes = [&](ResourceId each) {
      return placement_[each].role != cluster_.observed[each].role ||
             placement_[each].node != home_of(cluster_, each);
    };
    const auto to_be_promoted_on = [&](ResourceId each) {
      return placement_[each].role == Role::kPromoted ? placement_[each].node : NodeId();
    };
    return any_primitive(config_, whole, changes) || is_stranded(id, stack, to_be_promoted_on) ||
           std::ranges::any_of(stack, [&](const Requirement& part) {
             return any_primitive(config_, part.resource, changes);
           });
  }

  // Whether it is banned from a node that `node_of` gives for an instance of the stack.
  template <class Where>
  bool is_stranded(ResourceId id, const std::vector<Requirement>& stack, const Where& node_of) const {
    const ResourceId whole = config_[id].clone ? config_[id].clone : id;
    const auto strands = [&](ResourceId each) {
      const NodeId node = node_of(each);
      return node && std::min(board_.sheet(id)[node], board_.sheet(whole)[node]) <= -kInfinity;
    };
    return std::ranges::any_of(stack, [&](const Requirement& part) {
      return part.promoted && any_primitive(config_, part.resource, strands);
    });
  }

  bool admits(const Requirement& part, NodeId node) const {
    if (board_.sheet(part.resource)[node] <= -kInfinity) return false;
    // A worse replica may lack transactions, which is too high a price for a resource that is not critical.
    if (part.promoted && !part.influenced && is_promoted_elsewhere(part.resource, node)) return false;
    if (is_placed_on(part.resource, node)) return true;
    return any_primitive(config_, part.resource, [&](ResourceId id) {
      return cluster_.observed[id].managed && !is_meant_to_stop(placement_[id]);
    });
  }

  int merit(const Requirement& part, NodeId node) const {
    const std::vector<ResourceId>& instances = config_[part.resource].children;
    return instances.empty() ? 0 : own_merit(board_, head_of(config_, instances.front()), node);
  }

  bool is_placed_on(ResourceId resource, NodeId node) const {
    return any_primitive(config_, resource, [&](ResourceId id) { return placement_[id].node == node; });
  }

  bool is_promoted_elsewhere(ResourceId clone, NodeId node) const {
    NodeSet promoted;
    each_primitive(config_, clone, [&](ResourceId id) {
      if (placement_[id].node && placement_[id].role == Role::kPromoted) promoted.insert(placement_[id].node);
    });
    return !promoted.empty() && !promoted.contains(node);
  }

  // Where the role is now, then the best replica, then the node that has the most of the stack already.
  std::tuple<int, int, int, int> appeal(const std::vector<Requirement>& stack, NodeId node) const {
    int promoted = 0, promotion = 0, active = 0, placed = 0;
    for (const Requirement& part : stack) {
      each_primitive(config_, part.resource, [&](ResourceId id) {
        const Activity* at = cluster_.observed[id].on(node);
        active += at != nullptr ? 1 : 0;
        promoted += at != nullptr && part.promoted && at->role == Role::kPromoted ? 1 : 0;
      });
      placed += is_placed_on(part.resource, node) ? 1 : 0;
      if (part.promoted) promotion = add_scores(promotion, merit(part, node));
    }
    return {promoted, promotion, active, placed};
  }

  // The role is only kept from the other nodes. No score is added that its agent has not given.
  Rescue rescue_on(NodeId node, ResourceId id, const std::vector<Requirement>& stack) const {
    Rescue rescue{.resource = id, .node = node};
    for (const Requirement& part : stack) {
      if (part.link == nullptr && !part.promoted) continue;
      const auto term = [&](NodeId where, int score) { return term_for(part, id, stack, where, score); };
      const bool single = config_[part.resource].is_primitive();
      if (!single && !is_placed_on(part.resource, node))
        rescue.corrections.push_back({part.resource, term(node, kInfinity)});
      for (const NodeId other : config_.nodes.ids())
        if (other != node && part.link != nullptr && (single || part.promoted))
          rescue.corrections.push_back({part.resource, term(other, -kInfinity), !single});
    }
    return rescue;
  }

  static Term term_for(const Requirement& part, ResourceId id, const std::vector<Requirement>& stack,
                       NodeId node, int score) {
    if (part.link == nullptr)
      return {Term::Kind::kColocation, node, score, stack[1].link->id, stack[1].resource};
    return {Term::Kind::kDependent, node, score, part.link->id, id};
  }

  const Cluster& cluster_;
  const Configuration& config_;
  const Placement& placement_;
  const PlacementOptions options_;
  const Board board_;  // Before anything is placed: it has the standing scores.
};

}  // namespace
}  // namespace placing

std::vector<Rescue> find_rescues(const Cluster& cluster, const Placement& placement,
                                 const TriedRescues& tried) {
  const Configuration& config = cluster.config;
  // Of a clone, one instance is enough.
  Table<DefinitionId, Role> reached(config.definitions.size(), Role::kStopped);
  for (const ResourceId id : placement.sequence)
    reached[config[id].definition] = std::max(reached[config[id].definition], placement[id].role);
  Table<DefinitionId, Role> held(config.definitions.size(), Role::kStopped);
  for (const ResourceId id : placement.sequence)
    held[config[id].definition] = std::max(held[config[id].definition], cluster.observed[id].role);
  std::vector<Rescue> rescues;
  std::set<ResourceId> corrected;
  std::optional<placing::Rescuer> rescuer;
  for (const bool urgent : {true, false}) {
    for (const ResourceId id : placement.sequence) {
      Role& role = reached[config[id].definition];
      const bool down =
          role == Role::kStopped && !placement[id].node && !placing::is_meant_to_stop(placement[id]);
      const bool unpromoted =
          role == Role::kUnpromoted && config.settings(id).target_role != Role::kUnpromoted;
      if ((!down && !unpromoted) || urgent != (held[config[id].definition] > role)) continue;
      if (placement[id].lacks_quorum || !cluster.observed[id].managed || config[id].replica >= 0) continue;
      role = Role::kUnknown;
      if (!rescuer) rescuer.emplace(cluster, placement);
      std::optional<Rescue> rescue = rescuer->best_rescue(id, unpromoted, tried);
      const auto is_taken = [&](const Correction& correction) {
        return corrected.contains(correction.resource);
      };
      if (!rescue || std::ranges::any_of(rescue->corrections, is_taken)) continue;
      for (const Correction& correction : rescue->corrections) corrected.insert(correction.resource);
      rescues.push_back(std::move(*rescue));
    }
    if (!rescues.empty()) break;
  }
  return rescues;
}

}  // namespace systole::pengine::engine
