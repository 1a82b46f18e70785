// The exit codes of Pacemaker's tools, by number, name and meaning.
#pragma once

#include <span>

namespace systole::cli {

// Those that tools give by name, where no Errc stands for them or Pacemaker gives another.
namespace exit_status {
constexpr int kError = 1, kUnimplemented = 3, kUsage = 64, kNoHost = 68, kConfig = 78, kNoSuch = 105,
              kUnsafe = 107, kExists = 108, kMultiple = 109;
}

struct ExitCode {
  int code;
  const char* name;
  const char* message;
};
std::span<const ExitCode> exit_codes();  // Ascending.

}  // namespace systole::cli
