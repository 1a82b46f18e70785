// The command lines of the bootstrap commands, with crmsh's options. Options and stages that are not
// implemented are refused by name, with what to use instead.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/crm/bootstrap/operation.h"

namespace systole::crm::bootstrap {

struct ParsedCommand {
  Flags flags;
  std::function<Result<void>(Operation&)> run;
};

// `command`: init, join, remove, start, stop, restart, enable or disable.
Result<ParsedCommand> parse_command(std::string_view command, const std::vector<std::string>& args);

}  // namespace systole::crm::bootstrap
