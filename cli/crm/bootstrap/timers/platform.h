// The cloud that a host runs in, from the files in which Linux shows the firmware's description (DMI).
#pragma once

#include <optional>
#include <string>

#include "cli/crm/bootstrap/operation.h"

namespace systole::crm::bootstrap {

struct Platform {
  Milliseconds token;    // What clusters there usually set.
  std::string evidence;  // Such as "n1 runs on Microsoft Azure, according to FILE".
};

// Nothing: the host is in no known cloud. Warns if a file that could have told is unreadable.
// Error: the user has interrupted the command.
Result<std::optional<Platform>> find_platform(Operation& op, Machine& machine);

}  // namespace systole::crm::bootstrap
