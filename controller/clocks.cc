#include "controller/clocks.h"

#include <algorithm>
#include <chrono>

namespace systole::controller {
namespace {

constexpr std::chrono::hours kLongestWay{1};  // No change is under way for longer.
constexpr Seconds kApart{5}, kSame{1};
constexpr Seconds kAskEvery{30};
// A clock that is behind is believed only at the second message, and one question may go unanswered because
// another member has just asked.
constexpr Seconds kWatchEvery = 2 * kApart;
constexpr unsigned kAnnouncements = 3;
constexpr std::chrono::minutes kCompareEvery{
    5};  // For a clock that drifts, or has stood still with its machine.

bool differs(Duration ahead) { return std::chrono::abs(ahead) > Clocks::kMost; }

std::string in_words(Duration d) {
  const auto seconds = std::chrono::duration_cast<Seconds>(std::chrono::abs(d)).count();
  if (seconds < 600) return fmt::format("{} s", seconds);
  if (seconds < 48 * 3600) return fmt::format("{} h {} min", seconds / 3600, seconds / 60 % 60);
  return fmt::format("{} days", seconds / 86400);
}

}  // namespace

// What was stamped long ago may only have been on its way for long. But then the next, a while later, has
// not.
bool Clocks::believed(const std::string& node, Duration ahead, Time now) {
  if (ahead > -kMost || ahead < -kLongestWay) return true;
  const auto [said, first] = behind_.try_emplace(node, Said{now, ahead});
  if (std::chrono::abs(said->second.ahead - ahead) > kSame) said->second = {now, ahead};
  return now - said->second.at >= kApart;
}

void Clocks::heard(const std::string& node, WallTime when) {
  const Duration ahead = when - ports_.clock->wall();
  if (!believed(node, ahead, ports_.clock->now())) return;
  behind_.erase(node);
  ahead_[node] = ahead;
  if (!differs(ahead)) {
    if (logged_.erase(node) > 0) log_.notice("the clock of {} agrees with this node's again", node);
    return;
  }
  ask_later();
  if (!logged_.insert(node).second) return;
  log_.warning(
      "the clock of {} is {} {} this node's. The cluster keeps working, but run chrony or another NTP client "
      "on every node",
      node, in_words(ahead), ahead > Duration{} ? "ahead of" : "behind");
}

void Clocks::on_message(const std::string& node, const wire::WallClock& told) {
  heard(node, WallTime(Milliseconds(told.now_ms())));
  if (!told.asks() || ports_.clock->now() < answer_from_) return;
  answer_from_ = ports_.clock->now() + kApart;
  tell(false);
}

void Clocks::on_view(const std::vector<std::string>& members) {
  std::erase_if(ahead_, [&](const auto& known) { return std::ranges::count(members, known.first) == 0; });
  if (watch_.pending()) return;
  compared_ = ports_.clock->now();
  watch_.start(kWatchEvery, [this] { watch_own_clock(); });
}

Duration Clocks::wall_offset() const {
  return ports_.clock->wall().time_since_epoch() - ports_.clock->now().time_since_epoch();
}

void Clocks::watch_own_clock() {
  watch_.start(kWatchEvery, [this] { watch_own_clock(); });
  if (const Duration offset = wall_offset(); std::chrono::abs(offset - offset_) > kSame) {
    offset_ = offset;
    announcements_ = kAnnouncements;
  }
  if (ports_.clock->now() - compared_ >= kCompareEvery) announcements_ = kAnnouncements;
  if (announcements_ == 0) return;
  compared_ = ports_.clock->now();
  --announcements_;
  tell(true);
}

void Clocks::tell(bool asks) {
  wire::Message message;
  message.mutable_wall_clock()->set_now_ms(to_ms(ports_.clock->wall().time_since_epoch()));
  message.mutable_wall_clock()->set_asks(asks);
  send_(message);
}

void Clocks::ask_later() {
  if (ask_ != 0) return;
  ask_ = ports_.timers->after(kAskEvery, [this] {
    ask_ = 0;
    if (std::ranges::none_of(ahead_, [](const auto& known) { return differs(known.second); })) return;
    tell(true);
    ask_later();
  });
}

}  // namespace systole::controller
