// IdIndex: the elements of a <configuration> by id, so that defining an object does not search all others.
// Whoever changes the tree tells the index, or makes a new one. Pure.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <unordered_map>

#include "admin/language/xml.h"

namespace systole::crm {

class IdIndex {
 public:
  explicit IdIndex(pugi::xml_node configuration);

  pugi::xml_node holder(std::string_view id) const;    // Null: the id is free.
  pugi::xml_node resource(std::string_view id) const;  // Null: it is no resource's.

  // Enters `tree`. A part whose id is taken gets another one.
  void add(pugi::xml_node tree);
  void remove(pugi::xml_node tree);
  void remove_own_parts(pugi::xml_node object);  // All of it but its members.

 private:
  void forget(pugi::xml_node element);

  std::unordered_map<std::string, pugi::xml_node> holders_;
};

}  // namespace systole::crm
