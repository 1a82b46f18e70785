// A configuration as the parts that a program sets one at a time: named values and whole objects. A value is
// known by its owner and its name, because the ids of sets and pairs change when a text is loaded. Pure.
#pragma once

#include <map>

#include "cib/tree/objects.h"

namespace systole::cib {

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

Parts parts_of(const tree::Objects& configuration);
std::vector<pugi::xml_node> elements_of(const tree::Objects& configuration, const Part& part);
bool same_part(const std::vector<pugi::xml_node>& a, const std::vector<pugi::xml_node>& b);

struct PartDifference {
  Part part;
  std::vector<pugi::xml_node> a, b;
};
// What others may need comes first: resources, then other objects, then values. The entries of the record of
// agents' state are no parts.
std::vector<PartDifference> differing_parts(const tree::Objects& a, const tree::Objects& b);

// Whether the configuration has what the part needs: its owner, or the objects that it names.
bool has_room_for(const tree::Objects& configuration, const PlacedPart& placed);

// These make the part what it is in the other configuration that `placed` is from. Without elements, it is
// deleted. A deleted object takes with it only the constraints that name it outside a set.
void put_value(tree::Objects configuration, const PlacedPart& placed);
void put_object(tree::Objects configuration, const PlacedPart& placed);

// Copies `old` into `parent`, after what preceded it in its own configuration.
pugi::xml_node insert_in_place(pugi::xml_node parent, pugi::xml_node old);
// The child of `parent` with the name and id of `old`.
pugi::xml_node counterpart(pugi::xml_node parent, pugi::xml_node old);

}  // namespace systole::cib
