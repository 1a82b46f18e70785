#include "cib/document/options.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "cib/document/host_map.h"
#include "cib/document/nearest.h"
#include "cib/document/values.h"

namespace systole::cib {
namespace {

bool is_integer_value(std::string_view text) {
  return all_digits(text.starts_with('-') || text.starts_with('+') ? text.substr(1) : text);
}

bool is_score_value(std::string_view text) {
  for (const std::string_view word : {"INFINITY", "+INFINITY", "-INFINITY", "infinity", "-infinity"})
    if (text == word) return true;
  for (const std::string_view colour : {"red", "yellow", "green"})
    if (equal_ignoring_case(text, colour)) return true;
  // A fraction is dropped: older tools wrote "1.0".
  const std::size_t dot = text.find('.');
  return is_integer_value(text.substr(0, dot)) && (dot == text.npos || all_digits(text.substr(dot + 1)));
}

bool is_delays_value(std::string_view text) {
  if (parse_duration(text)) return true;
  const auto entries = split<std::string_view>(text, "; \t\n");
  return std::all_of(entries.begin(), entries.end(), [](std::string_view entry) {
    const std::size_t colon = entry.find(':');
    return colon != entry.npos && parse_duration(entry.substr(colon + 1));
  });
}

bool has_option_type(std::string_view value, OptionType type) {
  switch (type) {
    case OptionType::kText:
      return true;
    case OptionType::kBoolean:
      return parse_boolean(value).has_value();
    case OptionType::kInteger:
      return is_integer_value(value);
    case OptionType::kCount:
      return all_digits(value);
    case OptionType::kScore:
      return is_score_value(value);
    case OptionType::kDuration:
      return parse_duration(value).has_value();
    case OptionType::kTimeout:
      return parse_duration(value).value_or(Milliseconds::zero()) > Milliseconds::zero();
    case OptionType::kHostMap:
      return parse_host_map(value).bad_entry.empty();
    case OptionType::kDelays:
      return is_delays_value(value);
    case OptionType::kChoice:
    case OptionType::kChoiceAnyCase:
      break;
  }
  return false;
}

bool is_unset_value(std::string_view value) { return value.empty() || value == "#default"; }

}  // namespace

std::vector<std::string_view> Option::word_list() const { return split<std::string_view>(words, " "); }

bool Option::accepts(std::string_view value) const {
  if (is_unset_value(value) || has_option_type(value, type)) return true;
  const auto list = word_list();
  return std::any_of(list.begin(), list.end(), [&](std::string_view word) {
    return type == OptionType::kChoiceAnyCase ? equal_ignoring_case(word, value) : word == value;
  });
}

std::string Option::expected() const {
  switch (type) {
    case OptionType::kText:
      return "any text";
    case OptionType::kBoolean:
      return "true or false";
    case OptionType::kInteger:
      return "an integer";
    case OptionType::kCount:
      return "an integer, 0 or more";
    case OptionType::kScore:
      return "an integer, INFINITY or -INFINITY";
    case OptionType::kDuration:
      return "a duration such as 30s or 2min";
    case OptionType::kTimeout:
      return words.empty()
                 ? "a duration above 0, such as 30s or 2min"
                 : fmt::format("{}, or a duration above 0, such as 30s", fmt::join(word_list(), ", "));
    case OptionType::kHostMap:
      return "NODE:PORT pairs such as n1:1;n2:2";
    case OptionType::kDelays:
      return "a duration, or NODE:DURATION pairs such as n1:0s;n2:5s";
    case OptionType::kChoice:
    case OptionType::kChoiceAnyCase:
      break;
  }
  return fmt::format("one of {}", fmt::join(word_list(), ", "));
}

bool Option::ignores(std::string_view value) const {
  if (support != OptionSupport::kNotImplemented || is_unset_value(value)) return false;
  if (harmless_value.empty()) return true;
  if (type == OptionType::kBoolean) return parse_boolean(value) != parse_boolean(harmless_value);
  if (type == OptionType::kDuration) return parse_duration(value) != parse_duration(harmless_value);
  return value != harmless_value;
}

const Option* find_option(OptionScope scope, std::string_view name) {
  if (name.empty()) return nullptr;
  for (const Option& option : options_of(scope))
    if (name == option.name || name == option.newer_name || name == option.older_name) return &option;
  return nullptr;
}

std::string_view scope_noun(OptionScope scope) {
  switch (scope) {
    case OptionScope::kCluster:
      return "cluster property";
    case OptionScope::kResource:
      return "meta attribute";
    case OptionScope::kOperation:
      return "operation attribute";
    case OptionScope::kFencing:
      return "fencing parameter";
    case OptionScope::kAlert:
      return "alert meta attribute";
    case OptionScope::kNode:
      break;
  }
  return "node attribute";
}

std::string nearest_option(OptionScope scope, std::string_view name) {
  std::vector<std::string> known;
  std::vector<std::string_view> longer;  // "maintenance-mode" for "maintenance"
  const std::string first_words = std::string(name) + '-', last_words = '-' + std::string(name);
  for (const Option& option : options_of(scope)) {
    for (const std::string_view each : {option.name, option.newer_name, option.older_name})
      if (!each.empty()) known.emplace_back(each);
    if (option.support != OptionSupport::kImplemented) continue;
    if (option.name.starts_with(first_words) || option.name.ends_with(last_words))
      longer.push_back(option.name);
  }
  if (const Option* option = find_option(scope, nearest_name(name, known))) return std::string(option->name);
  // Short words such as "type" or "node" are likely to be the user's own.
  constexpr std::size_t kShortestPart = 7;
  return longer.size() == 1 && name.size() >= kShortestPart ? std::string(longer.front()) : std::string();
}

}  // namespace systole::cib
