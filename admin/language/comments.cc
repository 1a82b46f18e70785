#include "admin/language/comments.h"

#include <algorithm>

#include "admin/language/text.h"
#include "base/text.h"

namespace systole::crm {
namespace {

// An XML comment may neither hold "--" nor end in '-'.
constexpr std::string_view kEscapedDash = "&#45;";

std::string escape_dashes(std::string_view line) {
  std::string out;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const bool escaped = line[i] == '-' && (i + 1 == line.size() || line[i + 1] == '-');
    out += escaped ? kEscapedDash : line.substr(i, 1);
  }
  return out;
}

std::string restore_dashes(std::string_view line) {
  std::string out;
  for (auto at = line.find(kEscapedDash); at != std::string_view::npos; at = line.find(kEscapedDash)) {
    out.append(line.substr(0, at)).append("-");
    line.remove_prefix(at + kEscapedDash.size());
  }
  return out.append(line);
}

}  // namespace

Words comments_of(pugi::xml_node element) {
  Words lines;
  for (const auto child : element.children()) {
    if (child.type() != pugi::node_comment) continue;
    for (std::string_view rest = child.value(); !rest.empty();) {
      const auto line = trim_blanks(take_until(rest, '\n'));
      if (!line.empty()) lines.push_back((line.starts_with('#') ? "" : "# ") + restore_dashes(line));
    }
  }
  return lines;
}

void set_comments(pugi::xml_node element, const Words& lines) {
  if (comments_of(element) == lines) return;
  for (auto child = element.first_child(); child;) {
    const auto next = child.next_sibling();
    if (child.type() == pugi::node_comment) element.remove_child(child);
    child = next;
  }
  for (auto line = lines.rbegin(); line != lines.rend(); ++line)
    element.prepend_child(pugi::node_comment).set_value(escape_dashes(*line).c_str());
}

}  // namespace systole::crm
