#include "admin/findings/causes/causes.h"

#include <algorithm>
#include <map>

#include "admin/findings/fence_events.h"
#include "pengine/scheduler.h"

namespace systole::cli {
namespace {

constexpr const char* kNoQuorumIdentity = "quorum/no-quorum/";
std::string absence_identity(const std::string& node) { return "nodes/node-absent/" + node; }
std::string unclean_identity(const std::string& node) { return "fencing/unclean/" + node; }
std::string failed_fencing_identity(const std::string& node) { return "fencing/fencing-failed/" + node; }

// Whether a failure of the resource itself keeps it off the node.
bool has_failed_on(const std::string& id, const std::string& node, const pengine::Reasons& reasons) {
  using enum pengine::FailedOperation::Bars;
  return std::ranges::any_of(reasons.failures, [&](const pengine::FailedOperation& each) {
    const bool bars_its_node = each.bars == kItsNode || each.operation == "start";
    return each.resource == id && (each.bars == kAllNodes || (bars_its_node && each.node == node));
  });
}

// It would stay down even if what it needs were running.
bool has_failed_everywhere(const pengine::InstancePlacement& placement, const pengine::Reasons& reasons) {
  bool failed = false;
  for (const pengine::NodeVerdict& verdict : placement.nodes) {
    if (verdict.state != pengine::NodeVerdict::State::kUsable || !verdict.allowed) continue;
    if (!has_failed_on(placement.configured, verdict.node, reasons)) return false;
    failed = true;
  }
  return failed;
}

// The node that keeps the resource down: it may still run there, or it could run only there.
std::string node_cause(const pengine::InstancePlacement& placement, const pengine::Reasons& reasons) {
  using enum pengine::NodeVerdict::State;
  for (const pengine::UnfencedNode& unfenced : reasons.unfenced)
    if (std::ranges::count(placement.from, unfenced.node) > 0) return unclean_identity(unfenced.node);
  if (!placement.to.empty() ||
      std::ranges::any_of(reasons.failures, [&](const pengine::FailedOperation& each) {
        return each.resource == placement.configured && each.operation != "probe";
      }))
    return {};
  for (const pengine::NodeVerdict& verdict : placement.nodes) {
    const auto forbids = [&](const pengine::Reason& each) {
      return each.resource == placement.resource && each.node == verdict.node && !each.promotion &&
             !pengine::is_colocation(each.cause) && each.cause != pengine::Cause::kInstances &&
             each.score <= -pengine::kInfinity;
    };
    if (verdict.state == kUsable || !verdict.allowed || std::ranges::any_of(reasons.records, forbids))
      continue;
    // A remote node has the name of the resource that connects to it.
    const bool is_remote =
        std::ranges::count(reasons.placements, verdict.node, &pengine::InstancePlacement::configured) > 0;
    return is_remote ? outage_identity(verdict.node) : absence_identity(verdict.node);
  }
  return {};
}

bool reports_outage(const Finding& finding) {
  using enum Finding::Kind;
  return finding.kind == kNotRunning || finding.kind == kNoPrimary || finding.kind == kBlocked;
}

// A lost node that is being fenced is only absent. It is a problem of its own once a service has waited too
// long for that fencing, or if nobody fences it.
std::string unclean_cause(const Finding& unclean, const Findings& findings,
                          const std::vector<FenceEvent>& fencing) {
  const std::string& node = unclean.object;
  if (has_finding(findings, Finding::Kind::kFencingFailed, node)) return failed_fencing_identity(node);
  const bool is_overdue = std::ranges::any_of(findings, [&](const Finding& each) {
    return each.grade == Finding::Grade::kWrong && each.follows == unclean_identity(node);
  });
  if (is_overdue) return {};
  if (has_finding(findings, Finding::Kind::kNoQuorum, "")) return kNoQuorumIdentity;
  return pending_fencing(fencing, node) != nullptr ? absence_identity(node) : "";
}

// The causes that only the findings of several checks together show.
void link_across_checks(Findings& findings, const std::vector<FenceEvent>& fencing) {
  using enum Finding::Kind;
  const auto failed_fencing = std::ranges::find(findings, kFencingFailed, &Finding::kind);
  for (Finding& each : findings) {
    if (each.kind == kUnclean) each.follows = unclean_cause(each, findings, fencing);
    if (each.kind == kNoDc && has_finding(findings, kNoQuorum, "")) each.follows = kNoQuorumIdentity;
    if (each.kind == kWorkUndone && each.object == "fencing-abandoned" && failed_fencing != findings.end())
      each.follows = failed_fencing->identity();
  }
}

}  // namespace

std::string outage_identity(const std::string& resource) { return "resource/not-running/" + resource; }

std::string nearest_cause(const pengine::Outage& outage, const pengine::Reasons& reasons) {
  using enum pengine::Outage::State;
  const pengine::NamedAction& action = outage.action;
  if (outage.state == kPlanned || outage.state == kFailed) {
    if (action.resource == outage.id) return {};
    if (!action.resource.empty()) return outage_identity(action.resource);
    return action.task == "fencing" ? unclean_identity(action.node) : failed_fencing_identity(action.node);
  }
  if (outage.state != kDependent && outage.state != kImpossible && outage.state != kProbing) return {};
  if (reasons.quorum.matters()) return kNoQuorumIdentity;
  if (reasons.fencing_without_device) return "fencing/no-fencing-device/";
  const auto placement =
      std::ranges::find(reasons.placements, outage.id, &pengine::InstancePlacement::configured);
  if (placement == reasons.placements.end() || has_failed_everywhere(*placement, reasons)) return {};
  if (const auto need = std::ranges::find(reasons.needs, outage.id, &pengine::Need::resource);
      need != reasons.needs.end())
    return outage_identity(need->needed);
  return outage.of_primary ? "" : node_cause(*placement, reasons);
}

void trace_causes(Findings& findings, const std::vector<FenceEvent>& fencing) {
  link_across_checks(findings, fencing);
  std::map<std::string, Finding*> by_identity;
  for (Finding& each : findings)
    by_identity.try_emplace(reports_outage(each) ? outage_identity(each.object) : each.identity(), &each);
  for (Finding& each : findings)
    if (!each.follows.empty() && by_identity.try_emplace(each.follows, &each).second) each.follows.clear();
  std::vector<std::string> roots;
  roots.reserve(findings.size());
  for (const Finding& each : findings) {
    const Finding* root = &each;
    for (std::size_t steps = findings.size(); steps > 0 && !root->follows.empty(); --steps)
      root = by_identity.at(root->follows);
    // In a circle of needs, no finding explains the others.
    roots.push_back(root == &each || !root->follows.empty() ? "" : root->identity());
  }
  for (std::size_t i = 0; i < findings.size(); ++i) findings[i].follows = std::move(roots[i]);
}

}  // namespace systole::cli
