// Moments that a user or a document gives in seconds since 1970.
#pragma once

#include <cstdint>
#include <optional>

#include "base/time.h"

namespace systole {

// WallTime counts nanoseconds in 64 bits. These are the whole years that it holds, in every time zone.
constexpr int kFirstWallYear = 1678, kLastWallYear = 2261;

// Returns nothing for a moment outside those years.
constexpr std::optional<WallTime> from_epoch_seconds(std::int64_t seconds) {
  using std::chrono::sys_days, std::chrono::year;
  const std::chrono::sys_seconds moment{Seconds(seconds)};
  if (moment < sys_days(year(kFirstWallYear) / 1 / 1) || moment >= sys_days(year(kLastWallYear + 1) / 1 / 1))
    return std::nullopt;
  return moment;
}

}  // namespace systole
