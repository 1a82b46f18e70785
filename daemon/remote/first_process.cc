#include "daemon/remote/first_process.h"

#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <optional>

#include "base/os/asio_runtime.h"
#include "base/text.h"

namespace systole::daemon {
namespace {

bool is_variable_name(std::string_view name) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  return !name.empty() && !is_digit(name.front()) && std::ranges::all_of(name, [&](char c) {
    return c == '_' || is_digit(c) || (ascii_lower(c) >= 'a' && ascii_lower(c) <= 'z');
  });
}

bool is_only_comment(std::string_view text) { return trimmed(text).empty() || trimmed(text).front() == '#'; }

// `text` is what follows the equals sign.
std::optional<std::string_view> assigned_value(std::string_view text) {
  const bool quoted = text.starts_with('"') || text.starts_with('\'');
  std::size_t end = std::min(text.find_first_of(" \t"), text.size());
  if (quoted) {
    end = 1;
    while (end < text.size() && text[end] != text.front()) end += text[end] == '\\' ? 2U : 1U;
    if (end >= text.size()) return std::nullopt;
  }
  if (!is_only_comment(text.substr(quoted ? end + 1 : end))) return std::nullopt;
  return quoted ? text.substr(1, end - 1) : text.substr(0, end);
}

}  // namespace

Assignments parse_assignments(std::string_view text) {
  Assignments found;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = trimmed(take_until(text, '\n'));
    if (is_only_comment(line)) continue;
    const std::string_view name = line.substr(0, line.find('='));
    const auto value =
        is_variable_name(name) && name != line ? assigned_value(line.substr(name.size() + 1)) : std::nullopt;
    if (value)
      found.variables.emplace_back(name, *value);
    else
      found.bad_lines.push_back(number);
  }
  return found;
}

std::vector<std::string> load_container_variables() {
  const auto content = posix_files()->read(kContainerVariables);
  if (!content && content.error().code == Errc::kNotFound) return {};
  if (!content)
    return {fmt::format("Agents get no variables from {}: {}", kContainerVariables, content.error().message)};
  const Assignments found = parse_assignments(as_text(*content));
  for (const auto& [name, value] : found.variables) ::setenv(name.c_str(), value.c_str(), 0);
  if (found.bad_lines.empty()) return {};
  return {fmt::format("Ignoring line {} of {}: write NAME=VALUE, with quotes around a value that has spaces",
                      fmt::join(found.bad_lines, ", "), kContainerVariables)};
}

void reap_orphans() {
  struct sigaction action{};
  action.sa_handler = SIG_DFL;
  action.sa_flags = SA_NOCLDWAIT;
  ::sigaction(SIGCHLD, &action, nullptr);
  // A script that was the first process before this program may have left some.
  while (::waitpid(-1, nullptr, WNOHANG) > 0) {
  }
}

}  // namespace systole::daemon
