#include "cib/fencing/topology.h"

#include <algorithm>
#include "base/pattern.h"
#include "base/text.h"

namespace systole::cib {

bool matches_pattern(const std::string& pattern, const std::string& name) {
  return !pattern.empty() && Pattern(pattern).matches(name);
}

std::vector<FencingLevel> read_fencing_levels(pugi::xml_node topology) {
  std::vector<FencingLevel> levels;
  for (const pugi::xml_node element : topology.children("fencing-level")) {
    const auto text = [&](const char* name) { return element.attribute(name).value(); };
    FencingLevel level{number_from<int>(text("index")).value_or(0),
                       text("target"),
                       text("target-pattern"),
                       text("target-attribute"),
                       text("target-value"),
                       split(text("devices"), ", ")};
    if (level.index >= 1 && level.index <= 9 && !level.devices.empty()) levels.push_back(std::move(level));
  }
  std::ranges::stable_sort(levels, {}, &FencingLevel::index);
  return levels;
}

std::vector<FencingLevel> levels_of(
    const std::vector<FencingLevel>& levels, const std::string& node,
    const std::function<std::optional<std::string>(const std::string&)>& attribute) {
  std::vector<FencingLevel> chosen;
  const auto choose = [&](const auto& fits) {
    if (chosen.empty()) std::ranges::copy_if(levels, std::back_inserter(chosen), fits);
  };
  choose([&](const FencingLevel& level) { return !level.target.empty() && level.target == node; });
  choose([&](const FencingLevel& level) { return matches_pattern(level.pattern, node); });
  choose([&](const FencingLevel& level) {
    return !level.attribute.empty() && attribute(level.attribute) == level.value;
  });
  return chosen;
}

}  // namespace systole::cib
