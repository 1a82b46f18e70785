// The result of one check of `systole agent test`.
#pragma once

#include <functional>
#include <string>

namespace systole::cli::agent {

struct Verdict {
  enum class Result { kPassed, kWarning, kFailed, kSkipped };
  Result result = Result::kPassed;
  std::string check;   // What should hold: "a second start succeeds".
  std::string detail;  // What happened instead, and what it would lead to in a cluster.
};

// Receives each verdict as soon as it is known.
using Report = std::function<void(const Verdict&)>;

}  // namespace systole::cli::agent
