// The finding that systemd would stop Corosync under a running Systole.
#pragma once

#include "admin/findings/finding.h"
#include "admin/session/systemd.h"

namespace systole::cli {

// For a host with the provider corosync.
inline Findings corosync_unit_findings() {
  if (!runs_apart_from_systole("corosync.service")) return {};
  return {{Finding::Grade::kNote, "ring",
           "systole.service does not require corosync.service, so a restart of Corosync, as by an upgrade "
           "of its package, can get this node fenced",
           "on all nodes: systemctl add-requires systole.service corosync.service"}};
}

}  // namespace systole::cli
