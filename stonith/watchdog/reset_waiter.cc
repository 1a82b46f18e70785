#include "stonith/watchdog/reset_waiter.h"

#include <algorithm>
#include <utility>

#include "stonith/watchdog/promise.h"

namespace systole::stonith {

void ResetWaiter::on_view(const std::vector<NodeLife>& members) {
  members_ = members;
  quorate_since_.reset();
  for (Job& job : jobs_) job.lost |= std::ranges::count(members_, job.target.life) == 0;
}

void ResetWaiter::on_quorum(bool exclusive) {
  if (!exclusive) quorate_since_.reset();
  if (exclusive && !quorate_since_) quorate_since_ = clock_.now();
}

bool ResetWaiter::is_member(NodeId node) const {
  return std::ranges::count(members_, node, &NodeLife::node) != 0;
}

Milliseconds ResetWaiter::time_needed(const Target& target, Milliseconds pause) const {
  return (is_member(target.life.node) ? 2 : 1) * (target.wait + pause) + 2 * kProbeInterval;
}

void ResetWaiter::await(Target target, Milliseconds pause, Done done) {
  const Time deadline = clock_.now() + time_needed(target, pause) - kProbeInterval;
  const bool lost = std::ranges::count(members_, target.life) == 0;
  jobs_.push_back({std::move(target), deadline, std::move(done), lost});
}

std::optional<Result<void>> ResetWaiter::verdict(const Job& job) const {
  const std::string& name = job.target.name;
  const bool present = is_member(job.target.life.node);
  const auto still_runs = [&] {
    return fail(Errc::kConflict, "{} was ordered to let its watchdog expire and still runs", name);
  };
  if (job.survived) return still_runs();
  if (job.lost && present) return fail(Errc::kCancelled, "{} has rejoined the cluster", name);
  if (!quorate_since_)
    return fail(Errc::kNoQuorum, "without quorum the watchdog of {} cannot be relied on", name);
  const Time begin = std::max(*quorate_since_, job.target.not_before);
  if (!present && contact_ && *contact_ >= begin + job.target.wait) return Result<void>();
  if (clock_.now() < job.deadline) return std::nullopt;
  if (present) return still_runs();
  return fail(Errc::kTimeout, "the membership kept changing during the wait for the watchdog of {}", name);
}

void ResetWaiter::on_survival(const NodeLife& life) {
  for (Job& job : jobs_) job.survived |= job.target.life == life && job.target.is_test;
}

void ResetWaiter::step() {
  std::vector<std::pair<Done, Result<void>>> ended;
  for (auto job = jobs_.begin(); job != jobs_.end();) {
    if (auto result = verdict(*job)) {
      ended.emplace_back(std::move(job->done), std::move(*result));
      job = jobs_.erase(job);
      continue;
    }
    if (!job->lost && !std::exchange(job->ordered, true)) order_reset_(job->target);
    ++job;
  }
  for (auto& [done, result] : ended) done(std::move(result));
}

}  // namespace systole::stonith
