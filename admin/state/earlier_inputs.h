// For `crm explain --at`: the transitions that led up to a saved input. A failover often takes several, and
// only the first one has the node's loss as its trigger.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "ipc/systole.pb.h"

namespace systole::crm {

// The last saved input up to a Unix time in milliseconds.
using InputAt = std::function<std::optional<ipc::SavedInput>(std::int64_t)>;

// The transitions that the same DC ran before `input` without becoming idle, oldest first; at most 10.
std::vector<ipc::SavedInput> earlier_inputs(const ipc::SavedInput& input, const InputAt& input_at);

// The heading's "Trigger:" line, followed back over interrupted transitions, and its "Earlier:" lines.
std::string trigger_lines(const ipc::SavedInput& input, const std::vector<ipc::SavedInput>& earlier);

}  // namespace systole::crm
