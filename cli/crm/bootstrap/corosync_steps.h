// The steps of bootstrap commands that concern Corosync's own unit. With the provider ring they do nothing.
#pragma once

#include "cli/crm/bootstrap/operation.h"

namespace systole::crm::bootstrap {

enum class CorosyncUse {
  kNone,
  kSample,  // As Debian starts it on installation, on the loopback address.
  kThisCluster
};
// What Corosync runs for on a machine that is to get `conf`. Error: for something else, which DLM may need.
Result<CorosyncUse> corosync_use(Machine& machine, const ConfFile& conf);

// For a machine with the provider corosync, on which Systole is about to start.
Result<void> warn_of_stopped_corosync(Operation& op, Machine& machine);

// Before the machine gets `conf`.
Result<void> stop_sample_corosync(Operation& op, Machine& machine, const ConfFile& conf);
// Has systemd start Corosync before Systole, and stop Systole before Corosync.
Result<void> require_corosync(Operation& op, Machine& machine, const ConfFile& conf);
// After Systole has stopped on all nodes. Their votes would give quorum to the first node that starts again,
// whatever changes it has missed. If one machine needs its Corosync, all keep theirs, and so their quorum.
Result<void> stop_corosync_everywhere(Operation& op, const std::vector<Machine*>& machines,
                                      const ConfFile& conf);
// After Systole has stopped on a machine that leaves: Corosync stops, and nothing starts it again.
Result<void> retire_corosync(Operation& op, Machine& machine, const ConfFile& conf);

}  // namespace systole::crm::bootstrap
