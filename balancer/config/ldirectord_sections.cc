#include "balancer/config/ldirectord_sections.h"

#include <algorithm>

#include "balancer/config/values.h"
#include "base/text.h"

namespace systole::balancer {
namespace {

constexpr auto kGlobalOnly =
    std::to_array<std::string_view>({"autoreload", "callback", "execute", "fork", "logfile", "maintenancedir",
                                     "supervised", "virtual", "virtual6"});
constexpr auto kAnywhere = std::to_array<std::string_view>(
    {"checkcount", "checkinterval", "checktimeout", "cleanstop", "connecttimeout", "emailalert",
     "emailalertfreq", "emailalertfrom", "emailalertstatus", "failurecount", "fallback", "fallback6",
     "fallbackcommand", "negotiatetimeout", "panicthreshold", "quiescent", "readdquiescent", "smtp"});
constexpr auto kSectionOnly = std::to_array<std::string_view>(
    {"checkcommand", "checkport",   "checktype", "comment",     "database",   "httpmethod",
     "login",        "monitorfile", "netmask",   "ops",         "passwd",     "persistent",
     "protocol",     "real",        "real6",     "receive",     "request",    "scheduler",
     "schedflags",   "secret",      "service",   "servicename", "virtualhost"});

constexpr auto kNumbers =
    std::to_array<std::string_view>({"checkcount", "checkinterval", "checktimeout", "emailalertfreq",
                                     "failurecount", "negotiatetimeout", "persistent"});
constexpr auto kOneWord = std::to_array<std::string_view>(
    {"checktype", "httpmethod", "protocol", "schedflags", "scheduler", "service", "virtual", "virtual6"});

bool is_listed(std::span<const std::string_view> names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

bool is_indented(std::string_view line) {
  const std::string_view indent = line.substr(0, line.find_first_not_of(" \t"));
  return indent.size() >= 4 || indent.find('\t') != std::string_view::npos;
}

std::string_view before_comment(std::string_view value) {
  bool in_quotes = false;
  for (std::size_t i = 0; i < value.size(); ++i) {
    if (value[i] == '"') in_quotes = !in_quotes;
    if (value[i] == '#' && !in_quotes) return trimmed(value.substr(0, i));
  }
  return value;
}

// Quotes cannot be escaped: the closing one is the first that only a comment follows, or else the last.
std::size_t closing_quote(std::string_view value) {
  for (std::size_t end = value.find('"', 1); end != std::string_view::npos; end = value.find('"', end + 1)) {
    const std::size_t next = value.find_first_not_of(" \t", end + 1);
    if (next == std::string_view::npos || value[next] == '#') return end;
  }
  if (value.rfind('"') == 0) refuse("the value does not end with a quote; add one");
  return value.rfind('"');
}

// The part of `value` that ldirectord reads.
std::string_view part_read(const std::string& name, std::string_view value) {
  constexpr std::string_view kDigits = "0123456789";
  const std::size_t digit = value.find_first_of(kDigits);
  const bool is_numeric = is_listed(kNumbers, name)
                              ? digit != std::string_view::npos && !value.starts_with('-')
                              : (name == "checktype" || name == "checkport") && digit == 0;
  if (is_numeric) return value.substr(digit, value.find_first_not_of(kDigits, digit) - digit);
  return is_listed(kOneWord, name) ? value.substr(0, value.find_first_of(" \t")) : value;
}

Directive read_directive(std::string_view statement, const std::string& place,
                         std::vector<Mistake>& mistakes) {
  if (before_comment(statement) == "supervised") return {"supervised", "yes", place};
  const std::size_t equals = statement.find('=');
  if (equals == std::string_view::npos) refuse("{} is not a directive; write NAME=VALUE", shown(statement));
  Directive directive{std::string(trimmed(statement.substr(0, equals))), "", place};
  if (directive.name == "connecttimeout") directive.name = "checktimeout";
  std::string_view value = trimmed(statement.substr(equals + 1)), surplus;
  if (value.starts_with('"') && directive.name != "emailalertfrom" && directive.name != "comment") {
    const std::size_t end = closing_quote(value);
    surplus = before_comment(trimmed(value.substr(end + 1)));
    value = value.substr(1, end - 1);
  } else {
    value = before_comment(value);
  }
  directive.value = part_read(directive.name, value);
  if (value.find('\0') != std::string::npos) refuse("the value has a NUL byte; remove it");
  // The text is not quoted here: it may be a part of a password.
  if (!surplus.empty()) {
    mistakes.push_back({place, directive.name + ": text follows the closing quote; remove it"});
  } else if (directive.value != value) {
    mistakes.push_back({place,
                        fmt::format("{}: {} is read as {}; write only that", directive.name, shown(value),
                                    shown(directive.value)),
                        directive.name});
  }
  return directive;
}

void require_scope(const std::string& name, bool in_section) {
  if (is_listed(kAnywhere, name)) return;
  if (is_listed(kGlobalOnly, name)) {
    if (in_section) refuse("{} is not valid in a virtual section; remove the indentation", name);
  } else if (is_listed(kSectionOnly, name)) {
    if (!in_section)
      refuse("{} belongs to a virtual section; indent it by a tab or four spaces below virtual=", name);
  } else {
    std::vector<std::string_view> all(kSectionOnly.begin(), kSectionOnly.end());
    all.insert(all.end(), kAnywhere.begin(), kAnywhere.end());
    all.insert(all.end(), kGlobalOnly.begin(), kGlobalOnly.end());
    const std::string advice = suggestion(name, all);
    refuse("unknown directive {}{}", shown(name), advice.empty() ? "; remove it" : advice);
  }
}

}  // namespace

Sections split_sections(const std::string& path, std::string_view text) {
  Sections sections;
  bool in_section = false;
  int number = 0;
  for (const std::string& line : lines_of(text)) {
    ++number;
    const std::string_view statement = trimmed(line);
    if (statement.empty() || statement.starts_with('#')) continue;
    const std::string place = fmt::format("{}:{}", path, number);
    const Directive directive =
        at(place, [&] { return read_directive(statement, place, sections.mistakes); });
    const bool opens = directive.name == "virtual" || directive.name == "virtual6";
    in_section = in_section && !opens && is_indented(line);
    at(place, [&] { require_scope(directive.name, in_section); });
    Section& section = in_section ? sections.virtuals.back() : sections.global;
    if (opens) {
      sections.virtuals.push_back({.head = directive});
      in_section = true;
    } else if (directive.name == "real" || directive.name == "real6" || directive.name == "execute") {
      section.repeated.push_back(directive);
    } else {
      section.settings[directive.name] = directive;
    }
  }
  return sections;
}

}  // namespace systole::balancer
