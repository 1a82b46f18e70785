// MonitorWatches: tells at once when the subject of a recurring monitor seems to have ended. It chooses the
// watch that suits the monitor's agent.
#pragma once

#include <functional>
#include <string>

#include "lrmd/executor.h"
#include "lrmd/watch/crash_watch.h"
#include "lrmd/watch/watch.h"

namespace systole::lrmd {

class MonitorWatches {
 public:
  using Alarm = std::function<void(const std::string& news)>;  // The news is for the log.
  struct Offer {
    Watch* watch = nullptr;  // Set if the agent is one of watching_agents.h.
    std::string subject;     // What that agent offered to watch when it last ran.
  };

  MonitorWatches(Ports ports, const Logger& log, const Paths& paths);

  // As in CrashWatch.
  void use(AdoptedProcesses& adopted) { daemons_.use(adopted); }
  void note_task(const std::string& resource, const std::string& task, Time began) {
    daemons_.note_task(resource, task, began);
  }

  Watch* watch_of(const std::string& program);  // For Offer::watch.
  // For a monitor that has just succeeded. Calls `alarm` at most once, and never after remove(). Replaces an
  // earlier entry with this key.
  void add(const Operation& monitor, int key, const Offer& offer, const Alarm& alarm);
  void remove(const std::string& resource, int key);

 private:
  Watch units_, addresses_, programs_;
  CrashWatch daemons_;
};

}  // namespace systole::lrmd
