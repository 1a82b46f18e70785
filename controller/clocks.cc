#include "controller/clocks.h"

#include <chrono>

namespace systole::controller {
namespace {

constexpr std::chrono::hours kLongestWay{1};  // No change is under way for longer.
constexpr Seconds kApart{5}, kSame{1};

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

void Clocks::heard(const std::string& node, WallTime when, WallTime wall, Time now) {
  const Duration ahead = when - wall;
  if (!believed(node, ahead, now)) return;
  behind_.erase(node);
  const auto known = ahead_.find(node);
  const bool before = known != ahead_.end() && differs(known->second);
  ahead_[node] = ahead;
  if (before == differs(ahead)) return;
  if (before) return log_.notice("the clock of {} agrees with this node's again", node);
  log_.warning(
      "the clock of {} is {} {} this node's. The cluster keeps working, but run chrony or another NTP client "
      "on every node",
      node, in_words(ahead), ahead > Duration{} ? "ahead of" : "behind");
}

}  // namespace systole::controller
