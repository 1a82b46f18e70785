// Which resources cannot run, or cannot be promoted, for lack of another.
#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "pengine/analysis/gather_reasons.h"

namespace systole::pengine {
namespace {

using engine::Motive, engine::ResourceId, engine::Step, engine::StepId, engine::Term, engine::Verb;

class NeedReader {
 public:
  explicit NeedReader(const engine::Stages& stages)
      : config_(stages.cluster.config), placement_(stages.placement), transition_(stages.transition) {
    for (const StepId id : transition_.steps.ids()) {
      const Step& step = transition_.steps[id];
      if (transition_.fate(id) != engine::Fate::kBlocked) continue;
      if (step.verb == Verb::kStart) blocked_starts_.emplace(step.resource, id);
      if (step.verb == Verb::kPromote) blocked_promotions_.emplace(step.resource, id);
    }
    for (const ResourceId root : config_.roots)
      for (const ResourceId id : config_.primitives(root)) instances_.push_back(id);
    for (const ResourceId id : instances_) {
      if (!placement_[id].node || blocked_starts_.contains(id)) continue;
      running_.insert(config_[id].definition);
      if (placement_[id].role == engine::Role::kPromoted && !blocked_promotions_.contains(id))
        promoted_.insert(config_[id].definition);
    }
  }

  std::vector<Need> read() const {
    std::vector<Need> needs;
    std::set<engine::DefinitionId> explained;
    for (const ResourceId id : instances_) {
      if (explained.contains(config_[id].definition)) continue;
      auto need = need_of(id);
      if (!need) continue;
      explained.insert(config_[id].definition);
      need->resource = config_.definition(id).id;
      need->for_promotion = runs(id);
      needs.push_back(std::move(*need));
    }
    return needs;
  }

 private:
  // In a clone, one instance is enough.
  bool runs(ResourceId id) const { return running_.contains(config_[id].definition); }
  bool lacks_promotion(ResourceId id) const {
    return config_.promotable(id) && !promoted_.contains(config_[id].definition);
  }

  std::optional<Need> need_of(ResourceId id) const {
    const engine::Account& account = placement_.accounts[id];
    if (!runs(id)) {
      if (placement_[id].obstacle == engine::Obstacle::kPrimary) return by_colocation(id, account.terms);
      return by_blocked_step(id, blocked_starts_);
    }
    if (!lacks_promotion(id)) return std::nullopt;
    if (blocked_promotions_.contains(id)) return by_blocked_step(id, blocked_promotions_);
    return by_colocation(id, account.promotion_terms);
  }

  // The first primitive in `resource` that does not run or, if that is asked for, is not promoted.
  std::optional<Need> missing_in(ResourceId resource, bool promoted) const {
    for (const ResourceId id : config_.primitives(resource))
      if (!runs(id) || (promoted && lacks_promotion(id)))
        return Need{.needed = config_.definition(id).id, .needed_promoted = runs(id)};
    return std::nullopt;
  }

  std::optional<Need> by_colocation(ResourceId id, const std::vector<Term>& terms) const {
    // What is stopped on purpose is a root cause, whatever else it lacks.
    if (std::ranges::any_of(terms, [](const Term& term) { return term.kind == Term::Kind::kStopped; }))
      return std::nullopt;
    for (const Term& term : terms) {
      if (term.kind != Term::Kind::kColocation || term.score > -kInfinity || !term.other) continue;
      const auto constraint = std::ranges::find_if(config_.colocations, [&](const engine::Colocation& each) {
        return each.id == term.id && config_.contains(each.primary, term.other);
      });
      const bool configured = constraint != config_.colocations.end();
      if (configured && constraint->score < kInfinity) continue;
      auto need = missing_in(term.other, configured && constraint->primary_role == engine::Role::kPromoted);
      if (!need) continue;
      need->source = configured ? "colocation constraint " + constraint->id : shared_group(id, term.other);
      return need;
    }
    return std::nullopt;
  }

  std::optional<Need> by_blocked_step(ResourceId id, const std::map<ResourceId, StepId>& blocked) const {
    const auto own = blocked.find(id);
    if (own == blocked.end()) return std::nullopt;
    const StepId cause = first_foreign_obstacle(id, own->second);
    if (!cause) return std::nullopt;
    const Step& step = transition_.steps[cause];
    auto need = missing_in(step.resource, step.task == engine::Task::kPromote);
    if (need) need->source = tie_between(id, step.resource, transition_.outcomes[own->second].obstacle.kind);
    return need;
  }

  // Along the obstacles of a step of `id`: the first step of another primitive, or else the last milestone of
  // another collection.
  StepId first_foreign_obstacle(ResourceId id, StepId at) const {
    StepId found;
    std::set<StepId> seen;
    for (; at && seen.insert(at).second; at = transition_.outcomes[at].obstacle.step) {
      const Step& step = transition_.steps[at];
      if (!step.resource || config_.contains(step.resource, id)) continue;
      found = at;
      if (!step.is_milestone()) break;
    }
    return found;
  }

  std::string tie_between(ResourceId id, ResourceId needed, Motive::Kind obstacle) const {
    const auto ties = [&](ResourceId dependent, ResourceId primary) {
      return config_.contains(dependent, id) && config_.contains(primary, needed);
    };
    if (obstacle == Motive::Kind::kColocation)
      for (const engine::Colocation& colocation : config_.colocations)
        if (colocation.score >= kInfinity && ties(colocation.dependent, colocation.primary))
          return "colocation constraint " + colocation.id;
    for (const engine::Order& order : config_.orders)
      if (order.kind == engine::OrderKind::kMandatory && ties(order.then, order.first))
        return "order constraint " + order.id;
    return shared_group(id, needed);
  }

  std::string shared_group(ResourceId one, ResourceId other) const {
    const ResourceId parent = config_[one].parent;
    if (!parent || parent != config_[other].parent || config_[parent].kind != engine::Resource::Kind::kGroup)
      return "";
    return "group " + config_.definition(parent).id;
  }

  const engine::Configuration& config_;
  const engine::Placement& placement_;
  const engine::Transition& transition_;
  std::vector<ResourceId> instances_;
  std::map<ResourceId, StepId> blocked_starts_, blocked_promotions_;
  std::set<engine::DefinitionId> running_, promoted_;
};

}  // namespace

std::vector<Need> gather_needs(const engine::Stages& stages) { return NeedReader(stages).read(); }

}  // namespace systole::pengine
