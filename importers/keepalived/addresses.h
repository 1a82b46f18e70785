// The entries of virtual_ipaddress and virtual_routes as resources.
#pragma once

#include "importers/keepalived/link_layer.h"
#include "importers/keepalived/vrrp.h"

namespace systole::importers {

// Nothing, and a report, for an entry that keepalived would skip or that no agent can express.
std::optional<NamedPrimitive> address_resource(Translation& translation, const Statement& entry,
                                               const std::string& interface, LinkLayer& link_layer);
std::optional<NamedPrimitive> route_resource(Translation& translation, const Statement& entry);

}  // namespace systole::importers
