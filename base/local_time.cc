#include "base/local_time.h"

#include <ctime>
#include <mutex>

namespace systole {

LocalTime local_time(WallTime t) {
  const std::time_t seconds = epoch_seconds(t);
  std::tm tm{};
  // The C library locks this itself, but ThreadSanitizer cannot see that lock.
  static std::mutex zone;
  const std::lock_guard lock(zone);
  ::tzset();  // The zone may have been changed since the last time.
  if (::localtime_r(&seconds, &tm) == nullptr) return t;
  return {t, Seconds(tm.tm_gmtoff)};
}

}  // namespace systole
