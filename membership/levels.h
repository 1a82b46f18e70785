// Levels of the protocol between nodes. A release that changes what members say to each other, or what they
// compute alike from it, has a new level. A view's level is the highest that all its members speak, so it
// rises when the last older member leaves and falls when one joins. Ask View::speaks() for it.
//
// A message may be delivered in a later view than it was written in. So it must have a form that
// kLevels.oldest understands, and only what is decided at its delivery may depend on the view's level.
// The exception is a message that counts only in the view in which it was written, such as the CIB's state.
#pragma once

#include <algorithm>
#include <cstdint>

namespace systole::membership {

struct Levels {
  std::uint8_t oldest = 0, newest = 0;  // 0: not known.
  // Two nodes that share a level can be in one ring. Where any two of several nodes do, all of them do.
  bool shared_with(Levels other) const {
    return std::max(oldest, other.oldest) <= std::min(newest, other.newest);
  }
  bool operator==(const Levels&) const = default;
};

// What this program speaks: level 5 is that of release 0.4.0, and level 6 that of 0.5.0.
inline constexpr Levels kLevels{5, 6};

// What members do only if all of them can. The value is the level that introduced it. A feature is removed
// from here when kLevels.oldest has it.
enum class Feature : std::uint8_t {
  kRememberedVoters = 6,  // membership/quorum/voters.h
  kOwedPower = 6,         // stonith/requests/owed_power.h
};

}  // namespace systole::membership
