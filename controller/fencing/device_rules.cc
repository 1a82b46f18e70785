#include "controller/fencing/device_rules.h"

#include "controller/records/properties.h"
#include "pengine/config/rules.h"

namespace systole::controller {
namespace {

namespace rules = pengine::engine;

rules::AttributeMap attributes_for_rules(const cib::Document& document, LocalTime now,
                                         const std::string& node) {
  const pugi::xml_node entry =
      document.section("nodes").find_child_by_attribute("node", "uname", node.c_str());
  const std::string id = entry.attribute("id").value();
  const std::string cluster = property(document, "cluster-name", now).value_or("");
  rules::AttributeMap attributes{{"#uname", node}, {"#id", id}, {"#kind", "cluster"}};
  attributes.emplace("#is_dc", id == document.root().attribute("dc-uuid").value() ? "true" : "false");
  if (!cluster.empty()) attributes.emplace("#cluster-name", cluster);
  // The first value stays: transient attributes override permanent ones.
  for (const pugi::xml_node owner : {node_state(document, node).child("transient_attributes"), entry}) {
    std::vector<rules::NvSet> sets;
    rules::parse_sets(owner, "instance_attributes", sets);
    rules::evaluate_sets(sets, {.now = now}, attributes);
  }
  const auto site = attributes.find("site-name");
  const std::string site_name = site == attributes.end() ? cluster : site->second;
  if (!site_name.empty()) attributes.emplace("#site-name", site_name);
  return attributes;
}

}  // namespace

bool device_rule_holds(const cib::Document& document, LocalTime now, pugi::xml_node rule,
                       const std::string& node, pugi::xml_node agent) {
  const rules::AttributeMap attributes = attributes_for_rules(document, now, node);
  const std::string agent_class = agent.attribute("class").value(), type = agent.attribute("type").value();
  rules::RuleInput input{.now = now, .node_attributes = &attributes};
  if (agent) {
    input.agent_class = &agent_class;
    input.agent_type = &type;
  }
  return rules::evaluate(rules::parse_rule(rule), input);
}

}  // namespace systole::controller
