// Runs a program to its end and returns what it printed. It blocks, so it is for agents and tools, not for
// the daemon. The program stays in the caller's process group.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"

namespace systole {

struct ProgramCall {
  std::vector<std::string> words;  // The first is searched in PATH unless it has a slash.
  std::optional<std::vector<std::string>> environment;  // NAME=VALUE; by default the caller's.
  std::string input;
  bool with_errors = false;  // Standard error goes into the output too, instead of to the caller's.
  std::optional<std::chrono::seconds> timeout;
};

struct ProgramEnd {
  int code = 0;        // Exit status, or 128 plus the signal.
  std::string output;  // The first MiB.
};

// kNotFound: there is no such program. kIo: it could not be started, or it was killed because it ran out of
// time or printed more than 64 MiB. Processes that it leaves running are not waited for.
Result<ProgramEnd> run_program(ProgramCall call);

}  // namespace systole
