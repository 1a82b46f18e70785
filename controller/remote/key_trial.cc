#include "controller/remote/key_trial.h"

#include <utility>

namespace systole::controller {
namespace {

// Each of two keys is tried twice: an attempt can also fail because a key is replaced during it, or because
// the node has too many callers.
constexpr unsigned kTrialAttempts = 4;
constexpr Milliseconds kTrialPause{50};

}  // namespace

KeyTrial::KeyTrial(Timers& timers, Dialer& dialer, RemoteAddress address,
                   std::function<void(const Outcome&)> done)
    : timers_(timers),
      dialer_(dialer),
      address_(std::move(address)),
      done_(std::move(done)),
      deadline_(timers.after(kPatience, [this] { end({0, problem_}); })) {
  dial();
}

KeyTrial::~KeyTrial() {
  timers_.cancel(deadline_);
  timers_.cancel(retry_);
}

void KeyTrial::dial() {
  address_.key = dialer_.key_for(attempts_++);
  link_ = dialer_.dial(address_, {[this] { end({address_.key, ""}); }, [](const std::string&) {},
                                  [this](const std::string& why) { on_closed(why); }});
}

void KeyTrial::on_closed(const std::string& why) {
  problem_ = why;
  if (attempts_ == kTrialAttempts) return end({0, problem_});
  retry_ = timers_.after(kTrialPause, [this] { dial(); });
}

void KeyTrial::end(const Outcome& outcome) {
  timers_.cancel(deadline_);
  timers_.cancel(retry_);
  link_.reset();
  std::exchange(done_, nullptr)(outcome);
}

}  // namespace systole::controller
