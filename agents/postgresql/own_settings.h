// The settings that belong to the agent, and the two files that have them.
//
// postgresql.auto.conf has those that must also hold when a person starts the server. But every backup
// copies that file. So the name and the slot with which a replica streams are in the agent's own file, which
// is outside the data directory and includes postgresql.conf. Only the agent starts a server with it.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "agents/postgresql/settings.h"

namespace systole::agents::postgresql {

using Settings = std::map<std::string, std::optional<std::string>>;  // Without a value, it is removed.
std::string quoted_setting(std::string_view value);

// For postgresql.auto.conf, outside a maintenance. They remove what a restore or a copy may bring.
Settings lasting_settings(const Layout& layout, const Parameters& parameters);
bool is_cleared_by_agent(const std::string& setting);
Result<Settings> missing_in_auto_config(const Layout& layout, const Settings& settings);
// It leaves the file's other lines. While the server answers, an ALTER SYSTEM could be overwritten.
Result<void> write_auto_config(const Layout& layout, const Settings& settings);

Path own_config();
Result<void> reset_own_config(const Layout& layout);       // For a start. It names no source.
Result<bool> update_own_config(const Settings& settings);  // Whether that has changed anything.

// Whoever starts the server next gets a replica.
Result<void> make_replica(const Layout& layout);
bool is_left_by_stop(const Layout& layout, const std::string& name);  // This file of the data directory.

// A node's name as that of a replica and of its slot, which allow only a few characters.
std::string replica_name(const std::string& node);
// A data directory from release 0.3.0 has the node's slot under this name.
std::string old_slot_name(const std::string& node);
using Names = std::map<std::string, std::string>;  // By node.
Names replica_names(const ClusterFacts& cluster);
// The value of synchronous_standby_names, and back. A name of no node blocks.
std::string standby_names(const Awaited& awaited);
Awaited awaited_by(std::string_view standby_names, const Names& names);

}  // namespace systole::agents::postgresql
