#include "pengine/analysis/prediction/primary_moves.h"

#include <algorithm>

#include "cib/reading/resources.h"
#include "cib/tree/elements.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/observed/observed.h"

namespace systole::pengine {
namespace {

bool names_promoted_role(pugi::xml_node element) {
  return std::ranges::any_of(std::array{"role", "rsc-role", "with-rsc-role"}, [&](const char* name) {
    return cib::tree::attr(element, name) == "Promoted" || cib::tree::attr(element, name) == "Master";
  });
}

// The DC asks before each transition, and this spares most clusters another reading of the document.
bool may_draw_primary(const cib::Document& document, pugi::xml_node move) {
  return names_promoted_role(move) ||
         cib::is_clone(cib::top_resource(cib::find_resource(document, cib::tree::attr(move, "rsc")))) ||
         std::ranges::any_of(
             document.section("constraints").children("rsc_colocation"), [](pugi::xml_node each) {
               return names_promoted_role(each) || !each.find_child(names_promoted_role).empty();
             });
}

class Attraction {
 public:
  Attraction(const cib::Document& document, LocalTime now)
      : document_(document),
        cluster_(engine::read_cluster(document, now)),
        config_(cluster_.config),
        status_(cluster_status(cluster_, Pending::kLeftOut)) {}

  PrimaryMove of(pugi::xml_node constraint) const {
    using cib::tree::attr;
    PrimaryMove move{constraint, {}, {}};
    const pugi::xml_node test = constraint.child("rule").find_child_by_attribute("attribute", "#uname");
    const engine::NodeId node =
        config_.find_node(test.empty() ? attr(constraint, "node") : attr(test, "value"));
    const engine::ResourceId moved = config_.find_resource(attr(constraint, "rsc"));
    if (!node || !moved) return move;
    // A promotable bundle's other preference places only its containers.
    if (config_.definition(top(moved)).bundle && promotable(moved) != nullptr &&
        !names_promoted_role(constraint))
      return move;
    move.node = config_[node].name;
    // A resource's wishes count for what it is colocated with. Whatever moves takes its dependents along.
    std::vector<engine::ResourceId> moving{top(moved)};
    follow(moving, true);
    follow(moving, false);
    for (const engine::ResourceId id : moving)
      if (const ResourceStatus* resource = promotable(id))
        move.drawn.push_back(state_on(*resource, move.node));
    return move;
  }

 private:
  engine::ResourceId top(engine::ResourceId id) const { return config_[id].top; }

  const ResourceStatus* promotable(engine::ResourceId id) const {
    const auto found = std::ranges::find(status_.resources, config_[top(id)].id, &ResourceStatus::id);
    return found != status_.resources.end() && found->promotable ? &*found : nullptr;
  }

  // A colocation with a node-attribute binds to no single node. A clone that runs on many nodes is not moved.
  void follow(std::vector<engine::ResourceId>& moving, bool to_primaries) const {
    for (std::size_t next = 0; next < moving.size(); ++next)
      for (const engine::Colocation& link : config_.colocations) {
        std::pair from{link.dependent, link.dependent_role}, to{link.primary, link.primary_role};
        if (!to_primaries) std::swap(from, to);
        if (top(from.first) != moving[next] || link.score < 0 || !link.attribute.empty() ||
            std::ranges::contains(moving, top(to.first)) ||
            (promotable(from.first) != nullptr && from.second != Role::kPromoted))
          continue;
        if (promotable(to.first) != nullptr ? to.second == Role::kPromoted
                                            : config_.arrangement(top(to.first)).max <= 1)
          moving.push_back(top(to.first));
      }
  }

  DrawnPrimary state_on(const ResourceStatus& resource, const std::string& target) const {
    DrawnPrimary drawn{resource.id, {}, {target}};
    for (const pugi::xml_node primitive : cib::primitives_in(cib::find_resource(document_, resource.id)))
      drawn.primitives.emplace(cib::tree::attr(primitive, "id"));
    for (const NodeStatus& node : status_.nodes)
      if (resource.kind == ResourceStatus::Kind::kBundle && node.host == target)
        drawn.places.insert(node.name);
    std::set<std::string> working;
    for (const ResourceStatus* instance : resource.primitives()) {
      const std::string id = cib::configured_id(instance->id);
      if (!drawn.primitives.contains(id) ||
          std::ranges::find_first_of(instance->nodes, drawn.places) == instance->nodes.end())
        continue;
      drawn.promoted = drawn.promoted || instance->role == Role::kPromoted;
      if (instance->works()) working.insert(id);
    }
    drawn.has_replica = working == drawn.primitives;
    return drawn;
  }

  const cib::Document& document_;
  const engine::Cluster cluster_;
  const engine::Configuration& config_;
  const ClusterStatus status_;
};

}  // namespace

const DrawnPrimary* PrimaryMove::without_replica() const {
  const auto found = std::ranges::find(drawn, false, &DrawnPrimary::has_replica);
  return found == drawn.end() ? nullptr : &*found;
}

std::vector<PrimaryMove> primary_moves(const cib::Document& document, LocalTime now,
                                       const std::function<bool(pugi::xml_node)>& wanted) {
  std::vector<PrimaryMove> moves;
  std::optional<Attraction> attraction;
  for (const pugi::xml_node constraint : document.section("constraints").children("rsc_location")) {
    if (!cib::tree::attr(constraint, "id").starts_with("cli-prefer-") || !wanted(constraint) ||
        !may_draw_primary(document, constraint))
      continue;
    if (!attraction) attraction.emplace(document, now);
    if (PrimaryMove move = attraction->of(constraint); !move.drawn.empty()) moves.push_back(std::move(move));
  }
  return moves;
}

}  // namespace systole::pengine
