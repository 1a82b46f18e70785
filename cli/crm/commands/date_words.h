// Times with the month's name, as logs and date(1) print them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace systole::crm {

struct DateWords {
  std::optional<unsigned> year;
  unsigned month = 0, day = 0;
  std::string time;  // "07:28:49" on the 24-hour clock, and " UTC" or " +0100" unless it is local. Unchecked.
};

// "Dec 26 07:28:49.123", "Sat Dec 26 07:28:49 AM UTC 2026", "Sat, 26 Dec 2026 07:28:49 +0100". Names are
// English. The name of a time zone must be UTC, GMT or one of this host's.
std::optional<DateWords> read_date_words(std::string_view text);

}  // namespace systole::crm
