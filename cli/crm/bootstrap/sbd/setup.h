// Setting up the watchdog and the SBD disks, for init and join.
#pragma once

#include "cli/crm/bootstrap/operation.h"

namespace systole::crm::bootstrap {

struct SbdChoice {
  std::vector<std::string> disks;  // Empty: the watchdog alone.
  std::string watchdog;  // A device or a driver. Empty: the one that is set already, or /dev/watchdog.
};

// Before the first node's daemon starts. `planned` is the corosync.conf that the cluster will have, with
// `nodes` nodes. Formatting a disk is not undone.
Result<void> prepare_sbd(Operation& op, Machine& first, const ConfFile& planned, std::size_t nodes,
                         const SbdChoice& choice);
// Before a new node's daemon starts: gives it the disks and the watchdog of `contact`, if that has any.
// `watchdog`: as in SbdChoice, in place of the contact's.
Result<void> copy_sbd(Operation& op, Machine& machine, Machine& contact, const ConfFile& conf,
                      const std::string& watchdog);
// When all daemons run with these settings: has the CIB use them.
Result<void> enable_sbd(Operation& op, Machine& member, const SbdChoice& choice);
// All of that for a cluster that is running. Daemons whose settings change are not restarted.
Result<void> set_up_sbd_in_cluster(Operation& op, const SbdChoice& choice);

}  // namespace systole::crm::bootstrap
