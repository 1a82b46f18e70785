// The facts that daemons give as text: older ones in their answers, and all in the stored fencing history.
// No other code of the tools reads these sentences. Pure.
#pragma once

#include "ipc/systole.pb.h"
#include "report/status/cluster_info.h"

namespace systole::cli {

// An origin reads "CLIENT on NODE".
inline std::pair<std::string, std::string> client_and_node(const FenceEvent& event) {
  const std::size_t on = event.origin.rfind(" on ");
  if (on == std::string::npos) return {"systoled", event.origin};
  return {event.origin.substr(0, on), event.origin.substr(on + 4)};
}

// The target rejoined, or the partition lost its right to fence. Old daemons say so only in the reason,
// and old tools look only there, so the fencer must keep these phrases.
inline bool was_withdrawn(const FenceEvent& event) {
  return event.called_off || event.reason.find(" is a member") != std::string::npos ||
         event.reason.find(" since it was asked") != std::string::npos;
}

inline bool is_watchdog_problem(const ipc::FenceCheck::Target& target, const std::string& conflict) {
  return target.watchdog_problem().empty() ? conflict.starts_with("the watchdog of ")
                                           : conflict == target.watchdog_problem();
}

// Its origin is then the user.
inline bool was_confirmed_by_hand(const FenceEvent& event) {
  return event.reason.starts_with("manual confirmation by ");
}

}  // namespace systole::cli
