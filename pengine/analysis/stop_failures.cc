#include "pengine/analysis/stop_failures.h"

#include <fmt/format.h>

#include <algorithm>

#include "pengine/analysis/cluster_status.h"
#include "pengine/config/basics.h"

namespace systole::pengine {
namespace {

bool shows_blocked(const std::vector<ResourceStatus>& resources, const FailedStop& failure) {
  return std::ranges::any_of(resources, [&](const ResourceStatus& r) {
    if (!r.children.empty()) return shows_blocked(r.children, failure);
    return r.blocked && engine::without_instance(r.id) == engine::without_instance(failure.resource) &&
           std::ranges::count(r.nodes, failure.node) > 0;
  });
}

BlockedStop explain_block(const FailedStop& failure, const FailedStop& earlier) {
  const std::string event =
      earlier.node == failure.node
          ? fmt::format("it failed to stop again after {} was fenced for that", failure.node)
          : fmt::format("it failed to stop, and {} was already chosen for fencing for the same failure",
                        earlier.node);
  return {
      failure.node, failure.resource,
      fmt::format("Resource {0} is blocked on {1}: {2}. It may still be active, so it is not started "
                  "elsewhere; {1} is not fenced for it",
                  failure.resource, failure.node, event),
      fmt::format("Fix the cause or delete the resource, then run: crm resource cleanup {}. If the fault is "
                  "the node's, run: crm node fence {}",
                  engine::without_instance(failure.resource), failure.node)};
}

bool probe_fails(const cib::Document& document, const FailedStop& earlier) {
  const pugi::xml_node state =
      document.section("status").find_child_by_attribute("node_state", "uname", earlier.node.c_str());
  const pugi::xml_node history = state.child("lrm")
                                     .child("lrm_resources")
                                     .find_child_by_attribute("lrm_resource", "id", earlier.resource.c_str());
  return state.attribute("incarnation").value() != earlier.incarnation &&
         !history.find_child(is_idle_since_boot).empty();
}

std::optional<BlockedStop> explain_ban(const cib::Document& document, const StopFailureRecord& record) {
  const auto& [node, resource, incarnation] = record.failure;
  const bool excluded = record.stage == StopFailureRecord::Stage::kExcluded;
  if (!excluded && !probe_fails(document, record.failure)) return {};
  BlockedStop ban{
      node, resource,
      fmt::format("Resource {0} is kept off {1}: {1} was fenced because {0} failed to stop, and then {2}",
                  resource, node, excluded ? "it failed to stop there again" : "its probe failed there"),
      fmt::format("Repair {}, then run: crm resource cleanup {}", node, engine::without_instance(resource)),
      excluded ? BlockedStop::Kind::kExcluded : BlockedStop::Kind::kProbeFails};
  if (excluded) ban.remedy += fmt::format("; crm node attribute {} delete {}", node, record.attribute_name());
  return ban;
}

}  // namespace

std::vector<BlockedStop> blocked_stops(const cib::Document& document, LocalTime now) {
  const std::vector<StopFailureRecord> records = stop_failure_records(document);
  if (records.empty()) return {};
  std::optional<ClusterStatus> status;
  std::vector<BlockedStop> blocked;
  for (const pugi::xml_node state : document.section("status").children("node_state")) {
    for (const FailedStop& failure : failed_stops(state)) {
      const auto record = forbidding_record(records, failure);
      if (!record) continue;
      // The scheduler has the last word: on-fail may say to ignore the failure, or the node may be lost.
      if (!status) status = cluster_status(document, now);
      if (shows_blocked(status->resources, failure))
        blocked.push_back(explain_block(failure, record->failure));
    }
  }
  for (const StopFailureRecord& record : records)
    if (auto ban = explain_ban(document, record)) blocked.push_back(std::move(*ban));
  return blocked;
}

}  // namespace systole::pengine
