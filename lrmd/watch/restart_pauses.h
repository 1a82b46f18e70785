// RestartPauses: a crash is reported at once, so a resource that keeps crashing would be restarted in a tight
// loop. Its start waits instead, but never longer than its regular monitor would have needed. Pure.
#pragma once

#include <map>

#include "lrmd/watch/backoff.h"

namespace systole::lrmd {

class RestartPauses {
 public:
  // A monitor that a watch has run has failed. If several do, the first counts.
  void on_crash(const std::string& resource, Duration interval, Time now) {
    if (!start_from_.contains(resource))
      start_from_[resource] = now + std::min(backoff_.delay_after(resource, now), interval);
  }
  // How long a start that is asked for now has to wait.
  Duration pause(const std::string& resource, Time now) const {
    const auto found = start_from_.find(resource);
    return found == start_from_.end() ? Duration::zero() : std::max(found->second - now, Duration::zero());
  }
  void on_start(const std::string& resource) { start_from_.erase(resource); }  // Its agent runs.

 private:
  Backoff backoff_;
  std::map<std::string, Time> start_from_;
};

}  // namespace systole::lrmd
