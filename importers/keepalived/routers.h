// Writes the resources and constraints of each virtual router.
#pragma once

#include "importers/keepalived/views.h"

namespace systole::importers {

// A router has one view for each node if `each_node`, and otherwise the first is that of the first node.
// `director` is the id of the director's clone, or empty.
void add_routers(Translation& translation, const std::vector<Views>& routers, bool each_node,
                 const std::string& director);

}  // namespace systole::importers
