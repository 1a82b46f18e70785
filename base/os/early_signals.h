// Signals that reach a daemon before its event loop handles them. They are kept, so that a daemon that is
// stopped during its start ends in order. A start that hangs is ended by SIGALRM ten seconds
// later, or by a second request to stop.
#pragma once

#include <unistd.h>

#include <atomic>
#include <csignal>
#include <initializer_list>

namespace systole {

class EarlySignals {
 public:
  // Call this first in the program. Each of `signals` is SIGTERM, SIGINT or SIGHUP.
  static void keep(std::initializer_list<int> signals) {
    for (const int signal : signals) {
      struct sigaction action{};
      action.sa_handler = [](int number) {
        (number == SIGHUP ? reload_ : stop_) = true;
        if (number != SIGHUP) ::alarm(10);
      };
      action.sa_flags = signal == SIGHUP ? SA_RESTART : static_cast<int>(SA_RESTART | SA_RESETHAND);
      ::sigaction(signal, &action, nullptr);
    }
  }

  static bool asked_to_stop() { return stop_; }

  // Call this once the event loop's own handlers are installed.
  static void deliver() {
    ::alarm(0);
    if (stop_ || reload_) std::raise(stop_ ? SIGTERM : SIGHUP);
  }

 private:
  static inline std::atomic<bool> stop_{false}, reload_{false};
};

}  // namespace systole
