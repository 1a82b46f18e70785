// Whether the test of an agent could start a second copy of what the cluster runs. Pure.
#pragma once

#include "base/local_time.h"
#include "base/result.h"
#include "cib/document.h"
#include "cli/agent/exercise.h"

namespace systole::cli::agent {

struct Trial {
  std::string type;  // The agent's file name.
  std::string name;  // The resource's.
  std::vector<std::string> required;
  Parameters parameters;
};

// Fails if a resource with this type of agent is active, unless it is evidently another service: it has
// another name, the agent has required parameters, and each of them has another value.
Result<void> check_no_running_copy(const cib::Document& cluster, LocalTime now, const Trial& trial);

}  // namespace systole::cli::agent
