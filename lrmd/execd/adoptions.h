// Adoptions: the helper's side of AdoptedProcesses. It knows which of the helper's children are watched.
//
// A process is known by when it began, because a daemon may change its session, user and environment. So of
// two starts that ran at the same time, each also watches the other's daemon. That costs one early monitor.
#pragma once

#include <sys/types.h>

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "lrmd/execd/helper_codec.h"

namespace systole::lrmd {

// Whether a status of waitpid() tells of a crash: a signal for a fault, SIGKILL, or an exit code other than 0
// and those by which programs say that they were terminated. A restart by logrotate must not count.
bool is_crash(int status);

class Adoptions {
 public:
  void add(WatchRequest request) { waiting_.emplace(request.id, std::move(request.periods)); }
  void remove(Processes::Id id);
  // Finds the processes for the requests that wait. Returns when to call it again, if some still do. `now` is
  // monotonic time, and `is_own` says whether the helper has started a process itself.
  std::optional<Duration> settle(Duration now, const std::function<bool(pid_t)>& is_own);
  // A child has been reaped. Returns the reports that are due.
  std::vector<EndReport> reaped(pid_t pid, int status);

 private:
  void find_children(const std::function<bool(pid_t)>& is_own);

  std::map<Processes::Id, std::vector<AdoptedProcesses::Period>> waiting_;
  std::map<Processes::Id, std::set<pid_t>> watched_;
  std::map<pid_t, Duration> began_;  // Of the adopted children that have been found, since the boot.
  Duration next_search_{};
};

}  // namespace systole::lrmd
