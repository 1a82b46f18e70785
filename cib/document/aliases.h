// An option with several names is one option. Pure.
#pragma once

#include <array>
#include <pugixml.hpp>
#include <string_view>
#include <vector>

namespace systole::cib {

// The names of an attribute in sets with this tag, by precedence. Some may be empty.
std::array<std::string_view, 3> names_of_option(std::string_view tag, std::string_view name);

// The pairs of an attribute set that have this name, or another name of the same option. The one that takes
// effect is first.
std::vector<pugi::xml_node> pairs_of_option(pugi::xml_node set, std::string_view name);

}  // namespace systole::cib
