#include "cli/pacemaker/relax_ng.h"

#include <algorithm>
#include <vector>

#include "cib/schema/schema_grammar.h"
#include "cli/tool/output.h"

namespace systole::cli {
namespace {

using cib::Grammar;

pugi::xml_node add_named(pugi::xml_node parent, const char* pattern, std::string_view name) {
  const pugi::xml_node added = add(parent, pattern);
  set(added, "name", name);
  return added;
}

std::vector<std::string> allowed_values(const Grammar::Attribute& attribute) {
  if (attribute.type == Grammar::Type::kRole)
    return {"Stopped", "Started", "Promoted", "Unpromoted", "Master", "Slave"};
  return attribute.values;
}

void add_attribute_pattern(pugi::xml_node element, const Grammar::Attribute& attribute) {
  const pugi::xml_node pattern =
      add_named(attribute.required ? element : add(element, "optional"), "attribute", attribute.name);
  const std::vector<std::string> values = allowed_values(attribute);
  const pugi::xml_node content = add(pattern, values.empty() ? "text" : "choice");
  for (const std::string& value : values) set_text(add(content, "value"), value);
}

void add_child_pattern(pugi::xml_node children, const Grammar::Child& child) {
  const char* count = child.several ? (child.required ? "oneOrMore" : "zeroOrMore") : "optional";
  add_named(child.required && !child.several ? children : add(children, count), "ref", child.name);
}

void add_any_attributes(pugi::xml_node element, const std::vector<Grammar::Attribute>& except) {
  const pugi::xml_node names = add(add(add(element, "zeroOrMore"), "attribute"), "anyName");
  if (except.empty()) return;
  const pugi::xml_node excepted = add(names, "except");
  for (const Grammar::Attribute& attribute : except) set_text(add(excepted, "name"), attribute.name);
}

// `rule` is null for an element that may hold anything, as <status> does.
void add_definition(pugi::xml_node grammar, const std::string& name, const Grammar::Element* rule) {
  const pugi::xml_node element = add_named(add_named(grammar, "define", name), "element", name);
  if (rule == nullptr) {
    add_named(element, "ref", "anything");
    return;
  }
  for (const Grammar::Attribute& attribute : rule->attributes) add_attribute_pattern(element, attribute);
  if (rule->any_attribute) add_any_attributes(element, rule->attributes);
  const pugi::xml_node children = add(element, rule->children.empty() ? "empty" : "interleave");
  for (const Grammar::Child& child : rule->children) add_child_pattern(children, child);
}

}  // namespace

std::string relax_ng_schema() {
  pugi::xml_document schema;
  const pugi::xml_node grammar = add(schema, "grammar");
  set(grammar, "xmlns", "http://relaxng.org/ns/structure/1.0");
  add_named(add(grammar, "start"), "ref", "cib");
  std::vector<std::string> names{"cib"};
  for (std::size_t next = 0; next < names.size(); ++next) {
    const Grammar::Element* rule = Grammar::find(names[next]);
    add_definition(grammar, names[next], rule);
    if (rule == nullptr) continue;
    for (const Grammar::Child& child : rule->children)
      if (std::ranges::find(names, child.name) == names.end()) names.push_back(child.name);
  }
  const pugi::xml_node anything = add_named(grammar, "define", "anything");
  add_any_attributes(anything, {});
  const pugi::xml_node any_element = add(add(anything, "zeroOrMore"), "element");
  add(any_element, "anyName");
  add_named(any_element, "ref", "anything");
  return xml_text(grammar);
}

}  // namespace systole::cli
