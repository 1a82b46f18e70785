#include "controller/local/crash_record.h"

#include <algorithm>
#include <sstream>

#include "controller/local/resource_records.h"

namespace systole::controller {
namespace {

constexpr std::string_view kCrashHeading = "systole-crashes 1\n";
// If the fencing has not come in time, the device may be slower than was thought.
constexpr std::size_t kMostDoublings = 2;

}  // namespace

CrashRecord::CrashRecord(Files& files, const Paths& paths, Logger log)
    : files_(files), path_(paths.run + "/crashes"), started_(paths.started()), log_(std::move(log)) {
  const Bytes content = files_.read(path_).value_or(Bytes());
  const std::string text(content.begin(), content.end());
  if (!text.starts_with(kCrashHeading)) return;
  std::istringstream numbers(text.substr(kCrashHeading.size()));
  std::int64_t takes = 0, until = 0;
  if (!(numbers >> running_ >> takes >> until)) return;
  fencing_takes_ = Milliseconds(takes);
  absent_until_ = Time(Milliseconds(until));
  for (std::int64_t when = 0; numbers >> when;) crashes_.emplace_back(Milliseconds(when));
}

void CrashRecord::store() {
  std::string text = fmt::format("{}{:d} {} {}", kCrashHeading, running_, fencing_takes_.count(),
                                 to_ms(absent_until_.time_since_epoch()));
  for (const Time when : crashes_) text += fmt::format(" {}", to_ms(when.time_since_epoch()));
  if (const auto written = files_.write_atomic(path_, as_bytes(text + "\n"), 0600); !written)
    log_.warning("If this daemon crashes, the next one may not wait for the node's fencing: {}",
                 written.error().message);
}

std::optional<Absence> CrashRecord::note_start(Time now) {
  const ResourceRecords records(files_, started_, Logger());  // The Runner logs what cannot be read.
  const std::vector<std::string> interrupted = records.names(&ResourceRecord::interrupted);
  if (std::exchange(running_, false)) {
    std::erase_if(crashes_, [&](Time when) { return now - when >= kLoopTime; });
    crashes_.push_back(now);
    if (crashes_.size() >= kLoopCrashes)
      absent_until_ = now + fencing_takes_ * (1U << std::min(crashes_.size() - kLoopCrashes, kMostDoublings));
    else if (!interrupted.empty())
      absent_until_ = now + fencing_takes_;
    store();
  }
  if (absent_until_ <= now) return std::nullopt;
  if (interrupted.empty())
    return Absence{absent_until_ - now, fmt::format("the daemon has crashed {} times within {} minutes",
                                                    crashes_.size(), kLoopTime.count())};
  const std::string& resource = interrupted.front();
  const wire::Action& action = *records[resource].unfinished;
  return Absence{absent_until_ - now,
                 fmt::format("the daemon crashed before the {} of {} had succeeded",
                             action.task().empty() ? "last action" : action.task(), resource)};
}

void CrashRecord::note_running(Milliseconds fencing_takes) {
  if (ended_ || (running_ && fencing_takes == fencing_takes_)) return;
  running_ = true;
  fencing_takes_ = fencing_takes;
  store();
}

void CrashRecord::note_orderly_end() {
  ended_ = true;
  if (const auto removed = files_.remove(path_); !removed)
    log_.warning("The next daemon will take this one's end for a crash: {}", removed.error().message);
}

std::optional<WallTime> CrashRecord::loop_ends(const Clock& clock) const {
  if (crashes_.size() < kLoopCrashes) return std::nullopt;
  const Duration left = crashes_[crashes_.size() - kLoopCrashes] + kLoopTime - clock.now();
  return left > Duration::zero() ? std::optional(clock.wall() + left) : std::nullopt;
}

}  // namespace systole::controller
