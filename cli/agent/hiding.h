// Lets an agent see a node on which its service is not installed. No file of the host is changed.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "cli/agent/descendants.h"

namespace systole::cli::agent {

using Programs = std::set<std::string>;  // Absolute paths, whose directories have no symbolic links.

// The programs that a service seems to consist of: those that its parameters' `values` name, and those that
// its `processes` run. Of the latter, the tools that every host has do not count.
Programs programs_of(const std::vector<std::string>& values, const std::vector<Process>& processes);

// Puts the later children of this process into namespaces of their own, in which neither the `programs` nor
// the host's processes exist. They end when this process does. kUnsupported: it cannot be done, as without
// root's privileges.
Result<void> hide_programs(const Programs& programs);

}  // namespace systole::cli::agent
