// A configuration as the parts that a program sets one at a time: named values and whole objects. A value is
// known by its owner and its name, because the ids of sets and pairs change when a text is loaded. Pure.
#pragma once

#include <map>

#include "admin/edit/configuration.h"

namespace systole::crm {

struct Part {
  enum class Of : unsigned char { kObject, kNode, kResource, kSection };
  Of of = Of::kObject;
  std::string owner;  // The node's name, the resource's id, or the section. For an object, its keyword.
  std::string set;    // The element of the sets that hold the value. Empty for an object.
  std::string name;   // Of the value, or the object's id.

  std::string key() const;          // "node/n2/attribute/standby"
  std::string description() const;  // "attribute standby of node n2"
};

// A part, and the object or the nvpairs that it consists of. Sets with a rule are somebody's design, and not
// a program's state, so their pairs do not count.
struct PlacedPart {
  Part part;
  std::vector<pugi::xml_node> elements;
};
using Parts = std::map<std::string, PlacedPart>;  // By key.

Parts parts_of(const Configuration& configuration);
std::vector<pugi::xml_node> elements_of(const Configuration& configuration, const Part& part);
bool same_part(const std::vector<pugi::xml_node>& a, const std::vector<pugi::xml_node>& b);

// Whether the configuration has what the part needs: its owner, or the objects that it names.
bool has_room_for(const Configuration& configuration, const PlacedPart& placed);

// Makes the part what it is in the other configuration that `placed` is from. Without elements, it is
// deleted.
Result<void> put_part(Configuration configuration, const PlacedPart& placed);

// Copies `old` into `parent`, after what preceded it in its own configuration.
pugi::xml_node insert_in_place(pugi::xml_node parent, pugi::xml_node old);
// The child of `parent` with the name and id of `old`.
pugi::xml_node counterpart(pugi::xml_node parent, pugi::xml_node old);

}  // namespace systole::crm
