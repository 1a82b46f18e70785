#include "controller/local/reload_rules.h"

#include <pugixml.hpp>

#include "cib/document/values.h"
#include "controller/records/digest.h"

namespace systole::controller {
namespace {

std::string agent_name(const wire::Action& action) { return action.provider() + ":" + action.type(); }

AdvisedTimeouts advice_in(std::string_view metadata) {
  pugi::xml_document document;
  document.load_buffer(metadata.data(), metadata.size());
  AdvisedTimeouts advice;
  for (const pugi::xml_node action : document.child("resource-agent").child("actions"))
    if (const auto timeout = cib::parse_duration(action.attribute("timeout").value()))
      advice.add(action.attribute("name").value(), std::chrono::ceil<Seconds>(*timeout));
  return advice;
}

}  // namespace

std::optional<AgentParameters> reload_support(std::string_view metadata) {
  pugi::xml_document document;
  document.load_buffer(metadata.data(), metadata.size());
  const pugi::xml_node agent = document.child("resource-agent");
  if (!agent.child("actions").find_child_by_attribute("action", "name", "reload-agent")) return std::nullopt;
  AgentParameters parameters;
  for (const pugi::xml_node parameter : agent.child("parameters").children("parameter")) {
    auto& names = parameter.attribute("reloadable").as_bool() ? parameters.reloadable : parameters.others;
    names.insert(parameter.attribute("name").value());
  }
  if (parameters.reloadable.empty()) return std::nullopt;
  return parameters;
}

RestartRecord restart_record(const AgentParameters& agent, const std::map<std::string, std::string>& given) {
  std::set<std::string> names = agent.others;
  std::map<std::string, std::string> values;
  for (const auto& [name, value] : given) {
    if (agent.reloadable.contains(name) || name == "crm_feature_set") continue;
    names.insert(name);
    values.emplace(name, value);
  }
  return {fmt::format(" {} ", fmt::join(names, " ")), operation_digest(values)};
}

ReloadRules::ReloadRules(Timers& timers, lrmd::Executor& executor, std::function<void()> settled)
    : timers_(timers), executor_(executor), settled_(std::move(settled)) {}

bool ReloadRules::concerns(const wire::Action& action) {
  static const std::set<std::string> kTasks{"start",  "monitor",      "promote",
                                            "demote", "migrate_from", "reload-agent"};
  return action.agent_class() == "ocf" && action.interval_ms() == 0 && kTasks.contains(action.task());
}

void ReloadRules::learn(const wire::Action& action) {
  const std::string name = agent_name(action);
  const auto [entry, first] = agents_.try_emplace(name);
  if (std::exchange(entry->second.asking, true)) return;
  const auto watch = alive_.watch();
  if (first) {
    timers_.after(kPatience, [this, watch, name] {
      if (watch) settle(agents_.at(name));
    });
  }
  executor_.metadata({action.agent_class(), action.provider(), action.type()},
                     [this, watch, name](const Result<std::string>& metadata) {
                       if (watch) answered(name, metadata);
                     });
}

void ReloadRules::answered(const std::string& name, const Result<std::string>& metadata) {
  Agent& agent = agents_.at(name);
  agent.asking = false;
  if (metadata && *metadata != agent.metadata) {
    agent.metadata = *metadata;
    agent.parameters = reload_support(*metadata);
    agent.advice = advice_in(*metadata);
  }
  settle(agent);
}

void ReloadRules::settle(Agent& agent) {
  if (std::exchange(agent.pending, false)) settled_();
}

bool ReloadRules::pending(const wire::Action& action) const {
  const auto found = agents_.find(agent_name(action));
  return found != agents_.end() && found->second.pending;
}

std::optional<RestartRecord> ReloadRules::record_for(const wire::Action& action) const {
  const auto found = agents_.find(agent_name(action));
  if (found == agents_.end()) return std::nullopt;
  const std::optional<AgentParameters>& parameters = found->second.parameters;
  if (!parameters) return std::nullopt;
  return restart_record(*parameters, {action.parameters().begin(), action.parameters().end()});
}

AdvisedTimeouts ReloadRules::advice_for(const wire::Action& action) const {
  const auto found = action.agent_class() == "ocf" ? agents_.find(agent_name(action)) : agents_.end();
  return found == agents_.end() ? AdvisedTimeouts() : found->second.advice;
}

}  // namespace systole::controller
