#include "report/cause_text.h"

#include <algorithm>
#include <set>

#include "base/ocf.h"
#include "base/shell_quoted.h"
#include "report/explain_text.h"

namespace systole::report {

using pengine::BlockedAction, pengine::Cause, pengine::FailedOperation, pengine::InstanceExplanation,
    pengine::InstancePlacement, pengine::kInfinity, pengine::Need, pengine::NodeExplanation,
    pengine::NodeVerdict, pengine::Reason;

namespace {

// A node's name at the beginning keeps its case.
std::string as_sentence(std::string clause) {
  if (clause.starts_with("the ")) clause.front() = 'T';
  return clause + ".";
}

// "failed with exit code 6, 'not configured' (no such interface)"
std::string result_text(const FailedOperation& f) {
  const std::string how =
      f.timed_out ? "timed out"
                  : fmt::format("failed with exit code {}, '{}'", f.exit_code, ocf_text(f.exit_code));
  return f.exit_reason.empty() ? how : fmt::format("{} ({})", how, f.exit_reason);
}

void add_once(std::vector<std::string>& list, std::string text) {
  if (std::ranges::find(list, text) == list.end()) list.push_back(std::move(text));
}

// "front needs app (group web), which needs db (order constraint o)"
std::string chain_text(const std::vector<Need>& chain) {
  std::string text = chain.front().resource;
  for (const Need& need : chain) {
    text += fmt::format("{} needs {}{}", &need == &chain.front() ? "" : ", which", need.needed,
                        need.needed_promoted ? " in the promoted role" : "");
    if (need.for_promotion) text += " for its promotion";
    if (!need.source.empty()) text += fmt::format(" ({})", need.source);
  }
  return text;
}

// Leaves out the node's name where it can, so that nodes with the same failure share a line.
std::string exclusion_text(const Reason& reason) {
  if (!reason.failure || reason.promotion) return reason_text(reason);
  const FailedOperation& failure = *reason.failure;
  const bool everywhere = failure.bars == FailedOperation::Bars::kAllNodes;
  const bool too_often = reason.cause == Cause::kThreshold && reason.count < kInfinity;
  return fmt::format("its {}{} {}{}", failure.operation, everywhere ? " on " + failure.node : "",
                     result_text(failure), too_often ? ", and migration-threshold is reached" : "");
}

// Why the instance cannot run, or cannot be promoted, on the node.
std::string exclusions(const InstancePlacement& placement, const NodeExplanation& node, bool promotion,
                       const ClusterConditions& cluster) {
  if (!promotion && node.verdict.state != NodeVerdict::State::kUsable)
    return node_state_text(node.verdict.state);
  if (!node.verdict.allowed) return "no constraint allows it there";
  std::vector<std::string> bans, penalties;
  for (const Reason& reason : node.reasons)
    if (reason.promotion == promotion && reason.score < 0 && reason.cause != Cause::kDependent)
      add_once(reason.score <= -kInfinity ? bans : penalties, exclusion_text(reason));
  if (!bans.empty()) return fmt::format("{}", fmt::join(bans, "; "));
  const int score = promotion ? placement.promotion_score : node.verdict.score;
  if (score < 0 && !penalties.empty()) return fmt::format("{}", fmt::join(penalties, "; "));
  if (score < 0) return "its score there is " + pengine::score_text(score);
  if (promotion && !cluster.quorum.matters()) return "promoted-max or a colocation prevents its promotion";
  return why_not_started(placement, cluster);
}

// One line for each distinct cause, with the nodes that it applies to.
std::string causes_by_node(const pengine::RootCause& cause, const ClusterConditions& cluster) {
  const bool promotion = cause.chain.back().needed_promoted;
  std::vector<std::pair<std::string, std::vector<std::string>>> lines;
  std::set<std::string> listed;
  const auto add = [&](const std::string& node, const std::string& text) {
    if (!listed.insert(node).second) return;
    auto line = std::ranges::find_if(lines, [&](const auto& each) { return each.first == text; });
    if (line == lines.end()) line = lines.insert(line, {text, {}});
    line->second.push_back(node);
  };
  for (const BlockedAction& action : cause.blocked)
    if (action.task == (promotion ? "promote" : "start"))
      add(action.node, fmt::format("its {} is blocked{}{}", promotion ? "promotion" : "start",
                                   action.reason.empty() ? "" : ": ", action.reason));
  for (std::size_t n = 0; !cause.instances.empty() && n < cause.instances.front().nodes.size(); ++n) {
    for (const InstanceExplanation& instance : cause.instances) {
      const NodeExplanation& node = instance.nodes[n];
      if (promotion ? node.here : instance.placement.to.empty())
        add(node.verdict.node, exclusions(instance.placement, node, promotion, cluster));
    }
  }
  std::string text;
  for (const auto& [why, nodes] : lines) text += fmt::format("  * {}: {}\n", fmt::join(nodes, ", "), why);
  return text;
}

// Managed resources that get no node, although nobody stopped them.
std::vector<std::string> without_a_node(const pengine::Reasons& reasons) {
  std::set<std::string> stopped, excused;
  for (const Reason& reason : reasons.records)
    if (reason.cause == Cause::kStopped && !reason.promotion && !reason.failure)
      stopped.insert(reason.resource);
  for (const InstancePlacement& p : reasons.placements)
    if (!p.to.empty() || !p.managed || p.removed || stopped.contains(p.resource))
      excused.insert(p.configured);
  std::vector<std::string> ids;
  for (const InstancePlacement& p : reasons.placements)
    if (excused.insert(p.configured).second) ids.push_back(p.configured);
  return ids;
}

}  // namespace

const char* node_state_text(NodeVerdict::State state) {
  using State = NodeVerdict::State;
  switch (state) {
    case State::kUsable:
      return "";
    case State::kOffline:
      return "the node is offline";
    case State::kUnclean:
      return "the node is unclean: it must be fenced first";
    case State::kPending:
      return "the node is still joining";
    case State::kShutdown:
      return "the node is shutting down";
    case State::kStandby:
      return "the node is in standby";
    case State::kStandbyOnFail:
      return "the node is in standby because an operation with on-fail=standby failed there";
    case State::kMaintenance:
      return "the node is in maintenance";
  }
  return "";
}

std::string failure_text(const FailedOperation& f) {
  return fmt::format("{} of {} on {} {}", f.operation, f.resource, f.node, result_text(f));
}

std::string failure_remedy(const FailedOperation& f) {
  using Bars = FailedOperation::Bars;
  if (f.clears_itself) return "It needs no cleanup: the node clears it when its cause has passed.";
  if (f.by_check)
    return fmt::format("Until a cleanup, {} is tried on {} only if it works on no other node.", f.resource,
                       f.node);
  if (f.bars == Bars::kNoNode || f.fix == FailedOperation::Fix::kNothing) return "";
  // Many agents also call a program "not installed" whose configuration file is invalid.
  const char* first = f.fix == FailedOperation::Fix::kParameters   ? "Fix its parameters"
                      : f.fix == FailedOperation::Fix::kPrivileges ? "Give it the privileges it needs there"
                      : f.exit_reason.empty()                      ? "Install what it needs there"
                                                                   : "Correct the reported fault";
  return fmt::format("This exit code bars {} from {}. {} first: after a cleanup alone it fails again.",
                     f.resource, f.bars == Bars::kAllNodes ? "all nodes" : f.node, first);
}

std::string why_left_alone(const InstancePlacement& placement) {
  if (placement.blocked) return "it is blocked";
  return placement.maintenance ? "it is in maintenance" : "it is not managed";
}

std::string why_not_started(const InstancePlacement& placement, const ClusterConditions& cluster) {
  if (cluster.stop_all) return "stop-all-resources is set";
  if (cluster.fencing_without_device) return "nothing is started without a fencing device";
  if (!placement.managed) return why_left_alone(placement) + ", so it is not started";
  return cluster.quorum.matters() ? quorum_lack(cluster.quorum) : "no score excludes this node";
}

std::string conditions_text(const ClusterConditions& cluster) {
  std::string text;
  if (!cluster.quorum.held) text += as_sentence(quorum_loss(cluster.quorum)) + "\n";
  if (cluster.quorum.matters()) text += quorum_remedy(cluster.quorum) + ".\n";
  if (cluster.maintenance_mode) text += "The cluster is in maintenance mode: it starts and stops nothing.\n";
  if (cluster.stop_all) text += "stop-all-resources is set: no resource may run.\n";
  if (cluster.fencing_without_device)
    text += "Fencing is enabled and no fencing device is configured: nothing is started.\n";
  return text;
}

std::string root_cause_text(const pengine::RootCause& cause, const ClusterConditions& cluster) {
  std::string text =
      fmt::format("{}, which cannot {}:\n{}", chain_text(cause.chain),
                  cause.chain.back().needed_promoted ? "be promoted" : "run", causes_by_node(cause, cluster));
  for (const FailedOperation& failure : cause.failures)
    if (const std::string remedy = failure_remedy(failure); !remedy.empty())
      text += fmt::format("  {}\n", remedy);
  return text;
}

std::string blocked_text(const std::vector<BlockedAction>& blocked) {
  std::string text;
  std::set<std::string> said;
  for (const BlockedAction& b : blocked) {
    // What follows a start goes without saying.
    if (b.task == "monitor" || b.task == "notify") continue;
    const std::string line =
        fmt::format("The {} of {}{} is not possible{}.\n", b.task, b.resource,
                    b.node.empty() ? "" : " on " + b.node, b.reason.empty() ? "" : ": " + b.reason);
    if (said.insert(line).second) text += line;
  }
  return text;
}

std::string transition_text(const pengine::Reasons& reasons,
                            const std::vector<pengine::ActionExplanation>& actions) {
  std::string text = conditions_text(
      {reasons.quorum, reasons.maintenance_mode, reasons.stop_all, reasons.fencing_without_device});
  for (const pengine::UnfencedNode& node : reasons.unfenced) text += node.reason + ".\n";
  text += blocked_text(reasons.blocked);
  for (const InstancePlacement& placement : reasons.placements)
    if (placement.blocked && placement.failed)
      text += fmt::format("{0} is blocked after a failure; see: crm explain {0}\n",
                          shell_quoted(placement.configured));
  if (const auto ids = without_a_node(reasons); !ids.empty() && !reasons.quorum.matters())
    text += fmt::format("No node can run {}; see: crm explain {}\n", fmt::join(ids, ", "),
                        shell_quoted(ids.front()));
  if (text.empty()) return actions.empty() ? "The cluster has nothing to do.\n" : actions_text(actions);
  return text +
         (actions.empty() ? "\nNo action is planned.\n" : "\nPlanned actions:\n" + actions_text(actions));
}

}  // namespace systole::report
