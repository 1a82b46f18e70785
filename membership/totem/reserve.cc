#include "membership/totem/reserve.h"

namespace systole::membership {
namespace {

// The least of each lead exceeds the most of the next shorter one by many views.
struct Margin {
  std::uint64_t least = 0, most = 0;
};
Margin margin_of(Lead lead) {
  constexpr std::uint64_t kUsual = RingState::kReserve;
  if (lead == Lead::kShort) return {3, 6};
  return lead == Lead::kUsual ? Margin{kUsual / 2, kUsual} : Margin{kUsual * 3 / 2, kUsual * 2};
}

}  // namespace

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

void Reserve::set_lead(Lead lead) {
  lead_ = lead;
  if (lacks()) write();
}

void Reserve::surpass(Incarnation other, std::function<void()> done) {
  surpassed_ = true;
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
bool Reserve::lacks() const {
  const Margin margin = margin_of(lead_);
  const bool fits = state_.has(wanted_ + margin.least) && !state_.has(wanted_ + margin.most + 1);
  return !surpassed_ && (!state_.has(wanted_) || (aside_ && !fits));
}

void Reserve::write() {
  const Time now = clock_.now();
  if (writing_since_ || (refused_at_ && now - *refused_at_ < kTryAgain)) return;
  writing_since_ = now;
  const std::uint64_t more = margin_of(lead_).most;
  state_.release_after(wanted_ + more);  // From now on the disk may have the lower number.
  auto next = std::make_shared<RingState>(state_);
  auto outcome = std::make_shared<Result<void>>();
  auto work = [next, outcome, sequence = wanted_, more] { *outcome = next->keep(sequence, more); };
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
