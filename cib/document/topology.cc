#include "cib/document/topology.h"

#include <algorithm>
#include <charconv>
#include <regex>

namespace systole::cib {
namespace {

std::vector<std::string> device_names(std::string_view text) {
  std::vector<std::string> names;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(", "), text.size());
    if (end > 0) names.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return names;
}

}  // namespace

bool matches_pattern(const std::string& pattern, const std::string& name) {
  if (pattern.empty() || pattern.size() > 256 || name.size() > 256) return false;
  try {
    return std::regex_search(name, std::regex(pattern, std::regex::extended));
  } catch (const std::regex_error&) {
    return false;
  }
}

std::vector<FencingLevel> read_fencing_levels(pugi::xml_node topology) {
  std::vector<FencingLevel> levels;
  for (const pugi::xml_node element : topology.children("fencing-level")) {
    const auto text = [&](const char* name) { return element.attribute(name).value(); };
    FencingLevel level{0,
                       text("target"),
                       text("target-pattern"),
                       text("target-attribute"),
                       text("target-value"),
                       device_names(text("devices"))};
    const std::string_view index = text("index");
    const bool whole = std::from_chars(index.begin(), index.end(), level.index).ptr == index.end();
    if (whole && level.index >= 1 && level.index <= 9 && !level.devices.empty())
      levels.push_back(std::move(level));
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
