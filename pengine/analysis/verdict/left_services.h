// A member that is stopped in maintenance leaves its services running. Only its history then keeps the
// scheduler from starting them a second time. Pure.
#pragma once

#include <string>

#include "pengine/analysis/cluster_status.h"

namespace systole::pengine {

bool has_left_services(const ClusterStatus& status, const NodeStatus& node);
// Says that, and how to end it.
std::string left_services_text(const std::string& node);

}  // namespace systole::pengine
