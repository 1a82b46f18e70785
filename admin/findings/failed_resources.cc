#include "admin/findings/failed_resources.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/shell_quoted.h"
#include "cib/document/values.h"
#include "cib/rules/resolver.h"
#include "pengine/analysis/reasons.h"
#include "pengine/analysis/stop_failures.h"
#include "pengine/scheduler.h"
#include "report/format/output.h"
#include "report/status/resource_tree.h"

namespace systole::cli {
namespace {

// A failure that expires was planned for, unless it is a start that will probably fail again.
Finding kept_off_finding(const std::string& id, const pengine::Reason& ban, bool expires) {
  const std::string task = ban.failure ? ban.failure->operation : "";
  const std::string reason = ban.failure ? ban.failure->exit_reason : "";
  const std::string cause =
      task.empty() ? "" : fmt::format(" ({}{}{})", task, reason.empty() ? "" : ": ", reason);
  const std::string cleanup =
      fmt::format("{}run: crm resource cleanup {} {}", expires ? "wait for its failure-timeout, or " : "",
                  shell_quoted(id), shell_quoted(ban.node));
  return {expires && task != "start" ? Finding::Grade::kNote : Finding::Grade::kWrong,
          "resource",
          printable(fmt::format("{} runs, but its failures keep it off {}{}", id, ban.node, cause)),
          printable(ban.failure && ban.failure->clears_itself
                        ? "fix the cause on that node, which then clears the failure by itself"
                        : "fix the cause on that node, and then " + cleanup),
          Finding::Kind::kTooManyFailures,
          id,
          {{Fix::Kind::kCleanup, id, ban.node}, {Fix::Kind::kExplain, id}}};
}

// The cause may have been elsewhere, and the resource returns to the node if it has to.
Finding avoided_finding(const pengine::FailedOperation& failure) {
  const std::string& id = failure.resource;
  return {
      .grade = Finding::Grade::kNote,
      .area = "resource",
      .text = printable(fmt::format(
          "{} works on another node, but not on {} ({}{}{}), which is now its last choice", id, failure.node,
          failure.operation, failure.exit_reason.empty() ? "" : ": ", failure.exit_reason)),
      .remedy = printable(fmt::format("fix the cause on that node, and then run: crm resource cleanup {} {}",
                                      shell_quoted(id), shell_quoted(failure.node))),
      .kind = Finding::Kind::kTooManyFailures,
      .object = id,
      .fixes = {{Fix::Kind::kCleanup, id, failure.node}, {Fix::Kind::kExplain, id}},
      .cause = printable("it has failed on " + failure.node)};
}

bool works_there(const pengine::Reasons& reasons, const pengine::FailedOperation& failure) {
  return std::ranges::any_of(reasons.placements, [&](const pengine::InstancePlacement& each) {
    const auto there = std::ranges::find(each.from, failure.node);
    if (each.configured != failure.resource) return false;
    // An instance that is being tried there has a finding of its own.
    if (failure.operation != "promote" && each.to == failure.node) return true;
    if (there == each.from.end()) return false;
    const pengine::InstanceVerdict& verdict =
        each.verdicts.at(static_cast<std::size_t>(there - each.from.begin()));
    return failure.operation == "promote" ? verdict.primary : verdict.condition >= pengine::Condition::kEnded;
  });
}

// Whether a failure bans the resource from one node. Software that a probe did not find has its own finding.
bool is_ban_by_failure(const pengine::Reason& reason, const ClusterView& view) {
  if (reason.promotion || reason.node.empty() || reason.score > -pengine::kInfinity) return false;
  if (reason.cause == pengine::Cause::kThreshold) return true;
  return reason.cause == pengine::Cause::kFailure && reason.failure &&
         std::ranges::any_of(view.failures, [&](const OperationView& op) {
           return op.node == reason.node && cib::configured_id(op.resource) == reason.failure->resource &&
                  (op.task != "monitor" || op.interval_ms > 0);
         });
}

}  // namespace

std::string failures_text(const FailuresByNode& failures) {
  std::vector<std::pair<std::string, std::vector<std::string>>> nodes_by_reason;
  for (const auto& [node, failure] : failures) {
    const std::string reason =
        failure.exit_reason.empty() ? failure.task : failure.task + ": " + failure.exit_reason;
    auto same = std::ranges::find_if(nodes_by_reason, [&](const auto& each) { return each.first == reason; });
    if (same == nodes_by_reason.end()) same = nodes_by_reason.insert(same, {reason, {}});
    same->second.push_back(node);
  }
  std::vector<std::string> parts;
  parts.reserve(nodes_by_reason.size());
  for (const auto& [reason, nodes] : nodes_by_reason)
    parts.push_back(fmt::format("{} ({})", fmt::join(nodes, ", "), reason));
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::string failed_everywhere_text(const std::string& id, const FailuresByNode& failures,
                                   const std::vector<std::string>& members) {
  const bool everywhere =
      std::ranges::all_of(members, [&](const std::string& node) { return failures.contains(node); });
  return fmt::format("{} is down and has failed on {}{}", id, everywhere ? "all nodes: " : "",
                     failures_text(failures));
}

Findings blocked_findings(const pengine::ClusterStatus& status) {
  std::map<std::string, std::set<std::string>> blocked_on;
  for (const ResourceStatus& resource : status.resources)
    for (const ResourceStatus* primitive : resource.primitives())
      if (primitive->blocked && primitive->active() && (primitive->failed || primitive->nodes.size() > 1))
        blocked_on[cib::configured_id(primitive->id)].insert(primitive->nodes.begin(),
                                                             primitive->nodes.end());
  Findings findings;
  findings.reserve(blocked_on.size());
  for (const auto& [id, nodes] : blocked_on)
    findings.push_back(
        {Finding::Grade::kWrong,
         "resource",
         printable(
             fmt::format("{} is blocked on {} after a failure: the cluster recovers neither it nor what "
                         "depends on it",
                         id, fmt::join(nodes, ", "))),
         printable(fmt::format("crm explain {0}; fix the cause and stop it there by hand, then: "
                               "crm resource cleanup {0}",
                               shell_quoted(id))),
         Finding::Kind::kBlocked,
         id,
         {{Fix::Kind::kCleanup, id}}});
  return findings;
}

std::vector<Finding> failed_resource_findings(const ClusterView& view, const ClusterInfo& info) {
  std::set<std::string> wanted, working;
  for (const ResourceStatus& resource : view.status.resources) {
    for (const ResourceStatus* primitive : resource.primitives()) {
      if (!primitive->disabled && !primitive->orphaned) wanted.insert(cib::configured_id(primitive->id));
      if (primitive->is_sound()) working.insert(cib::configured_id(primitive->id));
    }
  }
  std::vector<OperationView> failures = view.failures;
  std::ranges::stable_sort(failures, {},
                           [](const OperationView& op) { return std::pair(op.last_change, op.call); });
  std::map<std::string, FailuresByNode> failed_on;
  for (const OperationView& failure : failures)
    failed_on[cib::configured_id(failure.resource)][failure.node] = {failure.task, failure.exit_reason};
  std::vector<std::string> members;
  for (const ClusterInfo::Node& node : info.nodes)
    if (node.member) members.push_back(node.name);
  Findings findings = blocked_findings(view.status);
  for (const auto& [id, nodes] : failed_on) {
    if (!wanted.contains(id) || working.contains(id) || has_finding(findings, Finding::Kind::kBlocked, id))
      continue;
    findings.push_back(
        {Finding::Grade::kWrong,
         "resource",
         printable(failed_everywhere_text(id, nodes, members)),
         printable(fmt::format("crm explain {0}; after fixing the cause: crm resource cleanup {0}",
                               shell_quoted(id))),
         Finding::Kind::kNotRunning,
         id,
         {{Fix::Kind::kCleanup, id}, {Fix::Kind::kEdit, id}}});
  }
  return findings;
}

Findings stop_failure_findings(const cib::Document& document, LocalTime now) {
  Findings findings;
  for (const pengine::BlockedStop& stop : pengine::blocked_stops(document, now)) {
    const std::string id = cib::configured_id(stop.resource);
    const bool blocked = stop.kind == pengine::BlockedStop::Kind::kBlocked;
    findings.push_back({Finding::Grade::kWrong,
                        "resource",
                        printable(stop.cause),
                        printable(stop.remedy),
                        blocked ? Finding::Kind::kBlocked : Finding::Kind::kKeptOff,
                        id,
                        {{Fix::Kind::kCleanup, id}, {Fix::Kind::kExplain, id}}});
  }
  return findings;
}

std::vector<Finding> kept_off_findings(const cib::Document& document, const ClusterView& view,
                                       LocalTime now) {
  std::set<std::string> working;
  for (const ResourceStatus& resource : view.status.resources)
    for (const ResourceStatus* primitive : resource.primitives())
      if (primitive->works() && !primitive->disabled && !primitive->orphaned)
        working.insert(cib::configured_id(primitive->id));
  const auto reasons =
      pengine::schedule(document, {.now = now, .reasons = true, .attributes = false}).reasons;
  cib::rules::Resolver resolver(document.root(), now);
  std::set<std::pair<std::string, std::string>> told;
  std::vector<Finding> findings;
  for (const pengine::Reason& ban : reasons->records) {
    if (!is_ban_by_failure(ban, view)) continue;
    const std::string id = cib::configured_id(ban.failure ? ban.failure->resource : ban.other);
    const NodeStatus* node = view.node(ban.node);
    if (!working.contains(id) || node == nullptr || !node->online || !told.emplace(id, ban.node).second)
      continue;
    const pugi::xml_node resource = find_resource(document, id);
    const auto timeout = cib::parse_duration(resolver.meta(resource).get("failure-timeout"));
    // Whether a fencing device is missed on a node is for device_failure_findings() to say.
    if (cib::agent_part(document, resource, "class") == "stonith") continue;
    Finding& finding = findings.emplace_back(kept_off_finding(id, ban, timeout && timeout->count() > 0));
    finding.cause = printable("its failures keep it off " + ban.node);
    if (const pugi::xml_node top = cib::top_resource(resource); top != resource)
      finding.group = top.attribute("id").value();
  }
  for (const pengine::FailedOperation& failure : reasons->failures)
    if (failure.in_a_row > 0 && working.contains(failure.resource) && !works_there(*reasons, failure) &&
        told.emplace(failure.resource, failure.node).second)
      findings.push_back(avoided_finding(failure));
  return findings;
}

}  // namespace systole::cli
