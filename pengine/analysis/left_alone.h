// Which resources the administrator has told the cluster to leave alone. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/local_time.h"
#include "cib/document.h"

namespace systole::pengine {

// Those of `resources`, as histories name them, that are unmanaged or in maintenance while they run on
// `node`. The maintenance may be their own, the node's or the cluster's. No history is read.
std::set<std::string> left_alone(const cib::Document& document, LocalTime now, std::string_view node,
                                 const std::vector<std::string>& resources);

}  // namespace systole::pengine
