// What the daemon and our address agent tell each other beyond OCF. Pure.
//
// If kWatchVariable is set, the agent prints at most one line, which is a subject for "IPaddr2 watch" (see
// watch.h). After a monitor that succeeds, the subject ends when the address is deleted. After a start or a
// monitor that fails, it is the obstacle that caused the failure, and it ends when the obstacle is gone.
#pragma once

#include <string>
#include <string_view>

#include "base/paths.h"

namespace systole::lrmd {

inline constexpr const char* kWatchVariable = "SYSTOLE_WATCHES";
// Appended to an obstacle, with the milliseconds for which it must have been gone without a break.
inline constexpr std::string_view kSteadyField = "/steady=";
// Begins OpResult::output if the rest of that is an obstacle.
inline constexpr std::string_view kObstaclePrefix = "systole-obstacle:";

inline constexpr std::string_view kAddressAgent = "/systole/IPaddr2";
inline std::string address_program(const Paths& paths) {
  return paths.own_agents + std::string(kAddressAgent);
}

}  // namespace systole::lrmd
