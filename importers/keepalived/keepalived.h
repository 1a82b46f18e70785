// keepalived: VRRP instances become groups, and virtual servers a cloned director. Source:
// keepalived.conf(5).
#pragma once

#include "importers/translation.h"

namespace systole::importers {

// One file for all nodes, or one for each node in the order of --nodes.
void translate_keepalived(Translation& translation);

}  // namespace systole::importers
