// The facts that daemons give as text in the stored fencing history.
// No other code of the tools reads these sentences. Pure.
#pragma once

#include "report/status/cluster_info.h"

namespace systole::cli {

// An origin reads "CLIENT on NODE".
inline std::pair<std::string, std::string> client_and_node(const FenceEvent& event) {
  const std::size_t on = event.origin.rfind(" on ");
  if (on == std::string::npos) return {"systoled", event.origin};
  return {event.origin.substr(0, on), event.origin.substr(on + 4)};
}

// The target rejoined, or the partition lost its right to fence. Stored events may say so only in the
// reason, so the fencer must keep these phrases.
inline bool was_withdrawn(const FenceEvent& event) {
  return event.called_off || event.reason.find(" is a member") != std::string::npos ||
         event.reason.find(" since it was asked") != std::string::npos;
}

// Its origin is then the user.
inline bool was_confirmed_by_hand(const FenceEvent& event) {
  return event.reason.starts_with("manual confirmation by ");
}

}  // namespace systole::cli
