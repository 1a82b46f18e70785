// Booleans and durations as they are written in a CIB and on command lines. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "base/time.h"

namespace systole::cib {

// true, yes, y, on, 1 and false, no, n, off, 0, in any case. Nothing for any other text.
std::optional<bool> parse_boolean(std::string_view text);
inline bool is_true(std::string_view text) { return parse_boolean(text).value_or(false); }
inline bool is_false(std::string_view text) { return !parse_boolean(text).value_or(true); }

// A whole number with a unit (us, usec, ms, msec, s, sec, m, min, h, hr, d; in any case), or an ISO 8601
// duration ("PT1M30S"; a month has 30 days, a year 365). A number alone counts `bare_unit`, which is at most
// one day. Nothing for any other text, and for a duration that is negative or too long to represent.
std::optional<Milliseconds> parse_duration(std::string_view text, Milliseconds bare_unit = Seconds(1));

// The same for the scheduler, which has to act on whatever a CIB holds: a negative duration keeps its sign,
// one that is too long is shortened, and an ISO 8601 duration without a number ("PT") is 0.
std::optional<Milliseconds> parse_stored_duration(std::string_view text);

inline constexpr int kInfiniteScore = 1'000'000;
int parse_score(std::string_view text, int fallback = 0);
// The number that the text begins with; out of range is the nearest one that fits.
std::optional<std::int64_t> parse_int(std::string_view text);
std::int64_t parse_interval_ms(std::string_view text, std::int64_t fallback = 0);
// The history holds an operation's interval in 32 bits, so a longer one counts as 49.7 days.
std::int64_t parse_operation_interval_ms(std::string_view text, std::int64_t fallback = 0);

}  // namespace systole::cib
