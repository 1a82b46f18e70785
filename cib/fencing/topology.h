// The fencing topology, read in one way for the fencer and for what-if. Pure.
#pragma once

#include <functional>
#include <optional>
#include <pugixml.hpp>
#include <string>
#include <vector>

namespace systole::cib {

struct FencingLevel {
  int index = 1;
  std::string target, pattern, attribute, value;  // One of name, regular expression, node attribute.
  std::vector<std::string> devices;               // All must succeed.
};

// The usable levels of <fencing-topology>, by index.
std::vector<FencingLevel> read_fencing_levels(pugi::xml_node topology);

// The levels of `node`: those that name it, or else those whose pattern matches, or else those of its
// permanent attributes, which `attribute` looks up. Empty: it has no topology.
std::vector<FencingLevel> levels_of(
    const std::vector<FencingLevel>& levels, const std::string& node,
    const std::function<std::optional<std::string>(const std::string&)>& attribute);

// POSIX extended, anywhere in `name`. An empty, invalid or very long pattern matches nothing.
bool matches_pattern(const std::string& pattern, const std::string& name);

}  // namespace systole::cib
