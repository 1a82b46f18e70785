// The parts of a report that other nodes contribute.
#pragma once

#include "cli/crm/commands/report.h"

namespace systole::crm {

struct ReportNode {
  std::string name;
  std::string address;  // Tried if ssh does not reach the name; may be empty.
};

// Those of the request, or else those of the cluster or, while it is down, of corosync.conf. Without this
// node.
Result<std::vector<ReportNode>> other_nodes(Shell& shell, const ReportRequest& request);

// Runs `crm report` with `options` on the node, and unpacks what it has made into `directory`.
Result<void> fetch_report(const cli::Context& context, const ReportRequest& request, const ReportNode& node,
                          const Words& options, const std::string& directory);

}  // namespace systole::crm
