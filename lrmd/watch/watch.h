// Watch: tells at once when a subject ends, such as an active systemd unit or an address that is set.
//
// One process, "PROGRAM watch SUBJECT...", waits for all subjects and exits with those that have ended, one
// in each line. It examines every subject when it starts, so nothing is missed while it is replaced.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "base/lifetime.h"
#include "base/log.h"
#include "base/ports.h"
#include "lrmd/watch/backoff.h"

namespace systole::lrmd {

class Watch {
 public:
  // `otherwise` says in the log what holds while the program fails.
  Watch(Ports ports, Logger log, std::string program, const char* otherwise);
  ~Watch();
  Watch(const Watch&) = delete;
  Watch& operator=(const Watch&) = delete;

  // Calls `ended` at most once, never after remove(). Replaces an earlier entry with this key. A key that is
  // added again and again, because the alarms are false, is told late (backoff.h).
  void add(int key, std::string subject, std::function<void()> ended);
  void remove(int key);

 private:
  struct Entry {
    std::string subject;
    std::function<void()> ended;
    Timers::Id report = 0;  // Set once the subject has ended.
  };
  void update_after(Duration delay);
  void update();
  void ended(const ProcessResult& result);

  Ports ports_;
  Logger log_;
  std::string program_;
  const char* otherwise_;
  std::map<int, Entry> entries_;
  Backoff backoff_;
  std::set<std::string> watched_;  // By the running process.
  Processes::Id process_ = 0;
  Timers::Id timer_ = 0;
  bool failing_ = false;
  Lifetime alive_;
};

}  // namespace systole::lrmd
