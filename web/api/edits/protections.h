// The protections that a change of the configuration switches off. Pure.
#pragma once

#include <string>
#include <vector>

#include "cib/document.h"

namespace systole::web {

// A sentence for each.
std::vector<std::string> lost_protections(const cib::Document& before, const cib::Document& after);

}  // namespace systole::web
