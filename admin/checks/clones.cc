#include "admin/checks/clones.h"

#include <fmt/format.h>

#include <algorithm>

#include "pengine/config/configuration.h"

namespace systole::crm {
namespace {

namespace engine = pengine::engine;

bool is_clone(const engine::Configuration& config, engine::ResourceId id) {
  return config[id].kind == engine::Resource::Kind::kClone;
}

bool lacks(const engine::Configuration& config, engine::ResourceId id, std::string_view option) {
  return is_clone(config, id) && config.definition(id).meta.get(option).empty();
}

bool can_promote(Workspace& workspace, const UnsetCloneOption& unset) {
  const Result<Agent>& agent = workspace.agent(unset.agent_class, unset.provider, unset.type);
  return agent && std::ranges::count(agent->actions, "promote", &AgentAction::name) > 0;
}

}  // namespace

UnsetCloneOptions unset_clone_options(const cib::Document& document, LocalTime now) {
  if (!document.section("resources").child("clone") && !document.section("resources").child("master"))
    return {};
  const engine::Configuration config = engine::read_configuration(document, now);
  UnsetCloneOptions unset;
  for (const engine::ResourceId root : config.roots) {
    if (!lacks(config, root, "promotable") || config.arrangement(root).promotable) continue;
    for (const engine::ResourceId primitive : config.primitives(root))
      if (const engine::Agent& agent = config.definition(primitive).agent; agent.agent_class == "ocf")
        unset.insert({config[root].id, "", agent.agent_class, agent.provider, agent.type});
  }
  // The scheduler reads interleave only of the clone that depends on the other.
  const auto add = [&](engine::ResourceId dependent, engine::ResourceId primary) {
    if (dependent != primary && is_clone(config, primary) && lacks(config, dependent, "interleave"))
      unset.insert({config[dependent].id, config[primary].id, "", "", ""});
  };
  // With clone-min or require-all=false, an order is about a number of instances, whatever interleave says.
  for (const engine::Order& order : config.orders)
    if (order.instances_needed == 0) add(order.then, order.first);
  for (const engine::Colocation& colocation : config.colocations)
    if (colocation.score > 0) add(colocation.dependent, colocation.primary);
  return unset;
}

Notes clone_warnings(Workspace& workspace, const UnsetCloneOptions& unset) {
  Notes notes;
  for (const UnsetCloneOption& each : unset) {
    if (each.primary.empty() && !can_promote(workspace, each)) continue;
    std::string text =
        each.primary.empty()
            ? fmt::format(
                  "{} is not promotable, so no instance will be promoted, although its agent {} can do that. "
                  "Give it the meta attribute promotable=true, or promotable=false if that is meant",
                  each.clone, Agent{each.agent_class, each.provider, each.type}.name())
            : fmt::format(
                  "{0} depends on the clone {1} without interleave, so its instances can be restarted or "
                  "held "
                  "up by those of {1} on other nodes. Give {0} the meta attribute interleave=true, or "
                  "interleave=false if that is meant",
                  each.clone, each.primary);
    notes.push_back({Note::Severity::kWarning, Note::Kind::kOption, each.clone, std::move(text)});
  }
  return notes;
}

}  // namespace systole::crm
