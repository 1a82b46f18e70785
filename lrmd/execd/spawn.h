// spawn: starts one program as leader of a session and process group of its own, with nothing inherited but
// what its specification says. Only the process helper calls this: it is small, so that fork is cheap.
#pragma once

#include <signal.h>
#include <sys/resource.h>
#include <sys/types.h>
#include <unistd.h>

#include <utility>

#include "base/os/fd.h"
#include "base/os/process/child.h"
#include "base/ports.h"

namespace systole::lrmd {

// Signals that the helper ignores and programs do not. All others are at their defaults from its start on.
inline constexpr std::initializer_list<int> kIgnoredSignals = {SIGTERM, SIGINT,  SIGHUP,
                                                               SIGPIPE, SIGUSR1, SIGUSR2};

// What the helper has changed for itself, and programs get back.
struct Usual {
  bool reset_oom_score = false;
  rlimit open_files{};
};

struct Spawned : StartingChild {
  Fd input;   // Ours to write; closed when the specification has no input.
  Fd output;  // Ours to read, as `errors`.
  Fd errors;
};

// All our descriptors are non-blocking. Returns errno on failure of pipes or fork; a program that cannot be
// executed is told through `report`, so that a hanging file system does not hang the caller.
int spawn(const ProcessSpec& spec, const Usual& usual, Spawned& out);

}  // namespace systole::lrmd
