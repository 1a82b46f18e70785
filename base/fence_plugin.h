// What the fencer and Systole's own fence plugins tell each other beyond the protocol of fence agents.
#pragma once

#include "base/time.h"

namespace systole {

// In the plugin's environment: the milliseconds within which the fencer wants its answer.
inline constexpr const char* kFenceTimeVariable = "SYSTOLE_FENCE_TIME_MS";

// Of two nodes that fence each other, each gives its orders only at the starts of its own turns, so that they
// have acted before the other's start.
struct FenceTurns {
  static constexpr Milliseconds kLeeway{500};
  Time start{};       // Any one of them.
  Duration period{};  // Zero: there is no race.

  Duration into_period(Time time) const { return ((time - start) % period + period) % period; }
  // The first moment from `time` on at which an order may be given.
  Time next(Time time) const {
    if (period <= Duration::zero() || into_period(time) <= kLeeway) return time;
    return time + (period - into_period(time));
  }
};
// In the plugin's environment during a race: the milliseconds since the last start, a blank, and the period.
inline constexpr const char* kFenceTurnsVariable = "SYSTOLE_FENCE_TURNS_MS";

// The exit status of a plugin whose login the device has refused. Other callers expect 1 for every failure,
// so the plugin uses it only if it has found kFenceTimeVariable.
inline constexpr int kExitLoginRefused = 3;

}  // namespace systole
