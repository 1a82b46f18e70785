// Strays: copies of the cluster's services that an update has started on a node which is away. If the node
// joined with them, the cluster would restart the copies that serve.
#pragma once

#include <string>
#include <vector>

#include "admin/session/context.h"

namespace systole::crm::roll {

// Keeps the CIB on this node's disk for the time without a daemon.
Result<void> remember_cluster(const Paths& paths, const cib::Document& document);
void forget_cluster(const Paths& paths);
// Asks the agents of the services that ran elsewhere then, and stops those that run here. Returns their ids.
std::vector<std::string> stop_strays(const cli::Context& context, const std::string& node);

}  // namespace systole::crm::roll
