// iso8601: dates, durations and periods, read as rules read them.
#include "base/local_time.h"
#include "base/text.h"
#include "cib/rules/calendar.h"
#include "cli/tool/output.h"
#include "cli/tools.h"

namespace systole::cli {
namespace {

using cib::rules::CalendarDuration;
using cib::rules::Date;

using T = Option::Takes;

Manual iso8601_manual() {
  return {
      "dates, durations and intervals as rules understand them",
      "(-n | -d DATE | -p PERIOD) [-D DURATION] [options]",
      {{"Commands",
        {{"now", 'n', T::kNothing, "", "The current time"},
         {"date", 'd', T::kValue, "DATE",
          "For example \"2020-01-01 00:30:00 +08:00\", 2020-040 or 2020-W10-3"},
         {"duration", 'D', T::kValue, "DURATION", "For example P1M or PT30S; with a date, when it ends"},
         {"period", 'p', T::kValue, "PERIOD", "For example 2020-01-01/2020-02-01 or 2020-01-01/P1M"},
         {"expected", 'E', T::kValue, "DATE", "Exit 1 if the date, or the end of the duration, is another"}}},
       {"Form of dates",
        {{"seconds", 's', T::kNothing, "", "Seconds since the year 1"},
         {"epoch", 'S', T::kNothing, "", "Seconds since 1970"},
         {"local", 'L', T::kNothing, "", "In its own time zone instead of UTC"},
         {"ordinal", 'O', T::kNothing, "", "Year and day"},
         {"week", 'W', T::kNothing, "", "Year, week and weekday"}}},
       output_options()},
      "  iso8601 -d 2020-01-01 -D P1M\n",
      kExits,
      false};
}

std::string date_text(const Date& date, const Parsed& parsed) {
  constexpr std::int64_t kSecondsUntil1970 = 62'135'596'800;
  if (parsed.has("seconds")) return std::to_string(date.seconds + kSecondsUntil1970);
  if (parsed.has("epoch")) return std::to_string(date.seconds);
  const std::int64_t zone = parsed.has("local") ? date.zone : 0;
  const cib::rules::Civil c = cib::rules::civil_from(date.seconds + zone);
  const std::string day = parsed.has("week") ? fmt::format("{:04}-W{:02}-{}", c.weekyear, c.week, c.weekday)
                          : parsed.has("ordinal") ? fmt::format("{:04}-{:03}", c.year, c.yearday)
                                                  : fmt::format("{:04}-{:02}-{:02}", c.year, c.month, c.day);
  const std::int64_t minutes = std::abs(zone) / 60;
  return fmt::format(
      "{} {:02}:{:02}:{:02}{}", day, c.hour, c.minute, c.second,
      zone == 0 ? "Z" : fmt::format(" {}{:02}:{:02}", zone < 0 ? '-' : '+', minutes / 60, minutes % 60));
}

// "1 year 2 days", without what is 0.
std::string counts_text(std::initializer_list<std::pair<std::int64_t, const char*>> counts) {
  std::vector<std::string> words;
  for (const auto& [count, unit] : counts)
    if (count != 0) words.push_back(fmt::format("{} {}{}", count, unit, count == 1 ? "" : "s"));
  return fmt::format("{}", fmt::join(words, " "));
}

std::string calendar_duration_text(const CalendarDuration& duration) {
  std::map<std::string, std::int64_t> of;
  for (const auto& [unit, count] : duration) of[unit] = leading_number<std::int64_t>(count);
  const std::int64_t seconds = of["hours"] * 3600 + of["minutes"] * 60 + of["seconds"];
  std::string text = counts_text({{of["years"], "year"},
                                  {of["months"], "month"},
                                  {of["weeks"] * 7 + of["days"], "day"},
                                  {seconds, "second"}});
  if (seconds >= 60)
    text += " (" +
            counts_text({{seconds / 3600, "hour"}, {seconds / 60 % 60, "minute"}, {seconds % 60, "second"}}) +
            ")";
  return text.empty() ? "0 seconds" : text;
}

// Either end may be a duration.
std::optional<std::pair<Date, Date>> read_period(std::string_view text, Seconds zone) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  const std::string_view left = text.substr(0, slash), right = text.substr(slash + 1);
  const auto first = cib::rules::read_date(left, zone), last = cib::rules::read_date(right, zone);
  if (first && last) return std::pair(*first, *last);
  auto length = cib::rules::read_duration(first ? right : left);
  if (!length || (!first && !last)) return std::nullopt;
  if (first) return std::pair(*first, Date{add_duration(*first, *length), first->zone});
  for (auto& [unit, count] : *length) count.insert(0, "-");
  return std::pair(Date{add_duration(*last, *length), last->zone}, *last);
}

int not_understood(const Answer& answer, const std::string& text) {
  constexpr int kInvalidParameter = 2;
  return answer.fail(kInvalidParameter,
                     fmt::format("\"{}\" cannot be understood: see iso8601 --help for examples", text));
}

void print_item(Answer& answer, const char* element, const char* title, const std::string& text) {
  set_text(add(answer.root(), element), text);
  answer.text(fmt::format("{}: {}\n", title, text));
}

}  // namespace

int run_iso8601(Context& context) {
  Parsed parsed;
  if (const auto done = begin(context, iso8601_manual(), parsed)) return *done;
  Answer answer(context, parsed);
  if (parsed.last_of({"now", "date", "duration", "period"}).empty())
    return answer.usage("needs one of --now, --date, --duration and --period");
  const Seconds zone = local_time(context.now()).utc_offset;
  std::optional<Date> date;
  if (parsed.has("now") || parsed.has("date")) {
    date = parsed.has("now") ? Date{epoch_seconds(context.now()), zone.count()}
                             : cib::rules::read_date(parsed.value("date"), zone);
    if (!date || !date->exists) return not_understood(answer, parsed.value("date"));
    print_item(answer, "date", parsed.has("now") ? "Current date/time" : "Date", date_text(*date, parsed));
  }
  if (parsed.has("duration")) {
    const auto duration = cib::rules::read_duration(parsed.value("duration"));
    if (!duration) return not_understood(answer, parsed.value("duration"));
    print_item(answer, "duration", "Duration", calendar_duration_text(*duration));
    if (date) {
      date->seconds = add_duration(*date, *duration);
      print_item(answer, "duration_ends", "Duration ends at", date_text(*date, parsed));
    }
  }
  if (parsed.has("period")) {
    const auto period = read_period(parsed.value("period"), zone);
    if (!period || !period->first.exists || !period->second.exists)
      return not_understood(answer, parsed.value("period"));
    const std::string start = date_text(period->first, parsed), end = date_text(period->second, parsed);
    const pugi::xml_node element = add(answer.root(), "period");
    set_text(add(element, "start"), start);
    set_text(add(element, "end"), end);
    answer.text(fmt::format("Period: {} to {}\n", start, end));
  }
  if (!parsed.has("expected")) return answer.finish();
  if (!date) return answer.usage("--expected needs --now or --date");
  const auto expected = cib::rules::read_date(parsed.value("expected"), zone);
  return answer.finish(expected && expected->seconds == date->seconds ? 0 : 1);
}

}  // namespace systole::cli
