#include "lrmd/execd/adoptions.h"

#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <ctime>

#include "base/os/process_table.h"

namespace systole::lrmd {
namespace {

// Resources that start together share one search of /proc.
constexpr Duration kBetweenSearches = Milliseconds(100);
constexpr Duration kClockTick = Milliseconds(10);  // The kernel rounds the beginning of a process down.

// This reads no file of the process, and so it never waits for one that hangs.
bool is_child(pid_t pid) {
  siginfo_t state{};
  return ::waitid(P_PID, static_cast<id_t>(pid), &state, WEXITED | WNOHANG | WNOWAIT) == 0;
}

Duration time_suspended() {
  timespec boot{}, awake{};
  ::clock_gettime(CLOCK_BOOTTIME, &boot);
  ::clock_gettime(CLOCK_MONOTONIC, &awake);
  return Seconds(boot.tv_sec - awake.tv_sec) + Duration(boot.tv_nsec - awake.tv_nsec);
}

}  // namespace

bool is_crash(int status) {
  constexpr std::array kSignals{SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGKILL, SIGSEGV, SIGSYS, SIGTRAP};
  constexpr std::array kOrderly{0, SIGTERM, 128 + SIGTERM, 256 - SIGTERM};
  return WIFSIGNALED(status) ? std::ranges::count(kSignals, WTERMSIG(status)) > 0
                             : std::ranges::count(kOrderly, WEXITSTATUS(status)) == 0;
}

void Adoptions::remove(Processes::Id id) {
  waiting_.erase(id);
  watched_.erase(id);
}

void Adoptions::find_children(const std::function<bool(pid_t)>& is_own) {
  for (const pid_t pid : process_ids().value_or(std::vector<pid_t>())) {
    if (began_.contains(pid) || !is_child(pid) || is_own(pid)) continue;
    if (const auto stat = process_stat(pid)) began_.emplace(pid, stat->began);
  }
}

std::optional<Duration> Adoptions::settle(Duration now, const std::function<bool(pid_t)>& is_own) {
  if (waiting_.empty()) return std::nullopt;
  if (now < next_search_) return next_search_ - now;
  next_search_ = now + kBetweenSearches;
  find_children(is_own);
  const Duration suspended = time_suspended();
  for (const auto& [id, periods] : std::exchange(waiting_, {})) {
    for (const auto& [pid, since_boot] : began_) {
      const Time began(since_boot - suspended);
      const auto contains_it = [&](const AdoptedProcesses::Period& period) {
        return began + kClockTick >= period.from && began <= period.to;
      };
      if (std::ranges::any_of(periods, contains_it)) watched_[id].insert(pid);
    }
  }
  return std::nullopt;
}

std::vector<EndReport> Adoptions::reaped(pid_t pid, int status) {
  if (began_.erase(pid) == 0) return {};
  ProcessResult crash;
  crash.end = WIFSIGNALED(status) ? ProcessResult::End::kSignalled : ProcessResult::End::kExited;
  crash.code = WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status);
  std::vector<EndReport> reports;
  for (auto& [id, pids] : watched_)
    if (pids.erase(pid) > 0 && is_crash(status)) reports.push_back({id, crash});
  for (const EndReport& report : reports) watched_.erase(report.id);
  return reports;
}

}  // namespace systole::lrmd
