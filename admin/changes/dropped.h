// Applies a configuration change again that was lost when partitions merged. Pure.
#pragma once

#include "admin/session/session.h"

namespace systole::crm {

// Merges `change` into `cib`. Returns the conflicts; if there are any, `cib` is unchanged.
std::vector<std::string> merge_dropped(const cli::DroppedChange& change, cib::Document& cib);

}  // namespace systole::crm
