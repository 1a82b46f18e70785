#include "daemon/retry_forecast.h"

#include <set>

#include "base/text.h"
#include "cib/document/fail_counts.h"
#include "cib/reading/nodes.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/scheduler.h"

namespace systole::daemon {
namespace {

struct PlannedAction {
  std::string resource, task, node;
  auto operator<=>(const PlannedAction&) const = default;
};

std::set<PlannedAction> planned_actions(const cib::Document& document, LocalTime now) {
  const pengine::Plan plan = pengine::schedule(document, {.now = now, .attributes = false});
  std::set<PlannedAction> actions;
  for (const pengine::Action& action : plan.graph.actions)
    if (action.kind == pengine::Action::Kind::kResource)
      actions.insert({action.resource, action.task, action.node});
  return actions;
}

bool is_starting(const cib::Document& document, LocalTime now, const std::string& resource) {
  const pengine::ClusterStatus status = pengine::cluster_status(document, now);
  return std::ranges::any_of(status.resources, [&](const pengine::ResourceStatus& top) {
    return std::ranges::any_of(top.primitives(), [&](const pengine::ResourceStatus* one) {
      return one->name() == resource && one->verdict().condition == pengine::Condition::kStarting;
    });
  });
}

}  // namespace

lrmd::Retry forecast_retry(const cib::Document& document, LocalTime now, const std::string& resource,
                           const std::string& node) {
  cib::Document cleared = document.clone();
  const std::string counter = fmt::format("{}{}#start_0", cib::kFailCount, resource);
  const pugi::xml_node count =
      cib::node_state(cleared, std::string_view(node)).find_node([&](pugi::xml_node pair) {
        return counter == pair.attribute("name").value();
      });
  count.parent().remove_child(count);
  const std::set<PlannedAction> anyway = planned_actions(document, now),
                                after = planned_actions(cleared, now);
  bool stops_others = false;
  for (const PlannedAction& action : after) {
    if (anyway.contains(action) || !is_one_of(action.task, "stop demote migrate_to")) continue;
    if (action.resource == resource) return lrmd::Retry::kNotNow;
    stops_others = true;
  }
  if (!stops_others && after.contains({resource, "start", node})) return lrmd::Retry::kSoon;
  // If that start fails, the DC would turn to this node at once, and bring the resource's group along.
  return is_starting(document, now, resource) ? lrmd::Retry::kNotNow : lrmd::Retry::kLater;
}

}  // namespace systole::daemon
