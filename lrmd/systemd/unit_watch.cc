#include "lrmd/systemd/unit_watch.h"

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
  *alive_ = false;
  if (timer_ != 0) ports_.timers->cancel(timer_);
  if (process_ != 0) ports_.processes->kill(process_, SIGKILL);
}

void UnitWatch::add(int key, std::string unit, std::function<void()> inactive) {
  if (!watched_.contains(unit)) update_after(kGatherChanges);
  entries_[key] = {std::move(unit), std::move(inactive)};
}

void UnitWatch::remove(int key) {
  if (entries_.erase(key) != 0) update_after(kGatherChanges);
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
  for (const auto& [key, entry] : entries_) wanted.insert(entry.unit);
  if (wanted == watched_) return;
  // Its end leads here again.
  if (process_ != 0) return ports_.processes->kill(process_, SIGKILL);
  watched_ = std::move(wanted);
  ProcessSpec spec;
  spec.argv = {program_, "watch"};
  spec.argv.insert(spec.argv.end(), watched_.begin(), watched_.end());
  spec.urgent = true;
  process_ = ports_.processes->start(std::move(spec), [this, alive = alive_](const ProcessResult& result) {
    if (*alive) ended(result);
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
  std::vector<std::function<void()>> due;
  std::erase_if(entries_, [&](const auto& item) {
    const bool named = lines.find("\n" + item.second.unit + "\n") != std::string::npos;
    if (named) due.push_back(item.second.inactive);
    return named;
  });
  update_after(kGatherChanges);
  for (const auto& inactive : due) inactive();
}

}  // namespace systole::lrmd
