// Whether an agent runs this tool: a resource, fence or alert agent, a handler of DRBD, or a program that one
// of them has started, also through su or as a daemon.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace systole::cli {

// The agent, as in cib::Author. Nothing: a person runs the tool.
std::optional<std::string> calling_agent();
// The same for the process `self` of a directory that is laid out as /proc.
std::optional<std::string> agent_behind(const std::string& proc);

// The command line of crmsh, if that runs this tool, by itself or through a shell.
std::optional<std::vector<std::string>> calling_crmsh(const std::string& proc = "/proc");

}  // namespace systole::cli
