// `crm report`: an archive of this node's view of the cluster, for whoever is to find a fault.
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm {

struct ReportRequest {
  std::string from, to, destination;
  Words logs, patterns;
  Words nodes;  // Empty: all that the cluster has.
  std::string user = "root";
  // Nobody could answer a question of ssh, and a node that is down must not take long.
  Words remote_shell = {"ssh", "-T", "-o", "BatchMode=yes", "-o", "ConnectTimeout=5"};
  bool single_node = false, overwrite = false, directory = false;
};
bool make_report(Shell& shell, const ReportRequest& request);

bool run_report(Shell& shell, const Invocation& call);

}  // namespace systole::crm
