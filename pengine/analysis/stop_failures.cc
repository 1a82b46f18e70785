#include "pengine/analysis/stop_failures.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/shell_quoted.h"
#include "cib/reading/nodes.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/config/basics.h"
#include "pengine/observed/companions.h"
#include "pengine/observed/counts.h"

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
          ? fmt::format("it failed to stop again after {} was chosen for fencing for that", failure.node)
          : fmt::format("it failed to stop, and {} was already chosen for fencing for the same failure",
                        earlier.node);
  return {
      failure.node, failure.resource,
      fmt::format("Resource {0} is blocked on {1}: {2}. It may still be active, so it is not started "
                  "elsewhere; {1} is not fenced for it",
                  failure.resource, failure.node, event),
      fmt::format("Fix the cause or delete the resource, then run: crm resource cleanup {}. If the fault is "
                  "the node's, run: crm node fence {}",
                  shell_quoted(engine::without_instance(failure.resource)), shell_quoted(failure.node))};
}

// The resources whose probes have failed since the recorded fencing, and which are kept off the node for
// that.
std::vector<std::string> failed_probes(const cib::Document& document, LocalTime now,
                                       const StopFailureRecord& record) {
  const pugi::xml_node state = cib::node_state(document, record.failure.node);
  if (state.attribute("incarnation").value() == record.failure.incarnation) return {};
  std::set<std::string> failed;
  for (const pugi::xml_node history : state.child("lrm").child("lrm_resources").children("lrm_resource"))
    if (history.find_child(is_idle_since_boot)) failed.insert(history.attribute("id").value());
  if (failed.empty()) return {};
  std::vector<std::string> suspects = suspects_of(document, now, record);
  std::erase_if(suspects, [&](const std::string& name) { return !failed.contains(name); });
  return suspects;
}

BlockedStop explain_ban(const StopFailureRecord& record, const std::string& resource) {
  const auto& [node, unstopped, incarnation] = record.failure;
  const bool own = resource == unstopped,
             excluded = own && record.stage >= StopFailureRecord::Stage::kExcluded;
  const std::string probe =
      own ? "its probe failed there" : fmt::format("the probe of {} failed there", resource);
  BlockedStop ban{
      node, resource,
      fmt::format(
          "Resource {0} is kept off {1}: {1} was chosen for fencing because {2} failed to stop, and then {3}",
          resource, node, unstopped, excluded ? "it failed to stop there again" : probe),
      fmt::format("Repair {}, then run: crm resource cleanup {}", node,
                  shell_quoted(engine::without_instance(resource))),
      excluded ? BlockedStop::Kind::kExcluded : BlockedStop::Kind::kProbeFails};
  if (own && record.stage == StopFailureRecord::Stage::kOff)
    ban.cause += fmt::format(". Restarts have not helped, so the guest {} is left off", node);
  if (excluded)
    ban.remedy += fmt::format("; crm node attribute {} delete {}", shell_quoted(node),
                              shell_quoted(record.attribute_name()));
  return ban;
}

}  // namespace

std::vector<std::string> suspects_of(const cib::Document& document, LocalTime now,
                                     const StopFailureRecord& record) {
  const engine::Configuration config = engine::read_configuration(document, now);
  std::vector<std::string> names{record.failure.resource};
  for (const engine::ResourceId id : engine::companions_of(config, record))
    if (const std::string& name = engine::tally_name(config, id); name != record.failure.resource)
      names.push_back(name);
  return names;
}

bool guards_a_companion(const cib::Document& document, LocalTime now, const StopFailureRecord& record) {
  const auto is_other = [&](const std::string& name) { return name != record.failure.resource; };
  if (std::ranges::any_of(failed_probes(document, now, record), is_other)) return true;
  const engine::Cluster cluster = engine::read_cluster(document, now);
  return !engine::held_for_probes(cluster.config, cluster.observed, record).empty();
}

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
  std::set<std::pair<std::string, std::string>> banned;
  const auto add_ban = [&](const StopFailureRecord& record, const std::string& resource) {
    if (banned.emplace(record.failure.node, resource).second)
      blocked.push_back(explain_ban(record, resource));
  };
  for (const StopFailureRecord& record : records)
    if (record.stage >= StopFailureRecord::Stage::kExcluded) add_ban(record, record.failure.resource);
  for (const StopFailureRecord& record : records)
    for (const std::string& resource : failed_probes(document, now, record)) add_ban(record, resource);
  return blocked;
}

}  // namespace systole::pengine
