#include "controller/local/result_sender.h"

#include <algorithm>

namespace systole::controller {
namespace {

constexpr Milliseconds kFirstRetry{50};
constexpr Milliseconds kRetryMost{5000};

Milliseconds later(unsigned refusals) {
  return std::min(kRetryMost, kFirstRetry * (1U << std::min(refusals, 10U)));
}

}  // namespace

void ResultSender::send(Finished result) {
  waiting_.push_back(std::move(result));
  post_flush();
}

bool ResultSender::has(const std::string& resource) const {
  const auto about = [&](const Finished& f) { return f.op.resource == resource; };
  return std::ranges::any_of(sent_, about) || std::ranges::any_of(waiting_, about);
}

void ResultSender::drop_all() {
  for (std::deque<Finished>* unrecorded : {&sent_, &waiting_})
    for (const Finished& f : std::exchange(*unrecorded, {}))
      if (f.failure && f.op.interval_ms > 0) history_.erase_failure(f.op.resource);
}

void ResultSender::add_restart_records(const ReloadRules& rules) {
  for (Finished& f : waiting_) {
    if (!f.needs_rules || rules.pending(*f.needs_rules)) continue;
    f.op.restart = rules.record_for(*f.needs_rules);
    f.needs_rules.reset();
    if (f.op.restart && history_.knows(f.op.resource)) history_.record(f.op);
  }
  post_flush();
}

// On a later turn, so that results that come together go together.
void ResultSender::post_flush() {
  if (flush_posted_ || !sent_.empty()) return;
  flush_posted_ = true;
  timers_.post([this, alive = alive_.watch()] {
    if (!alive) return;
    flush_posted_ = false;
    flush();
  });
}

void ResultSender::flush() {
  if (!sent_.empty()) return;
  while (!waiting_.empty() && !waiting_.front().needs_rules && sent_.size() < together_) {
    sent_.push_back(std::move(waiting_.front()));
    waiting_.pop_front();
  }
  if (sent_.empty()) return;
  std::vector<HistoryUpdate> updates;
  updates.reserve(sent_.size());
  for (const Finished& f : sent_) updates.push_back({f.op, history_.entries(f.op), f.failure});
  record_(updates, [this, alive = alive_.watch()](const Result<void>& recorded) {
    if (alive) flushed(recorded);
  });
}

void ResultSender::flushed(const Result<void>& recorded) {
  if (recorded) {
    refusals_ = 0;
    together_ = std::min(kTogether, together_ * 2);
    sent_.clear();
    return post_flush();
  }
  const bool for_ever =
      recorded.error().code != Errc::kUnavailable && recorded.error().code != Errc::kTimeout;
  log_.warning("Could not record the results of {} operations; retrying: {}", sent_.size(),
               recorded.error().message);
  // One that the document has no room for must not keep the others from being recorded.
  if (for_ever && sent_.size() == 1) sent_.swap(waiting_);
  if (for_ever) together_ = std::max<std::size_t>(1, together_ / 2);
  std::move(waiting_.begin(), waiting_.end(), std::back_inserter(sent_));
  waiting_.swap(sent_);
  sent_.clear();
  timers_.after(later(refusals_++), [this, alive = alive_.watch()] {
    if (alive) flush();
  });
}

}  // namespace systole::controller
