// A file or directory on several nodes, over ssh as root: `cluster copy` and `diff`, and `corosync push`,
// `pull` and `diff`.
#pragma once

#include "cli/crm/bootstrap/host.h"
#include "cli/crm/shell.h"

namespace systole::crm {

// A node of corosync.conf: this host, or another over ssh as root.
Result<std::unique_ptr<bootstrap::Host>> host_of_node(Shell& shell, const std::string& node);

// Without `nodes`: all others of corosync.conf. False: said why.
bool copy_to_nodes(Shell& shell, const std::string& file, const Words& nodes);
// `words`: nodes, and --checksum. One node is compared with this one, several with the first. False: they
// differ, or one could not be read.
bool compare_on_nodes(Shell& shell, const std::string& file, Words words);
Result<std::string> read_from_node(Shell& shell, const std::string& file, const std::string& node);

bool run_cluster_copy(Shell& shell, const Invocation& call);
bool run_cluster_diff(Shell& shell, const Invocation& call);

}  // namespace systole::crm
