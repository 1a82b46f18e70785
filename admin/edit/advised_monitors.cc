#include "admin/edit/advised_monitors.h"

#include <algorithm>

#include "admin/language/attributes.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "cib/rules/properties.h"

namespace systole::crm {
namespace {

constexpr std::string_view kUsualMonitorInterval = "60s";

// `roles` are separated by blanks. Null if the agent advises no such monitor.
const AgentAction* monitor_for(const Agent& agent, std::string_view roles) {
  const auto found = std::ranges::find_if(agent.actions, [&](const AgentAction& action) {
    const std::string role = lower_case(action.attribute("role"));
    return action.name == "monitor" && leading_number<int>(action.attribute("depth")) == 0 &&
           is_one_of(role.empty() ? "started" : role, roles);
  });
  return found == agent.actions.end() ? nullptr : &*found;
}

// Agents often write a bare number, which people read more easily with its unit.
std::string with_unit(std::string_view time) { return std::string(time) + (all_digits(time) ? "s" : ""); }

}  // namespace

Words AdvisedMonitor::words() const {
  Words all{"op", "monitor", "interval=" + interval};
  if (!timeout.empty()) all.push_back("timeout=" + timeout);
  if (promoted) all.emplace_back("role=Promoted");
  return all;
}

std::vector<AdvisedMonitor> advised_monitors(const Agent& agent, const Configuration& configuration) {
  if (agent.agent_class == "stonith" ||
      !cib::ClusterProperties(configuration.cib(), LocalTime()).flag(kAddAdvisedMonitors))
    return {};
  const bool has_default = std::ranges::any_of(elements(configuration.section("op_defaults")), [](auto set) {
    return !set.child("rule") && !find_nvpair(set, "timeout").empty();
  });
  std::vector<AdvisedMonitor> monitors;
  const auto add = [&](const AgentAction* action, bool promoted) {
    if (action == nullptr) return;
    const std::string_view interval = action->attribute("interval"), timeout = action->attribute("timeout");
    monitors.push_back({with_unit(parse_interval(interval) > 0 ? interval : kUsualMonitorInterval),
                        has_default || parse_interval(timeout) <= 0 ? "" : with_unit(timeout), promoted});
  };
  // It is written without a role, so that it also watches a resource that is in no promotable clone.
  const AgentAction *plain = monitor_for(agent, "started"), *primary = monitor_for(agent, "promoted master");
  if (plain == nullptr) plain = monitor_for(agent, "unpromoted slave");
  add(plain != nullptr ? plain : primary, false);
  add(primary, true);
  if (monitors.size() == 2 && parse_interval(monitors[0].interval) == parse_interval(monitors[1].interval))
    monitors[0].interval = fmt::format("{}s", parse_interval(monitors[1].interval) / 1000 + 1);
  return monitors;
}

bool names_monitor(pugi::xml_node resource) {
  return resource.child("operations").attribute("id-ref") ||
         std::ranges::any_of(elements(resource.child("operations")), [](pugi::xml_node op) {
           return attr(op, "name") == "monitor" && parse_interval(attr(op, "interval")) > 0;
         });
}

}  // namespace systole::crm
