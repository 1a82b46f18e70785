// Objects: finds the objects in the <configuration> of a CIB, a tree that somebody else owns. Pure.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace systole::cib::tree {

// The attributes by which a constraint names resources.
inline constexpr const char* kRscAttributes[] = {"rsc", "with-rsc", "first", "then"};

class Objects {
 public:
  explicit Objects(pugi::xml_node cib) : cib_(cib) {}

  pugi::xml_node cib() const { return cib_; }
  pugi::xml_node node() const { return cib_.child("configuration"); }
  pugi::xml_node section(std::string_view name) const;  // Below <configuration>; null when missing.
  pugi::xml_node make_section(std::string_view name);

  // Every object, members of containers too, in the order of `show`: by kind, then by id (numbers within ids
  // as numbers). Sets of properties and of defaults keep their order, because the first one wins.
  std::vector<pugi::xml_node> objects() const;
  // By id; nodes also by name; "fencing_topology"; "KIND:ID" where a node or a user has the name of
  // another object. Null when there is none.
  pugi::xml_node find(std::string_view id) const;
  pugi::xml_node find_resource(std::string_view id) const;
  pugi::xml_node find_node(std::string_view name) const;  // In any case of letters.
  std::vector<pugi::xml_node> resources() const;          // Top ones.

 private:
  pugi::xml_node cib_;
};

// The id an object goes by in the shell: a node's name, "fencing_topology", else its id.
std::string object_id(pugi::xml_node object);
bool natural_less(std::string_view a, std::string_view b);  // "n2" before "n10".

}  // namespace systole::cib::tree
