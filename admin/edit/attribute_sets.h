// Single attributes of resources and nodes, in the sets named `element`. Pure.
#pragma once

#include <optional>
#include "admin/edit/configuration.h"

namespace systole::crm {

// The owner's first set that always applies, or cib-bootstrap-options, which outranks the others. May be
// null.
pugi::xml_node plain_set(pugi::xml_node owner, const char* element);

void set_resource_attribute(Configuration& configuration, pugi::xml_node resource, const char* element,
                            std::string_view name, std::string_view value);
void set_node_attribute(Configuration& configuration, pugi::xml_node node, const char* element,
                        std::string_view name, std::string_view value);
bool delete_attribute(pugi::xml_node owner, const char* element, std::string_view name);
// The first of the owner's sets that has it; none when it is not set.
std::optional<std::string> read_attribute(pugi::xml_node owner, const char* element, std::string_view name);

}  // namespace systole::crm
