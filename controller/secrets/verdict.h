// What a member does with its copy of one secret, given the copies of all members. Pure.
//
// 1. If a copy with a value is confirmed, only the confirmed copies count.
// 2. A value is outdated if a member has replaced or deleted it more often than its holders know.
// 3. The right value is the only one that is not outdated. If no copy of it is confirmed, at least half of
//    the members must have it or a value that it has replaced, because a single host may have brought it
//    along.
// 4. Without a right value, no copy that the configuration uses is changed.
#pragma once

#include <optional>
#include <vector>

#include "lrmd/secret_copies.h"

namespace systole::controller::secrets {

struct Verdict {
  enum class Action : std::uint8_t {
    kNone,
    kLearn,     // It has the right value, and stores the history of `right`.
    kReplace,   // It takes the right value. It has no copy, or one that is known to be outdated.
    kSetAside,  // It takes the right value, and keeps its own file, which may be the only one of its kind.
    kRemove,
  };
  Action action = Action::kNone;
  lrmd::SecretCopy right = {};  // Missing: there is none.
  std::size_t source = 0;       // A member that has it.
  bool confirms = false;        // The member's own copy is confirmed from now on.
};

struct Comparison {
  std::vector<lrmd::SecretCopy> copies;  // One for each member.
  bool in_use = false;                   // The configuration needs the secret.
  bool all_present = false;              // Every configured node is a member.
};

Verdict judge(const Comparison& comparison, std::size_t member);

}  // namespace systole::controller::secrets
