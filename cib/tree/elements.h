// Small helpers on the elements of a configuration. Pure.
#pragma once

#include <functional>
#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace systole::cib::tree {

std::string_view attr(pugi::xml_node node, const char* name);  // Empty when absent.
void set_attr(pugi::xml_node node, std::string_view name, std::string_view value);
pugi::xml_node add_child(pugi::xml_node parent, std::string_view element, std::string_view id = {});
std::vector<pugi::xml_node> elements(pugi::xml_node parent);  // Element children, no comments.
std::string_view name_of(pugi::xml_node node);

// Depth first, `node` included.
void walk(pugi::xml_node node, const std::function<void(pugi::xml_node)>& visit);
// An element whose id is that of another object: resource_ref, obj_ref, an ACL's role, a placeholder.
bool names_object(pugi::xml_node node);
// The same, or a member of a container. Its id tells what it is, so it always counts in a comparison.
bool is_object_reference(pugi::xml_node node);
// False for references, and for nodes, users and groups of users: their names may be any object's id too.
bool has_unique_id(pugi::xml_node element);

// Equal but for comments, the order of attributes and (with `ignore_inner_ids`) the ids below the top.
bool same_elements(pugi::xml_node a, pugi::xml_node b, bool ignore_inner_ids);

}  // namespace systole::cib::tree
