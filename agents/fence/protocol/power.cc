#include "agents/fence/protocol/power.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <thread>

namespace systole::fence {
namespace {

constexpr Milliseconds kFirstPause{5};

std::vector<std::string> feeds_that_are(bool on, const std::vector<Feed>& feeds) {
  std::vector<std::string> names;
  for (const Feed& feed : feeds) {
    if (feed.on == on) names.push_back(feed.name);
  }
  return names;
}

}  // namespace

Result<void> PowerDevice::pause(Duration time) {
  std::this_thread::sleep_for(time);
  return {};
}

Result<bool> PowerSwitch::has_power() {
  const auto feeds = device_.read();
  if (!feeds) return fail(feeds.error());
  if (feeds->empty()) return fail(Errc::kNotFound, "reading the power state: the node has no feed");
  return !feeds_that_are(true, *feeds).empty();
}

Result<void> PowerSwitch::off() {
  if (!device_.command_checks_feeds()) {
    if (const auto powered = has_power(); !powered) return fail(powered.error());
  }
  // Also sent to what reads as off, which may be about to come on. Some devices reject it in that state.
  auto sent = device_.command(false);
  if (!sent && sent.error().code != Errc::kConflict) return sent;
  return await(false, sent);
}

Result<void> PowerSwitch::on() {
  const auto feeds = device_.read();
  if (!feeds) return fail(feeds.error());
  if (std::ranges::any_of(*feeds, &Feed::going_off)) {
    if (auto off = await(false); !off) return off;
  } else if (feeds_that_are(false, *feeds).empty()) {
    return {};
  }
  // The fencer calls "on" right after "off", and a power supply bridges a short gap.
  if (auto drained = device_.pause(options_.time("off_time")); !drained) return drained;
  for (int attempt = 1;; ++attempt) {
    auto done = device_.command(true).and_then([this] { return await(true); });
    if (done || attempt >= options_.integer("retry_on")) return done;
    trace_.note(done.error().message);
  }
}

Result<void> PowerSwitch::cycle() {
  return device_.cycle().and_then([this] { return await(false); });
}

Result<void> PowerSwitch::await(bool on, const Result<void>& sent) {
  if (auto waited = device_.pause(options_.time("power_wait")); !waited) return waited;
  const Milliseconds limit = timeout_option(options_, "power_timeout");
  const Milliseconds longest_pause = std::max(options_.time("stonith_status_sleep"), kFirstPause);
  const Time end = monotonic_now() + limit;
  for (Milliseconds pause = kFirstPause;; pause = std::min(pause * 2, longest_pause)) {
    const auto feeds = device_.read();
    const auto lagging = feeds ? feeds_that_are(!on, *feeds) : std::vector<std::string>{};
    if (feeds && lagging.empty()) return {};
    if (!sent && (!feeds || std::ranges::none_of(*feeds, &Feed::going_off))) return sent;
    // A device may be busy or silent while it switches, so a failed reading is repeated too.
    if (!feeds) trace_.note(feeds.error().message);
    if (monotonic_now() >= end) {
      if (!feeds) return fail(feeds.error());
      return fail(Errc::kTimeout,
                  "verifying the power state: the device accepted the command, but {} {} still {} after {}. "
                  "Check the device, or raise power_timeout",
                  fmt::join(lagging, " and "), lagging.size() == 1 ? "is" : "are", on ? "off" : "on",
                  seconds_text(limit));
    }
    if (auto waited = device_.pause(std::min<Duration>(pause, end - monotonic_now())); !waited) return waited;
  }
}

}  // namespace systole::fence
