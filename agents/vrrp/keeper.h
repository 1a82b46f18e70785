// The process that stays behind for a vrrp-notify with a name. It feeds a Router with what happens, publishes
// the result as node attributes, and has the agent run the scripts. Actions talk to it through a socket.
#pragma once

#include <string>

#include "agents/vrrp/settings.h"
#include "base/os/fd.h"

namespace systole::agents::vrrp {

// A request is the action's name and its environment, each followed by a zero byte. The answer is the exit
// code. Besides OCF's actions there are `tracked`, with these two variables; `foretold`, which announces a
// `tracked` with 0 and counts only if a demotion comes first; `withdrawn`, which announces that the attribute
// is deleted; and `release`, which ends the keeper and leaves its state to the agent.
inline constexpr const char* kTrackedName = "TRACKED_NAME";
inline constexpr const char* kTrackedValue = "TRACKED_VALUE";

// `state_file` holds the name of the state whose scripts were begun last.
[[noreturn]] void run_keeper(Fd listener, const std::string& state_file, Settings settings,
                             Environment environment);

inline std::string socket_beside(const std::string& state_file) { return state_file + ".sock"; }

}  // namespace systole::agents::vrrp
