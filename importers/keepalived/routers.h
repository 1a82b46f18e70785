// Joins the nodes' views of each virtual router, and writes its resources and constraints.
#pragma once

#include "importers/keepalived/vrrp.h"

namespace systole::importers {

// `configs` has one entry for each node if `each_node`, and otherwise one, that of the first node.
// `director` is the id of the director's clone, or empty.
void add_routers(Translation& translation, const std::vector<VrrpConfig>& configs, bool each_node,
                 const std::string& director);

}  // namespace systole::importers
