#include "controller/availability/cluster_events.h"

#include <algorithm>
#include <array>
#include <map>
#include "base/text.h"

namespace systole::controller::availability {
namespace {

// Stored as the cause, in the order of ClusterEvent::Kind.
constexpr std::array<std::string_view, ClusterEvent::Kind_ARRAYSIZE> kClusterCauses = {
    "node-lost",     "node-left",     "node-joined",    "quorum-lost",    "quorum-regained", "cleanup",
    "roll-turn",     "roll-halted",   "roll-ended",     "drill-began",    "drill-passed",    "drill-failed",
    "restart-asked", "rollout-began", "rollout-paused", "rollout-halted", "rollout-resumed", "rollout-ended"};

constexpr std::size_t kLongest = 256;

Entry cluster_entry(std::string series, ClusterEvent::Kind kind, const std::string& node,
                    const std::string& by, const std::string& resource) {
  return {.resource = std::move(series),
          .state = State::kFailedOperation,
          .cause = std::string(kClusterCauses.at(static_cast<std::size_t>(kind))),
          .node = std::string(beginning(node, kLongest)),
          .detail = std::string(beginning(by, kLongest)),
          .exit_reason = std::string(beginning(resource, kLongest))};
}

}  // namespace

Entry membership_entry(ClusterEvent::Kind kind, const std::string& node, const std::string& partition,
                       const std::optional<Fencing>& fencing) {
  return cluster_entry(node.empty() ? "#quorum" : node_series(node), kind, node, partition,
                       stored_form(fencing));
}

Entry cleanup_entry(const std::string& resource, const std::string& node, const std::string& author) {
  return cluster_entry(kCleanupSeries, ClusterEvent::CLEANUP, node, author, resource);
}

Entry roll_entry(const std::optional<cib::roll::Record>& roll) {
  if (!roll) return cluster_entry(kRollSeries, ClusterEvent::ROLL_ENDED, "", "", "");
  return cluster_entry(kRollSeries,
                       roll->halted.empty() ? ClusterEvent::ROLL_TURN : ClusterEvent::ROLL_HALTED,
                       roll->node(), roll->halted, "");
}

// The result is the entry's detail, and the rest of the report takes the place of the exit reason.
Entry drill_entry(const cib::drill::Report& report) {
  constexpr std::array kKinds{ClusterEvent::DRILL_BEGAN, ClusterEvent::DRILL_PASSED,
                              ClusterEvent::DRILL_FAILED};
  Entry entry = cluster_entry(kDrillSeries, kKinds.at(static_cast<std::size_t>(report.stage)), report.node,
                              report.result, "");
  entry.exit_reason =
      cib::drill::Report{report.id, report.failure, "", std::string(beginning(report.resource, kLongest))}
          .text();
  return entry;
}

// The entry names a node only if all of the resource's requests are for that one.
std::vector<Entry> restart_entries(const std::vector<cib::restarts::Request>& requests,
                                   const std::string& author) {
  std::map<std::string, std::string> nodes;  // By resource.
  for (const cib::restarts::Request& request : requests)
    if (std::string& node = nodes.emplace(request.subject, request.node).first->second; node != request.node)
      node.clear();
  std::vector<Entry> entries;
  entries.reserve(nodes.size());
  for (const auto& [resource, node] : nodes)
    entries.push_back(cluster_entry(kRestartSeries, ClusterEvent::RESTART_ASKED, node, author, resource));
  return entries;
}

std::vector<Entry> rollout_entries(const cib::restarts::Notes& before, const cib::restarts::Notes& after) {
  using cib::restarts::Rollout;
  constexpr std::array kOfState{ClusterEvent::ROLLOUT_RESUMED, ClusterEvent::ROLLOUT_PAUSED,
                                ClusterEvent::ROLLOUT_HALTED};
  std::vector<Entry> entries;
  const auto note = [&entries](ClusterEvent::Kind kind, const Rollout& rollout, const std::string& reason) {
    entries.push_back(cluster_entry(kRestartSeries, kind, "", reason, rollout.clone));
  };
  for (const Rollout& rollout : before.rollouts)
    if (after.rollout_of(rollout.clone) == nullptr) note(ClusterEvent::ROLLOUT_ENDED, rollout, "");
  for (const Rollout& rollout : after.rollouts) {
    const Rollout* last = before.rollout_of(rollout.clone);
    const bool is_new = last == nullptr || last->version != rollout.version || last->asked != rollout.asked;
    if (is_new) note(ClusterEvent::ROLLOUT_BEGAN, rollout, "");
    if (rollout.state != (is_new ? Rollout::State::kGoesOn : last->state))
      note(kOfState.at(static_cast<std::size_t>(rollout.state)), rollout,
           rollout.state == Rollout::State::kGoesOn ? "" : rollout.reason);
  }
  return entries;
}

std::optional<ClusterEvent> cluster_event_of(const Entry& entry) {
  if (!entry.resource.starts_with('#')) return std::nullopt;
  const auto* cause = std::ranges::find(kClusterCauses, entry.cause);
  if (cause == kClusterCauses.end()) return std::nullopt;
  ClusterEvent event;
  event.set_kind(static_cast<ClusterEvent::Kind>(cause - kClusterCauses.begin()));
  event.set_node(entry.node);
  if (entry.resource == kRollSeries || entry.resource == kDrillSeries ||
      event.kind() >= ClusterEvent::ROLLOUT_BEGAN)
    event.set_detail(entry.detail);
  else
    event.set_by(entry.detail);
  if (const auto report = cib::drill::Report::from(entry.resource == kDrillSeries ? entry.exit_reason : "")) {
    event.set_drill(name_of(report->failure));
    event.set_resource(report->resource);
  }
  if (event.kind() == ClusterEvent::CLEANUP || entry.resource == kRestartSeries)
    event.set_resource(entry.exit_reason);
  if (auto fencing = fencing_of(entry)) *event.mutable_fencing() = std::move(*fencing);
  return event;
}

}  // namespace systole::controller::availability
