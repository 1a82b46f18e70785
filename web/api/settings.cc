#include "web/api/settings.h"

#include "admin/language/format.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "web/api/agents.h"
#include "web/api/mask.h"
#include "web/api/resource_form.h"

namespace systole::web {
namespace {

Json options_json(cib::OptionScope scope, const NamedValues& values) {
  auto parameters = crm::describe_options(scope, "").parameters;
  for (crm::AgentParameter& parameter : parameters) {
    const cib::Option* option = cib::find_option(scope, parameter.name);
    if (option == nullptr || option->type != cib::OptionType::kChoice) continue;
    for (const std::string_view word : option->word_list()) parameter.options.emplace_back(word);
    parameter.longdesc.clear();  // It lists the same words.
  }
  return {{"values", values}, {"options", parameters_json(parameters)}};
}

NamedValues values_in(const cib::Document& masked, crm::SetAttributes::Of owner,
                      const std::string& node = "") {
  using enum crm::SetAttributes::Of;
  if (owner == kCluster) return form_values_of(masked.section("crm_config"), "cluster_property_set");
  if (owner == kResourceDefaults) return form_values_of(masked.section("rsc_defaults"), "meta_attributes");
  return form_values_of(crm::Configuration(masked.root()).find_node(node), "instance_attributes");
}

}  // namespace

Json constraint_fields(pugi::xml_node constraint) {
  static const NamedValues kMembers = {{"id", "id"},
                                       {"rsc", "resource"},
                                       {"node", "node"},
                                       {"score", "score"},
                                       {"role", "role"},
                                       {"rsc-role", "role"},
                                       {"with-rsc", "with"},
                                       {"with-rsc-role", "with_role"},
                                       {"kind", "kind"},
                                       {"first", "first"},
                                       {"first-action", "first_action"},
                                       {"then", "next"},
                                       {"then-action", "next_action"}};
  if (constraint.first_child() || (constraint.attribute("first") && constraint.attribute("score")))
    return nullptr;
  NamedValues fields;
  for (const pugi::xml_attribute attribute : constraint.attributes()) {
    const auto member = kMembers.find(attribute.name());
    if (member == kMembers.end()) return nullptr;
    std::string& value = fields[member->second] = attribute.value();
    if (member->second.ends_with("role"))
      value = value == "Master" ? "Promoted" : value == "Slave" ? "Unpromoted" : value;
  }
  if (fields.contains("first_action")) fields.emplace("next_action", fields["first_action"]);
  return fields;
}

Json levels_json(const cib::Document& document, const std::string& node) {
  const pugi::xml_node topology = document.section("configuration").child("fencing-topology");
  std::map<int, crm::Words> by_index;
  for (const pugi::xml_node level : topology.children("fencing-level"))
    if (crm::attr(level, "target") == node)
      for (const std::string& device : split(crm::attr(level, "devices"), ", "))
        by_index[level.attribute("index").as_int()].push_back(device);
  Json levels = Json::array();
  for (const auto& [index, devices] : by_index) levels.push_back(devices);
  return levels;
}

NamedValues shown_values(const cib::Document& document, crm::SetAttributes::Of owner,
                         const std::string& node) {
  return values_in(Mask().masked(document), owner, node);
}

Json settings(const cib::Document& document) {
  using enum crm::SetAttributes::Of;
  Mask mask;
  const cib::Document masked = mask.masked(document);
  const pugi::xml_node topology = masked.section("configuration").child("fencing-topology");
  Json nodes = Json::array(), constraints = Json::array();
  for (const pugi::xml_node node : masked.section("nodes").children("node")) {
    const std::string name(crm::attr(node, "uname"));
    NamedValues transient;
    for (const cli::AttributeValue& attribute : cli::transient_attributes(document, "", name))
      if (!attribute.name.starts_with('#'))
        transient[attribute.name] = is_secret_name(attribute.name) ? "******" : mask.text(attribute.value);
    nodes.push_back({{"name", name},
                     {"attributes", values_in(masked, kNode, name)},
                     {"transient", transient},
                     {"levels", levels_json(masked, name)}});
  }
  for (const pugi::xml_node constraint : crm::elements(masked.section("constraints")))
    constraints.push_back({{"id", crm::attr(constraint, "id")},
                           {"kind", split(crm::name_of(constraint), "_").back()},
                           {"text", crm::format_object(constraint, {.one_line = true})},
                           {"fields", constraint_fields(constraint)}});
  return {{"properties", options_json(cib::OptionScope::kCluster, values_in(masked, kCluster))},
          {"defaults", options_json(cib::OptionScope::kResource, values_in(masked, kResourceDefaults))},
          {"nodes", nodes},
          {"constraints", constraints},
          {"topology", topology.first_child() ? crm::format_object(topology) : ""}};
}

}  // namespace systole::web
