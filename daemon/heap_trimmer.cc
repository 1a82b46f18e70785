#include "daemon/heap_trimmer.h"

#include <malloc.h>
#include <sys/mman.h>

#include <algorithm>
#include <cstdlib>

namespace systole::daemon {
namespace {

constexpr Seconds kTrimInterval{5};
constexpr std::int64_t kWorthTrimming = 2 << 20;
constexpr int kKeptAtTop = 4 << 20;

}  // namespace

// Left alone, the library raises its thresholds to 32 and 64 MiB once it has seen large blocks.
HeapTrimmer::HeapTrimmer(Timers& timers, Files& files) : timers_(timers), files_(files) {
  ::mallopt(M_MMAP_THRESHOLD, kKeptAtTop / 2);
  ::mallopt(M_TRIM_THRESHOLD, kKeptAtTop);
  least_overhead_ = overhead();
  timer_ = timers_.after(kTrimInterval, [this] { check(); });
}

HeapTrimmer::~HeapTrimmer() { timers_.cancel(timer_); }

std::int64_t HeapTrimmer::status_bytes(std::string_view field) const {
  const std::string status(as_text(files_.read("/proc/self/status").value_or(Bytes())));
  const std::size_t at = status.find(field);
  return at == std::string::npos ? 0 : std::strtoll(status.c_str() + at + field.size(), nullptr, 10) * 1024;
}

std::int64_t HeapTrimmer::overhead() const {
  const struct mallinfo2 heap = ::mallinfo2();
  return status_bytes("RssAnon:") - static_cast<std::int64_t>(heap.uordblks + heap.hblkhd);
}

void HeapTrimmer::check() {
  timer_ = timers_.after(kTrimInterval, [this] { check(); });
  const std::int64_t now = overhead();
  least_overhead_ = std::min(least_overhead_, now);
  if (now < least_overhead_ + kWorthTrimming) return;
  // The ring's thread has locked all memory where it may, and the kernel takes no locked page back.
  const bool locked = status_bytes("VmLck:") > 0;
  if (locked) ::munlockall();
  ::malloc_trim(0);
  if (locked) ::mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT);
  least_overhead_ = overhead();
}

}  // namespace systole::daemon
