// Sends a change of the configuration to the cluster, and keeps the record of agents' state
// (cib/agents/record.h) up to date. The record is changed by ordinary operations, which the daemons of
// all releases apply alike.
#pragma once

#include <functional>
#include <optional>

#include "cib/ops/ops.h"

namespace systole::cli {

struct RecordedChange {
  Result<std::string> answer;  // To the change itself.
  Result<void> recorded;
};

// `agent`: who makes the change, as in cib::Author; nothing for a person. `send` passes an operation on as it
// is.
RecordedChange send_recorded(cib::Op op, const std::optional<std::string>& agent,
                             const std::function<Result<std::string>(cib::Op)>& send);

}  // namespace systole::cli
