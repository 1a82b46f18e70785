#include "cli/crm/commands/explain_time.h"

#include <algorithm>
#include <optional>

#include "base/text.h"
#include "cib/document/values.h"
#include "cli/crm/commands/date_words.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

using Day = std::chrono::sys_days;

class TimeText {
 public:
  explicit TimeText(std::string_view text) : rest_(text) {}

  bool done() const { return rest_.empty(); }
  bool take(std::string_view word) {
    if (!rest_.starts_with(word)) return false;
    rest_.remove_prefix(word.size());
    return true;
  }

  std::optional<Day> day(Day today) {
    if (take("today")) return today;
    if (take("yesterday")) return today - std::chrono::days(1);
    const auto year = number(4, 2200), month = take("-") ? number(2, 12) : std::nullopt;
    const auto of_month = take("-") ? number(2, 31) : std::nullopt;
    if (!year || !month || !of_month || *year < 1970) return {};
    const auto date = std::chrono::year(*year) / *month / *of_month;
    return date.ok() ? std::optional(Day(date)) : std::nullopt;
  }

  // Since midnight; a minute without seconds ends at 59.
  std::optional<Seconds> time_of_day(TimeEdge edge) {
    const auto hours = number(2, 23), minutes = take(":") ? number(2, 59) : std::nullopt;
    const auto seconds = take(":") ? number(2, 59) : edge == TimeEdge::kEnd ? 59 : 0;
    if (!hours || !minutes || !seconds) return {};
    if (take(".")) rest_.remove_prefix(std::min(rest_.find_first_not_of("0123456789"), rest_.size()));
    return Seconds(*hours * 3600 + *minutes * 60 + *seconds);
  }

  std::optional<Seconds> utc_offset() {
    take(" ");
    if (take("Z") || take("UTC")) return Seconds(0);
    const int sign = take("+") ? 1 : take("-") ? -1 : 0;
    const auto hours = number(2, 14);
    take(":");
    const auto minutes = done() ? 0 : number(2, 59);
    if (sign == 0 || !hours || !minutes) return {};
    return Seconds(sign * (*hours * 3600 + *minutes * 60));
  }

 private:
  std::optional<int> number(std::size_t digits, int most) {
    std::string_view field = rest_.substr(0, digits);
    const auto value = take_number<int>(field);
    if (!value || *value < 0 || *value > most) return {};
    rest_.remove_prefix(static_cast<std::size_t>(field.data() - rest_.data()));
    return value;
  }

  std::string_view rest_;
};

std::optional<WallTime> unix_time(std::string_view text) {
  constexpr std::size_t kShortestBare = 9;
  if (!text.starts_with('@') && text.size() < kShortestBare) return {};
  if (text.starts_with('@')) text.remove_prefix(1);
  const auto seconds = number_from<std::uint32_t>(text);
  if (!seconds) return {};
  return WallTime(Seconds(*seconds));
}

std::optional<WallTime> calendar_time(std::string_view text, WallTime now, LocalTime (*zone)(WallTime),
                                      TimeEdge edge) {
  const Day today = std::chrono::floor<std::chrono::days>(now + zone(now).utc_offset);
  const bool has_day = text.find(':') > 2;
  TimeText reader(text);
  const auto day = has_day ? reader.day(today) : today;
  if (!day || (has_day && !reader.done() && !reader.take(" ") && !reader.take("T"))) return {};
  const auto time = reader.done() ? Seconds(edge == TimeEdge::kEnd ? 86399 : 0) : reader.time_of_day(edge);
  const bool local = reader.done();
  const auto offset = local ? std::nullopt : reader.utc_offset();
  if (!time || !(local || offset) || !reader.done()) return {};
  // The offset is that of the moment meant, which summer time may have changed since.
  const auto on = [&](Day date) {
    const WallTime shown = date + *time;
    return shown - (offset ? *offset : zone(shown - zone(shown).utc_offset).utc_offset);
  };
  return has_day || on(*day) < now + Seconds(60) ? on(*day) : on(*day - std::chrono::days(1));
}

// Without a year it is the latest such day, up to today.
std::optional<WallTime> named_month_time(std::string_view text, WallTime now, LocalTime (*zone)(WallTime),
                                         TimeEdge edge) {
  const auto date = read_date_words(text);
  if (!date) return {};
  const std::chrono::year_month_day today(std::chrono::floor<std::chrono::days>(now + zone(now).utc_offset));
  const bool is_ahead =
      std::chrono::month(date->month) / std::chrono::day(date->day) > today.month() / today.day();
  const auto year =
      date->year.value_or(static_cast<unsigned>(static_cast<int>(today.year()) - (is_ahead ? 1 : 0)));
  return calendar_time(fmt::format("{}-{:02}-{:02}{}{}", year, date->month, date->day,
                                   date->time.empty() ? "" : " ", date->time),
                       now, zone, edge);
}

// "2h", or in words: "2 hours".
std::optional<Milliseconds> read_age(std::string_view text) {
  static constexpr std::pair<std::string_view, std::int64_t> kUnits[] = {
      {"second", 1}, {"minute", 60}, {"hour", 3600}, {"day", 86400}, {"week", 7 * 86400}};
  const auto words = split<std::string_view>(text, " ");
  const auto count = words.size() == 2 ? number_from<std::uint32_t>(words[0]) : std::nullopt;
  for (const auto& [unit, seconds] : kUnits)
    if (count && (words[1] == unit || words[1] == std::string(unit) + 's')) return Seconds(*count * seconds);
  return cib::parse_duration(text);
}

}  // namespace

std::string zoned_text(LocalTime time) {
  std::string text = cli::iso_text(epoch_seconds(time) + time.utc_offset.count());
  const std::int64_t minutes = time.utc_offset.count() / 60;
  if (minutes == 0) return text;
  text.pop_back();  // The Z.
  return fmt::format("{}{}{:02}:{:02}", text, minutes < 0 ? '-' : '+', std::abs(minutes) / 60,
                     std::abs(minutes) % 60);
}

Result<WallTime> parse_past_time(std::string_view text, WallTime now, LocalTime (*zone)(WallTime),
                                 TimeEdge edge) {
  if (text == "now") return now;
  if (text.ends_with(" ago")) {
    const auto age = read_age(text.substr(0, text.size() - 4));
    if (age && age->count() < to_ms(now.time_since_epoch())) return now - *age;
  }
  auto second = unix_time(text);
  if (!second) second = calendar_time(text, now, zone, edge);
  if (!second) second = named_month_time(text, now, zone, edge);
  if (second) return *second + Milliseconds(edge == TimeEdge::kEnd ? 999 : 0);
  return fail(Errc::kInvalidArgument,
              "\"{}\" is not a time. Examples: 02:14, \"yesterday 23:10\", \"2026-03-01 02:14:30\", "
              "\"Mar 1 02:14:30\", \"2h ago\"",
              text);
}

std::string usual_time(std::string time) {
  if (time.starts_with('-')) return time.substr(1) + " ago";
  if (time == "today") return "00:00";
  if (time == "yesterday") return "yesterday 00:00";
  if (time.find('/') == 4) std::ranges::replace(time, '/', '-');
  const std::string day = time.substr(0, time.find_first_of(" T"));
  if (const auto parts = split(day, "-"); parts.size() == 3)
    return fmt::format("{}-{:0>2}-{:0>2}{}", parts[0], parts[1], parts[2], time.substr(day.size()));
  const auto digits = time.find_first_not_of("0123456789");
  const std::string suffix = digits == std::string::npos ? "" : lower_case(time.substr(digits));
  if (digits == 0 || digits > 2 || (suffix != "am" && suffix != "pm")) return time;
  return fmt::format("{:02}:00", leading_number<int>(time) % 12 + (suffix == "pm" ? 12 : 0));
}

Result<std::optional<WallTime>> take_time_option(Words& words, WallTime now) {
  const auto option = std::ranges::find_if(
      words, [](const std::string& word) { return word == "--at" || word.starts_with("--at="); });
  if (option == words.end()) return std::optional<WallTime>();
  auto end = option + 1;
  std::string text = *option == "--at" ? "" : option->substr(5);
  if (*option == "--at" && end != words.end()) text = *end++;
  std::string longer = text;  // The most words that are a time: "Dec" alone is none.
  for (auto word = end; word != words.end(); ++word) {
    longer += " " + *word;
    if (!parse_past_time(longer, now)) continue;
    text = longer;
    end = word + 1;
  }
  words.erase(option, end);
  const auto at = parse_past_time(text, now);
  if (!at) return fail(at.error().code, "--at: {}", at.error().message);
  return std::optional(*at);
}

}  // namespace systole::crm
