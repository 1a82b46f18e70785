#include "agents/fence/protocol/termination.h"

#include <poll.h>
#include <sys/signalfd.h>

#include <algorithm>
#include <array>

namespace systole::fence {

Termination::~Termination() { ::sigprocmask(SIG_UNBLOCK, &held_, nullptr); }

void Termination::defer() {
  for (const int signal : {SIGTERM, SIGINT, SIGHUP}) {
    struct sigaction action {};
    if (::sigaction(signal, nullptr, &action) == 0 && action.sa_handler == SIG_DFL) sigaddset(&held_, signal);
  }
  pending_.reset(::signalfd(-1, &held_, SFD_CLOEXEC));
  if (pending_.open()) ::sigprocmask(SIG_BLOCK, &held_, nullptr);
}

Result<void> Termination::check() { return pause({}); }

bool Termination::wait_for(int fd, Duration time) {
  std::array<pollfd, 2> waiting{{{fd, POLLIN, 0}, {requested_ ? -1 : pending_.get(), POLLIN, 0}}};
  time = std::max(time, Duration::zero());
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time);
  const timespec limit{seconds.count(), (time - seconds).count()};
  if (::ppoll(waiting.data(), waiting.size(), &limit, nullptr) <= 0) return false;
  requested_ = requested_ || waiting[1].revents != 0;
  return waiting[0].revents != 0;
}

Result<void> Termination::pause(Duration time) {
  if (!requested_) wait_for(-1, time);
  if (requested_) return fail(Errc::kCancelled, "a signal has ended the action");
  return {};
}

}  // namespace systole::fence
