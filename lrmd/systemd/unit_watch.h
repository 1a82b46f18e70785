// UnitWatch: tells the executor at once when a unit that it monitors is no longer active.
//
// One process, "systole-unit watch", waits for systemd's signals about all watched units and exits with the
// names of those that are not active. It reads every unit's state when it starts, so nothing is missed while
// it is replaced.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "base/lifetime.h"
#include "base/log.h"
#include "base/ports.h"

namespace systole::lrmd {

class UnitWatch {
 public:
  // A unit that keeps crashing would be restarted in a tight loop. After kBurst ends within kBurstPeriod,
  // each further one is reported after kBurstDelay.
  static constexpr std::size_t kBurst = 5;
  static constexpr Duration kBurstPeriod = Seconds(60), kBurstDelay = Seconds(15);

  UnitWatch(Ports ports, Logger log, std::string program);
  ~UnitWatch();
  UnitWatch(const UnitWatch&) = delete;
  UnitWatch& operator=(const UnitWatch&) = delete;

  // Calls `inactive` at most once, never after remove(). Replaces an earlier entry with this key.
  void add(int key, std::string unit, std::function<void()> inactive);
  void remove(int key);

 private:
  struct Entry {
    std::string unit;
    std::function<void()> inactive;
    Timers::Id report = 0;  // Set once the unit has ended.
  };
  void report(int key, Entry& entry);
  void update_after(Duration delay);
  void update();
  void ended(const ProcessResult& result);

  Ports ports_;
  Logger log_;
  std::string program_;
  std::map<int, Entry> entries_;
  std::deque<std::pair<Time, std::string>> recent_ends_;  // Within kBurstPeriod.
  std::set<std::string> watched_;                         // By the running process.
  Processes::Id process_ = 0;
  Timers::Id timer_ = 0;
  bool failing_ = false;
  Lifetime alive_;
};

}  // namespace systole::lrmd
