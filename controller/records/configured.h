// Which resources a part of a configuration has, as histories name them: primitives, the instances of clones
// ("r:0"), the connections to guests, and what a bundle stands for (its containers, their addresses and
// connections). Pure.
#pragma once

#include <pugixml.hpp>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cib/reading/resources.h"

namespace systole::controller {

class ConfiguredResources {
 public:
  // Of an element and all in it: <resources>, a group, a primitive… Null: there are none.
  explicit ConfiguredResources(pugi::xml_node element);
  bool has(std::string_view history) const;

 private:
  std::set<std::string, std::less<>> primitives_;
  std::vector<std::string> bundles_;  // Prefixes of their parts: "b-".
};

// Whether the DC may leave out the probe of a resource on a node that it could run on. `cib` is the root.
bool skips_probes(pugi::xml_node cib);

using cib::without_instance;

}  // namespace systole::controller
