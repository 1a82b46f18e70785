// CrashWatch: tells at once when a daemon crashes that the agent of a resource has left running. The agent
// need not know of that. A service that this executor has not started is not watched.
#pragma once

#include <map>
#include <string>

#include "base/ports.h"
#include "lrmd/adopted_processes.h"
#include "lrmd/watch/backoff.h"

namespace systole::lrmd {

class CrashWatch {
 public:
  using Crashed = std::function<void(const std::string& news)>;  // The news is for the log.

  explicit CrashWatch(Ports ports) : ports_(ports) {}
  ~CrashWatch();
  CrashWatch(const CrashWatch&) = delete;
  CrashWatch& operator=(const CrashWatch&) = delete;

  void use(AdoptedProcesses& adopted) { adopted_ = &adopted; }  // Until then nothing is watched.
  // The resource's agent has just ended this task, which began at `began`.
  void note_task(const std::string& resource, const std::string& task, Time began);
  // Calls `crashed` at most once, never after remove(). Replaces an earlier entry with this key.
  void add(const std::string& resource, int key, Crashed crashed);
  void remove(const std::string& resource, int key);

 private:
  struct Service {
    std::map<std::string, AdoptedProcesses::Period> tasks;  // Since its last stop, the last run of each.
    std::map<int, Crashed> entries;
    // While there are entries, exactly one of these two is set.
    Processes::Id watch = 0;
    Timers::Id report = 0;
    Backoff backoff;  // For crashes that the service survives.
  };
  void begin_watch(const std::string& resource, Service& service);
  void end_watch(Service& service);
  void on_crash(const std::string& resource, const ProcessResult& crash);

  Ports ports_;
  AdoptedProcesses* adopted_ = nullptr;
  std::map<std::string, Service> services_;
};

}  // namespace systole::lrmd
