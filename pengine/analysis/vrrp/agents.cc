#include "pengine/analysis/vrrp/agents.h"

#include <algorithm>

#include "base/text.h"
#include "cib/document/configuration_index.h"
#include "cib/document/values.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "cib/reading/vrrp_track.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/vrrp/verdicts.h"
#include "pengine/xml.h"

namespace systole::pengine {
namespace {

std::optional<VrrpAgent::Kind> kind_of_vrrp_agent(std::string_view type) {
  if (type == "vrrp-track") return VrrpAgent::Kind::kTracker;
  if (type == "vrrp-preempt") return VrrpAgent::Kind::kTimer;
  if (type == "vrrp-notify") return VrrpAgent::Kind::kNotifier;
  return std::nullopt;
}

void find_reading_rules(const cib::Document& document, VrrpAgent& agent) {
  const auto reads = [&](pugi::xml_node part) {
    return agent.name == part.attribute("attribute").value() ||
           agent.name == part.attribute("score-attribute").value();
  };
  for (const auto& found : document.section("constraints").select_nodes("rsc_location/rule")) {
    const pugi::xml_node rule = found.node();
    if (!reads(rule) && !rule.find_node(reads)) continue;
    agent.rules.insert(rule.attribute("id").value());
    agent.bans |= cib::parse_score(rule.attribute("score").value()) <= -cib::kInfiniteScore;
  }
}

std::string reason_attribute(const VrrpAgent& agent) { return agent.name + "-reason"; }

bool set_on_paper(pugi::xml_node state, const std::string& name, const std::string& value) {
  if (!state || cib::transient_value(state, name) == value) return false;
  pugi::xml_node all = state.child("transient_attributes");
  while (const pugi::xml_node old = cib::pair_in_sets(all, name)) old.parent().remove_child(old);
  if (value.empty()) return true;
  if (!all) all = element(state, "transient_attributes", {{"id", state.attribute("id").value()}});
  const std::string id = fmt::format("what-if-{}-{}", state.attribute("uname").value(), name);
  // Rules do not see the private set, which may be the only one.
  pugi::xml_node set = all.find_child([](pugi::xml_node each) {
    return !std::string_view(each.attribute("id").value()).starts_with(cib::kPrivateSet);
  });
  if (!set) set = element(all, "instance_attributes", {{"id", id}});
  element(set, "nvpair", {{"id", id + "-value"}, {"name", name}, {"value", value}});
  return true;
}

bool end_listening_on(cib::Document& document, const VrrpAgent& agent, const std::string& node) {
  const auto condition = vrrp_condition(document, agent, node);
  return condition && condition->state == VrrpCondition::State::kListening &&
         awaited_attribute(document, agent, node).empty() && publish(document, agent, node, agent.good_value);
}

}  // namespace

std::string VrrpAgent::parameter(std::string_view key) const {
  const auto found = parameters.find(key);
  return found == parameters.end() ? "" : found->second;
}

std::vector<VrrpAgent> vrrp_agents(const cib::Document& document) {
  std::vector<VrrpAgent> agents;
  std::set<std::string> fault_attributes;
  cib::ConfigurationIndex index(document.section("configuration"));
  for (const pugi::xml_node primitive : cib::primitives_in(document.section("resources"))) {
    const auto kind = kind_of_vrrp_agent(index.agent_part(primitive, "type"));
    if (!kind) continue;
    VrrpAgent& agent = agents.emplace_back();
    agent.kind = *kind;
    agent.resource = primitive.attribute("id").value();
    for (const pugi::xml_node owner : {primitive, index.template_of(primitive)})
      for (const auto& pair : index.pairs(owner, "instance_attributes"))
        agent.parameters.emplace(pair.name, pair.value);
    agent.name = agent.parameter("name");
    agent.good_value = cib::healthy_track_value(!agent.parameter("file").empty() &&
                                                cib::parse_int(agent.parameter("weight")).value_or(0) != 0);
    if (!agent.name.empty()) find_reading_rules(document, agent);
    for (std::string& name : split(agent.parameter("fault_attributes")))
      fault_attributes.insert(std::move(name));
  }
  for (VrrpAgent& agent : agents) agent.bans |= fault_attributes.contains(agent.name);
  return agents;
}

bool is_in_fault(const cib::Document& document, const VrrpAgent& notifier, const std::string& node) {
  const pugi::xml_node state = cib::node_state(document, node);
  return !cib::transient_value(state, reason_attribute(notifier)).empty() ||
         std::ranges::any_of(split(notifier.parameter("fault_attributes")), [&](const std::string& name) {
           return cib::transient_value(state, name) == "0";
         });
}

std::string awaited_attribute(const cib::Document& document, const VrrpAgent& notifier,
                              const std::string& node) {
  std::vector<std::string> ready;
  for (const pugi::xml_node state : cib::all_node_states(document))
    if (cib::transient_value(state, notifier.name) == notifier.good_value)
      ready.emplace_back(state.attribute("uname").value());
  const std::string outdone = missing_verdict(document, notifier, node, ready);
  return outdone.empty() ? untracked_attribute(document, notifier, node) : outdone;
}

std::optional<VrrpCondition> vrrp_condition(const cib::Document& document, const VrrpAgent& agent,
                                            const std::string& node) {
  using enum VrrpCondition::State;
  if (agent.name.empty() || agent.kind == VrrpAgent::Kind::kTimer) return std::nullopt;
  const pugi::xml_node state = cib::node_state(document, node);
  const auto value = cib::parse_int(cib::transient_value(state, agent.name));
  if (!value || value >= cib::parse_int(agent.good_value)) return std::nullopt;
  const std::string reason(cib::transient_value(state, reason_attribute(agent)));
  if (agent.kind == VrrpAgent::Kind::kTracker)
    return VrrpCondition{value == 0 && agent.bans ? kFault : kLowered, agent.resource, node, reason};
  if (!reason.empty()) return VrrpCondition{kFault, agent.resource, node, reason};
  if (is_in_fault(document, agent, node)) return std::nullopt;
  const std::string awaited = awaited_attribute(document, agent, node);
  return VrrpCondition{
      kListening, agent.resource, node,
      awaited.empty() ? "" : fmt::format("the node attribute {} must be set first", awaited)};
}

std::vector<VrrpCondition> vrrp_conditions(const cib::Document& document, const ClusterStatus& status) {
  std::vector<VrrpCondition> conditions;
  for (const VrrpAgent& agent : vrrp_agents(document))
    for (const NodeStatus& node : status.nodes)
      if (auto condition = node.online ? vrrp_condition(document, agent, node.name) : std::nullopt)
        conditions.push_back(std::move(*condition));
  return conditions;
}

bool publish(cib::Document& document, const VrrpAgent& agent, const std::string& node,
             const std::string& value) {
  return set_on_paper(cib::node_state(document, node), agent.name, value);
}

bool end_listening(cib::Document& document) {
  bool changed = false;
  for (const VrrpAgent& agent : vrrp_agents(document))
    for (const pugi::xml_node state : cib::all_node_states(document))
      changed |= end_listening_on(document, agent, state.attribute("uname").value());
  return changed;
}

void end_vrrp_condition(cib::Document& document, const std::string& resource, const std::string& node) {
  const std::vector<VrrpAgent> agents = vrrp_agents(document);
  const auto agent = std::ranges::find(agents, resource, &VrrpAgent::resource);
  if (agent == agents.end()) return;
  set_on_paper(cib::node_state(document, node), reason_attribute(*agent), "");
  if (agent->kind == VrrpAgent::Kind::kTracker || !is_in_fault(document, *agent, node))
    publish(document, *agent, node, agent->good_value);
  for (const VrrpAgent& notifier : agents)
    if (std::ranges::count(split(notifier.parameter("fault_attributes")), agent->name) > 0)
      end_listening_on(document, notifier, node);
}

}  // namespace systole::pengine
