// Small helpers on pugixml nodes that the parser, the formatter and the edits share. Pure.
#pragma once

#include <functional>
#include <pugixml.hpp>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cib/tree/elements.h"

namespace systole::crm {

using cib::tree::add_child;
using cib::tree::attr;
using cib::tree::elements;
using cib::tree::has_unique_id;
using cib::tree::name_of;
using cib::tree::names_object;
using cib::tree::set_attr;
using cib::tree::walk;

bool has_id(pugi::xml_node tree, std::string_view id);  // Of an element that is there itself.
std::set<std::string> ids_in(pugi::xml_node tree);

// base, base-0, base-1…: one that is not in `used`; it is entered there.
std::string unused_id(const std::string& base, std::set<std::string>& used);

// Equal but for the order of attributes and (with `ignore_inner_ids`) comments and the ids below the top.
bool same_tree(pugi::xml_node a, pugi::xml_node b, bool ignore_inner_ids = false);

// Gives the parts of `fresh` the ids that the corresponding parts of `old` have: the same set, operation or
// nvpair keeps its id when an object is written anew. Ids in `given` stay.
void adopt_ids(pugi::xml_node fresh, pugi::xml_node old, const std::set<std::string>& given = {});

}  // namespace systole::crm
