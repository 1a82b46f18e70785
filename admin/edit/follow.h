// Constraints follow their resources into a container that is made, and out of one that is dissolved. Pure.
#pragma once

#include <map>
#include <pugixml.hpp>
#include <set>
#include <string>

#include "admin/language/words.h"

namespace systole::crm {

// From the id that constraints name to the id that they should name.
using Successors = std::map<std::string, std::string, std::less<>>;

// Each member of `container`, which has placeholders, is succeeded by it.
void add_members(pugi::xml_node container, Successors& successors);
// The first resource in a group or clone that is not among `deleted`; empty when there is none.
std::string heir_of(pugi::xml_node container, const std::set<std::string>& deleted);
// Follows `successors` for as long as there is one.
std::string last_successor(std::string id, const Successors& successors);

// Changes one constraint, and says what it changed.
Words redirect(pugi::xml_node constraint, const Successors& successors);
// A colocation or an order that relates a resource only to itself.
bool is_circular(pugi::xml_node constraint);
// Changes all constraints but those in `kept`, and deletes those that become circular. Says what it did.
Words redirect_all(pugi::xml_node constraints, const Successors& successors,
                   const std::set<std::string>& kept = {});

}  // namespace systole::crm
