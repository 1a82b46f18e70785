// Dates and durations of ISO 8601, as rules and the tools take them. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"

namespace systole::cib::rules {

struct Civil {
  std::int64_t year = 1970;
  int month = 1, day = 1, hour = 0, minute = 0, second = 0;
  int yearday = 1, weekday = 1, week = 1;
  std::int64_t weekyear = 1970;
};
Civil civil_from(std::int64_t seconds);

struct Date {
  std::int64_t seconds = 0;  // Since the epoch.
  std::int64_t zone = 0;     // Of the text, in seconds east of UTC.
  bool exists = true;        // False for 30 February and its like, which count on into what follows.
};
// As in Pacemaker a time without zone is local, and a day without time begins in UTC.
std::optional<Date> read_date(std::string_view text, Seconds utc_offset);

// Counts by the names of a <duration>'s attributes: years, months, weeks, days, hours, minutes, seconds.
using CalendarDuration = std::vector<std::pair<std::string, std::string>>;
std::optional<CalendarDuration> read_duration(std::string_view text);  // "P1Y2M", "PT90S"
// By the calendar of the date's zone, in seconds since the epoch.
std::int64_t add_duration(const Date& date, const CalendarDuration& duration);

}  // namespace systole::cib::rules
