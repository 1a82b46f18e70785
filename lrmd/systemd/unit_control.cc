#include "lrmd/systemd/unit_control.h"

#include <algorithm>
#include <map>

#include "base/ocf.h"
#include "lrmd/invocation.h"
#include "lrmd/systemd/unit_files.h"

namespace systole::lrmd {
namespace {

using Verb = UnitManager::Verb;
using Ordering = UnitManager::Ordering;

// While an operation waits, the state is read this often even without a signal.
constexpr Duration kUnitPoll = Milliseconds(250);
// Shorter waits are not worth a log line.
constexpr Duration kQuietWait = Seconds(1);
// A Type=simple service counts as started before its program is executed. This long it must stay up.
constexpr Duration kExecGrace = Milliseconds(250);
// How long a stop or monitor waits for a daemon-reload, which it does not depend on.
constexpr Duration kReloadPatience = Seconds(2);

bool is_transient(const Error& error) {
  return error.code == Errc::kUnavailable || error.code == Errc::kNotFound;
}

bool awaits_restart(const UnitState& state) { return state.sub_state.starts_with("auto-restart"); }

bool is_coming_up(const UnitState& state) {
  return !awaits_restart(state) &&
         (state.active_state == "activating" || state.job_type == "start" || state.job_type == "restart");
}

bool is_at_rest(const UnitState& state) { return state.job == 0 && (state.up() || state.down()); }

std::string state_text(const UnitState& state) {
  return fmt::format("{} ({})", state.active_state, state.sub_state);
}

UnitOutcome from_error(const Error& error) {
  if (error.code == Errc::kNotFound) return {kExitCannotRun, error.message};
  return {error.code == Errc::kDenied ? ocf::kInsufficientPrivileges : ocf::kGenericError, error.message};
}

UnitOutcome not_loadable(const UnitState& state) {
  if (state.load_state == "not-found") return {ocf::kNotInstalled, state.id + " is not installed"};
  if (state.load_state == "masked")
    return {ocf::kNotInstalled, fmt::format("{0} is masked; run \"systemctl unmask {0}\"", state.id)};
  return {ocf::kNotInstalled, fmt::format("{0} cannot be loaded ({1}); see \"systemctl status {0}\"",
                                          state.id, state.load_state)};
}

std::string drop_in_path(const UnitState& state) {
  return fmt::format("/run/systemd/system/{}.d/50-systole.conf", state.id);
}

bool has_drop_in(const UnitState& state) {
  return std::ranges::count(state.drop_ins, drop_in_path(state)) > 0;
}

std::string drop_in_text(const UnitState& state) {
  std::string text = "# Written by Systole while the cluster runs this unit.\n";
  // Units stop in the reverse of their start order. The opposite order, if configured, would make a cycle.
  if (std::ranges::none_of(state.after, is_own_unit))
    text += fmt::format("[Unit]\nBefore={}\nBefore={}\n", kRemoteNodeUnit, kClusterUnit);
  if (state.id.ends_with(".service")) text += "[Service]\nRestart=no\n";
  return text;
}

}  // namespace

UnitControl::UnitControl(UnitManager& manager, std::string unit, Options options, Say say)
    : manager_(manager),
      unit_(std::move(unit)),
      options_(options),
      say_(std::move(say)),
      began_(manager.now()) {}

UnitOutcome UnitControl::start() {
  auto state = read();
  if (!state) return from_error(state.error());
  if (state->load_state != "loaded" && !state->up()) return not_loadable(*state);
  manager_.reset_failed(unit_);
  adopt(*state, options_.timeout / 2);
  if (state->up() && state->job == 0) return {};
  state = run_job(Verb::kStart, [](const UnitState& s) { return is_at_rest(s) || awaits_restart(s); });
  if (state) state = confirm_start(std::move(*state));
  if (!state) return from_error(state.error());
  if (state->up()) return {};
  return {ocf::kGenericError, fmt::format("{} did not start: {}", state->id, why_down(*state))};
}

UnitOutcome UnitControl::stop() {
  auto state = read();
  if (state && (!state->down() || state->job != 0)) state = run_job(Verb::kStop, is_at_rest);
  if (state && state->down()) state = await([this](const UnitState& s) { return !has_leftovers(s); });
  if (!state) return from_error(state.error());
  if (!state->down()) {
    return {ocf::kGenericError, fmt::format("{0} did not stop: it is {1}; see \"journalctl -u {0}\"",
                                            state->id, state_text(*state))};
  }
  release(*state);
  return {};
}

UnitOutcome UnitControl::reload() {
  auto state = await([](const UnitState& s) { return s.job == 0; });
  if (state && state->up()) state = run_job(Verb::kReload, [](const UnitState& s) { return s.job == 0; });
  if (!state) return from_error(state.error());
  if (!state->up())
    return {ocf::kNotRunning, fmt::format("{} is not running: {}", state->id, why_down(*state))};
  const std::string result = manager_.job_result(job_);
  if (result == "done") return {};
  if (result.empty())
    return {ocf::kGenericError, fmt::format("systemd has not told whether {} was reloaded", state->id)};
  return {ocf::kGenericError,
          fmt::format("the reload job of {0} has the result \"{1}\"; see \"journalctl -u {0}\"", state->id,
                      result)};
}

UnitOutcome UnitControl::probe() {
  const auto state =
      await([](const UnitState& s) { return s.up() || awaits_restart(s) || (s.down() && !is_coming_up(s)); });
  if (!state) return from_error(state.error());
  const UnitOutcome outcome = judge_status(*state);
  return outcome.rc == ocf::kNotRunning && state->load_state != "loaded" ? not_loadable(*state) : outcome;
}

UnitOutcome UnitControl::monitor() {
  const auto state = await([](const UnitState& s) { return s.up() || !is_coming_up(s); });
  return state ? judge_status(*state) : from_error(state.error());
}

UnitOutcome UnitControl::check_for_crash() {
  const UnitOutcome found = probe();
  return found.rc == ocf::kNotRunning && found.reason.empty() ? UnitOutcome{kEndedInOrder, ""} : found;
}

AdvisedTimeouts UnitControl::advice() {
  constexpr Seconds kMargin{30};
  AdvisedTimeouts advice;
  const auto state = manager_.state(unit_);
  if (!state || state->load_state != "loaded") return advice;
  for (const auto& [action, name] : {std::pair("start", "TimeoutStartUSec"), {"stop", "TimeoutStopUSec"}}) {
    // Mounts, sockets and swaps have one timeout for both. "infinity" is the largest number.
    const auto micros = number_from<std::uint64_t>(
        manager_.property(*state, state->id.ends_with(".service") ? name : "TimeoutUSec"));
    if (micros) advice.add(action, Seconds(static_cast<std::int64_t>(*micros / 1'000'000)) + kMargin);
  }
  return advice;
}

UnitOutcome UnitControl::judge_status(const UnitState& state) {
  if (state.up()) {
    adopt(state, std::min(kReloadPatience, options_.timeout / 4));
    return {};
  }
  // "Not running" would allow a start elsewhere while processes are left.
  if (!state.down()) return {ocf::kGenericError, fmt::format("{} is {}", state.id, state_text(state))};
  if (has_leftovers(state)) return {ocf::kGenericError, state.id + " has failed and left processes behind"};
  if (state.active_state == "inactive") return {ocf::kNotRunning, ""};
  return {ocf::kNotRunning, fmt::format("{} is not running: {}", state.id, why_down(state))};
}

// Retries for as long as systemd may come back. If it has never answered, gives up before the timeout.
Result<UnitState> UnitControl::read() {
  for (;;) {
    auto state = manager_.state(unit_);
    reached_ = reached_ || state.has_value();
    if (state || !is_transient(state.error())) return state;
    if (!reached_ && elapsed() > options_.timeout * 3 / 4) return state;
    report_wait(state.error().message);
    manager_.wait(kUnitPoll);
  }
}

Result<UnitState> UnitControl::await(const Settled& settled) {
  for (;;) {
    auto state = read();
    if (!state || settled(*state)) return state;
    const bool leftovers = state->down() && state->job == 0;
    report_wait(leftovers ? "it has failed and left processes behind" : "it is " + state_text(*state));
    manager_.wait(kUnitPoll);
  }
}

// While kClusterUnit is being stopped, systemd holds back the jobs of units ordered before it, and the
// cluster waits for those very jobs. Such a job is told to ignore the order once nothing else is in its way.
Result<UnitState> UnitControl::run_job(Verb verb, const Settled& settled) {
  auto job = manager_.enqueue(verb, unit_, Ordering::kObey);
  while (!job && is_transient(job.error())) {
    report_wait(job.error().message);
    manager_.wait(kUnitPoll);
    job = manager_.enqueue(verb, unit_, Ordering::kObey);
  }
  if (!job) {
    // A unit without a file is unloaded as soon as it has ended, and systemd then refuses to stop it.
    auto state = read();
    return verb == Verb::kStop && state && state->down() && state->job == 0 ? state : fail(job.error());
  }
  job_ = *job;
  bool released = false;
  return await([&](const UnitState& state) {
    if (!released && state.job == job_ && waits_only_for_cluster(job_))
      released = manager_.enqueue(verb, unit_, Ordering::kIgnore).has_value();
    return settled(state);
  });
}

bool UnitControl::waits_only_for_cluster(std::uint32_t job) {
  const auto blockers = manager_.blockers(job);
  if (!blockers || blockers->empty()) return false;
  return std::ranges::all_of(*blockers,
                             [this](const QueuedJob& blocker) { return waits_for_cluster(blocker); });
}

bool UnitControl::waits_for_cluster(const QueuedJob& job) {
  std::set<std::uint32_t> seen;
  std::vector<QueuedJob> open{job};
  while (!open.empty()) {
    const QueuedJob next = std::move(open.back());
    open.pop_back();
    if (is_own_unit(next.unit)) return true;
    if (!seen.insert(next.id).second) continue;
    if (const auto more = manager_.blockers(next.id)) open.insert(open.end(), more->begin(), more->end());
  }
  return false;
}

// systemd gives up on processes that outlast the stop timeout (SendSIGKILL=no, uninterruptible sleep) and
// calls the unit failed. KillMode=process and none leave processes on purpose.
bool UnitControl::has_leftovers(const UnitState& state) {
  if (state.active_state != "failed") return false;
  const auto count = manager_.processes(unit_);
  if (!count) return is_transient(count.error());
  const std::string mode = *count == 0 ? "none" : manager_.property(state, "KillMode");
  return mode != "process" && mode != "none";
}

Result<UnitState> UnitControl::confirm_start(UnitState state) {
  if (!state.up() || manager_.property(state, "Type") != "simple") return state;
  const Time end = manager_.now() + kExecGrace;
  while (manager_.now() < end) manager_.wait(end - manager_.now());
  return read();
}

std::string UnitControl::why_down(const UnitState& state) {
  if (manager_.job_result(job_) == "dependency")
    return fmt::format("a unit that it requires failed; see \"systemctl list-dependencies {}\"", state.id);
  if (state.condition_failed && state.active_state == "inactive")
    return fmt::format("a start condition is not met; see \"systemctl status {}\"", state.id);
  const std::string result = manager_.property(state, "Result");
  if (!result.empty() && result != "success")
    return fmt::format("it failed with result \"{}\"; see \"journalctl -u {}\"", result, state.id);
  if (manager_.property(state, "Type") == "oneshot")
    return "a Type=oneshot service needs RemainAfterExit=yes";
  return fmt::format("it is {}; see \"journalctl -u {}\"", state_text(state), state.id);
}

// A failure here costs the order at shutdown, which is no reason to keep the service down.
void UnitControl::adopt(const UnitState& state, Duration patience) {
  if (!options_.managed) return;
  auto done = manager_.set_drop_in(drop_in_path(state), drop_in_text(state));
  if (done && !has_drop_in(state) && state.load_state == "loaded") {
    // systemd reads an unused unit anew whenever it is asked for; only one that stays loaded needs a reload.
    const auto fresh = read();
    if (fresh && !has_drop_in(*fresh)) done = manager_.reload(patience);
  }
  if (!done) say_(fmt::format("Could not order {} before {}: {}", unit_, kClusterUnit, done.error().message));
}

void UnitControl::release(const UnitState& state) {
  auto done = manager_.set_drop_in(drop_in_path(state), "");
  // A failed unit stays loaded, so its recovery would cost two reloads.
  if (has_drop_in(state)) manager_.reset_failed(unit_);
  const auto fresh = manager_.state(unit_);
  const Duration left = options_.timeout - elapsed();
  if (done && fresh && has_drop_in(*fresh) && left > Duration::zero())
    done = manager_.reload(std::min(kReloadPatience, left / 4));
  if (!done) say_(fmt::format("Could not remove the drop-in of {}: {}", unit_, done.error().message));
}

void UnitControl::report_wait(const std::string& what) {
  if (elapsed() < kQuietWait || what == last_said_) return;
  last_said_ = what;
  say_(fmt::format("Waiting for {}: {}", unit_, what));
}

std::vector<std::string> wait_for_inactive(UnitManager& manager, const std::vector<std::string>& units) {
  std::map<std::string, std::string> objects;  // By unit; absent until its state has been read.
  for (UnitManager::Changes changes;;) {
    std::vector<std::string> inactive;
    for (const std::string& unit : units) {
      const auto known = objects.find(unit);
      if (known != objects.end() && !changes.unknown && !changes.objects.contains(known->second)) continue;
      objects.erase(unit);
      const auto state = manager.state(unit);
      if (!state) continue;
      objects[unit] = state->object;
      if (!state->up()) inactive.push_back(unit);
    }
    if (!inactive.empty()) return inactive;
    changes = manager.wait(objects.size() < units.size() ? kUnitPoll : Duration(Seconds(3600)));
  }
}

}  // namespace systole::lrmd
