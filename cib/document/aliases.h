// An option with several names is one option. Pure.
#pragma once

#include <pugixml.hpp>
#include <string_view>
#include <vector>

namespace systole::cib {

// The pairs of an attribute set that have this name, or another name of the same option. The one that takes
// effect is first.
std::vector<pugi::xml_node> pairs_of_option(pugi::xml_node set, std::string_view name);

}  // namespace systole::cib
