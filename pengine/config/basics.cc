#include "pengine/config/basics.h"

#include <array>
#include <cctype>
#include <charconv>

#include "base/text.h"
#include "cib/document/values.h"

namespace systole::pengine::engine {
namespace {

constexpr std::array<const char*, 5> kRoleNames{"Unknown", "Stopped", "Started", "Unpromoted", "Promoted"};
constexpr std::array<std::string_view, 10> kTaskNames{
    "start", "stop", "promote", "demote", "monitor", "migrate_to", "migrate_from", "reload", "notify", ""};

bool is_digit(char c) { return c >= '0' && c <= '9'; }

// Takes the digits from the front of the text; returns them without leading zeros.
std::string_view take_number(std::string_view& text) {
  const auto digits = static_cast<std::size_t>(std::ranges::find_if_not(text, is_digit) - text.begin());
  std::string_view number = text.substr(0, digits);
  text.remove_prefix(digits);
  number.remove_prefix(std::min(number.find_first_not_of('0'), digits));
  return number;
}

}  // namespace

const char* role_name(Role role) { return kRoleNames[static_cast<std::size_t>(role)]; }

Role role_from(std::string_view text) {
  if (text.empty()) return Role::kUnknown;
  if (equal_ignoring_case(text, "master")) return Role::kPromoted;
  if (equal_ignoring_case(text, "slave")) return Role::kUnpromoted;
  for (std::size_t i = 0; i < kRoleNames.size(); ++i)
    if (equal_ignoring_case(text, kRoleNames[i])) return static_cast<Role>(i);
  return Role::kUnknown;
}

const char* task_name(Task task) { return kTaskNames[static_cast<std::size_t>(task)].data(); }

Task task_from(std::string_view name) {
  for (std::size_t i = 0; i < kTaskNames.size(); ++i)
    if (name == kTaskNames[i]) return static_cast<Task>(i);
  return Task::kOther;
}

Task opposite(Task task) {
  switch (task) {
    case Task::kStart:
      return Task::kStop;
    case Task::kStop:
      return Task::kStart;
    case Task::kPromote:
      return Task::kDemote;
    case Task::kDemote:
      return Task::kPromote;
    default:
      return task;
  }
}

std::string op_key(std::string_view resource, std::string_view task, Milliseconds interval) {
  std::string key;
  key.reserve(resource.size() + task.size() + 12);
  key.append(resource).append("_").append(task).append("_").append(std::to_string(interval.count()));
  return key;
}

int compare_numeric(std::string_view a, std::string_view b) {
  while (!a.empty() && !b.empty()) {
    if (is_digit(a.front()) && is_digit(b.front())) {
      const std::string_view x = take_number(a), y = take_number(b);
      if (x.size() != y.size()) return x.size() < y.size() ? -1 : 1;
      if (x != y) return x < y ? -1 : 1;
      continue;
    }
    const int x = std::tolower(static_cast<unsigned char>(a.front()));
    const int y = std::tolower(static_cast<unsigned char>(b.front()));
    if (x != y) return x < y ? -1 : 1;
    a.remove_prefix(1);
    b.remove_prefix(1);
  }
  return static_cast<int>(!a.empty()) - static_cast<int>(!b.empty());
}

}  // namespace systole::pengine::engine
