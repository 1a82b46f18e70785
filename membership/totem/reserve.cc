#include "membership/totem/reserve.h"

namespace systole::membership {

Reserve::Reserve(RingState state, const Clock& clock, Logger log, Aside aside, std::function<void()> answered)
    : state_(std::move(state)),
      clock_(clock),
      log_(std::move(log)),
      aside_(std::move(aside)),
      answered_(std::move(answered)),
      wanted_(state_.ring_sequence()) {}

Stored Reserve::ask(std::uint64_t sequence) {
  wanted_ = std::max(wanted_, sequence);
  if (lacks()) write();
  if (state_.has(sequence)) return Stored::kYes;
  const bool soon = writing_since_ && !refused_at_ && clock_.now() - *writing_since_ < kPatience;
  return soon ? Stored::kSoon : Stored::kNo;
}

void Reserve::surpass(Incarnation other, std::function<void()> done) {
  wanted_ = 0;  // A further write would bring the old incarnation back.
  auto work = [state = state_, other, log = log_]() mutable {
    if (const auto stored = state.surpass(other); !stored) log.error("{}", stored.error().message);
  };
  if (!aside_) {
    work();
    return done();
  }
  aside_(std::move(work), [alive = alive_.watch(), done = std::move(done)] {
    if (alive) done();
  });
}

// Early only where nobody waits for it.
bool Reserve::lacks() const { return !state_.has(wanted_) || (aside_ && state_.runs_low(wanted_)); }

void Reserve::write() {
  const Time now = clock_.now();
  if (writing_since_ || (refused_at_ && now - *refused_at_ < kTryAgain)) return;
  writing_since_ = now;
  auto next = std::make_shared<RingState>(state_);
  auto outcome = std::make_shared<Result<void>>();
  auto work = [next, outcome, sequence = wanted_] { *outcome = next->keep(sequence); };
  if (!aside_) {
    work();
    return written(*next, *outcome);
  }
  aside_(std::move(work), [this, alive = alive_.watch(), next, outcome] {
    if (!alive) return;
    written(*next, *outcome);
    if (*outcome && lacks()) write();
    answered_();
  });
}

void Reserve::written(const RingState& state, const Result<void>& outcome) {
  writing_since_.reset();
  if (outcome) {
    state_ = state;
    refused_at_.reset();
    told_at_.reset();
  } else {
    refused_at_ = clock_.now();
    if (told_at_ && *refused_at_ - *told_at_ < kTellAgain) return;  // The log may be on the same full disk.
    told_at_ = refused_at_;
    log_.error("{}", outcome.error().message);
  }
}

}  // namespace systole::membership
