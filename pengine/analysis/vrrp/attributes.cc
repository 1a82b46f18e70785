#include "pengine/analysis/vrrp/attributes.h"

#include <algorithm>

#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/vrrp/verdicts.h"

namespace systole::pengine {
namespace {

bool has_listened_anywhere(const Situation& s, const VrrpAgent& notifier, const Service& service) {
  return std::ranges::any_of(service.nodes, [&](const std::string& node) {
    return cib::transient_value(cib::node_state(s.document, node), notifier.name) == notifier.good_value;
  });
}

// Returns whether the attribute has changed on the node.
bool follow_notifier(Situation& s, const VrrpAgent& notifier, const Service& service, const std::string& node,
                     Delays delays) {
  if (is_in_fault(s.document, notifier, node)) return publish(s.document, notifier, node, "0");
  if (!std::ranges::contains(service.promoted, node) &&
      !missing_verdict(s.document, notifier, node, service.promoted).empty())
    return publish(s.document, notifier, node, "0");
  if (delays == Delays::kGoOn || !untracked_attribute(s.document, notifier, node).empty()) return false;
  if (!publish(s.document, notifier, node, notifier.good_value)) return false;
  s.assumptions.insert(fmt::format("{} sets {} to {} on {}, after it has listened for another MASTER",
                                   notifier.resource, notifier.name, notifier.good_value, node));
  return true;
}

// Returns whether the attribute has changed on the node.
bool follow_attribute(Situation& s, const VrrpAgent& agent, const Service& service, const std::string& node,
                      Delays delays) {
  const bool is_timer = agent.kind == VrrpAgent::Kind::kTimer;
  const bool stopped = std::ranges::any_of(s.steps, [&](const SimulatedStep& step) {
    return step.name == "stop" && step.node == node && cib::without_instance(step.resource) == agent.resource;
  });
  if (std::ranges::count(service.nodes, node) == 0) return stopped && publish(s.document, agent, node, "");
  const bool is_set = !cib::transient_value(cib::node_state(s.document, node), agent.name).empty();
  if (is_set && stopped && agent.kind == VrrpAgent::Kind::kNotifier)
    s.assumptions.insert(fmt::format(
        "{} sets {} on {} again before the cluster misses it; otherwise the services that need it move",
        agent.resource, agent.name, node));
  if (agent.kind == VrrpAgent::Kind::kNotifier) return follow_notifier(s, agent, service, node, delays);
  if (is_set || (is_timer && delays == Delays::kGoOn)) return false;
  s.doubts.delay |= is_timer;
  s.assumptions.insert(fmt::format("{} sets {} to {} on {}, {}", agent.resource, agent.name, agent.good_value,
                                   node, is_timer ? "after its delay" : "because it finds no fault"));
  return publish(s.document, agent, node, agent.good_value);
}

// Empty if the value speaks for itself.
std::string meaning_of_value(const cib::Document& document, const VrrpAgent& agent, const std::string& node) {
  const auto condition = vrrp_condition(document, agent, node);
  if (!condition)
    return agent.kind == VrrpAgent::Kind::kNotifier && is_in_fault(document, agent, node)
               ? "the node is in FAULT"
               : "";
  if (condition->state == VrrpCondition::State::kLowered) return condition->reason;
  const bool is_fault = condition->state == VrrpCondition::State::kFault;
  return fmt::format("the node is {}{}{}", is_fault ? "in FAULT" : "listening for another MASTER",
                     condition->reason.empty() ? "" : ": ", condition->reason);
}

}  // namespace

std::vector<VrrpAgent> placing_vrrp_agents(const cib::Document& document) {
  std::vector<VrrpAgent> agents = vrrp_agents(document);
  std::erase_if(agents, [](const VrrpAgent& agent) { return agent.rules.empty() && !agent.bans; });
  return agents;
}

bool follow_vrrp(Situation& s, const std::vector<VrrpAgent>& agents, LocalTime now, Delays delays) {
  bool changed = false;
  std::vector<Service> services = services_of(s.document, now);
  // The notifiers act on what the trackers have published.
  std::ranges::stable_partition(services, [&](const Service& service) {
    const auto agent = std::ranges::find(agents, service.id, &VrrpAgent::resource);
    return agent != agents.end() && agent->kind == VrrpAgent::Kind::kTracker;
  });
  for (const Service& service : services) {
    const auto agent = std::ranges::find(agents, service.id, &VrrpAgent::resource);
    if (agent == agents.end()) continue;
    // Without a MASTER, nothing comes to rest before the listening has ended.
    const bool all_listen =
        agent->kind == VrrpAgent::Kind::kNotifier && !has_listened_anywhere(s, *agent, service);
    for (const pugi::xml_node state : cib::all_node_states(s.document))
      changed |= follow_attribute(s, *agent, service, state.attribute("uname").value(),
                                  all_listen ? Delays::kEnd : delays);
  }
  return changed;
}

std::string vrrp_values_read(const cib::Document& document, const std::vector<VrrpAgent>& agents,
                             const std::string& rule, const std::string& node) {
  std::vector<std::string> values;
  for (const VrrpAgent& agent : agents) {
    if (!agent.rules.contains(rule)) continue;
    const std::string_view value = cib::transient_value(cib::node_state(document, node), agent.name);
    const std::string meaning = meaning_of_value(document, agent, node);
    values.push_back(fmt::format("the node attribute {}, which {} sets, is {}{}", agent.name, agent.resource,
                                 value.empty() ? "not set" : value,
                                 meaning.empty() ? "" : " (" + meaning + ")"));
  }
  return fmt::format("{}", fmt::join(values, "; "));
}

std::vector<Change> vrrp_repairs(const cib::Document& document, const VrrpAgent& agent) {
  std::vector<Change> repairs;
  if (agent.kind == VrrpAgent::Kind::kTimer) return repairs;
  for (const pugi::xml_node entry : document.section("nodes").children("node")) {
    const std::string node = entry.attribute("uname").value();
    const auto condition = vrrp_condition(document, agent, node);
    if (!condition && !cib::transient_value(cib::node_state(document, node), agent.name).empty()) continue;
    const bool is_broken = condition && condition->state != VrrpCondition::State::kListening;
    const auto kind = agent.kind == VrrpAgent::Kind::kTracker
                          ? (is_broken ? Change::Kind::kRepairTracked : Change::Kind::kTrackerPasses)
                          : (is_broken ? Change::Kind::kRepairInterface : Change::Kind::kListened);
    repairs.push_back({kind, agent.resource, node});
  }
  return repairs;
}

void add_delayed_moves(const cib::Document& document, LocalTime now, const Reasons& why,
                       const VrrpAgent& timer, std::vector<InstanceExplanation>& instances) {
  const auto place = std::ranges::find(why.placements, timer.resource, &InstancePlacement::resource);
  if (place == why.placements.end() || place->to.empty()) return;
  cib::Document later = document.clone();
  bool changed = false;
  for (const NodeVerdict& v : place->nodes)
    changed |= publish(later, timer, v.node, v.node == place->to ? timer.good_value : "");
  if (!changed) return;
  const Plan plan = schedule(later, {.now = now, .reasons = true});
  const auto& places = plan.reasons->placements;
  for (InstanceExplanation& i : instances) {
    const auto then = std::ranges::find(places, i.placement.resource, &InstancePlacement::resource);
    const auto here = std::ranges::find_if(i.nodes, &NodeExplanation::here);
    if (then == places.end() || here == i.nodes.end() || then->to.empty() || then->to == i.placement.to)
      continue;
    here->reasons.push_back({.resource = then->resource,
                             .node = then->to,
                             .cause = Cause::kLocation,
                             .id = *timer.rules.begin(),
                             .other = timer.resource,
                             .delayed = true});
  }
}

}  // namespace systole::pengine
