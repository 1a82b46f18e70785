#include "agents/vrrp/script_queue.h"

#include <utility>

#include "base/text.h"

namespace systole::agents::vrrp {
namespace {

// Scripts that begin in the same instant would reach their first command in any order.
constexpr Milliseconds kHeadStart{20};

}  // namespace

void ScriptQueue::add(const Change& change, const Environment& environment, Time now, Duration patience) {
  const std::vector<std::string> hooks =
      change.outlasted_rival
          ? std::vector<std::string>{"notify_master_rx_lower_pri"}
          : std::vector<std::string>{"notify_" + lower_case(name_of(change.state)), "notify"};
  bool is_second = false;
  for (const std::string& hook : hooks) {
    if (variable_in(environment, "OCF_RESKEY_" + hook).empty()) continue;
    const Time after_last = waiting_.empty() ? now : waiting_.back().latest + kHeadStart;
    waiting_.push_back(
        {{hook, change}, std::max(now + patience, after_last), std::exchange(is_second, true)});
  }
}

std::optional<Script> ScriptQueue::take(Time now, bool peer_busy) {
  if (waiting_.empty()) return std::nullopt;
  const Waiting next = waiting_.front();
  const bool waits = running_ > 0 || (peer_busy && next.script.change.state == State::kMaster);
  if (waits && now < next.latest) return std::nullopt;
  waiting_.pop_front();
  ++running_;
  if (!waiting_.empty() && waiting_.front().is_second) waiting_.front().latest = now + kHeadStart;
  return next.script;
}

std::optional<Time> ScriptQueue::next_deadline() const {
  return waiting_.empty() ? std::nullopt : std::optional(waiting_.front().latest);
}

}  // namespace systole::agents::vrrp
