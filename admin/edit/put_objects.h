// Puts the objects of a text into a configuration. Pure.
#pragma once

#include "admin/edit/read_objects.h"

namespace systole::crm {

// Called before an object is put. False: it is left out.
using Fit = std::function<Result<bool>(const Object&, const IdIndex&)>;

// Puts all of them. With `only`, what is named there and not among them is removed; says what went besides.
Result<std::vector<std::string>> put_objects(Configuration& configuration, const std::vector<Object>& objects,
                                             Configuration::Put how, const std::vector<std::string>* only,
                                             const Fit& fit = {});
std::string replacement_key(pugi::xml_node object);  // Its name in `only`.
std::string line_of(const Object& object);           // "line 3"; empty if it has none.

}  // namespace systole::crm
