// Runs a program to its end and returns what it printed. It blocks, so it is for agents, tools and worker
// threads, not for the daemon.
#pragma once

#include <optional>
#include <string>
#include <vector>
#include "base/os/process/user.h"
#include "base/result.h"
#include "base/time.h"

namespace systole {

struct ProgramCall {
  enum class Capture {
    kOutput,  // Standard error stays the caller's.
    kMerged,  // Both streams go into the output.
    kApart,
    kNothing,
  };

  std::vector<std::string> words;  // The first is searched in PATH unless it has a slash.
  std::optional<std::vector<std::string>> environment;  // NAME=VALUE; by default the caller's.
  std::string input;
  Capture capture = Capture::kOutput;
  std::optional<Duration> timeout;
  bool own_session = false;  // A timeout then kills what it has started, too.
  std::optional<UserIds> identity;
  std::size_t most_kept = 1 << 20;  // Bytes of each stream.
  bool may_be_shell_text =
      false;  // A file without a #! line is then run by /bin/sh, as one from PATH always is.
  std::string* last_words = nullptr;  // If the program is killed, this gets what it has printed until then.
};

struct ProgramEnd {
  int code = 0;  // Exit status, or 128 plus the signal.
  std::string output, errors;
  int signal = 0;
};

// kNotFound: there is no such program. kTimeout. kIo: it could not be started, or it was killed because it
// printed more than 64 MiB. Processes that it leaves running are not waited for. They may go on printing,
// except with kApart, where they get SIGPIPE.
Result<ProgramEnd> run_program(ProgramCall call);

}  // namespace systole
