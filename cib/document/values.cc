#include "cib/document/values.h"

#include <algorithm>
#include <cstdint>
#include "base/text.h"

namespace systole::cib {
namespace {

constexpr std::int64_t kSecondMs = 1000, kMinuteMs = 60 * kSecondMs, kHourMs = 60 * kMinuteMs;
constexpr std::int64_t kDayMs = 24 * kHourMs;
constexpr std::int64_t kLongestMs = 4'000'000'000'000'000'000;  // The sum of two still fits.
constexpr std::int64_t kLargestCount = 1'000'000'000'000;

// What was read so far.
struct ScannedDuration {
  std::int64_t ms = 0;
  bool regular = true;  // Not negative, not shortened, not empty.

  void add(std::int64_t count, std::int64_t unit_ms) {
    const std::int64_t most = std::min(kLargestCount, kLongestMs / unit_ms);
    const std::int64_t sum = ms + std::clamp(count, -most, most) * unit_ms;
    ms = std::clamp(sum, -kLongestMs, kLongestMs);
    regular = regular && count >= 0 && count <= most && ms == sum;
  }

  // Timers count nanoseconds in 64 bits, so a wait of 293 years would wrap around and end at once.
  Milliseconds for_timers() const {
    constexpr Milliseconds kLongestWait = Seconds(INT32_MAX);  // 68 years
    return std::clamp(Milliseconds(ms), -kLongestWait, kLongestWait);
  }
};

std::string_view without_blanks(std::string_view text) {
  const auto blank = [](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); };
  while (!text.empty() && blank(text.front())) text.remove_prefix(1);
  while (!text.empty() && blank(text.back())) text.remove_suffix(1);
  return text;
}

// Removes the number that `text` begins with.
std::optional<std::int64_t> take_count(std::string_view& text, ScannedDuration& duration) {
  const std::size_t size = text.size();
  const auto count = take_number<std::int64_t>(text);
  if (count || text.size() == size) return count;
  duration.regular = false;  // It is too large.
  return INT32_MAX;
}

std::optional<ScannedDuration> scan_with_unit(std::string_view text, Milliseconds bare_unit) {
  static constexpr std::pair<std::string_view, std::int64_t> kUnits[] = {
      {"s", kSecondMs},   {"sec", kSecondMs}, {"ms", 1},       {"msec", 1},  {"m", kMinuteMs},
      {"min", kMinuteMs}, {"h", kHourMs},     {"hr", kHourMs}, {"d", kDayMs}};
  ScannedDuration duration;
  const auto count = take_count(text, duration);
  if (!count) return std::nullopt;
  const std::string_view unit = without_blanks(text);
  if (unit.empty()) {
    duration.add(*count, std::max<std::int64_t>(bare_unit.count(), 1));
    return duration;
  }
  for (const auto& [name, unit_ms] : kUnits) {
    if (!equal_ignoring_case(unit, name)) continue;
    duration.add(*count, unit_ms);
    return duration;
  }
  if (!equal_ignoring_case(unit, "us") && !equal_ignoring_case(unit, "usec")) return std::nullopt;
  duration.add(*count, 1);
  duration.ms /= 1000;
  return duration;
}

// 0: the letter is no designator.
std::int64_t designator_ms(char letter, bool after_t) {
  switch (ascii_lower(letter)) {
    case 'y':
      return 365 * kDayMs;
    case 'm':
      return after_t ? kMinuteMs : 30 * kDayMs;
    case 'w':
      return 7 * kDayMs;
    case 'd':
      return kDayMs;
    case 'h':
      return kHourMs;
    case 's':
      return kSecondMs;
    default:
      return 0;
  }
}

// `text` is what follows the P. Hours and seconds need no T: "P30S" is common in CIBs.
std::optional<ScannedDuration> scan_iso8601(std::string_view text) {
  ScannedDuration duration;
  bool after_t = false, any = false;
  while (!text.empty()) {
    if (ascii_lower(text.front()) == 't') {
      after_t = true;
      text.remove_prefix(1);
      continue;
    }
    const auto count = take_count(text, duration);
    const std::int64_t unit_ms = count && !text.empty() ? designator_ms(text.front(), after_t) : 0;
    if (unit_ms == 0) return std::nullopt;
    duration.add(*count, unit_ms);
    any = true;
    text.remove_prefix(1);
  }
  duration.regular = duration.regular && any;
  return duration;
}

std::optional<ScannedDuration> scan_duration(std::string_view text, Milliseconds bare_unit) {
  text = without_blanks(text);
  if (text.empty() || ascii_lower(text.front()) != 'p') return scan_with_unit(text, bare_unit);
  if (const auto duration = scan_iso8601(text.substr(1))) return duration;
  // Not ISO 8601, but fencing devices have been configured so: "PT5min", "PT100ms".
  const bool mixed = equal_ignoring_case(text.substr(0, 2), "pt") && ascii_lower(text.back()) >= 'a';
  return mixed ? scan_with_unit(text.substr(2), bare_unit) : std::nullopt;
}

}  // namespace

std::optional<bool> parse_boolean(std::string_view text) {
  static constexpr std::pair<std::string_view, bool> kWords[] = {
      {"true", true}, {"false", false}, {"1", true},    {"0", false}, {"yes", true},
      {"no", false},  {"on", true},     {"off", false}, {"y", true},  {"n", false}};
  if (text.empty()) return std::nullopt;  // The scheduler's most frequent question.
  for (const auto& [word, value] : kWords)
    if (equal_ignoring_case(text, word)) return value;
  return std::nullopt;
}

std::optional<Milliseconds> parse_duration(std::string_view text, Milliseconds bare_unit) {
  const auto duration = scan_duration(text, bare_unit);
  if (!duration || !duration->regular) return std::nullopt;
  return duration->for_timers();
}

std::optional<Milliseconds> parse_stored_duration(std::string_view text) {
  const auto duration = scan_duration(text, Seconds(1));
  if (!duration) return std::nullopt;
  return duration->for_timers();
}

std::optional<std::int64_t> parse_int(std::string_view text) {
  const auto space = [](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); };
  while (!text.empty() && space(text.front())) text.remove_prefix(1);
  if (!text.empty() && text.front() == '+') text.remove_prefix(1);
  std::string_view rest = text;
  const auto value = take_number<std::int64_t>(rest);
  if (value || rest.size() == text.size()) return value;
  return text.front() == '-' ? INT64_MIN : INT64_MAX;
}

int parse_score(std::string_view text, int fallback) {
  if (text.empty()) return fallback;
  if (const auto value = parse_int(text))
    return static_cast<int>(std::clamp<std::int64_t>(*value, -kInfiniteScore, kInfiniteScore));
  if (text == "-INFINITY" || text == "-infinity" || equal_ignoring_case(text, "red")) return -kInfiniteScore;
  if (text == "INFINITY" || text == "+INFINITY" || text == "infinity") return kInfiniteScore;
  if (equal_ignoring_case(text, "green") || equal_ignoring_case(text, "yellow")) return 0;
  return fallback;
}

std::int64_t parse_interval_ms(std::string_view text, std::int64_t fallback) {
  return parse_stored_duration(text).value_or(Milliseconds(fallback)).count();
}

std::int64_t parse_operation_interval_ms(std::string_view text, std::int64_t fallback) {
  return std::min<std::int64_t>(parse_interval_ms(text, fallback), UINT32_MAX);
}

}  // namespace systole::cib
