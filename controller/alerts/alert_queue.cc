#include "controller/alerts/alert_queue.h"

#include <algorithm>
#include <csignal>
#include <cstring>

#include "lrmd/invocation.h"

namespace systole::controller {
namespace {

constexpr std::size_t kAlertOutputKept = 4096, kAlertOutputLogged = 300;

// Empty: it succeeded.
std::string alert_failure(const AlertCall& call, const ProcessResult& result, bool timed_out) {
  if (result.end == ProcessResult::End::kExited && result.code == 0) return {};
  return fmt::format("{} failed: {} {}", alert_name(call.alert, call.recipient),
                     lrmd::printable(call.path, call.path.size()),
                     how_it_failed(result, timed_out ? std::optional(call.timeout) : std::nullopt));
}

}  // namespace

std::string how_it_failed(const ProcessResult& result, std::optional<Milliseconds> timeout) {
  using End = ProcessResult::End;
  std::string why = fmt::format("was ended by signal {}", result.code);
  if (result.end == End::kExited) why = fmt::format("exited with status {}", result.code);
  if (result.end == End::kFailedToStart)
    why = fmt::format("could not be started ({})", std::strerror(result.code));
  if (timeout) why = fmt::format("was killed after its timeout of {} ms", timeout->count());
  const std::string_view errors =
      std::string_view(result.errors).substr(0, result.errors.find_last_not_of('\n') + 1);
  const std::string_view last_line = errors.substr(errors.rfind('\n') + 1);
  return last_line.empty() ? why : why + ": " + lrmd::printable(last_line, kAlertOutputLogged);
}

AlertQueue::AlertQueue(Timers& timers, Processes& processes, Logger log, Environment environment)
    : timers_(timers), processes_(processes), log_(std::move(log)), environment_(std::move(environment)) {}

AlertQueue::~AlertQueue() {
  alive_.end();
  for (const auto& [key, lane] : lanes_) {
    for (const auto& [number, running] : lane.running) {
      timers_.cancel(running.head_start);
      timers_.cancel(running.deadline);
    }
    if (!lane.waiting.empty())
      log_.warning("{}: {} events were not delivered before shutdown", alert_name(key.first, key.second),
                   lane.waiting.size());
  }
}

bool AlertQueue::Lane::held() const { return !running.empty() && running.rbegin()->second.head_start != 0; }

void AlertQueue::add(AlertCall call) {
  const Key key(call.alert, call.recipient);
  Lane& lane = lanes_[key];
  if (lane.waiting.size() == kMostWaiting) {
    lane.waiting.pop_front();
    if (lane.dropped++ == 0)
      log_.warning("{} has {} events waiting; dropping the oldest", alert_name(key.first, key.second),
                   kMostWaiting);
  }
  lane.waiting.push_back(std::move(call));
  advance(key);
}

void AlertQueue::add_awaited(AlertCall call, Done done) {
  const Key key(call.alert, call.recipient);
  lanes_[key].awaited.emplace_back(std::move(call), std::move(done));
  advance(key);
}

void AlertQueue::advance(const Key& key) {
  Lane& lane = lanes_.at(key);
  if ((lane.waiting.empty() && lane.awaited.empty()) || lane.held() || lane.running.size() >= kMostRunning)
    return;
  start(key, lane);
  if (lane.waiting.empty() && lane.dropped > 0)
    log_.warning("{} has caught up; {} events were dropped", alert_name(key.first, key.second),
                 std::exchange(lane.dropped, 0));
}

void AlertQueue::start(const Key& key, Lane& lane) {
  AlertCall call;
  Done done;
  if (lane.awaited.empty()) {
    call = std::move(lane.waiting.front());
    lane.waiting.pop_front();
  } else {
    std::tie(call, done) = std::move(lane.awaited.front());
    lane.awaited.pop_front();
  }
  call.environment.merge(environment_());
  ProcessSpec spec;
  spec.argv = {call.path};
  spec.environment.assign(call.environment.begin(), call.environment.end());
  spec.output_limit = kAlertOutputKept;
  spec.urgent = true;  // Its timeout runs from now, and kMostRunning bounds the load.
  call.environment.clear();
  const std::uint64_t number = ++started_;
  Running& running = lane.running[number];
  running.done = std::move(done);
  running.head_start = timers_.after(kHeadStart, [this, key, &running] {
    running.head_start = 0;
    advance(key);
  });
  running.deadline = timers_.after(call.timeout, [this, &running] {
    running.timed_out = true;
    processes_.kill(running.process, SIGKILL);
  });
  running.process = processes_.start(
      std::move(spec), [this, alive = alive_.watch(), call, number](const ProcessResult& result) {
        if (alive) finished(call, number, result);
      });
}

void AlertQueue::finished(const AlertCall& call, std::uint64_t number, const ProcessResult& result) {
  const Key key(call.alert, call.recipient);
  Lane& lane = lanes_.at(key);
  const Running running = lane.running.extract(number).mapped();
  timers_.cancel(running.head_start);
  timers_.cancel(running.deadline);
  const std::string failure = alert_failure(call, result, running.timed_out);
  if (!failure.empty()) log_.warning("{}", failure);
  if (failure.empty() || !running.done) lane.failure = failure;
  advance(key);
  if (running.done) running.done(failure);
}

void AlertQueue::retain(const std::function<bool(const std::string&, const std::string&)>& configured) {
  for (auto at = lanes_.begin(); at != lanes_.end();) {
    const bool removed = !configured(at->first.first, at->first.second);
    if (removed) {
      at->second.waiting.clear();
      at->second.failure.clear();
      for (auto& [call, done] : std::exchange(at->second.awaited, {})) {
        timers_.post(
            [alive = alive_.watch(), name = alert_name(call.alert, call.recipient), done = std::move(done)] {
              if (alive) done(name + " was removed");
            });
      }
    }
    at = removed && at->second.running.empty() ? lanes_.erase(at) : std::next(at);
  }
}

bool AlertQueue::busy() const {
  return std::ranges::any_of(lanes_, [](const auto& entry) { return entry.second.held(); });
}

std::map<std::string, std::string> AlertQueue::failures() const {
  std::map<std::string, std::string> messages;
  for (const auto& [key, lane] : lanes_)
    if (!lane.failure.empty()) messages.emplace(recipient_key(key.first, key.second), lane.failure);
  return messages;
}

}  // namespace systole::controller
