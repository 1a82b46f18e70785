#include "cib/rules/calendar.h"

#include <algorithm>
#include <cctype>

#include "cib/document/values.h"

namespace systole::cib::rules {
namespace {

std::int64_t days_from_civil(std::int64_t y, int m, int d) {
  y -= m <= 2;
  const std::int64_t era = (y >= 0 ? y : y - 399) / 400;
  const auto yoe = static_cast<unsigned>(y - era * 400);
  const auto doy = static_cast<unsigned>((153 * (m + (m > 2 ? -3 : 9)) + 2) / 5 + d - 1);
  const unsigned doe = yoe * 365 + yoe / 4 - yoe / 100 + doy;
  return era * 146097 + static_cast<std::int64_t>(doe) - 719468;
}

bool leap(std::int64_t y) { return (y % 4 == 0 && y % 100 != 0) || y % 400 == 0; }

int month_days(std::int64_t y, int m) {
  static constexpr int kDays[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
  return m == 2 && leap(y) ? 29 : kDays[(m - 1) % 12];
}

std::int64_t to_epoch(const Civil& c) {
  return days_from_civil(c.year, c.month, c.day) * 86400 + c.hour * 3600 + c.minute * 60 + c.second;
}

// Reads up to `digits` digits; false when there is none.
bool number(std::string_view& text, std::size_t digits, int& out) {
  std::size_t n = 0;
  int value = 0;
  while (n < digits && n < text.size() && text[n] >= '0' && text[n] <= '9') {
    value = value * 10 + (text[n] - '0');
    ++n;
  }
  if (n == 0) return false;
  text.remove_prefix(n);
  out = value;
  return true;
}

// `zone`, in seconds east of UTC, stays what it is if the text has none.
bool parse_clock(std::string_view& text, std::int64_t& seconds, std::int64_t& zone) {
  int h = 0, m = 0, s = 0;
  if (!number(text, 2, h)) return false;
  if (!text.empty() && text.front() == ':') text.remove_prefix(1);
  if (!number(text, 2, m)) m = 0;
  if (!text.empty() && text.front() == ':') text.remove_prefix(1);
  if (!number(text, 2, s)) s = 0;
  if (!text.empty() && text.front() == '.') {
    text.remove_prefix(1);
    int ignored = 0;
    number(text, 9, ignored);
  }
  if (h > 24 || m > 59 || s > 60) return false;
  seconds = h * 3600 + m * 60 + s;
  if (text.empty()) return true;
  while (!text.empty() && text.front() == ' ') text.remove_prefix(1);
  zone = 0;
  if (!text.empty() && (text.front() == '+' || text.front() == '-')) {
    const int sign = text.front() == '-' ? -1 : 1;
    text.remove_prefix(1);
    int zh = 0, zm = 0;
    if (!number(text, 2, zh)) return false;
    if (!text.empty() && text.front() == ':') text.remove_prefix(1);
    if (!number(text, 2, zm)) zm = 0;
    zone = sign * (zh * 3600 + zm * 60);
  }
  return true;
}

}  // namespace

Civil civil_from(std::int64_t seconds) {
  Civil c;
  std::int64_t days = seconds / 86400, rest = seconds % 86400;
  if (rest < 0) {
    rest += 86400;
    --days;
  }
  c.hour = static_cast<int>(rest / 3600);
  c.minute = static_cast<int>(rest / 60 % 60);
  c.second = static_cast<int>(rest % 60);
  const std::int64_t z = days + 719468;
  const std::int64_t era = (z >= 0 ? z : z - 146096) / 146097;
  const auto doe = static_cast<unsigned>(z - era * 146097);
  const unsigned yoe = (doe - doe / 1460 + doe / 36524 - doe / 146096) / 365;
  const unsigned doy = doe - (365 * yoe + yoe / 4 - yoe / 100);
  const unsigned mp = (5 * doy + 2) / 153;
  c.day = static_cast<int>(doy - (153 * mp + 2) / 5 + 1);
  c.month = static_cast<int>(mp < 10 ? mp + 3 : mp - 9);
  c.year = static_cast<std::int64_t>(yoe) + era * 400 + (c.month <= 2);
  c.weekday = static_cast<int>(((days % 7) + 7 + 3) % 7) + 1;  // Monday is 1.
  c.yearday = static_cast<int>(days - days_from_civil(c.year, 1, 1)) + 1;
  // ISO week: that of the week's Thursday.
  const std::int64_t thursday = days - (c.weekday - 1) + 3;
  std::int64_t y = c.year;
  if (thursday < days_from_civil(y, 1, 1))
    --y;
  else if (thursday >= days_from_civil(y + 1, 1, 1))
    ++y;
  c.weekyear = y;
  c.week = static_cast<int>((thursday - days_from_civil(y, 1, 1)) / 7) + 1;
  return c;
}

std::optional<Date> read_date(std::string_view text, Seconds utc_offset) {
  while (!text.empty() && std::isspace(static_cast<unsigned char>(text.front()))) text.remove_prefix(1);
  if (text.empty()) return std::nullopt;
  if (text == "epoch") return Date();
  int year = 0, month = 1, day = 1;
  std::size_t digits = 0;
  while (digits < text.size() && text[digits] >= '0' && text[digits] <= '9') ++digits;
  if (digits < 4 || !number(text, 4, year)) return std::nullopt;
  std::int64_t base = 0;
  bool exists = true;
  if (!text.empty() && text.front() == '-') text.remove_prefix(1);
  if (!text.empty() && text.front() == 'W') {
    text.remove_prefix(1);
    int week = 1, weekday = 1;
    if (!number(text, 2, week)) return std::nullopt;
    if (!text.empty() && text.front() == '-') text.remove_prefix(1);
    if (!number(text, 1, weekday)) weekday = 1;
    const std::int64_t fourth = days_from_civil(year, 1, 4);
    const std::int64_t monday = fourth - ((fourth % 7 + 7 + 3) % 7);
    base = (monday + (week - 1) * 7 + weekday - 1) * 86400;
    exists = civil_from(base).week == week;
  } else {
    std::size_t run = 0;
    while (run < text.size() && text[run] >= '0' && text[run] <= '9') ++run;
    if (run == 3) {
      int yearday = 1;
      number(text, 3, yearday);
      base = (days_from_civil(year, 1, 1) + yearday - 1) * 86400;
      exists = civil_from(base).year == year;
    } else {
      if (!number(text, 2, month)) month = 1;
      if (!text.empty() && text.front() == '-') text.remove_prefix(1);
      if (!number(text, 2, day)) day = 1;
      if (month < 1 || month > 12 || day < 1 || day > 31) return std::nullopt;
      base = days_from_civil(year, month, day) * 86400;
      exists = civil_from(base).month == month;
    }
  }
  std::int64_t clock = 0, zone = 0;
  if (!text.empty() && (text.front() == 'T' || text.front() == ' ')) {
    text.remove_prefix(1);
    while (!text.empty() && text.front() == ' ') text.remove_prefix(1);
    if (!text.empty()) {
      zone = utc_offset.count();
      if (!parse_clock(text, clock, zone)) return std::nullopt;
    }
  }
  return Date{base + clock - zone, zone, exists};
}

std::optional<CalendarDuration> read_duration(std::string_view text) {
  struct Unit {
    char letter;
    bool of_time;
    const char* name;
  };
  static constexpr Unit kUnits[] = {{'Y', false, "years"}, {'M', false, "months"}, {'W', false, "weeks"},
                                    {'D', false, "days"},  {'H', true, "hours"},   {'M', true, "minutes"},
                                    {'S', true, "seconds"}};
  if (!text.starts_with('P')) return std::nullopt;
  text.remove_prefix(1);
  CalendarDuration duration;
  bool of_time = false;
  const Unit* next = std::begin(kUnits);
  while (!text.empty()) {
    if (!of_time && text.starts_with('T')) {
      of_time = true;
      text.remove_prefix(1);
    }
    int count = 0;
    if (!number(text, 9, count) || text.empty()) return std::nullopt;
    next = std::find_if(next, std::end(kUnits), [&](const Unit& unit) {
      return unit.letter == text.front() && unit.of_time == of_time;
    });
    if (next == std::end(kUnits)) return std::nullopt;
    duration.emplace_back(next++->name, std::to_string(count));
    text.remove_prefix(1);
  }
  return duration.empty() ? std::nullopt : std::optional(duration);
}

std::int64_t add_duration(const Date& date, const CalendarDuration& duration) {
  Civil c = civil_from(date.seconds + date.zone);
  std::int64_t extra = 0;
  auto get = [&](std::initializer_list<std::string_view> names) -> std::int64_t {
    for (const auto& [name, value] : duration)
      for (auto n : names)
        if (name == n) return std::clamp<std::int64_t>(parse_int(value).value_or(0), -1000000000, 1000000000);
    return 0;
  };
  std::int64_t years = get({"years"}), months = get({"months"});
  months = std::clamp<std::int64_t>(months, -120000, 120000);
  years = std::clamp<std::int64_t>(years, -100000, 100000);
  std::int64_t total = c.year * 12 + (c.month - 1) + years * 12 + months;
  c.year = total / 12;
  c.month = static_cast<int>(total % 12) + 1;
  if (c.month < 1) {
    c.month += 12;
    --c.year;
  }
  c.day = std::min(c.day, month_days(c.year, c.month));
  extra += get({"weeks"}) * 604800 + get({"days"}) * 86400 + get({"hours"}) * 3600 + get({"minutes"}) * 60 +
           get({"seconds"});
  return to_epoch(c) + extra - date.zone;
}

}  // namespace systole::cib::rules
