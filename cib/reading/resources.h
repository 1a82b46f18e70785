// Resources in a document: their ids, their containers and their agents. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cib/document.h"

namespace systole::cib {

// "web" of the clone instance "web:1". Any other id is returned as it is.
std::string_view without_instance(std::string_view id);
inline std::string configured_id(std::string_view id) { return std::string(without_instance(id)); }

bool is_resource(pugi::xml_node element);  // A primitive, group, clone, master or bundle; not a template.
bool is_clone(pugi::xml_node element);     // A clone or master.
// The resource with this id, or the one of which it is an instance. Null if there is none.
pugi::xml_node find_resource(const Document& document, std::string_view id);
// The outermost resource that holds this one, or itself.
pugi::xml_node top_resource(pugi::xml_node resource);
// All primitives in it, itself included.
std::vector<pugi::xml_node> primitives_in(pugi::xml_node resource);

// A primitive's "class", "provider" or "type", or else its template's.
std::string agent_part(const Document& document, pugi::xml_node primitive, const char* part);
std::string agent_name(const Document& document, pugi::xml_node primitive);  // "ocf:heartbeat:IPaddr2"

}  // namespace systole::cib
