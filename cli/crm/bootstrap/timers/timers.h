// The token of a new cluster, and whether a cluster's token suits a node that joins.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/crm/bootstrap/operation.h"

namespace systole::crm::bootstrap {

struct TokenChoice {
  std::optional<Milliseconds> token;  // Empty: the default.
  std::string reason;
};

// `given` if there is one, and otherwise the longest token of the machines' platforms.
Result<TokenChoice> choose_token(Operation& op, const std::vector<Machine*>& machines,
                                 std::optional<Milliseconds> given);
// Says what was chosen and why, which pause a node then survives, and how to change that.
void explain_token(Operation& op, const TokenChoice& choice, const ConfFile& conf);
// Warns if the machine's platform usually has a longer token than `conf`.
Result<void> warn_of_short_token(Operation& op, Machine& machine, const ConfFile& conf);

}  // namespace systole::crm::bootstrap
