// HeapTrimmer: returns freed memory to the kernel. The C library does so only for the top of a heap, so one
// large CIB or one slow subscriber would otherwise enlarge the daemon for good.
#pragma once

#include <cstdint>
#include <functional>

#include "base/log.h"
#include "base/ports.h"

namespace systole::daemon {

// Calls `release`, which frees much memory and must not block, and returns that memory to the kernel. A
// thread other than the main one needs this: if its heap shrinks while memory is locked, the pages beyond the
// new end stay resident, and no later trim finds them.
void release_to_kernel(Files& files, const Logger& log, const std::function<void()>& release);

class HeapTrimmer {
 public:
  HeapTrimmer(Timers& timers, Files& files, Logger log);
  ~HeapTrimmer();
  HeapTrimmer(const HeapTrimmer&) = delete;
  HeapTrimmer& operator=(const HeapTrimmer&) = delete;

 private:
  void check();
  std::int64_t overhead() const;  // Resident bytes that are not allocated.

  Timers& timers_;
  Files& files_;
  Logger log_;
  Timers::Id timer_ = 0;
  std::int64_t least_overhead_ = 0;  // Since the last trim.
};

}  // namespace systole::daemon
