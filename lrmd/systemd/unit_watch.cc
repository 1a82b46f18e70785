#include "lrmd/systemd/unit_watch.h"

#include <algorithm>
#include <csignal>
#include <utility>

#include "lrmd/invocation.h"

namespace systole::lrmd {
namespace {

// Units that start together replace the process once.
constexpr Duration kGatherChanges = Milliseconds(50);
constexpr Duration kWatchRetry = Seconds(5);

}  // namespace

UnitWatch::UnitWatch(Ports ports, Logger log, std::string program)
    : ports_(ports), log_(std::move(log)), program_(std::move(program)) {}

UnitWatch::~UnitWatch() {
  alive_.end();
  if (timer_ != 0) ports_.timers->cancel(timer_);
  for (const auto& [key, entry] : entries_) ports_.timers->cancel(entry.report);
  if (process_ != 0) ports_.processes->kill(process_, SIGKILL);
}

void UnitWatch::add(int key, std::string unit, std::function<void()> inactive) {
  if (!watched_.contains(unit)) update_after(kGatherChanges);
  Entry& entry = entries_[key];
  ports_.timers->cancel(entry.report);
  entry = {std::move(unit), std::move(inactive)};
}

void UnitWatch::remove(int key) {
  const auto found = entries_.find(key);
  if (found == entries_.end()) return;
  ports_.timers->cancel(found->second.report);
  entries_.erase(found);
  update_after(kGatherChanges);
}

void UnitWatch::update_after(Duration delay) {
  if (timer_ != 0) return;
  timer_ = ports_.timers->after(delay, [this] {
    timer_ = 0;
    update();
  });
}

void UnitWatch::update() {
  std::set<std::string> wanted;
  for (const auto& [key, entry] : entries_) {
    if (entry.report == 0) wanted.insert(entry.unit);
  }
  if (wanted == watched_) return;
  // Its end leads here again.
  if (process_ != 0) return ports_.processes->kill(process_, SIGKILL);
  watched_ = std::move(wanted);
  ProcessSpec spec;
  spec.argv = {program_, "watch"};
  spec.argv.insert(spec.argv.end(), watched_.begin(), watched_.end());
  spec.urgent = true;
  process_ =
      ports_.processes->start(std::move(spec), [this, alive = alive_.watch()](const ProcessResult& result) {
        if (alive) ended(result);
      });
}

void UnitWatch::ended(const ProcessResult& result) {
  process_ = 0;
  watched_.clear();
  if (result.end == ProcessResult::End::kKilledByUs) return update();
  if (result.end != ProcessResult::End::kExited || result.code != 0) {
    if (!std::exchange(failing_, true)) {
      log_.warning("{} watch failed (code {}); until it runs again, only monitors notice failed units. {}",
                   program_, result.code, printable(result.errors, 300));
    }
    return update_after(kWatchRetry);
  }
  failing_ = false;
  const std::string lines = "\n" + result.output;
  for (auto& [key, entry] : entries_) {
    if (entry.report == 0 && lines.find(fmt::format("\n{}\n", entry.unit)) != std::string::npos)
      report(key, entry);
  }
  update_after(kGatherChanges);
}

void UnitWatch::report(int key, Entry& entry) {
  const Time now = ports_.clock->now();
  std::erase_if(recent_ends_, [&](const auto& end) { return now - end.first > kBurstPeriod; });
  const auto earlier =
      std::ranges::count_if(recent_ends_, [&](const auto& end) { return end.second == entry.unit; });
  recent_ends_.emplace_back(now, entry.unit);
  const bool crashing = static_cast<std::size_t>(earlier) >= kBurst;
  if (crashing) {
    log_.warning("{} has ended {} times within {} s; delaying its check by {} s", entry.unit, earlier + 1,
                 kBurstPeriod / Seconds(1), kBurstDelay / Seconds(1));
  }
  entry.report = ports_.timers->after(crashing ? kBurstDelay : Duration::zero(),
                                      [this, key] { entries_.extract(key).mapped().inactive(); });
}

}  // namespace systole::lrmd
