// VRRP's advertisements also test the network that they cross: a holder that is cut off from it is replaced.
// The ring does the same only if that network is its one way.
#pragma once

#include "importers/keepalived/views.h"

namespace systole::importers {

// Gives the nodes their addresses on an instance's interface, or asks for them.
void place_ring(Translation& translation, const std::vector<Views>& routers);

}  // namespace systole::importers
