// SignalTrap: while it exists, signals that would end the process halfway through a change only set a flag.
#pragma once

#include <array>
#include <csignal>

namespace systole::cli {

class SignalTrap {
 public:
  // With kRaised, a signal that nobody has taken acts when the trap ends. The calling script then sees how
  // the tool was ended, and stops too.
  enum class Afterwards : bool { kForgotten, kRaised };

  explicit SignalTrap(Afterwards afterwards = Afterwards::kForgotten) : afterwards_(afterwards) {
    arrived_ = 0;
    for (auto& [number, previous] : saved_) {
      ::sigaction(number, nullptr, &previous);
      if (previous.sa_handler == SIG_IGN) continue;  // As under nohup.
      struct sigaction action{};
      action.sa_handler = number == SIGPIPE ? SIG_IGN : +[](int signal) { arrived_ = signal; };
      // No SA_RESTART for a prompt's read() to end; the tools' other calls retry by themselves.
      ::sigaction(number, &action, nullptr);
    }
  }
  SignalTrap(const SignalTrap&) = delete;
  SignalTrap& operator=(const SignalTrap&) = delete;
  ~SignalTrap() {
    for (const auto& [number, previous] : saved_) ::sigaction(number, &previous, nullptr);
    if (afterwards_ == Afterwards::kRaised && has_arrived()) std::raise(arrived_);
  }

  static bool has_arrived() { return arrived_ != 0; }
  static bool take() {
    const bool arrived = arrived_ != 0;
    if (arrived) arrived_ = 0;
    return arrived;
  }

 private:
  static inline volatile std::sig_atomic_t arrived_ = 0;
  Afterwards afterwards_;
  struct Saved {
    int number;
    struct sigaction previous;
  };
  std::array<Saved, 4> saved_{{{SIGINT, {}}, {SIGTERM, {}}, {SIGHUP, {}}, {SIGPIPE, {}}}};
};

}  // namespace systole::cli
