// Starting a process: another program, or a copy of this one. Nothing here allocates or takes a lock in the
// child, unless it says so, and so a process with threads may use it. systole-execd compiles child.cc itself,
// so that file must use none of our libraries.
#pragma once

#include <sys/resource.h>
#include <sys/types.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <vector>

#include "base/os/fd.h"
#include "base/os/process/step_error.h"
#include "base/os/process/user.h"

namespace systole {

sigset_t signal_set(std::initializer_list<int> signals);
sigset_t every_signal();

// How a child differs from its parent. The changes are made in the order of the fields.
struct ChildSetup {
  enum class Grouping { kInherited, kOwnGroup, kOwnSession };
  static constexpr int kInherit = -2, kNull = -3, kClose = -4;  // In place of a descriptor.
  static constexpr std::array<int, 3> kNoStreams{kNull, kNull, kNull};
  static constexpr int kChannel = 3;

  Grouping grouping = Grouping::kInherited;
  std::optional<sigset_t> restored;  // These signals get their default action.
  std::optional<sigset_t> blocked;   // The whole mask.
  std::optional<mode_t> umask;
  const char* oom_score = nullptr;  // The child runs even if the kernel refuses it.
  const char* name = nullptr;       // As ps shows it, until an exec.
  std::array<int, 3> streams{kInherit, kInherit, kInherit};
  int channel = kInherit;     // It becomes the descriptor kChannel.
  bool close_others = false;  // Otherwise only an exec closes descriptors, and only those marked for it.
  int kept = -1;              // A copy keeps this one too, under its number.
  std::optional<UserIds> user;
  int death_signal = 0;   // The child gets it when the thread that has started it ends.
  std::string directory;  // It is entered with the rights of `user`.

  // For a copy that outlives its caller, and must hold nothing of the caller's but one descriptor.
  static ChildSetup detached(int descriptor);
};

struct Executable {
  std::vector<std::string> words;  // The first is searched in PATH unless it has a slash.
  std::optional<std::vector<std::string>> environment;  // NAME=VALUE; by default the caller's.
  std::string file;                                     // The program's path, if it is not the first word.
  // A file without a #! line is then run by /bin/sh, as one from PATH always is.
  bool may_be_shell_text = false;
  // The child calls it after its setup, and it may change `environment`. The child then allocates, so this is
  // only for a process with one thread.
  std::function<void(Executable&)> before_exec;
  std::optional<rlimit> open_files;  // It is set last, because the parent may hold more than it allows.
};

// Returns when the program runs. After an error, no child is left.
StepResult<pid_t> start_child(Executable program, ChildSetup setup = {});

// For a caller that a hanging file system must not hold up. The caller reaps the child in any case.
struct StartingChild {
  pid_t pid = -1;
  Fd report;  // It becomes readable when the program runs or has failed to start.

  // Does not block. Once it has the answer, it closes `report`.
  std::optional<StepError> take_failure();
};
StepResult<StartingChild> begin_child(Executable program, ChildSetup setup = {});

// Runs `work` in a copy of this process, which then exits with 0 and runs no destructor. If the setup fails,
// the copy exits with 127 instead. A copy that has to report such a failure calls set_up_process() itself.
StepResult<pid_t> fork_copy(const ChildSetup& setup, const std::function<void()>& work);
// The same, but the copy is not the caller's child, so init reaps it. The setup is complete on return.
void fork_orphan(const ChildSetup& setup, const std::function<void()>& work);

// The two halves of a start, in the calling process. With a death signal, the first fails if `parent` has
// ended already. The second allocates, and returns only if it fails.
[[nodiscard]] StepResult<void> set_up_process(const ChildSetup& setup, pid_t parent = ::getppid());
[[nodiscard]] StepError replace_process(Executable program);

}  // namespace systole
