// Finds attribute sets that give one name different values, so that their ranking decides. Pure.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <vector>

namespace systole::cib::rules {

struct SetClash {
  // As they are written, which may be as an id-ref. `second` follows `first`, or belongs to its template.
  pugi::xml_node first, second;
  std::string name;
  std::string first_value, second_value;
  bool tie = false;  // Both belong to one element and have the same score.

  std::string warning() const;  // Of a tie.
};

// Left out are sets whose rules ask for different values of one node attribute, and cib-bootstrap-options,
// which outranks the other properties whatever their scores are.
std::vector<SetClash> set_clashes(pugi::xml_node configuration);

std::string id_of_set(pugi::xml_node set);  // Its id, or the one that it refers to.

}  // namespace systole::cib::rules
