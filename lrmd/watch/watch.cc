#include "lrmd/watch/watch.h"

#include <algorithm>
#include <csignal>
#include <utility>

#include "lrmd/invocation.h"

namespace systole::lrmd {
namespace {

// Resources that start together replace the process once.
constexpr Duration kGatherChanges = Milliseconds(50);
constexpr Duration kWatchRetry = Seconds(5);

}  // namespace

Watch::Watch(Ports ports, Logger log, std::string program, const char* otherwise)
    : ports_(ports), log_(std::move(log)), program_(std::move(program)), otherwise_(otherwise) {}

Watch::~Watch() {
  alive_.end();
  if (timer_ != 0) ports_.timers->cancel(timer_);
  for (const auto& [key, entry] : entries_) ports_.timers->cancel(entry.report);
  if (process_ != 0) ports_.processes->kill(process_, SIGKILL);
}

void Watch::add(int key, std::string subject, std::function<void()> ended) {
  if (!watched_.contains(subject)) update_after(kGatherChanges);
  Entry& entry = entries_[key];
  ports_.timers->cancel(entry.report);
  entry = {std::move(subject), std::move(ended)};
}

void Watch::remove(int key) {
  const auto found = entries_.find(key);
  if (found == entries_.end()) return;
  ports_.timers->cancel(found->second.report);
  entries_.erase(found);
  update_after(kGatherChanges);
}

void Watch::update_after(Duration delay) {
  if (timer_ != 0) return;
  timer_ = ports_.timers->after(delay, [this] {
    timer_ = 0;
    update();
  });
}

void Watch::update() {
  std::set<std::string> wanted;
  for (const auto& [key, entry] : entries_) {
    if (entry.report == 0) wanted.insert(entry.subject);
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

void Watch::ended(const ProcessResult& result) {
  process_ = 0;
  watched_.clear();
  if (result.end == ProcessResult::End::kKilledByUs) return update();
  if (result.end != ProcessResult::End::kExited || result.code != 0) {
    if (!std::exchange(failing_, true)) {
      log_.warning("{} watch failed (code {}); until it runs again, {}. {}", program_, result.code,
                   otherwise_, printable(result.errors, 300));
    }
    return update_after(kWatchRetry);
  }
  failing_ = false;
  const std::string lines = "\n" + result.output;
  for (auto& [key, entry] : entries_) {
    if (entry.report != 0 || lines.find(fmt::format("\n{}\n", entry.subject)) == std::string::npos) continue;
    entry.report = ports_.timers->after(backoff_.delay_after(std::to_string(key), ports_.clock->now()),
                                        [this, own = key] { entries_.extract(own).mapped().ended(); });
  }
  update_after(kGatherChanges);
}

}  // namespace systole::lrmd
