#include "pengine/analysis/verdict/slow_actions.h"

#include <fmt/format.h>

#include <algorithm>

#include "pengine/replan/parts.h"
#include "pengine/xml.h"

namespace systole::pengine {

std::string slow_actions_xml(const std::vector<SlowAction>& actions) {
  pugi::xml_document xml;
  const pugi::xml_node list = xml.append_child(kSlowActionList);
  int number = 0;
  for (const auto& [action, until] : actions)
    element(list, "slow_action",
            {{"id", fmt::format("slow-action-{}", ++number)},
             {"task", action.task},
             {"resource", action.resource},
             {"node", action.node},
             {"since", std::to_string(action.time)},
             {"until", std::to_string(until)}});
  return cib::to_xml(list);
}

std::vector<NamedAction> slow_actions_around(const cib::Document& document,
                                             const engine::Configuration& config, std::string_view resource) {
  const pugi::xml_node list = document.section("status").child(kSlowActionList);
  if (!list) return {};
  const engine::Parts parts(config);
  std::vector<NamedAction> actions;
  for (const pugi::xml_node entry : list.children("slow_action")) {
    NamedAction action{.task = entry.attribute("task").value(),
                       .resource = entry.attribute("resource").value(),
                       .node = entry.attribute("node").value(),
                       .time = std::clamp<std::int64_t>(entry.attribute("since").as_llong(), 0, UINT32_MAX)};
    // Everything waits for a resource that is no longer configured.
    const auto part = parts.find(action.resource);
    if (epoch_seconds(config.now) <= entry.attribute("until").as_llong() &&
        (!part || part == parts.find(resource)))
      actions.push_back(std::move(action));
  }
  std::ranges::stable_sort(actions, {}, &NamedAction::time);
  return actions;
}

std::string action_words(const NamedAction& action) {
  if (action.resource.empty()) return fmt::format("the {} of {}", action.task, action.node);
  const std::string& task = action.task;
  return fmt::format("the {} of {} on {}",
                     task == "promote"  ? "promotion"
                     : task == "demote" ? "demotion"
                     : task == "notify" ? "notification"
                                        : task,
                     action.resource, action.node);
}

}  // namespace systole::pengine
