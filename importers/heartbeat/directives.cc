#include "importers/heartbeat/directives.h"
#include "base/text.h"

namespace systole::importers {

const std::string& Directive::argument(std::size_t index) const {
  if (index >= words.size()) refuse("{} lacks a value; add it", shown(words[0]));
  return words[index];
}

std::vector<Directive> directives_of(const std::string& path, std::string_view text) {
  std::vector<Directive> directives;
  bool continued = false;
  std::size_t number = 0;
  for (const std::string& whole : balancer::lines_of(text)) {
    ++number;
    if (trimmed(whole).starts_with('#')) continue;
    std::string_view line = trimmed(std::string_view(whole).substr(0, whole.find('#')));
    if (!continued) directives.push_back({{}, fmt::format("{}:{}", path, number)});
    continued = line.ends_with('\\');
    if (continued) line.remove_suffix(1);
    for (std::string& word : split(line)) directives.back().words.push_back(std::move(word));
  }
  std::erase_if(directives, [](const Directive& directive) { return directive.words.empty(); });
  return directives;
}

}  // namespace systole::importers
