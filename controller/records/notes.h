// Notes: elements directly below <status> that the DC writes for later plans and for the tools. Writing one
// causes no plan. Older releases and Pacemaker ignore them. Pure.
#pragma once

#include <string>
#include <vector>

#include "cib/ops/ops.h"

namespace systole::controller {

cib::Op write_note(std::string xml);                     // Replaces the element of that name, or adds it.
cib::Op amend_note(std::string xpath, std::string xml);  // Sets attributes. kNotFound if the element is gone.
cib::Op merge_notes(const std::vector<std::string>& elements);  // Each by its name and id.
cib::Op erase_notes(std::string xpath);

}  // namespace systole::controller
