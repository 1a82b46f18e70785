// Termination: holds back the signals that end a plugin, so that it can log out of its device first.
#pragma once

#include <csignal>

#include "base/os/fd.h"
#include "base/result.h"
#include "base/time.h"

namespace systole::fence {

class Termination {
 public:
  Termination() { sigemptyset(&held_); }
  Termination(const Termination&) = delete;
  Termination& operator=(const Termination&) = delete;
  // A signal that was held back ends the process now.
  ~Termination();

  // Holds back SIGTERM, SIGINT and SIGHUP, unless they are ignored.
  void defer();
  // kCancelled once one of them has come.
  Result<void> check();
  // Whether `fd` became readable in time. The first signal ends the wait early.
  bool wait_for(int fd, Duration time);
  // Sleeps. kCancelled as soon as a signal has come.
  Result<void> pause(Duration time);

 private:
  sigset_t held_{};
  Fd pending_;  // Readable while a signal is pending. It is never read.
  bool requested_ = false;
};

}  // namespace systole::fence
