// Findings about a configuration that is valid, and would not do what it is meant to. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "base/local_time.h"
#include "cib/document.h"

namespace systole::cli {

// Nodes that no other node could fence. None if fencing is disabled, if there is only one node, or if neither
// a device nor a watchdog is configured: the scheduler reports that.
Findings unfenceable_node_findings(const cib::Document& document, LocalTime now);
// Resources that start after a promotion, and are not colocated with what is promoted.
Findings missing_colocation_findings(const cib::Document& document, LocalTime now);
// Resources of LVSRealServer whose stop does not stop a service, so that the director's checks go on passing.
Findings lone_real_server_findings(const cib::Document& document);
// Promotable clones of Redis that lack the options of edit/redis_clones.h.
Findings redis_clone_findings(const cib::Document& document);
// Those four, idle_constraint_findings() and lacking_rights_findings().
Findings configuration_findings(const cib::Document& document, LocalTime now);
// Those of `after` that `before` does not have.
Findings new_configuration_findings(const cib::Document& before, const cib::Document& after, LocalTime now);

// The primitives that need DLM, and so Corosync.
std::vector<std::string> lock_manager_users(const cib::Document& document);
// Of Pacemaker's CIB: what its remote nodes, guests and bundles need. It is wrong unless they are stopped.
Findings remote_findings(const cib::Document& document, WallTime now);

}  // namespace systole::cli
