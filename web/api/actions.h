// The actions of the console: from a request's typed members to an operation of admin/.
#pragma once

#include <functional>
#include <variant>

#include "admin/checks/commit.h"
#include "admin/operations/operations.h"
#include "admin/operations/roll/roll_record.h"
#include "web/api/json.h"

namespace systole::web {

struct Action {
  std::variant<crm::Operation, crm::roll::Resume, crm::roll::Abandon> operation;
  // The equivalent command line, given the change as masked_difference() has it.
  std::function<std::string(const cib::Document& before, const Json& difference)> command;
  crm::Scrutiny scrutiny = {};
  std::optional<crm::Operation> then = {};  // In the same commit.
  bool may_lose_data = false;               // Even if a copy that does not replicate is promoted.

  template <typename Kind>
  const Kind* asks() const {
    return std::get_if<Kind>(std::get_if<crm::Operation>(&operation));
  }
};

// `request` is the body without "token". Errors: kInvalidArgument if it is malformed; kInvalidConfig if it
// names what `live` does not have; kConflict if it edits what someone else has changed.
Result<Action> read_action(const Json& request, const cib::Document& live, crm::Workspace& workspace);

}  // namespace systole::web
