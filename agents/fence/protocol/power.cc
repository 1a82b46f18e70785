#include "agents/fence/protocol/power.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <thread>

namespace systole::fence {
namespace {

constexpr Milliseconds kFirstPause{5};
// Before a request that was refused is sent again.
constexpr Milliseconds kFirstRepeat{1000}, kLongestRepeat{4000};
// The plugin ends so much before the fencer's timeout, so that it can log out and say what the device said.
constexpr Milliseconds kTimeToReport{1000};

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

PowerSwitch::PowerSwitch(PowerDevice& device, const Options& options, Trace& trace)
    : device_(device), options_(options), trace_(trace), turns_(fencers_turns()) {
  if (const auto time = fencers_time())
    latest_ = monotonic_now() + *time - std::min(kTimeToReport, *time / 10);
}

// Of a wait that begins now.
Time PowerSwitch::end_of_wait() const {
  if (latest_ && !options_.given("power_timeout")) return *latest_;
  return std::min(monotonic_now() + timeout_option(options_, "power_timeout"), latest_.value_or(Time::max()));
}

// The fencer gives no order after its host has stood still, because the other nodes may have taken the target
// back meanwhile. A command that the plugin repeats would get round that, so the decision goes back to it.
Result<void> PowerSwitch::pause_before_command(Duration time) {
  if (auto waited = device_.pause(time); !waited) return waited;
  if (!watch_.stood_still()) return {};
  return fail(Errc::kCancelled, "this host has stood still, so the refused request is not repeated");
}

Result<void> PowerSwitch::persist(const std::function<Result<void>()>& step) {
  const Time end = end_of_wait();
  for (Milliseconds pause = kFirstRepeat;; pause = std::min(pause * 2, kLongestRepeat)) {
    auto done = step();
    if (done || !may_pass(done.error()) || monotonic_now() >= end) return done;
    trace_.note(done.error().message);
    const Time next = turns_.next(std::min(monotonic_now() + pause, end));
    if (next > end) return done;
    const Duration time = next - monotonic_now();
    if (auto waited = pause_before_command(time); !waited) return waited;
  }
}

Result<void> PowerSwitch::open() {
  return persist([this] { return device_.open(); });
}

Result<std::vector<Feed>> PowerSwitch::first_reading() {
  std::vector<Feed> feeds;
  const auto read =
      persist([&] { return device_.read().transform([&](std::vector<Feed> all) { feeds = all; }); });
  if (!read) return fail(read.error());
  if (feeds.empty()) return fail(Errc::kNotFound, "reading the power state: the node has no feed");
  return feeds;
}

Result<bool> PowerSwitch::has_power() {
  const auto feeds = device_.read();
  if (!feeds) return fail(feeds.error());
  if (feeds->empty()) return fail(Errc::kNotFound, "reading the power state: the node has no feed");
  return !feeds_that_are(true, *feeds).empty();
}

Result<void> PowerSwitch::off() {
  if (!device_.command_checks_feeds()) {
    if (const auto feeds = first_reading(); !feeds) return fail(feeds.error());
  }
  // Also sent to what reads as off, which may be about to come on. Some devices reject it in that state.
  return switch_to(false);
}

Result<void> PowerSwitch::on() {
  const auto feeds = first_reading();
  if (!feeds) return fail(feeds.error());
  if (std::ranges::any_of(*feeds, &Feed::going_off)) {
    if (auto off = await(false); !off) return off;
  } else if (feeds_that_are(false, *feeds).empty()) {
    return {};
  }
  // The fencer calls "on" right after "off", and a power supply bridges a short gap.
  if (auto drained = device_.pause(options_.time("off_time")); !drained) return drained;
  for (int attempt = 1;; ++attempt) {
    auto done = switch_to(true);
    if (done || device_.login_given_up() || attempt >= options_.integer("retry_on")) return done;
    trace_.note(done.error().message);
  }
}

Result<void> PowerSwitch::cycle() {
  return persist([this] { return device_.cycle(); }).and_then([this] { return await(false); });
}

Result<void> PowerSwitch::switch_to(bool on) {
  auto sent = device_.command(on);
  if (!sent && !may_pass(sent.error()) && sent.error().code != Errc::kInvalidArgument) return sent;
  return await(on, std::move(sent));
}

Result<void> PowerSwitch::await(bool on, Result<void> sent) {
  if (auto waited = device_.pause(options_.time("power_wait")); !waited) return waited;
  const Milliseconds longest_pause = std::max(options_.time("stonith_status_sleep"), kFirstPause);
  const Time began = monotonic_now(), end = end_of_wait();
  Time answered = began, last_sent = began;
  Milliseconds repeat_after = kFirstRepeat;
  for (Milliseconds pause = kFirstPause;; pause = std::min(pause * 2, longest_pause)) {
    const auto feeds = device_.read();
    if (feeds && feeds_that_are(!on, *feeds).empty()) return {};
    const bool under_way = sent || (feeds && std::ranges::any_of(*feeds, &Feed::going_off));
    if (!under_way && !may_pass(sent.error())) return sent;
    const Time now = monotonic_now();
    if (feeds || may_pass(feeds.error())) answered = now;
    if (!feeds) {
      // A device may be silent while it switches, so a failed reading is repeated too. But one that stays
      // silent has probably lost its own power, and must not use up the time of the next level.
      const bool gone = now - answered >= timeout_option(options_, "power_timeout");
      if (gone || now >= end || device_.login_given_up()) return fail(feeds.error());
      trace_.note(feeds.error().message);
    }
    if (now >= end) return fail(not_reached(on, sent, *feeds, now - began));
    const Duration time = std::min<Duration>(pause, end - now);
    if (auto waited = sent ? device_.pause(time) : pause_before_command(time); !waited) return waited;
    if (under_way || now < last_sent + repeat_after || now + time >= end) continue;
    // A reading can take longer than a turn's leeway, so the last second before the turn is only waited for.
    const Time turn = turns_.next(monotonic_now());
    if (turn >= end || turn - monotonic_now() > kFirstRepeat) continue;
    if (auto waited = pause_before_command(std::max(turn - monotonic_now(), Duration::zero())); !waited)
      return waited;
    // The refused command may have been carried out, so the readings go on whatever becomes of this one.
    if (auto again = device_.command(on); again || may_pass(again.error())) sent = std::move(again);
    last_sent = monotonic_now();
    repeat_after = std::min(repeat_after * 2, kLongestRepeat);
  }
}

Error PowerSwitch::not_reached(bool on, const Result<void>& sent, const std::vector<Feed>& feeds,
                               Duration waited) const {
  const auto lagging = feeds_that_are(!on, feeds);
  const std::string state = fmt::format(
      "{} {} still {} after {}", fmt::join(lagging, " and "), lagging.size() == 1 ? "is" : "are",
      on ? "off" : "on", seconds_text(std::chrono::round<std::chrono::duration<long, std::deci>>(waited)));
  if (!sent) return {Errc::kTimeout, fmt::format("{}; {}", state, sent.error().message)};
  const bool by_fencer = latest_ && monotonic_now() >= *latest_;
  return {Errc::kTimeout,
          fmt::format("verifying the power state: the device accepted the command, but {}. Check the device, "
                      "or raise {}",
                      state, by_fencer ? "stonith-timeout" : "power_timeout")};
}

}  // namespace systole::fence
