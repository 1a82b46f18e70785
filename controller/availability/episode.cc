#include "controller/availability/episode.h"

namespace systole::controller::availability {

void Episode::end_after(std::int64_t now, std::int64_t rest) {
  if (now - last_ <= (busy_ ? kBusyMs : rest)) return;
  const std::optional<Join> join = std::move(outweighed_join_);
  *this = {};
  if (!join || now - join->at > kPatienceMs) return;
  trigger_ = Trigger::kJoin;
  cause_ = causes::kNodeJoined;
  detail_ = join->node;
  last_ = now;
  resumed_ = true;
}

void Episode::note(std::int64_t now, Trigger trigger, const char* cause, const std::string& detail,
                   const std::string& fencing) {
  end_after(now, kRestMs);
  // A join that has merely waited for its effects gives way to anything new.
  if (std::exchange(resumed_, false)) trigger_.reset();
  // The lost node is back, so what is planned from now on does not make up for its loss.
  if (trigger == Trigger::kJoin && trigger_ == Trigger::kNodeLoss && detail == detail_) trigger_.reset();
  if (trigger == Trigger::kJoin && trigger_ > trigger) outweighed_join_ = {now, detail};
  if (trigger_ > trigger) return;
  trigger_ = trigger;
  cause_ = cause;
  detail_ = detail;
  fencing_ = fencing;
  last_ = now;
  acted_ = false;
}

void Episode::acted(std::int64_t now, bool busy) {
  end_after(now, acted_ ? kRestMs : kPatienceMs);
  last_ = now;
  acted_ = true;
  busy_ = busy;
}

Entry Episode::explain(std::int64_t now, const Item& item) {
  end_after(now, acted_ ? kRestMs : kPatienceMs);
  const auto relative = disturbed_.lower_bound({item.family, ""});
  if (relative != disturbed_.end() && relative->first == item.family)
    return {.state = State::kUnplanned, .cause = causes::kDependency, .detail = relative->second};
  if (!trigger_) return {.state = State::kPlanned, .cause = causes::kScheduler};
  const bool planned = trigger_ == Trigger::kAdministrator || trigger_ == Trigger::kJoin;
  return {.state = planned ? State::kPlanned : State::kUnplanned,
          .cause = cause_,
          .detail = detail_,
          .exit_reason = fencing_};
}

}  // namespace systole::controller::availability
