#include "membership/config/conf_tree.h"

#include <algorithm>

#include "base/check.h"
#include "base/input/encoding.h"
#include "base/text.h"
#include "membership/config/config_device.h"

namespace systole::membership {
namespace {

constexpr std::size_t kDeepestSection = 4;

// A line without its comment and outer blanks. Corosync 1 and 2 read a number up to the first other
// character, so comments follow values in old files. Free text may contain anything, and has no comment.
std::string_view statement_in(std::string_view line) {
  line = trimmed(line);
  const std::string_view key = trimmed(line.substr(0, line.find(':')));
  for (const std::string_view free_text : {"name", "cluster_name", "keyfile", "logfile", "device", "key"}) {
    if (key == free_text) return line;
  }
  if (key.starts_with("exec_")) return line;
  return trimmed(line.substr(0, std::min({line.find('#'), line.find(" //"), line.find("\t//")})));
}

std::string with_option_value(std::string_view stored, std::string_view value) {
  std::string line = with_plain_blanks(stored);
  const std::string_view statement = statement_in(line);
  const auto end = static_cast<std::size_t>(statement.data() - line.data()) + statement.size();
  const std::size_t old = trimmed(statement.substr(statement.find(':') + 1)).size();
  return line.replace(end - old, old, fmt::format("{}{}", old == 0 ? " " : "", value));
}

struct ConfLayout {
  std::string step;  // Of indentation.
  std::string_view line_end;
};

void write_entry(const ConfEntry& entry, const std::string& indent, const ConfLayout& layout,
                 std::vector<std::string>& lines) {
  if (entry.entries.empty())
    return lines.push_back(fmt::format("{}{}: {}{}", indent, entry.name, entry.value, layout.line_end));
  lines.push_back(fmt::format("{}{} {{{}", indent, entry.name, layout.line_end));
  for (const ConfEntry& inner : entry.entries) write_entry(inner, indent + layout.step, layout, lines);
  lines.push_back(fmt::format("{}}}{}", indent, layout.line_end));
}

void collect_entries(const ConfEntry& section, std::string_view path, std::vector<const ConfEntry*>& found) {
  for (const ConfEntry& entry : section.entries) {
    if (path == entry.name)
      found.push_back(&entry);
    else if (path.starts_with(entry.name + '.'))
      collect_entries(entry, path.substr(entry.name.size() + 1), found);
  }
}

}  // namespace

ConfTree::ConfTree(std::string_view text) {
  const auto decoded = to_utf8(std::string(text), BadBytes::kTolerate);
  std::string plain = decoded.value_or("");
  if (plain.find('\n') == std::string::npos) std::ranges::replace(plain, '\r', '\n');
  for (std::size_t begin = 0; begin < plain.size(); begin += lines_.back().size())
    lines_.push_back(plain.substr(begin, std::min(plain.find('\n', begin), plain.size()) - begin + 1));
  parse();
  if (!decoded) refuse(1, decoded.error().message);
}

void ConfTree::parse() {
  const auto last = static_cast<unsigned>(lines_.size());
  root_ = {.name = "", .closing_line = last};
  syntax_ = {};
  std::vector<ConfEntry*> open{&root_};
  std::size_t too_deep = 0;  // Open sections that are left out.
  for (unsigned number = 1; number <= last; ++number) {
    const std::string plain = with_plain_blanks(lines_[number - 1]);
    const std::string_view text = statement_in(plain);
    if (text.empty()) continue;
    const std::size_t colon = text.find(':');
    if (text.find('\0') != std::string_view::npos) {
      refuse(number, "the file contains a zero byte: is it the right file?");
    } else if (text == "}" && too_deep > 0) {
      --too_deep;
    } else if (text == "}" && open.size() == 1) {
      refuse(number, "unmatched closing brace: remove it");
    } else if (text == "}") {
      open.back()->closing_line = number;
      open.pop_back();
    } else if (text.back() == '{') {
      const std::string_view name = trimmed(text.substr(0, text.size() - 1));
      if (name.empty()) refuse(number, "a section needs a name before the brace");
      if (name.find_first_of(" \t:{}") != std::string_view::npos)
        refuse(number, fmt::format("\"{}\" is not a section's name: write `name {{` on a line of its own",
                                   shown(name)));
      if (open.size() > kDeepestSection) {
        refuse(number, "sections are nested too deeply: is a closing brace missing?");
        ++too_deep;
        continue;
      }
      open.push_back(&open.back()->entries.emplace_back(ConfEntry{
          .name = std::string(trimmed(name.substr(0, colon))), .line = number, .closing_line = last}));
    } else if (colon == std::string_view::npos) {
      refuse(number, fmt::format("\"{}\" is neither `section {{`, `}}` nor `key: value`", shown(text)));
    } else if (colon == 0) {
      refuse(number, "there is no key before the colon");
    } else if (too_deep == 0) {
      open.back()->entries.push_back({.name = std::string(trimmed(text.substr(0, colon))),
                                      .value = std::string(trimmed(text.substr(colon + 1))),
                                      .line = number});
    }
  }
  if (open.size() == 1) return;
  std::string path = open[1]->name;
  for (std::size_t depth = 2; depth < open.size(); ++depth) path += '.' + open[depth]->name;
  refuse(open.back()->line, fmt::format("section {} is not closed: add a line with `}}`", shown(path)));
}

void ConfTree::refuse(unsigned line, std::string_view what) {
  if (syntax_) syntax_ = fail(Errc::kInvalidConfig, "corosync.conf line {}: {}", line, what);
}

std::string ConfTree::text() const { return fmt::format("{}", fmt::join(lines_, "")); }

std::vector<const ConfEntry*> ConfTree::find(std::string_view path, bool section) const {
  std::vector<const ConfEntry*> found;
  collect_entries(root_, path, found);
  std::erase_if(found, [section](const ConfEntry* entry) { return entry->is_section() != section; });
  return found;
}

std::vector<const ConfEntry*> ConfTree::sections(std::string_view path) const { return find(path, true); }
std::vector<const ConfEntry*> ConfTree::options(std::string_view path) const { return find(path, false); }

std::vector<std::string> ConfTree::values(std::string_view path) const {
  std::vector<std::string> found;
  for (const ConfEntry* option : options(path)) found.push_back(option->value);
  return found;
}

std::string ConfTree::indentation(unsigned line) const {
  const std::string plain = with_plain_blanks(lines_[line - 1]);
  return plain.substr(0, plain.find_first_not_of(" \t"));
}

void ConfTree::set(std::string_view path, std::string_view value) {
  const std::vector<const ConfEntry*> present = options(path);
  const std::size_t dot = path.rfind('.');
  if (present.empty())
    return append(path.substr(0, dot), {std::string(path.substr(dot + 1)), std::string(value)});
  for (const ConfEntry* option : present)
    lines_[option->line - 1] = with_option_value(lines_[option->line - 1], value);
  parse();
}

void ConfTree::append(std::string_view section, const ConfEntry& entry) {
  check(syntax_.has_value(), "only a sound corosync.conf is edited");
  ConfLayout layout{"    ", !lines_.empty() && lines_.front().ends_with("\r\n") ? "\r\n" : "\n"};
  // The file's first nested line shows how deep one level is indented.
  const auto filled =
      std::ranges::find_if(root_.entries, [](const ConfEntry& top) { return !top.entries.empty(); });
  if (filled != root_.entries.end()) layout.step = indentation(filled->entries.front().line);
  std::vector<std::string> added;
  auto at = lines_.end();
  if (const std::vector<const ConfEntry*> found = sections(section); !found.empty()) {
    const ConfEntry& into = *found.back();
    write_entry(
        entry,
        into.entries.empty() ? indentation(into.line) + layout.step : indentation(into.entries.back().line),
        layout, added);
    at = lines_.begin() + into.closing_line - 1;
  } else {
    if (!lines_.empty() && !lines_.back().ends_with('\n')) lines_.back() += layout.line_end;
    added.emplace_back(layout.line_end);
    write_entry({.name = std::string(section), .entries = {entry}}, "", layout, added);
  }
  lines_.insert(at, added.begin(), added.end());
  parse();
}

void ConfTree::erase(const ConfEntry& entry) {
  lines_.erase(lines_.begin() + entry.line - 1, lines_.begin() + std::max(entry.line, entry.closing_line));
  parse();
}

}  // namespace systole::membership
