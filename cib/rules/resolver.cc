#include "cib/rules/resolver.h"

#include "cib/document/values.h"
#include "cib/reading/resources.h"

namespace systole::cib::rules {

Resolver::Resolver(pugi::xml_node cib, LocalTime now) : cib_(cib), now_(now), properties_(cib, now) {
  for (const pugi::xml_node set : cib.child("configuration").child("crm_config").children())
    if (references_.resolve(set).child("rule")) met_rules_ = true;
}

Resolver Resolver::without_rules(pugi::xml_node cib) {
  Resolver resolver(cib, {});
  resolver.with_rules_ = false;
  return resolver;
}

pugi::xml_node Resolver::definition(pugi::xml_node primitive) {
  return primitive.attribute("template") ? references_.template_of(primitive) : primitive;
}

AttributeMap Resolver::parameters(pugi::xml_node resource, const std::string& node) {
  return inherited(resource, "instance_attributes", &node_attributes(node), {});
}

AttributeMap Resolver::own_parameters(pugi::xml_node resource, const std::string& node) {
  return inherited(resource, "instance_attributes", &node_attributes(node), {}, resource.parent());
}

AttributeMap Resolver::meta(pugi::xml_node resource, const std::string& node) {
  return inherited(resource, "meta_attributes", node.empty() ? nullptr : &node_attributes(node),
                   cib_.child("configuration").child("rsc_defaults"));
}

AttributeMap Resolver::utilization(pugi::xml_node resource_or_node) {
  AttributeMap amounts;
  add_sets(resource_or_node, "utilization", {.now = now_}, amounts);
  return amounts;
}

AttributeMap Resolver::permanent_attributes(const std::string& node) {
  AttributeMap attributes;
  add_sets(node_entry(node), "instance_attributes", {.now = now_}, attributes);
  return attributes;
}

int Resolver::location_score(pugi::xml_node location, const std::string& node) {
  if (node == location.attribute("node").value()) return parse_score(location.attribute("score").value());
  int sum = 0;
  for (const pugi::xml_node element : location.children("rule")) {
    met_rules_ = true;
    const Rule rule = parse_rule(element, &references_);
    const AttributeMap& attributes = node_attributes(node);
    if (!evaluate(rule, {.now = now_, .node_attributes = &attributes})) continue;
    const int score = parse_score(rule.score.empty() ? attributes.get(rule.score_attribute) : rule.score);
    if (score == -kInfiniteScore) return score;
    sum = std::clamp(sum + score, -kInfiniteScore, kInfiniteScore);
  }
  return sum;
}

const AttributeMap& Resolver::node_attributes(const std::string& node) {
  AttributeMap& attributes = nodes_[node];
  if (!attributes.empty()) return attributes;
  const std::string id = node_entry(node).attribute("id").value();
  const std::string_view cluster = properties_.text("cluster-name");
  attributes = {{"#uname", node}, {"#id", id}, {"#kind", "cluster"}};
  attributes.emplace("#is_dc", id == cib_.attribute("dc-uuid").value() ? "true" : "false");
  if (!cluster.empty()) attributes.emplace("#cluster-name", cluster);
  const pugi::xml_node state =
      cib_.child("status").find_child_by_attribute("node_state", "uname", node.c_str());
  for (const pugi::xml_node owner : {state.child("transient_attributes"), node_entry(node)})
    add_sets(owner, "instance_attributes", {.now = now_}, attributes);
  if (const std::string site(attributes.get("site-name", cluster)); !site.empty())
    attributes.emplace("#site-name", site);
  return attributes;
}

void Resolver::add_sets(pugi::xml_node owner, const char* tag, const RuleInput& input, AttributeMap& values) {
  std::vector<NvSet> sets;
  for (const pugi::xml_node holder : {owner, references_.template_of(owner)})
    parse_sets(holder, tag, sets, &references_);
  for (const NvSet& set : sets) met_rules_ = met_rules_ || !set.rules.empty();
  const bool transient = std::string_view(owner.name()) == "transient_attributes";
  std::erase_if(sets, [&](const NvSet& set) {
    return (transient && set.id.starts_with(kPrivateSet)) || (!with_rules_ && !set.rules.empty());
  });
  evaluate_sets(sets, input, values);
}

AttributeMap Resolver::inherited(pugi::xml_node resource, const char* tag, const AttributeMap* of_node,
                                 pugi::xml_node defaults, pugi::xml_node until) {
  const pugi::xml_node agent = definition(resource);
  const std::string agent_class = agent.attribute("class").value(),
                    provider = agent.attribute("provider").value(), type = agent.attribute("type").value();
  const RuleInput input{.now = now_,
                        .node_attributes = of_node,
                        .agent_class = &agent_class,
                        .provider = &provider,
                        .agent_type = &type};
  AttributeMap values;
  for (pugi::xml_node owner = resource; owner != until && owner.attribute("id"); owner = owner.parent())
    add_sets(owner, tag, input, values);
  // A member inherits its container's defaults, which no rule about an agent has selected.
  if (is_resource(resource.parent()))
    add_sets(defaults, tag, {.now = now_, .node_attributes = of_node}, values);
  add_sets(defaults, tag, input, values);
  return values;
}

pugi::xml_node Resolver::node_entry(const std::string& node) const {
  return cib_.child("configuration").child("nodes").find_child_by_attribute("node", "uname", node.c_str());
}

}  // namespace systole::cib::rules
