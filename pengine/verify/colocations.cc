// Mandatory colocations, and those within groups. -INFINITY holds at every moment. INFINITY implies no order,
// so it holds when all actions are done.
#include <fmt/format.h>

#include <map>

#include "pengine/verify/parties.h"

namespace systole::pengine::engine::verifier {
namespace {

// The tenures of one end of a colocation, by the places that the colocation tells apart.
using Whereabouts = std::map<std::string, std::vector<Tenure>>;

class ColocationCheck {
 public:
  ColocationCheck(Timeline& timeline, std::vector<Offence>& out)
      : timeline_(timeline),
        config_(timeline.config),
        held_(held_in_place(config_, timeline.observed)),
        out_(out) {}

  void run() {
    for (const Colocation& colocation : config_.colocations) check(colocation, "colocation");
    for (const ResourceId id : config_.resources.ids()) {
      if (config_[id].kind != Resource::Kind::kGroup || !config_.arrangement(id).colocated) continue;
      const std::vector<ResourceId>& members = config_[id].children;
      for (std::size_t i = 1; i < members.size(); ++i) {
        Colocation neighbours;
        neighbours.id = config_.definition(id).id;
        neighbours.dependent = members[i];
        neighbours.primary = members[i - 1];
        neighbours.score = kInfinity;
        check(neighbours, "group");
      }
    }
  }

 private:
  void check(const Colocation& colocation, const char* kind) {
    if (colocation.score > -kInfinity && colocation.score < kInfinity) return;
    if (!can_have(colocation.dependent, colocation.dependent_role) ||
        !can_have(colocation.primary, colocation.primary_role))
      return;
    // This only decides which instance is promoted.
    if (colocation.score > 0 && colocation.dependent_role == Role::kUnpromoted) return;
    const Whereabouts dependents =
        locate(colocation.dependent, colocation.dependent_role, colocation.attribute);
    Whereabouts primaries = locate(colocation.primary, colocation.primary_role, colocation.attribute);
    const std::size_t before = out_.size();
    for (const auto& [place, tenures] : dependents)
      for (const Tenure& dependent : tenures) {
        if (colocation.score > 0)
          check_together(dependent, colocation.primary, primaries[place]);
        else
          for (const Tenure& primary : primaries[place]) check_apart(dependent, primary);
      }
    for (std::size_t i = before; i < out_.size(); ++i) {
      out_[i].violation.constraint = colocation.id;
      const std::string source = fmt::format(", against {} '{}'", kind, colocation.id);
      out_[i].harm += source;
      out_[i].violation.text += source;
    }
  }

  // What a role means for a resource that has no roles is not defined.
  bool can_have(ResourceId id, Role role) const {
    return role == Role::kUnknown || config_.arrangement(id).promotable || config_.promotable(id);
  }

  Whereabouts locate(ResourceId resource, Role role, std::string_view attribute) {
    const Level level = role == Role::kPromoted ? Level::kPromoted : Level::kActive;
    std::vector<Tenure> tenures;
    for (const Members& members : instances_of(config_, resource))
      for (const ResourceId id : members) timeline_.add_tenures(id, level, tenures);
    Whereabouts places;
    for (const Tenure& tenure : tenures) {
      if (role == Role::kUnpromoted && !ends_up_unpromoted(tenure)) continue;
      const Node& node = config_[host_of(timeline_, tenure.node, tenure.begin || !timeline_.ends(tenure))];
      std::string place(attribute.empty() ? std::string_view(node.name) : node.attributes.get(attribute));
      for (char& c : place) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
      places[place].push_back(tenure);
    }
    return places;
  }

  // Every instance passes through that role, so only where it stays in it counts.
  bool ends_up_unpromoted(const Tenure& tenure) {
    std::vector<Tenure> promoted;
    timeline_.add_tenures(tenure.resource, Level::kPromoted, promoted);
    return config_.promotable(tenure.resource) && std::ranges::none_of(promoted, [&](const Tenure& other) {
             return other.node == tenure.node && !timeline_.ends(other);
           });
  }

  void check_together(const Tenure& dependent, ResourceId primary, const std::vector<Tenure>& there) {
    if (timeline_.ends(dependent) ||
        std::ranges::any_of(there, [&](const Tenure& tenure) { return !timeline_.ends(tenure); }))
      return;
    if (dependent.begin)
      return report(dependent.begin, {primary, {}, Level::kActive, {}, {}},
                    fmt::format("{} will not be there", config_[primary].id));
    // With no-quorum-policy=demote a promotable clone keeps running, whatever else is stopped.
    if (!config_.policy.quorate && config_.policy.no_quorum == NoQuorum::kDemote &&
        config_.promotable(dependent.resource) && dependent.level == Level::kActive)
      return;
    // A colocation does not keep the primary for a dependent that cannot be stopped.
    if (!is_within_reach(timeline_, dependent) || held_[dependent.resource]) return;
    // One that pauses after its failures is only being restarted.
    const auto pauses = [&](const Tenure& left) {
      const Streak* streak = timeline_.observed[left.resource].streak(left.node);
      return streak != nullptr && streak->restart_at > epoch_seconds(config_.now);
    };
    if (std::ranges::any_of(there, pauses)) return;
    for (const Tenure& left : there)
      if (const ActionId exit = timeline_.find(
              left.resource, left.level == Level::kPromoted ? Task::kDemote : Task::kStop, left.node))
        return report(exit, dependent,
                      fmt::format("{} stays on {} without it", config_[dependent.resource].id,
                                  config_[dependent.node].name));
  }

  void check_apart(const Tenure& dependent, const Tenure& primary) {
    const bool dependent_enters = static_cast<bool>(dependent.begin);
    const Tenure& entering = dependent_enters ? dependent : primary;
    const Tenure& present = dependent_enters ? primary : dependent;
    if (!entering.begin || timeline_.ends_before(present, entering.begin)) return;
    // It is the dependent that has to give way, and nobody can make an unmanaged one.
    const ResourceState& state = timeline_.observed[present.resource];
    if (!dependent_enters && !state.managed && state.block == Block::kNone) return;
    report(
        entering.begin, present,
        fmt::format("{} may be {} on {} at the same time", config_[present.resource].id,
                    present.level == Level::kPromoted ? "promoted" : "active", config_[present.node].name));
  }

  void report(ActionId action, const Tenure& other, std::string harm) {
    out_.push_back(timeline_.offence(Violation::Kind::kColocation, action, other, std::move(harm)));
  }

  Timeline& timeline_;
  const Configuration& config_;
  const Table<ResourceId, bool> held_;
  std::vector<Offence>& out_;
};

}  // namespace

void check_colocations(Timeline& timeline, std::vector<Offence>& out) {
  ColocationCheck(timeline, out).run();
}

}  // namespace systole::pengine::engine::verifier
