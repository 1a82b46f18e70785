// What a program may use: its limits, its umask and its capabilities. The parameters are named and written
// like the settings of a systemd unit.
#pragma once

#include <sys/resource.h>
#include <sys/types.h>

#include <vector>

#include "agents/agent.h"

namespace systole::agents::process {

struct Allowance {
  struct Limit {
    const char* parameter;
    int resource;
    rlimit values;
  };
  std::vector<Limit> limits;
  std::vector<unsigned> capabilities;
  mode_t umask = 0;
};

std::vector<AgentParameter> allowance_parameters();
Result<Allowance> read_allowance();  // From the agent's environment.

// In the program's parent. It does all that the kernel may refuse, and restricts the caller in no way.
Result<void> prepare_allowance(const Allowance& allowance);
// In the program's process, after its change of user.
void apply_allowance(const Allowance& allowance);

}  // namespace systole::agents::process
