#include "pengine/replan/parts.h"

namespace systole::pengine::engine {
namespace {

// Disjoint sets of top-level resources.
class Ties {
 public:
  explicit Ties(const Configuration& config) : config_(config) {
    for (const ResourceId id : config.resources.ids()) leader_.push_back(id);
  }

  ResourceId leader(ResourceId id) {
    for (id = config_[id].top; leader_[id] != id;) id = leader_[id] = leader_[leader_[id]];
    return id;
  }
  void join(ResourceId a, ResourceId b) { leader_[leader(a)] = leader(b); }

  // A constraint is read whole or not at all, so all that it relates is one part.
  void relate(const std::string& constraint, ResourceId id) {
    join(id, first_.try_emplace(constraint, id).first->second);
  }

 private:
  const Configuration& config_;
  Table<ResourceId, ResourceId> leader_;
  std::unordered_map<std::string_view, ResourceId> first_;
};

}  // namespace

Parts::Parts(const Configuration& config) {
  Ties ties(config);
  for (const Colocation& colocation : config.colocations)
    for (const ResourceId id : {colocation.dependent, colocation.primary}) ties.relate(colocation.id, id);
  for (const Order& order : config.orders)
    for (const ResourceId id : {order.first, order.then}) ties.relate(order.id, id);
  for (const AnyOrder& order : config.any_orders)
    for (const auto* side : {&order.first, &order.then})
      for (const ResourceId id : *side) ties.relate(order.id, id);
  for (const ResourceId id : config.resources.ids())
    if (config[id].container) ties.join(id, config[id].container);

  Table<ResourceId, std::optional<std::size_t>> number(config.resources.size());
  by_id_.reserve(config.definitions.size());
  for (const ResourceId id : config.resources.ids()) {
    if (config[config[id].top].removed || config[id].instance > 0) continue;
    std::optional<std::size_t>& part = number[ties.leader(id)];
    if (!part) part = count_++;
    by_id_.emplace(config.definition(id).id, *part);
  }
}

std::optional<std::size_t> Parts::find(std::string_view id) const {
  auto found = by_id_.find(without_instance(id));
  if (found == by_id_.end() && without_instance(id) != id) found = by_id_.find(id);
  return found == by_id_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace systole::pengine::engine
