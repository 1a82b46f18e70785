// What systole-remote does because it is the first process of a container.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace systole::daemon {

// As in Pacemaker, a bundle may map a file here with variables that differ from host to host.
inline constexpr const char* kContainerVariables = "/etc/pacemaker/pcmk-init.env";

struct Assignments {
  std::vector<std::pair<std::string, std::string>> variables;
  std::vector<std::size_t> bad_lines;  // Their numbers.
};
// Each line is empty or NAME=VALUE, and may end with a comment. VALUE is one word, or is in single or double
// quotes. Nothing in it is expanded.
Assignments parse_assignments(std::string_view text);

// Sets those variables of kContainerVariables that are not set yet. Returns warnings for the log.
std::vector<std::string> load_container_variables();

// From now on no child of this process stays a zombie, and none can be waited for. Agents are not its
// children, but the process helper's.
void reap_orphans();

}  // namespace systole::daemon
