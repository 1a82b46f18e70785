#include "admin/findings/finding_text.h"

#include <fmt/ranges.h>

#include <map>
#include <ranges>
#include <span>
#include <tuple>

#include "report/format/output.h"

namespace systole::cli {
namespace {

constexpr std::size_t kLeastFolded = 4;

// "shop (3), mail, and 12 others"
std::string folded_objects(std::span<const Finding* const> findings) {
  constexpr std::size_t kMostNamed = 8;
  std::vector<std::string> order;
  std::map<std::string, std::vector<const Finding*>> groups;
  for (const Finding* each : findings) {
    const std::string& name = each->group.empty() ? each->object : each->group;
    if (!groups.contains(name)) order.push_back(name);
    groups[name].push_back(each);
  }
  std::vector<std::string> names;
  std::size_t left = findings.size();
  for (const std::string& name : order) {
    if (names.size() == kMostNamed) break;
    const std::vector<const Finding*>& members = groups.at(name);
    names.push_back(members.size() == 1 ? members.front()->object
                                        : fmt::format("{} in {}", members.size(), name));
    left -= members.size();
  }
  if (left > 0) names.push_back(fmt::format("and {} more, which --output-as=json lists", left));
  return printable(fmt::format("{}", fmt::join(names, ", ")));
}

}  // namespace

std::string health_text(const Findings& findings) {
  const auto key = [](const Finding& each) { return std::tuple(each.grade, each.kind, each.cause); };
  std::map<std::tuple<Finding::Grade, Finding::Kind, std::string>, std::vector<const Finding*>> alike;
  for (const Finding& each : findings)
    if (!each.cause.empty()) alike[key(each)].push_back(&each);
  std::erase_if(alike, [](const auto& each) { return each.second.size() < kLeastFolded; });
  std::map<std::pair<std::string, std::string>, std::vector<const Finding*>>
      on_hosts;  // The same on several.
  const auto words = [](const Finding& each) {
    return std::pair(each.identity(), each.text.substr(each.host_prefix().size()));
  };
  for (const Finding& each : findings)
    if (!each.node.empty()) on_hosts[words(each)].push_back(&each);
  std::string text;
  for (const Finding& each : findings) {
    const auto hosts = each.node.empty() ? std::span<const Finding*>() : std::span(on_hosts.at(words(each)));
    if (!hosts.empty() && hosts.front() != &each) continue;
    const auto folded = alike.find(key(each));
    if (folded != alike.end() && folded->second.front() != &each) continue;
    text +=
        fmt::format("{:<6} {:<8} {}\n", each.grade == Finding::Grade::kWrong ? "WRONG" : each.grade_name(),
                    each.area, each.text);
    if (each.age && each.grade == Finding::Grade::kWrong)
      text += fmt::format("{:<15} as found {} s ago\n", "", each.age->count());
    if (hosts.size() > 1)
      text += fmt::format("{:<15} and likewise on {}\n", "",
                          fmt::join(hosts.subspan(1) | std::views::transform(&Finding::node), ", "));
    if (folded != alike.end())
      text += fmt::format("{:<15} and likewise {} others: {}\n", "", folded->second.size() - 1,
                          folded_objects(std::span(folded->second).subspan(1)));
    if (!each.remedy.empty()) text += fmt::format("{:<15} -> {}\n", "", each.remedy);
  }
  return text;
}

}  // namespace systole::cli
