// Delta: how two configurations differ, by element and attribute. Unlike a patch it does not depend on
// positions, so it can be compared with a third configuration. Comments and the status section are ignored.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "cib/document.h"

namespace systole::cib {

// Every element, attribute and text of a configuration, by path. An element's value is empty.
using FlatConfiguration = std::map<std::string, std::string>;
FlatConfiguration flatten_configuration(pugi::xml_node cib);

struct Delta {
  std::string before, after;  // Each a <cib>, without the objects that are the same in both.
  // The new values by path, as in FlatConfiguration; none: deleted. A changed order of children has a path
  // that no FlatConfiguration has.
  std::map<std::string, std::optional<std::string>> values;
  std::string summary;  // "added primitive web, changed nvpair ip-address"
};
Delta delta_between(const Document& before, const Document& after);

}  // namespace systole::cib
