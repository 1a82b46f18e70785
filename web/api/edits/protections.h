// The protections that a change of the configuration switches off. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/local_time.h"
#include "cib/document.h"

namespace systole::web {

// A sentence for each.
std::vector<std::string> lost_protections(const cib::Document& before, const cib::Document& after,
                                          LocalTime now);

}  // namespace systole::web
