// Which step of starting or changing a process the kernel has refused. Unlike an Error, it needs no memory,
// so a child can make one between fork() and exec().
#pragma once

#include <cerrno>
#include <cstring>
#include <expected>

namespace systole {

struct StepError {
  enum class Step { kFork, kGrouping, kDescriptors, kGroups, kGroup, kUser, kParent, kDirectory, kExec };
  Step step = Step::kFork;
  int number = 0;  // An errno.

  const char* text() const { return std::strerror(number); }
  bool concerns_user() const { return step == Step::kGroups || step == Step::kGroup || step == Step::kUser; }
};

template <typename T>
using StepResult = std::expected<T, StepError>;

[[nodiscard]] inline std::unexpected<StepError> failed_at(StepError::Step step, int number = errno) {
  return std::unexpected(StepError{step, number});
}

}  // namespace systole
