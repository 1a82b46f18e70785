// Notices that this host has stood still, also while the plugin waits for a device. The time that a request
// takes cannot tell that from a slow device, so a thread watches the clock.
#pragma once

#include <condition_variable>
#include <mutex>
#include <thread>

#include "agents/fence/protocol/host.h"

namespace systole::fence {

class StandstillWatch {
 public:
  StandstillWatch();
  ~StandstillWatch();
  StandstillWatch(const StandstillWatch&) = delete;
  StandstillWatch& operator=(const StandstillWatch&) = delete;

  // At any time since the construction.
  bool stood_still();

 private:
  void watch();
  void note_awake();  // With the mutex held.

  std::mutex mutex_;
  std::condition_variable wake_;
  Time awake_ = monotonic_now();
  bool stood_still_ = false, ending_ = false;
  std::thread thread_;
};

}  // namespace systole::fence
