// Looks at what this host has of the things that one resource names. It changes nothing.
#pragma once

#include "admin/session/agent_call.h"
#include "cli/crm/standby/named.h"
#include "ipc/examination.pb.h"

namespace systole::crm::standby {

struct Surroundings {
  const Paths& paths;
  const ipc::exam::Task& task;
  std::vector<std::string> provided;  // The directories that the cluster mounts, and the links that it makes.
  std::map<std::string, std::vector<std::string>> earlier = {};  // As in pengine::Takeover, by resource.
};

// Adds the needs and the doubts to `report`, whose resource, `runs` and `cloned` are set. Returns whether the
// resource names something on storage that the cluster mounts.
bool inspect(const Surroundings& around, const cli::AgentCall& resource, const Agent* agent,
             ipc::exam::Report& report);

}  // namespace systole::crm::standby
