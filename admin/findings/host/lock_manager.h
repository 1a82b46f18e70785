// Findings about this host's DLM: lockspaces that wait, and a daemon that would never hear of a fencing.
#pragma once

#include <optional>

#include "admin/findings/finding.h"
#include "base/result.h"
#include "cib/document.h"
#include "report/status/cluster_info.h"

namespace systole::cli {

struct LockManager {
  Result<std::string> lockspaces = "", status = "";  // What `dlm_tool ls` and `dlm_tool status` print.
  Result<std::string> settings = "";                 // And `dlm_tool dump_config`.
  std::string foreign_stonith = {};  // The dlm_stonith that it would run, unless that is ours.
};

// Nothing if dlm_controld does not run here, or this user may not look at it.
std::optional<LockManager> read_lock_manager();

// The paths at which dlm_controld looks for dlm_stonith, in order. Empty if it fences by other means.
// `arguments` and `environment` are as in /proc, and `conf` is dlm.conf.
std::vector<std::string> stonith_places(const std::string& arguments, const std::string& environment,
                                        const std::string& conf);

// A no-quorum-policy that would stop what needs DLM.
Findings lock_policy_findings(const cib::Document& document);
// What would keep the daemon from waiting for a fencing, or from hearing of it.
Findings lock_fencing_findings(const LockManager& manager);
Findings lock_manager_findings(const LockManager& manager, const ClusterInfo& info);

}  // namespace systole::cli
