// The actions of the console: from a request's typed members to a command of the shell.
//
// This table is the only way from the web into the shell. A user's text becomes an argument or a definition,
// never a command, an option or a file name.
#pragma once

#include <functional>

#include "cli/crm/shell.h"
#include "web/api/json.h"

namespace systole::web {

struct Action {
  std::function<bool(crm::Shell&)> run;  // False: it has told the shell why.
  // The equivalent command line, given the change as masked_difference() has it.
  std::function<std::string(const cib::Document& before, const Json& difference)> command;
};

// `request` is the body without "token". Errors: kInvalidArgument if it is malformed; kInvalidConfig if it
// names what `live` does not have; kConflict if it edits what someone else has changed.
Result<Action> read_action(const Json& request, const cib::Document& live);

}  // namespace systole::web
