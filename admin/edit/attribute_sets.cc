#include "admin/edit/attribute_sets.h"

#include "admin/language/attributes.h"
#include "admin/language/xml.h"
#include "cib/document/aliases.h"

namespace systole::crm {
namespace {

void set_in(Configuration& configuration, pugi::xml_node owner, const char* element, const std::string& base,
            std::string_view name, std::string_view value) {
  auto used = ids_in(configuration.node());
  for (const auto set : owner.children(element)) {
    if (const auto pairs = cib::pairs_of_option(set, name); !pairs.empty()) {
      for (const auto pair : pairs) set_attr(pair, "value", value);
      return;
    }
  }
  pugi::xml_node plain = plain_set(owner, element);
  if (!plain) {
    // Before members, where the schema wants a container's sets.
    plain = name_of(owner) == "primitive" || name_of(owner) == "node" ? owner.append_child(element)
                                                                      : owner.prepend_child(element);
    set_attr(plain, "id", unused_id(base, used));
  }
  set_nvpair(plain, name, value, used);
}

}  // namespace

pugi::xml_node plain_set(pugi::xml_node owner, const char* element) {
  pugi::xml_node first;
  for (const pugi::xml_node set : owner.children(element))
    if (!set.child("rule") && !set.attribute("id-ref") &&
        (!first || attr(set, "id") == "cib-bootstrap-options"))
      first = set;
  return first;
}

void set_resource_attribute(Configuration& configuration, pugi::xml_node resource, const char* element,
                            std::string_view name, std::string_view value) {
  set_in(configuration, resource, element, fmt::format("{}-{}", attr(resource, "id"), element), name, value);
}

void set_node_attribute(Configuration& configuration, pugi::xml_node node, const char* element,
                        std::string_view name, std::string_view value) {
  const bool attributes = std::string_view(element) == "instance_attributes";
  set_in(configuration, node, element,
         fmt::format("nodes-{}{}", attr(node, "id"), attributes ? "" : "-utilization"), name, value);
}

bool delete_attribute(pugi::xml_node owner, const char* element, std::string_view name) {
  bool any = false;
  for (auto set : elements(owner)) {
    if (name_of(set) != element) continue;
    for (const auto pair : cib::pairs_of_option(set, name)) any |= set.remove_child(pair);
    if (any && elements(set).empty()) owner.remove_child(set);
  }
  return any;
}

std::optional<std::string> read_attribute(pugi::xml_node owner, const char* element, std::string_view name) {
  for (const auto set : owner.children(element))
    if (const auto pairs = cib::pairs_of_option(set, name); !pairs.empty())
      return std::string(attr(pairs.front(), "value"));
  return std::nullopt;
}

}  // namespace systole::crm
