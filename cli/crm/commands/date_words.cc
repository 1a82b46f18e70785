#include "cli/crm/commands/date_words.h"

#include <array>
#include <ctime>
#include <sstream>

#include "admin/language/words.h"
#include "base/text.h"

namespace systole::crm {
namespace {

constexpr std::array<std::string_view, 12> kMonthNames = {"jan", "feb", "mar", "apr", "may", "jun",
                                                          "jul", "aug", "sep", "oct", "nov", "dec"};
constexpr std::array<std::string_view, 7> kWeekdayNames = {"mon", "tue", "wed", "thu", "fri", "sat", "sun"};

// From 1; 0: it is none of them.
template <std::size_t N>
unsigned place_among(const std::array<std::string_view, N>& names, std::string_view word) {
  for (unsigned i = 0; i < N; ++i)
    if (equal_ignoring_case(names.at(i), word)) return i + 1;
  return 0;
}

bool is_own_zone(std::string_view word) {
  ::tzset();
  return word == ::tzname[0] || word == ::tzname[1];
}

class DateWordReader {
 public:
  // False: the word is not part of a date, or repeats one.
  bool take(const std::string& word) {
    const auto number = number_from<unsigned>(word);
    if (date_.month == 0 && place_among(kMonthNames, word) != 0) {
      date_.month = place_among(kMonthNames, word);
    } else if (number && word.size() == 4 && !date_.year) {
      date_.year = number;
    } else if (number && word.size() <= 2 && date_.day == 0) {
      date_.day = *number;
    } else if (!date_.time.empty()) {
      return take_after_time(word);
    } else if (word.find(':') != std::string::npos) {
      date_.time = word;
    } else {
      return date_.month == 0 && date_.day == 0 &&
             place_among(kWeekdayNames, word.substr(0, word.find(','))) != 0;
    }
    return true;
  }

  std::optional<DateWords> finish() {
    if (date_.month == 0 || date_.day == 0) return std::nullopt;
    date_.time += zone_.value_or("");
    return date_;
  }

 private:
  bool take_after_time(const std::string& word) {
    if (zone_) return false;
    if (equal_ignoring_case(word, "am") || equal_ignoring_case(word, "pm")) {
      const std::size_t colon = date_.time.find(':');
      const unsigned hour = number_from<unsigned>(date_.time.substr(0, colon)).value_or(0);
      date_.time.replace(0, colon, std::to_string(hour % 12 + (equal_ignoring_case(word, "pm") ? 12 : 0)));
      return hour >= 1 && hour <= 12;
    }
    if (word == "UTC" || word == "GMT")
      zone_ = " UTC";
    else if (word.starts_with('+') || word.starts_with('-'))
      zone_ = " " + word;
    else if (is_own_zone(word))
      zone_ = "";
    return zone_.has_value();
  }

  DateWords date_;
  std::optional<std::string> zone_;
};

}  // namespace

std::optional<DateWords> read_date_words(std::string_view text) {
  DateWordReader reader;
  std::istringstream words{std::string(text)};
  for (std::string word; words >> word;)
    if (!reader.take(word)) return std::nullopt;
  return reader.finish();
}

}  // namespace systole::crm
