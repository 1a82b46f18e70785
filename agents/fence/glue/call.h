// From a call in the fence-agent protocol to the command that makes a cluster-glue plugin do the same. Pure.
//
// External plugins are run directly (README.external), the others through stonith(8). Parameters go in the
// environment in both cases, so that no password is in the process list.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/result.h"

namespace systole::fence::glue {

struct Call {
  std::string plugin, action;
  std::string target;  // `plug`, or else `nodename`. Not `port`: some plugins have a parameter of that name.
  std::map<std::string, std::string> parameters;
};

struct Command {
  std::vector<std::string> argv, environment;
};

// Lines of NAME=VALUE. No error repeats a line, which may hold a secret.
Result<Call> parse_call(std::string_view input);
// `tools`: the directory of crm_attribute and its like, which some plugins use. `inherited`: the
// adapter's own environment, as NAME=VALUE. A parameter takes the place of a variable of its name.
Result<Command> command_for(const Call& call, const std::string& tools,
                            const std::vector<std::string>& inherited = {});
// The answer to "list" from what the plugin printed.
std::string host_lines(const std::string& output);

}  // namespace systole::fence::glue
