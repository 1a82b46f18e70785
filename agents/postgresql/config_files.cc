#include "agents/postgresql/config_files.h"

#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

constexpr unsigned kDeepest = 10;  // PostgreSQL's own limit.

// The text between the only two quotes of a line, if there is no escape.
std::optional<Path> included_by(std::string_view line) {
  if (std::ranges::count(line, '\'') != 2 || line.find('\\') != std::string_view::npos) return std::nullopt;
  const std::size_t first = line.find('\'') + 1;
  if (line.find('#') < first) return std::nullopt;
  return line.substr(first, line.rfind('\'') - first);
}

bool collect(const Path& file, unsigned depth, NamedSettings& names) {
  if (depth > kDeepest) return false;
  const std::string text = read_text(file).value_or("");
  for (const std::string_view line : split<std::string_view>(text, "\n")) {
    const auto words = split<std::string_view>(line, " \t\r='");
    if (words.empty() || words.front().starts_with('#')) continue;
    const std::string name = lower_case(words.front());
    names[name] = file;
    if (!name.starts_with("include")) continue;
    const auto included = included_by(line);
    if (!included) return false;
    const Path path = (file.parent_path() / *included).lexically_normal();
    if (name != "include_dir" && !collect(path, depth + 1, names)) return false;
    if (name == "include_dir")
      for (const std::string& each : names_in(path))
        if (each.ends_with(".conf") && !collect(path / each, depth + 1, names)) return false;
  }
  return true;
}

}  // namespace

std::optional<NamedSettings> settings_named_in(const std::vector<Path>& files) {
  NamedSettings names;
  for (const Path& file : files)
    if (!collect(file, 0, names)) return std::nullopt;
  return names;
}

}  // namespace systole::agents::postgresql
