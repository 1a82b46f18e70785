// The kinds of objects that `configure` knows: keyword of the shell's language, element and section of the
// CIB, place in `show`. One table: parser, formatter, completion and help all read it.
#pragma once

#include <pugixml.hpp>
#include <span>
#include <string_view>

#include "cib/reading/resources.h"

namespace systole::cib::tree {

struct Kind {
  std::string_view keyword;  // "primitive"
  std::string_view element;  // Its element in the CIB: "primitive"
  std::string_view section;  // Path below <configuration>: "resources"
  int place = 0;             // Order in `show`.
  bool resource = false;     // May be named by constraints.
  bool container = false;    // Holds other resources.
  bool constraint = false;
  bool attribute_set = false;  // property, rsc_defaults, op_defaults: attributes are merged, not replaced.
};

std::span<const Kind> kinds();
// By keyword or another name for it ("ms" = "master", "order", "collocation"…). Null when unknown.
const Kind* kind_named(std::string_view keyword);
// Of an element by its name and the section it stands in. Null when the shell has no keyword for it.
const Kind* kind_of(pugi::xml_node element);
// Of attribute sets: the id of one that is given without.
std::string_view default_set_id(std::string_view keyword);

// A child element of a container being parsed that stands for a resource defined elsewhere.
inline constexpr const char* kMember = "member";
void with_placeholders(pugi::xml_node container);  // Instead of its members.
// Whether two elements define the same object, whatever the ids of their parts and wherever their members
// stand among the sets.
bool same_definition(pugi::xml_node a, pugi::xml_node b);

}  // namespace systole::cib::tree
