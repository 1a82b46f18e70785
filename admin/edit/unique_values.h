// Finds resources that have the same value for a parameter that their agent marks as unique. Pure.
//
// Source: OCF Resource Agent API 1.1, the attributes "unique" and "unique-group".
#pragma once

#include <map>
#include <pugixml.hpp>
#include <string>
#include <vector>

#include "admin/edit/agents.h"

namespace systole::crm {

class UniqueValues {
 public:
  // Records the values in a resource's `sets`. Returns a warning for each that an earlier resource of the
  // same agent has too; it leaves out the value, which may be a secret.
  std::vector<std::string> add(pugi::xml_node resource, const std::vector<pugi::xml_node>& sets,
                               const Agent& agent);

 private:
  // From agent type, group and the group's values to the first resource that has them.
  std::map<std::vector<std::string>, std::string> owners_;
};

}  // namespace systole::crm
