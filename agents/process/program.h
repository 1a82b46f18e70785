// The program that a Process resource runs, as its parameters describe it.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

#include "agents/agent.h"
#include "agents/process/allowance.h"
#include "base/os/process/user.h"
#include "base/time.h"

namespace systole::agents::process {

struct Program {
  std::vector<std::string> words;        // The first is an absolute path.
  std::vector<std::string> environment;  // NAME=VALUE; all that it gets.
  std::string directory;
  std::optional<UserIds> account;  // Nothing: the agent's.
  Milliseconds start_wait{0};
  Allowance allowance = {};
};

std::vector<AgentParameter> program_parameters();

// From the agent's environment. kInvalidArgument: a parameter is wrong on every node. kNotFound: this node
// lacks the program, the directory, the user or the group.
Result<Program> read_program();
Result<int> read_stop_signal();
Result<std::optional<int>> read_reload_signal();

// `output` becomes its standard output and error.
Result<pid_t> start_program(const Program& program, int output);

}  // namespace systole::agents::process
