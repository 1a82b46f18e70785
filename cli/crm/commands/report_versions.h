// The file versions.txt of `crm report`: the software on this node.
#pragma once

#include <string>

#include "cli/crm/shell.h"

namespace systole::crm {

// Systole's tools, daemon and members, the system, the kernel, and the packages of agents and of Corosync.
std::string versions_text(Shell& shell);

}  // namespace systole::crm
