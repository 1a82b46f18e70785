#include "agents/fence/protocol/standstill.h"

#include <csignal>
#include <system_error>
#include <utility>

namespace systole::fence {
namespace {

constexpr Milliseconds kTick{200};
// If a tick comes so much later than it should, this host has stood still.
constexpr Milliseconds kLate{1500};

}  // namespace

// The thread blocks all signals, so that they interrupt the main thread's waits.
StandstillWatch::StandstillWatch() {
  sigset_t all, before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  try {
    thread_ = std::thread([this] { watch(); });
  } catch (const std::system_error&) {
    stood_still_ = true;  // Nobody can tell. The first command is sent all the same.
  }
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

StandstillWatch::~StandstillWatch() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    ending_ = true;
  }
  wake_.notify_one();
  thread_.join();
}

// After a standstill, the caller may run before the thread does.
bool StandstillWatch::stood_still() {
  const std::lock_guard lock(mutex_);
  note_awake();
  return stood_still_;
}

void StandstillWatch::watch() {
  std::unique_lock lock(mutex_);
  while (!wake_.wait_for(lock, kTick, [this] { return ending_; })) note_awake();
}

void StandstillWatch::note_awake() {
  const Time now = monotonic_now();
  if (now - std::exchange(awake_, now) >= kTick + kLate) stood_still_ = true;
}

}  // namespace systole::fence
