#include "controller/api/startup_gate.h"

#include <algorithm>
#include <utility>

namespace systole::controller {
namespace {

constexpr Milliseconds kGatePoll{20};

}  // namespace

StartupGate::StartupGate(const Clock& clock, Timers& timers, Duration limit, std::function<bool()> joined)
    : clock_(clock), timers_(timers), joined_(std::move(joined)), opens_at_(clock.now() + limit) {}

StartupGate::~StartupGate() { clear(); }

void StartupGate::pass(Duration patience, std::function<void()> change) {
  release_at_ = std::min(waiting_.empty() ? opens_at_ : release_at_, clock_.now() + patience);
  waiting_.push_back(std::move(change));
  release();
}

void StartupGate::clear() {
  if (poll_ != 0) timers_.cancel(std::exchange(poll_, 0));
  waiting_.clear();
}

void StartupGate::release() {
  if (clock_.now() >= release_at_ || joined_()) {
    for (const auto& change : std::exchange(waiting_, {})) change();
  } else if (poll_ == 0) {
    poll_ = timers_.after(kGatePoll, [this] {
      poll_ = 0;
      release();
    });
  }
}

}  // namespace systole::controller
