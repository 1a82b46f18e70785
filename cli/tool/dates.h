// Dates that people give to a tool.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/local_time.h"
#include "base/unix_time.h"
#include "cib/rules/calendar.h"

namespace systole::cli {

// Unix seconds. A date without a zone has the offset of its own day, which summer time may make another than
// today's.
inline std::optional<std::int64_t> parse_local_date(std::string_view text, WallTime now) {
  const auto roughly = cib::rules::parse_date(text, local_time(now).utc_offset);
  const auto then = roughly.and_then(from_epoch_seconds);
  return then ? cib::rules::parse_date(text, local_time(*then).utc_offset) : roughly;
}

}  // namespace systole::cli
