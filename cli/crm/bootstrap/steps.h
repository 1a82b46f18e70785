// The steps that bootstrap commands share. Each one that changes a host records its undo action first, and
// does nothing if the host is already in the wanted state.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cli/crm/bootstrap/operation.h"
#include "lrmd/host_settings.h"

namespace systole::crm::bootstrap {

inline constexpr Duration kStartLimit = Seconds(90);

// Waits for other bootstrap commands on the machine to end.
Result<void> lock_machine(Operation& op, Machine& machine);

// Empty: the machine has no corosync.conf, or only a distribution's sample.
Result<std::optional<ConfFile>> read_conf(Machine& machine);

// Of the machine's cluster; the ring if it has none.
Result<membership::Provider> provider_of(Machine& machine);

// Gives a machine whose daemon is stopped the files of a cluster, and saves those that it replaces. The
// daemon's state is set aside too, as an old CIB could supersede the cluster's, unless the node `is_listed`
// in the cluster and has its key.
Result<void> install_files(Operation& op, Machine& machine, const ConfFile& conf, const std::string& key,
                           bool is_listed);
// Writes one file, and saves the one that it replaces.
Result<void> install_file(Operation& op, Machine& machine, const std::string& path,
                          const std::string& content, unsigned mode);
// Saves corosync.conf, the key and the daemon state under new names, so that the daemon cannot start.
Result<void> retire_files(Operation& op, Machine& machine, const ConfFile& conf);
// Writes `conf` on all members and has them reload it. `prepare` first gives each member the other files that
// the reload reads. The undo restores all of these before it reloads.
Result<void> change_nodelist(Operation& op, const std::vector<Machine*>& members, const ConfFile& conf,
                             const std::function<Result<void>(Machine&)>& prepare = {});

Result<void> set_enabled(Operation& op, Machine& machine, bool enabled);
Result<void> start_node(Operation& op, Machine& machine, const ConfFile& conf);
Result<void> stop_node(Operation& op, Machine& machine);

lrmd::Environment environment_of(Machine& machine);  // What its daemon gets at the next start.
lrmd::HostSettings host_settings_of(Machine& machine);

// Without undo. All machines are asked before the first is waited for.
Result<void> start_together(Operation& op, const std::vector<Machine*>& machines);
Result<void> stop_together(Operation& op, const std::vector<Machine*>& machines);

}  // namespace systole::crm::bootstrap
