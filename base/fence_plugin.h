// What the fencer and Systole's own fence plugins tell each other beyond the protocol of fence agents.
#pragma once

namespace systole {

// In the plugin's environment: the milliseconds within which the fencer wants its answer.
inline constexpr const char* kFenceTimeVariable = "SYSTOLE_FENCE_TIME_MS";

// The exit status of a plugin whose login the device has refused. Other callers expect 1 for every failure,
// so the plugin uses it only if it has found kFenceTimeVariable.
inline constexpr int kExitLoginRefused = 3;

}  // namespace systole
