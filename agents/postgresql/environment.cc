#include "agents/postgresql/environment.h"

#include <algorithm>
#include <sstream>

#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

// Takes a value from the beginning of the line. Between quotes, '' is a quote, and a backslash protects the
// next character.
std::optional<std::string> take_value(std::string_view& line) {
  std::string value;
  if (!line.starts_with('\'')) {
    value = line.substr(0, line.find_first_of(" \t#'\"=\\"));
    line.remove_prefix(value.size());
    return value.empty() ? std::nullopt : std::optional(value);
  }
  for (std::size_t i = 1; i < line.size(); ++i) {
    if (i + 1 < line.size() && (line[i] == '\\' || line.substr(i, 2) == "''")) {
      ++i;
    } else if (line[i] == '\'') {
      line.remove_prefix(i + 1);
      return value;
    }
    value += line[i];
  }
  return std::nullopt;
}

bool is_blank_or_comment(std::string_view text) { return trimmed(text.substr(0, text.find('#'))).empty(); }

// NAME = VALUE, in which the equals sign may be left out.
std::optional<std::pair<std::string, std::string>> assignment_in(std::string_view line) {
  const std::string name(line.substr(0, line.find_first_of(" \t='\"#")));
  line = trimmed(line.substr(name.size()));
  if (line.starts_with('=')) line = trimmed(line.substr(1));
  const auto value = take_value(line);
  if (name.empty() || !value || !is_blank_or_comment(line)) return std::nullopt;
  return std::pair(name, *value);
}

Result<void> read_variables(const Path& file, unsigned depth, Variables& variables) {
  constexpr unsigned kMostInclusions = 10;
  if (depth > kMostInclusions) return fail(Errc::kInvalidConfig, "{} includes itself", file.string());
  const auto text = read_text(file);
  if (!text) return fail(Errc::kInvalidConfig, "the database's owner cannot read {}", file.string());
  std::istringstream lines(*text);
  unsigned number = 1;
  for (std::string line; std::getline(lines, line); ++number) {
    if (is_blank_or_comment(line)) continue;
    const auto assignment = assignment_in(trimmed(line));
    if (!assignment)
      return fail(Errc::kInvalidConfig, "line {} of {} is not NAME = 'VALUE'", number, file.string());
    const auto& [name, value] = *assignment;
    const Path path = file.parent_path() / value;
    std::vector<Path> included;
    if (name == "include_dir") {
      for (const std::string& each : names_in(path))
        if (each.ends_with(".conf") && !each.starts_with('.')) included.push_back(path / each);
      std::ranges::sort(included);
    } else if (name != "include" && name != "include_if_exists") {
      variables[name] = value;
    } else if (name == "include" || is_there(path)) {
      included.push_back(path);
    }
    for (const Path& each : included)
      if (auto read = read_variables(each, depth + 1, variables); !read) return read;
  }
  return {};
}

}  // namespace

Path environment_file(const Layout& layout) {
  return layout.config.string().starts_with("/etc/postgresql/") ? layout.config.parent_path() / "environment"
                                                                : Path();
}

Result<Variables> read_environment(const Layout& layout, Variables given) {
  Variables stored;
  if (const Path file = environment_file(layout); is_there(file))
    if (const auto read = read_variables(file, 0, stored); !read) return fail(read.error());
  given.merge(stored);
  return given;
}

}  // namespace systole::agents::postgresql
