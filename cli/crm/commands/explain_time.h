// The TIME of `crm explain --at` and `crm availability --since`. Pure but for the time zone.
#pragma once

#include <string_view>

#include <optional>
#include "admin/language/words.h"
#include "base/local_time.h"
#include "base/result.h"

namespace systole::crm {

enum class TimeEdge : unsigned char { kEnd, kBegin };

// "02:14[:30]" (the latest such time), "yesterday 23:10", "2026-03-01 02:14[:30][Z|+01:00]", "2026-03-01",
// the forms of date_words.h, "20min ago", "now", or Unix seconds with or without "@". The result is the end
// of the last unit that is given, so that "02:14" includes what happened at 02:14:30; or its beginning.
// Error: kInvalidArgument.
Result<WallTime> parse_past_time(std::string_view text, WallTime now,
                                 LocalTime (*zone)(WallTime) = local_time, TimeEdge edge = TimeEdge::kEnd);

// crmsh's "2pm" and "2007/9/5 12:30", and journalctl's "-2h" and "today", in the forms of parse_past_time().
std::string usual_time(std::string time);

// Takes "--at TIME" out of `words`; the time may be several words. Nothing if it is not there.
Result<std::optional<WallTime>> take_time_option(Words& words, WallTime now);

// "2026-03-01 02:14:30+01:00", or with Z for UTC. parse_past_time() reads it.
std::string zoned_text(LocalTime time);

}  // namespace systole::crm
