#include "controller/availability/cluster_events.h"

#include <algorithm>
#include <array>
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

std::optional<ClusterEvent> cluster_event_of(const Entry& entry) {
  if (!entry.resource.starts_with('#')) return std::nullopt;
  const auto* cause = std::ranges::find(kClusterCauses, entry.cause);
  if (cause == kClusterCauses.end()) return std::nullopt;
  ClusterEvent event;
  event.set_kind(static_cast<ClusterEvent::Kind>(cause - kClusterCauses.begin()));
  event.set_node(entry.node);
  if (entry.resource == kRollSeries || entry.resource == kDrillSeries)
    event.set_detail(entry.detail);
  else
    event.set_by(entry.detail);
  if (const auto report = cib::drill::Report::from(entry.resource == kDrillSeries ? entry.exit_reason : "")) {
    event.set_drill(name_of(report->failure));
    event.set_resource(report->resource);
  }
  if (event.kind() == ClusterEvent::CLEANUP) event.set_resource(entry.exit_reason);
  if (auto fencing = fencing_of(entry)) *event.mutable_fencing() = std::move(*fencing);
  return event;
}

}  // namespace systole::controller::availability
