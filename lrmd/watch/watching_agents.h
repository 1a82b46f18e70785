// What the daemon and our agents IPaddr2 and Process tell each other beyond OCF. Pure.
//
// If kWatchVariable is set, the agent prints at most one line, which is a subject for "AGENT watch" (see
// watch.h). After a monitor that succeeds, the subject ends when the address is deleted or the program ends.
// After a start or a monitor of an address that fails, it is the obstacle that caused the failure, and it
// ends when the obstacle is gone.
#pragma once

#include <string>
#include <string_view>

#include "base/paths.h"

namespace systole::lrmd {

inline constexpr const char* kWatchVariable = "SYSTOLE_WATCHES";
// This meta attribute is true for a monitor that runs while a start waits for its health check. If that
// monitor succeeds and gives an exit reason, a failure of the start quotes it.
inline constexpr const char* kAwaitsCheck = "CRM_meta_awaits_check";
// Appended to an obstacle, with the milliseconds for which it must have been gone without a break.
inline constexpr std::string_view kSteadyField = "/steady=";

inline constexpr std::string_view kAddressAgent = "/systole/IPaddr2", kProcessAgent = "/systole/Process";
// HA_RSCTMP. Nodes that share one file system, told apart by their run folders, must not share their agents'
// state.
inline std::string agent_state_directory(const Paths& paths) {
  return paths.run == Paths{}.run ? "/run/resource-agents" : paths.run + "/resource-agents";
}
// There, Process has a file of this name and the resource's from a start until the stop.
inline constexpr std::string_view kProcessRecord = "Process-";
inline std::string address_program(const Paths& paths) {
  return paths.own_agents + std::string(kAddressAgent);
}
inline std::string process_program(const Paths& paths) {
  return paths.own_agents + std::string(kProcessAgent);
}

}  // namespace systole::lrmd
