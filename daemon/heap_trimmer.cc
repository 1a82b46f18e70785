#include "daemon/heap_trimmer.h"

#include <malloc.h>
#include <sys/mman.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <mutex>

#include "base/text.h"

namespace systole::daemon {
namespace {

constexpr Seconds kTrimInterval{5};
constexpr std::int64_t kWorthTrimming = 2 << 20;
constexpr int kKeptAtTop = 4 << 20;

// Of /proc/self/status; 0: unknown.
std::int64_t status_bytes(Files& files, std::string_view field) {
  const std::string status(as_text(files.read("/proc/self/status").value_or(Bytes())));
  const std::size_t at = status.find(field);
  return at == std::string::npos
             ? 0
             : leading_number<std::int64_t>(trimmed(status.substr(at + field.size()))) * 1024;
}

}  // namespace

void release_to_kernel(Files& files, const Logger& log, const std::function<void()>& release) {
  static std::mutex unlocking;
  const std::lock_guard one_at_a_time(unlocking);
  // The ring's thread has locked all memory where it may, and the kernel takes no locked page back.
  const bool locked = status_bytes(files, "VmLck:") > 0;
  if (locked) ::munlockall();
  ::mallopt(M_TRIM_THRESHOLD, 0);
  release();
  ::mallopt(M_TRIM_THRESHOLD, kKeptAtTop);
  ::malloc_trim(0);
  if (locked && ::mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT) != 0)
    log.warning("Memory could not be locked again, so swapping can cause token loss: {}",
                std::strerror(errno));
}

// Left alone, the library raises its thresholds to 32 and 64 MiB once it has seen large blocks.
HeapTrimmer::HeapTrimmer(Timers& timers, Files& files, Logger log)
    : timers_(timers), files_(files), log_(std::move(log)) {
  ::mallopt(M_MMAP_THRESHOLD, kKeptAtTop / 2);
  ::mallopt(M_TRIM_THRESHOLD, kKeptAtTop);
  least_overhead_ = overhead();
  timer_ = timers_.after(kTrimInterval, [this] { check(); });
}

HeapTrimmer::~HeapTrimmer() { timers_.cancel(timer_); }

std::int64_t HeapTrimmer::overhead() const {
  const struct mallinfo2 heap = ::mallinfo2();
  return status_bytes(files_, "RssAnon:") - static_cast<std::int64_t>(heap.uordblks + heap.hblkhd);
}

void HeapTrimmer::check() {
  timer_ = timers_.after(kTrimInterval, [this] { check(); });
  const std::int64_t now = overhead();
  least_overhead_ = std::min(least_overhead_, now);
  if (now < least_overhead_ + kWorthTrimming) return;
  release_to_kernel(files_, log_, [] {});
  least_overhead_ = overhead();
}

}  // namespace systole::daemon
