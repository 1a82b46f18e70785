// An exclusive service has its node to itself, and whichever service is running keeps its node.
//
// A colocation cannot say that, because its primary always wins. So an exclusive service takes all the
// capacity of a node. The scheduler hands out capacity in the order of the scores that services have where
// they run, and so serves last those that have lost their node.
#pragma once

#include "importers/cman/service.h"

namespace systole::importers {

// Sets utilization and stickiness. Exclusive services are moved to the front, to choose first among equals.
void reserve_exclusive_nodes(ClusterFile& file, std::vector<Service>& services);

// The score of a lone resource counts even on a node that is lost or in standby, so it could choose before a
// service that is healthy. A second member, which cannot follow it there, takes that score away.
std::size_t fewest_members(const Service& service);

// For a member of the service's group other than the first. The first holds the capacity, and would stay on a
// node that only this member has to leave. The scheduler would then move other services to complete the
// group.
void leave_node_with(CrmText& crm, const Service& service, const std::string& id, const Primitive& member);

}  // namespace systole::importers
