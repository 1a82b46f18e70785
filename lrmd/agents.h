// What is installed on this node, by looking at folders only.
#pragma once

#include "lrmd/executor.h"

namespace systole::lrmd {

// The program that operates systemd units.
std::string unit_program(const Paths& paths);

// The agent that runs: "service" becomes "systemd" or "lsb", any other class stays. The init script has
// precedence, unless the service also has a unit to which the script would only pass the request on.
AgentId resolve_class(AgentId agent, const Paths& paths, Files& files);

std::vector<std::string> installed_classes(const Paths& paths, Files& files);
std::vector<std::string> installed_providers(const std::string& agent_class, const Paths& paths,
                                             Files& files);
std::vector<std::string> installed_types(const std::string& agent_class, const std::string& provider,
                                         const Paths& paths, Files& files);

}  // namespace systole::lrmd
