#include "base/local_time.h"

#include <cstdlib>
#include <ctime>
#include <mutex>
#include <optional>

namespace systole {

LocalTime local_time(WallTime t) {
  const std::time_t seconds = epoch_seconds(t);
  std::tm tm{};
  // The C library locks this itself, but ThreadSanitizer cannot see that lock.
  static std::mutex zone;
  const std::lock_guard lock(zone);
  // The zone may have been changed. Without TZ, tzset() looks at a file, and once in a second is enough.
  static std::optional<std::time_t> file_read_at;
  const auto asked_at = std::getenv("TZ") == nullptr ? std::optional(seconds) : std::nullopt;
  if (!asked_at || asked_at != file_read_at) ::tzset();
  file_read_at = asked_at;
  if (::localtime_r(&seconds, &tm) == nullptr) return t;
  return {t, Seconds(tm.tm_gmtoff)};
}

}  // namespace systole
