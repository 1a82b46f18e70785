#include "cli/crm/support/wrap.h"

#include <algorithm>

#include "base/text.h"

namespace systole::crm {

std::string wrap_line(std::string_view line, std::size_t columns, std::size_t margin) {
  std::string text;
  std::size_t room = columns;
  while (line.size() > room) {
    const auto first = line.find_first_not_of(' ');
    auto blank = line.rfind(' ', room);
    if (blank == std::string_view::npos || blank < first) blank = line.find(' ', first);
    const auto rest = line.find_first_not_of(' ', blank);
    if (rest == std::string_view::npos) break;
    text.append(line.substr(0, line.find_last_not_of(' ', blank) + 1)).append("\n").append(margin, ' ');
    line.remove_prefix(rest);
    room = columns - margin;
  }
  return text.append(line.substr(0, line.find_last_not_of(' ') + 1)).append("\n");
}

std::string wrap_text(std::string_view text, std::size_t columns) {
  constexpr std::size_t kExampleMargin = 6;
  std::string wrapped, paragraph;
  const auto end_paragraph = [&] {
    if (!paragraph.empty()) wrapped += wrap_line(paragraph, columns, 0);
    paragraph.clear();
  };
  while (!text.empty()) {
    const auto line = take_until(text, '\n');
    const bool heading = line.ends_with(':') && line.find(' ') == std::string_view::npos;
    if (line.empty() || line.front() == ' ' || heading) {
      end_paragraph();
      wrapped += wrap_line(line, columns, kExampleMargin);
    } else {
      paragraph.append(paragraph.empty() ? "" : " ").append(line);
    }
  }
  end_paragraph();
  return wrapped;
}

}  // namespace systole::crm
