// Where PostgreSQL is on this node, and whether its configuration suits the agent.
#pragma once

#include <string>
#include <vector>

#include "agents/agent.h"
#include "agents/postgresql/decision/decision.h"
#include "agents/postgresql/disk.h"
#include "agents/postgresql/owner.h"
#include "agents/postgresql/parameters.h"

namespace systole::agents::postgresql {

struct Layout {
  Owner owner;
  Path bin, data, config, log;

  std::string tool(const char* name) const { return bin / name; }
  Path auto_config() const { return data / "postgresql.auto.conf"; }
  // The command that runs the server with this configuration file.
  std::vector<std::string> server(const Path& config_file) const;
};
std::string resource_name();  // By OCF_RESOURCE_INSTANCE.
// From the parameters, or else from what is installed. The process acts as the owner afterwards.
// kNotFound: PostgreSQL is not installed. kInvalidConfig: it is, but the layout is not clear.
Result<Layout> find_layout();

// Whether the programs, the directory and postgresql.conf suit the agent. kInvalidConfig, with the cause,
// or kTimeout.
Result<void> check_installation(const Layout& layout, std::size_t nodes, Time deadline);
// Options for the server that raise those of these settings which are configured lower.
std::vector<std::string> raising_options(const Layout& layout, const std::map<std::string, unsigned>& least);
Result<std::string> configured_value(const Layout& layout, const char* setting);

}  // namespace systole::agents::postgresql
