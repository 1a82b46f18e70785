// The checks that bootstrap commands make before they change anything. Each error says what to do.
#pragma once

#include <vector>

#include "cli/crm/bootstrap/operation.h"

namespace systole::crm::bootstrap {

// The caller is root, systemd runs, and the unit is installed.
Result<void> check_can_start(Machine& machine);
// Corosync, Pacemaker and Heartbeat neither run nor start at boot. The latter alone must not keep an existing
// node down, so it is a warning unless the node `is_new`.
// As the `provider`, Corosync is no other stack.
Result<void> check_no_other_stack(Operation& op, Machine& machine, membership::Provider provider,
                                  bool is_new);
// Both of the above, the host name can be a node name, and the provider is installed.
Result<void> check_new_node(Operation& op, Machine& machine, membership::Provider provider);
Result<void> check_clocks(Operation& op, Machine& a, Machine& b);
// The node's UDP ports are free, and datagrams from each of `members` arrive there.
Result<void> check_ports(Operation& op, Machine& machine, const ConfFile& conf, const ConfiguredNode& node,
                         const std::vector<Machine*>& members);
// Services that the cluster manages neither run nor start at boot on a machine that is about to join.
Result<void> check_managed_units(Operation& op, Machine& machine, const CibSummary& cib);
// For a node that is already running: warns of managed services that start at boot.
Result<void> warn_of_enabled_units(Operation& op, Machine& machine, const CibSummary& cib);

}  // namespace systole::crm::bootstrap
