#include "cli/crm/support/conf_options.h"

#include <algorithm>

#include "admin/language/text.h"
#include "membership/config/conf_text.h"

namespace systole::crm {
namespace {

// An option, or the end of a section: then its path is the section's, followed by ".}".
struct ConfEntry {
  std::string path;
  std::string_view line;
  std::string value;
};

std::vector<ConfEntry> conf_entries(std::string_view text) {
  std::vector<ConfEntry> entries;
  Words sections;
  while (!text.empty()) {
    const auto whole = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(whole.size() + 1, text.size()));
    const std::string statement = membership::conf_statement(whole);
    const std::string_view line = statement;
    if (line.empty()) continue;
    const auto colon = std::min(line.find(':'), line.size());
    if (line.back() == '{') {
      sections.emplace_back(trim_blanks(line.substr(0, std::min(colon, line.size() - 1))));
      continue;
    }
    sections.emplace_back(trim_blanks(line.substr(0, colon)));
    entries.push_back({join(sections, "."), whole,
                       std::string(trim_blanks(line.substr(std::min(colon + 1, line.size()))))});
    sections.pop_back();
    if (line == "}" && !sections.empty()) sections.pop_back();
  }
  return entries;
}

}  // namespace

Words conf_values(std::string_view text, std::string_view path) {
  Words values;
  const std::string normalized = membership::normalized_conf(text);
  for (const auto& entry : conf_entries(normalized))
    if (entry.path == path) values.emplace_back(entry.value);
  return values;
}

Result<std::string> with_conf_value(std::string_view stored, std::string_view path, std::string_view value) {
  const auto dot = path.rfind('.');
  if (dot == std::string_view::npos || dot + 1 == path.size() ||
      path.find_first_of(" \n:{}#") != std::string_view::npos)
    return fail(Errc::kInvalidArgument, "Invalid option path '{}'; write SECTION.OPTION, such as totem.token",
                path);
  if (value.empty() || value.find_first_of("\r\n{}") != std::string_view::npos)
    return fail(Errc::kInvalidArgument, "The value of {} must be one line without braces", path);
  const std::string end = fmt::format("{}.}}", path.substr(0, dot));
  const std::string text = membership::normalized_conf(stored);
  const auto entries = conf_entries(text);
  const auto sections = std::ranges::count(entries, end, &ConfEntry::path);
  if (sections == 0)
    return fail(Errc::kNotFound, "There is no section {}; add it with `corosync edit`", path.substr(0, dot));
  if (sections > 1 || std::ranges::count(entries, path, &ConfEntry::path) > 1)
    return fail(Errc::kInvalidArgument, "Several places fit {}; change the one you mean with `corosync edit`",
                path);
  const auto old = std::ranges::find(entries, path, &ConfEntry::path);
  const auto line = (old != entries.end() ? old : std::ranges::find(entries, end, &ConfEntry::path))->line;
  std::string fresh = fmt::format("{}{}{}: {}{}", line.substr(0, line.find_first_not_of(" \t")),
                                  old != entries.end() ? "" : "    ", path.substr(dot + 1), value,
                                  line.ends_with('\r') ? "\r" : "");
  if (old == entries.end()) fresh.append("\n").append(line);
  return std::string(text).replace(static_cast<std::size_t>(line.data() - text.data()), line.size(), fresh);
}

}  // namespace systole::crm
