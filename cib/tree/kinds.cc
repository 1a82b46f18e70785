#include "cib/tree/kinds.h"

#include <algorithm>
#include <array>

#include "base/text.h"
#include "cib/document/values.h"
#include "cib/tree/elements.h"

namespace systole::cib::tree {
namespace {

constexpr std::array kKinds = {
    Kind{.keyword = "node", .element = "node", .section = "nodes", .place = 0},
    Kind{.keyword = "rsc_template", .element = "template", .section = "resources", .place = 1},
    Kind{
        .keyword = "primitive", .element = "primitive", .section = "resources", .place = 2, .resource = true},
    Kind{.keyword = "bundle",
         .element = "bundle",
         .section = "resources",
         .place = 3,
         .resource = true,
         .container = true},
    Kind{.keyword = "group",
         .element = "group",
         .section = "resources",
         .place = 4,
         .resource = true,
         .container = true},
    Kind{.keyword = "ms",
         .element = "master",
         .section = "resources",
         .place = 5,
         .resource = true,
         .container = true},
    Kind{.keyword = "clone",
         .element = "clone",
         .section = "resources",
         .place = 6,
         .resource = true,
         .container = true},
    Kind{.keyword = "tag", .element = "tag", .section = "tags", .place = 7},
    Kind{.keyword = "location",
         .element = "rsc_location",
         .section = "constraints",
         .place = 8,
         .constraint = true},
    Kind{.keyword = "colocation",
         .element = "rsc_colocation",
         .section = "constraints",
         .place = 9,
         .constraint = true},
    Kind{.keyword = "order",
         .element = "rsc_order",
         .section = "constraints",
         .place = 10,
         .constraint = true},
    Kind{.keyword = "rsc_ticket",
         .element = "rsc_ticket",
         .section = "constraints",
         .place = 11,
         .constraint = true},
    Kind{.keyword = "fencing_topology", .element = "fencing-topology", .section = "", .place = 12},
    Kind{.keyword = "role", .element = "acl_role", .section = "acls", .place = 13},
    Kind{.keyword = "acl_target", .element = "acl_target", .section = "acls", .place = 14},
    Kind{.keyword = "acl_group", .element = "acl_group", .section = "acls", .place = 14},
    Kind{.keyword = "property",
         .element = "cluster_property_set",
         .section = "crm_config",
         .place = 15,
         .attribute_set = true},
    Kind{.keyword = "rsc_defaults",
         .element = "meta_attributes",
         .section = "rsc_defaults",
         .place = 16,
         .attribute_set = true},
    Kind{.keyword = "op_defaults",
         .element = "meta_attributes",
         .section = "op_defaults",
         .place = 17,
         .attribute_set = true},
    Kind{.keyword = "alert", .element = "alert", .section = "alerts", .place = 18},
};

constexpr std::array<std::pair<std::string_view, std::string_view>, 6> kOtherNames = {
    {{"master", "ms"},
     {"user", "acl_target"},
     {"promotable", "clone"},
     {"collocation", "colocation"},
     {"template", "rsc_template"},
     {"ticket", "rsc_ticket"}}};

// Takes away what is the same as its absence.
void drop_defaults(pugi::xml_node part) {
  const auto name = name_of(part);
  if (attr(part, "score") == "+INFINITY") set_attr(part, "score", "INFINITY");
  if (name == "rule") {
    if (attr(part, "boolean-op") == "and" || elements(part).size() == 1) part.remove_attribute("boolean-op");
    if (name_of(part.parent()) != "rsc_location" && attr(part, "score") == "INFINITY")
      part.remove_attribute("score");
  } else if (name == "resource_set") {
    for (const char* flag : {"sequential", "require-all"})
      if (is_true(attr(part, flag))) part.remove_attribute(flag);
  } else if (name == "expression" && attr(part, "value-source") == "literal") {
    part.remove_attribute("value-source");
  } else if (const auto operations = part.child("operations");
             operations && !operations.first_child() && !operations.first_attribute()) {
    part.remove_child(operations);
  }
}

}  // namespace

std::span<const Kind> kinds() { return kKinds; }

const Kind* kind_named(std::string_view keyword) {
  for (const auto& [other, name] : kOtherNames)
    if (equal_ignoring_case(keyword, other)) keyword = name;
  const auto it = std::find_if(kKinds.begin(), kKinds.end(),
                               [&](const Kind& k) { return equal_ignoring_case(k.keyword, keyword); });
  return it == kKinds.end() ? nullptr : &*it;
}

const Kind* kind_of(pugi::xml_node element) {
  const auto name = name_of(element);
  // rsc_defaults and op_defaults hold the same elements: there the section decides.
  for (const Kind& kind : kKinds) {
    if (kind.element != name) continue;
    if (!kind.attribute_set || name_of(element.parent()) == kind.section) return &kind;
  }
  return nullptr;
}

std::string_view default_set_id(std::string_view keyword) {
  if (keyword == "rsc_defaults") return "rsc-options";
  if (keyword == "op_defaults") return "op-options";
  return "cib-bootstrap-options";
}

void with_placeholders(pugi::xml_node container) {
  for (auto part : elements(container)) {
    if (!is_resource(part)) continue;
    set_attr(container.insert_child_before(kMember, part), "id", attr(part, "id"));
    container.remove_child(part);
  }
}

bool same_definition(pugi::xml_node a, pugi::xml_node b) {
  pugi::xml_document document;
  const auto plain = [&](pugi::xml_node object) {
    auto copy = document.append_copy(object);
    with_placeholders(copy);
    for (const auto part : elements(copy))
      if (name_of(part) == kMember) copy.append_move(part);
    walk(copy, drop_defaults);
    return copy;
  };
  return same_elements(plain(a), plain(b), true);
}

}  // namespace systole::cib::tree
