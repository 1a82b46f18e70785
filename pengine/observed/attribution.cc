#include "pengine/observed/attribution.h"

#include "pengine/config/reader.h"

namespace systole::pengine::engine {
namespace {

ResourceId member_of(const Configuration& config, ResourceId instance, DefinitionId definition) {
  for (const ResourceId member : config[instance].children)
    if (config[member].definition == definition) return member;
  return instance;
}

ResourceId add_surplus_instance(Configuration& config, ResourceId clone) {
  const Resource& first = config[config[clone].children.front()];
  std::vector<DefinitionId> model{first.definition};
  for (const ResourceId member : first.children) model.push_back(config[member].definition);
  const ResourceId instance = add_instance(config, clone, model);
  for (std::size_t i = instance.index(); i < config.resources.size(); ++i)
    config.resources[ResourceId(i)].removed = true;
  return instance;
}

}  // namespace

ResourceId configured_owner(const Configuration& config, std::string_view history_id) {
  const auto exact = config.resource_ids.find(history_id);
  const ResourceId id =
      exact != config.resource_ids.end() ? exact->second : config.find_resource(without_instance(history_id));
  if (!id || !config[id].is_primitive()) return {};
  return exact != config.resource_ids.end() || config.anonymous(id) ? id : ResourceId();
}

ResourceId add_removed(Configuration& config, pugi::xml_node history) {
  Definition definition{.id = history.attribute("id").value(),
                        .agent = {history.attribute("class").value(), history.attribute("provider").value(),
                                  history.attribute("type").value()}};
  definition.fence_device = definition.agent.agent_class == "stonith";
  const bool connection = is_connection(definition.agent);
  Settings& settings = definition.settings;
  settings.maintenance = config.policy.maintenance;
  settings.managed = config.policy.stop_removed && !settings.maintenance;
  if (config.policy.fencing.enabled && !definition.fence_device && !connection)
    settings.needs = Requires::kFencing;
  const ResourceId id =
      add_resource(config, config.definitions.add(std::move(definition)), Resource::Kind::kPrimitive, {});
  config.resources[id].removed = true;
  if (connection) connect_node(config, id, {});
  return id;
}

ResourceId Numbering::assign(Configuration& config, ResourceId like, NodeId node, Claim claim) {
  const ResourceId clone = config[like].clone;
  const DefinitionId definition = config[like].definition;
  const std::vector<Replica>& replicas = config[config[like].top].replicas;
  if (const auto home = std::ranges::find(replicas, node, &Replica::node); home != replicas.end())
    return home->inner;
  if (seats_.size() <= node.index()) seats_.resize(node.index() + 1);
  std::vector<Seat>& seats = seats_[node][clone.index()];
  for (Seat& seat : seats) {
    if (claim.occupies && std::ranges::count(seat.taken, definition) > 0) continue;
    if (claim.occupies) seat.taken.push_back(definition);
    return member_of(config, seat.instance, definition);
  }
  std::size_t& next = next_[clone];
  const auto wanted = static_cast<std::size_t>(std::max(config.arrangement(clone).max, 1));
  const bool vacant = seats.empty() && replicas.empty() && next < wanted && !claim.surplus;
  if (!vacant && !claim.occupies) return {};
  const ResourceId instance = vacant ? config[clone].children[next] : add_surplus_instance(config, clone);
  if (claim.occupies) seats.push_back({instance, {definition}});
  if (claim.occupies && vacant) ++next;
  return member_of(config, instance, definition);
}

}  // namespace systole::pengine::engine
