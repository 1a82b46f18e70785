// Whether a node can announce a routed address that arrives there. Pure.
#pragma once

#include "cib/rules/resolver.h"
#include "pengine/analysis/standby/arrivals.h"

namespace systole::pengine {

// "ipv4" or "ipv6" for an IPaddr2 with routed=true, and otherwise empty.
std::string routed_family(cib::rules::Resolver& resolver, pugi::xml_node primitive);

struct UnroutedArrival {
  std::string resource, node;
  std::string problem;  // "no client will reach app-ip4 on n3, ..."
};
// The routed addresses that start on a node for which ocf:systole:bgp counts no session of their family.
// Those of clones are left out, because the other instances get the clients.
std::vector<UnroutedArrival> unrouted_arrivals(const cib::Document& document, LocalTime now,
                                               const Arrivals& arrivals);

}  // namespace systole::pengine
