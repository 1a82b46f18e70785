#include "pengine/analysis/vrrp/attributes.h"

#include <algorithm>

#include "cib/document/configuration_index.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "cib/reading/vrrp_track.h"
#include "pengine/xml.h"

namespace systole::pengine {
namespace {

constexpr int kMostAttributeRounds = 10;

std::set<std::string> rules_reading(const cib::Document& document, const std::string& name) {
  std::set<std::string> ids;
  for (const auto& rule : document.section("constraints").select_nodes("rsc_location/rule")) {
    const auto reads = [&](pugi::xml_node part) {
      return name == part.attribute("attribute").value() || name == part.attribute("score-attribute").value();
    };
    if (reads(rule.node()) || rule.node().find_node(reads)) ids.insert(rule.node().attribute("id").value());
  }
  return ids;
}

// Returns whether the attribute has changed on the node.
bool follow_attribute(Situation& s, const VrrpAttribute& attribute, const std::string& node, bool runs,
                      Delays delays) {
  const bool stopped = std::ranges::any_of(s.steps, [&](const SimulatedStep& step) {
    return step.name == "stop" && step.node == node &&
           cib::without_instance(step.resource) == attribute.resource;
  });
  if (!runs) return stopped && publish(s.document, attribute, node, "");
  if (!cib::transient_value(cib::node_state(s.document, node), attribute.name).empty()) {
    if (stopped && !attribute.delayed)
      s.assumptions.insert(fmt::format(
          "{} sets {} on {} again before the cluster misses it; otherwise the services that need it move",
          attribute.resource, attribute.name, node));
    return false;
  }
  if (attribute.delayed && delays == Delays::kGoOn) return false;
  s.doubts.delay |= attribute.delayed;
  s.assumptions.insert(fmt::format("{} sets {} to {} on {}, {}", attribute.resource, attribute.name,
                                   attribute.good_value, node,
                                   attribute.delayed ? "after its delay" : "because it finds no fault"));
  return publish(s.document, attribute, node, attribute.good_value);
}

bool follow_attributes(Situation& s, const std::vector<VrrpAttribute>& attributes, LocalTime now,
                       Delays delays) {
  bool changed = false;
  for (const Service& service : services_of(s.document, now)) {
    const auto attribute = std::ranges::find(attributes, service.id, &VrrpAttribute::resource);
    if (attribute == attributes.end()) continue;
    for (const pugi::xml_node state : cib::all_node_states(s.document)) {
      const std::string node = state.attribute("uname").value();
      changed |= follow_attribute(s, *attribute, node, std::ranges::count(service.nodes, node) > 0, delays);
    }
  }
  return changed;
}

}  // namespace

std::vector<VrrpAttribute> vrrp_attributes(const cib::Document& document) {
  std::vector<VrrpAttribute> found;
  cib::ConfigurationIndex index(document.section("configuration"));
  for (const pugi::xml_node primitive : cib::primitives_in(document.section("resources"))) {
    const std::string_view type = index.agent_part(primitive, "type");
    if (type != "vrrp-track" && type != "vrrp-preempt") continue;
    std::map<std::string_view, std::string> given;
    for (const pugi::xml_node owner : {primitive, index.template_of(primitive)})
      for (const auto& pair : index.pairs(owner, "instance_attributes")) given.emplace(pair.name, pair.value);
    if (given["name"].empty()) continue;
    const bool weighted = !given["file"].empty() && !given["weight"].empty() && given["weight"] != "0";
    if (auto rules = rules_reading(document, given["name"]); !rules.empty())
      found.push_back({primitive.attribute("id").value(), given["name"], cib::healthy_track_value(weighted),
                       type == "vrrp-preempt", std::move(rules)});
  }
  return found;
}

bool publish(cib::Document& document, const VrrpAttribute& attribute, const std::string& node,
             const std::string& value) {
  const pugi::xml_node state = cib::node_state(document, node);
  if (!state || cib::transient_value(state, attribute.name) == value) return false;
  pugi::xml_node all = state.child("transient_attributes");
  while (const pugi::xml_node old = cib::pair_in_sets(all, attribute.name)) old.parent().remove_child(old);
  if (value.empty()) return true;
  if (!all) all = element(state, "transient_attributes", {{"id", state.attribute("id").value()}});
  const std::string id = fmt::format("what-if-{}-{}", node, attribute.resource);
  if (!all.child("instance_attributes")) element(all, "instance_attributes", {{"id", id}});
  element(all.child("instance_attributes"), "nvpair",
          {{"id", id + "-value"}, {"name", attribute.name}, {"value", value}});
  return true;
}

void settle_with_vrrp(Situation& s, LocalTime now, const Votes& votes, Delays delays) {
  settle(s, now, votes);
  const std::vector<VrrpAttribute> attributes = vrrp_attributes(s.document);
  if (attributes.empty()) return;
  for (int i = 0; i < kMostAttributeRounds && s.settled; ++i) {
    // A delay ends only when everything else has come to rest.
    if (!follow_attributes(s, attributes, now, Delays::kGoOn) &&
        !follow_attributes(s, attributes, now, delays))
      return;
    const int earlier = s.rounds;
    settle(s, now, votes);
    s.rounds += earlier;
  }
  s.settled = false;
}

std::string vrrp_values_read(const cib::Document& document, const std::vector<VrrpAttribute>& attributes,
                             const std::string& rule, const std::string& node) {
  std::vector<std::string> values;
  for (const VrrpAttribute& attribute : attributes) {
    if (!attribute.rules.contains(rule)) continue;
    const std::string_view value = cib::transient_value(cib::node_state(document, node), attribute.name);
    values.push_back(fmt::format("the node attribute {}, which {} sets, is {}", attribute.name,
                                 attribute.resource, value.empty() ? "not set" : value));
  }
  return fmt::format("{}", fmt::join(values, "; "));
}

void add_delayed_moves(const cib::Document& document, LocalTime now, const Reasons& why,
                       const VrrpAttribute& attribute, std::vector<InstanceExplanation>& instances) {
  const auto timer = std::ranges::find(why.placements, attribute.resource, &InstancePlacement::resource);
  if (timer == why.placements.end() || timer->to.empty()) return;
  cib::Document later = document.clone();
  bool changed = false;
  for (const NodeVerdict& v : timer->nodes)
    changed |= publish(later, attribute, v.node, v.node == timer->to ? attribute.good_value : "");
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
                             .id = *attribute.rules.begin(),
                             .other = attribute.resource,
                             .delayed = true});
  }
}

}  // namespace systole::pengine
