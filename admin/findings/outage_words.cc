#include "admin/findings/outage_words.h"

#include <fmt/ranges.h>

#include <map>
#include <set>

#include "admin/findings/failed_resources.h"
#include "base/shell_quoted.h"
#include "base/unix_time.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/explain.h"
#include "report/explain_text.h"
#include "report/format/output.h"
#include "report/status/cluster_view.h"

namespace systole::cli {
namespace {

struct OutageWords {
  std::string cause, remedy;
  std::vector<Fix> fixes = {};
  std::string shared = {};  // The cause without what differs from resource to resource, if anything does.
};

// What speaks against each node, or against promoting there.
void add_objections(const pengine::Reasons& reasons, const pengine::InstancePlacement& placement,
                    const pengine::Outage& outage, std::set<std::string>& objections) {
  const pengine::Explanation whole{
      .resource = outage.id, .quorum = reasons.quorum, .symmetric = reasons.symmetric};
  pengine::InstanceExplanation instance{placement};
  for (const pengine::NodeVerdict& verdict : placement.nodes) {
    pengine::NodeExplanation node{verdict, verdict.node == placement.to};
    for (const pengine::Reason& reason : reasons.records) {
      if (reason.resource != placement.resource || reason.node != verdict.node ||
          (!outage.of_primary && reason.score > -pengine::kInfinity))
        continue;
      node.reasons.push_back(reason);
    }
    if (const auto clauses = report::placement_clauses(whole, instance, node);
        !outage.of_primary && !clauses.empty())
      objections.insert(fmt::format("on {}, {}", verdict.node, fmt::join(clauses, ", ")));
    instance.nodes.push_back(std::move(node));
  }
  if (!outage.of_primary || placement.to.empty()) return;
  const auto clauses = report::promotion_clauses(whole, instance);
  objections.insert(clauses.empty() ? "it has no promotion score on " + placement.to
                                    : fmt::format("on {}, {}", placement.to, fmt::join(clauses, ", ")));
}

std::string explain_remedy(const std::string& id) {
  return fmt::format("crm explain {} gives the reasons for each node", shell_quoted(id));
}

OutageWords failure_words(std::string cause, const std::string& id) {
  return {std::move(cause),
          fmt::format("crm explain {0}; after fixing the cause: crm resource cleanup {0}", shell_quoted(id)),
          {{Fix::Kind::kCleanup, id}, {Fix::Kind::kEdit, id}}};
}

std::string objections_text(const pengine::Outage& outage, const pengine::Reasons& reasons) {
  std::set<std::string> objections;
  for (const pengine::InstancePlacement& placement : reasons.placements)
    if (placement.configured == outage.id && (outage.of_primary || objections.empty()))
      add_objections(reasons, placement, outage, objections);
  return objections.empty() ? "no node is eligible" : fmt::format("{}", fmt::join(objections, "; "));
}

// The failures that keep the resource off nodes. Software that a probe did not find has its own finding.
FailuresByNode barring_failures(const pengine::Outage& outage, const pengine::Reasons& reasons) {
  FailuresByNode failures;
  for (const pengine::Reason& reason : reasons.records) {
    if (!reason.failure || reason.failure->resource != outage.id || reason.score > -pengine::kInfinity)
      continue;
    const pengine::FailedOperation& failure = *reason.failure;
    if (failure.operation != "probe" || failure.fix != pengine::FailedOperation::Fix::kInstallation)
      failures[failure.node] = {failure.operation, failure.exit_reason};
  }
  return failures;
}

// So it is if no failure is left that keeps the resource off a node, or if its node takes each one back.
bool needs_no_cleanup(const std::string& id, const pengine::Reasons& reasons) {
  const auto waits_for_person = [&](const pengine::FailedOperation& each) {
    return each.resource == id && !each.clears_itself && !each.by_check;
  };
  return std::ranges::none_of(reasons.failures, waits_for_person) &&
         std::ranges::none_of(reasons.placements,
                              [&](const auto& each) { return each.configured == id && each.blocked; });
}

// Where the scheduler finds no way.
OutageWords obstacle_words(const pengine::Outage& outage, const pengine::Reasons& reasons, bool by_node) {
  if (reasons.quorum.matters()) return {pengine::quorum_lack(reasons.quorum), "restore quorum first"};
  if (reasons.fencing_without_device)
    return {"nothing is started without a fencing device", "configure a fencing device first"};
  if (const auto need = std::ranges::find(reasons.needs, outage.id, &pengine::Need::resource);
      need != reasons.needs.end()) {
    const std::string& root = outage.root.empty() ? need->needed : outage.root;
    return {fmt::format("it needs {}{}{}", need->needed, need->needed_promoted ? " as primary" : "",
                        need->source.empty() ? "" : " (" + need->source + ")"),
            fmt::format("it waits for {}: crm explain {}", root, shell_quoted(root)),
            {{Fix::Kind::kExplain, root}},
            "it needs a resource that is down"};
  }
  for (const pengine::BlockedAction& blocked : reasons.blocked)
    if (cib::without_instance(blocked.resource) == outage.id &&
        blocked.task == (outage.of_primary ? "promote" : "start"))
      return {blocked.reason,
              fmt::format("crm explain {} says what blocks it", shell_quoted(outage.id)),
              {{Fix::Kind::kExplain, outage.id}}};
  OutageWords words{by_node ? objections_text(outage, reasons) : "no node is eligible",
                    explain_remedy(outage.id),
                    {{Fix::Kind::kExplain, outage.id}}};
  if (!outage.of_primary) words.shared = "no node is eligible";
  return words;
}

OutageWords planned_words(const pengine::Outage& outage) {
  const pengine::NamedAction& next = outage.action;
  const char* done = outage.of_primary ? "promoted" : "started";
  if (next.resource.empty())
    return {"it waits for " + action_words(next),
            "see the entries on fencing; crm fencing history shows its progress"};
  if (outage.behind)
    return {fmt::format("it waits for {}, which began at {}", action_words(*outage.behind),
                        ctime_text(outage.behind->time)),
            fmt::format("see the log of {} (journalctl SYSTOLE_RESOURCE={})", outage.behind->node,
                        shell_quoted(outage.behind->resource)),
            {{Fix::Kind::kExplain, outage.id}},
            "it waits for " + action_words(*outage.behind)};
  if (outage.excused) return {fmt::format("it has yet to be {} on {}", done, outage.node), ""};
  return {fmt::format("it is to be {} on {}, but {} has not ended in the time that the timeouts allow", done,
                      outage.node, action_words(next)),
          fmt::format("crm explain {} lists what it waits for; see the logs of {} and of the DC",
                      shell_quoted(outage.id), next.node),
          {{Fix::Kind::kExplain, outage.id}},
          "its actions are overdue"};
}

OutageWords failed_words(const pengine::Outage& outage) {
  const pengine::NamedAction& failed = outage.action;
  if (failed.resource.empty())
    return {fmt::format("it waits for {}, which has failed", action_words(failed)),
            "see the entries on fencing"};
  OutageWords words =
      failure_words(fmt::format("{} has failed{}", action_words(failed),
                                failed.exit_reason.empty() ? "" : " (" + failed.exit_reason + ")"),
                    failed.resource);
  if (failed.resource != outage.id) words.shared = "it needs a resource that is down";
  return words;
}

OutageWords score_words(const pengine::Outage& outage, const pengine::Reasons& reasons) {
  if (outage.excused)
    return {"it runs, and its agent has yet to choose one, which may take a few monitors", ""};
  return {fmt::format("it runs, and its agent allows no promotion ({})", objections_text(outage, reasons)),
          fmt::format(
              "an agent gives a promotion score only to a replica with current data: check the "
              "replication, the node attributes (crm_mon -1A) and the log (journalctl SYSTOLE_RESOURCE={})",
              shell_quoted(outage.id))};
}

OutageWords words_of(const pengine::Outage& outage, const pengine::Reasons& reasons, bool by_node) {
  using enum pengine::Outage::State;
  const std::string id = shell_quoted(outage.id);
  switch (outage.state) {
    case kPlanned:
      return planned_words(outage);
    case kProbing:
      return {"the cluster is still finding out its state and that of its nodes", ""};
    case kNoScore:
      return score_words(outage, reasons);
    case kFailed:
      return failed_words(outage);
    case kIgnored:
      return {failed_words(outage).cause + ", and on-fail=ignore keeps the cluster from recovering it",
              fmt::format("repair it, or: crm resource restart {}", id)};
    case kUnhealthy:
      return {
          fmt::format("on {}, {}", outage.action.node, outage.action.exit_reason),
          fmt::format("see that node's log (journalctl SYSTOLE_RESOURCE={}); this ends when the check passes",
                      id),
          {{Fix::Kind::kExplain, outage.id}},
          "its health check fails"};
    case kBlocked:
      if (outage.node.empty()) return failure_words("it is blocked after a failure", outage.id);
      return failure_words(
          fmt::format("the primary on {} has failed and is blocked. It may still accept writes, so no "
                      "other instance may take its place",
                      outage.node),
          outage.id);
    case kUnmanaged:
      return {"it is unmanaged or in maintenance, so the cluster leaves it as it is",
              "end that, as the note on it says; if it is meant to be down: crm resource stop " + id};
    case kDependent:
    case kOnPurpose:
    case kImpossible:
      break;
  }
  return obstacle_words(outage, reasons, by_node);
}

// Empty if the outage has another cause.
FailuresByNode causing_failures(const pengine::Outage& outage, const pengine::Reasons& reasons) {
  using enum pengine::Outage::State;
  const bool by_failures =
      !outage.of_primary && outage.node.empty() && !reasons.quorum.matters() &&
      (outage.state == kImpossible || outage.state == kFailed) &&
      std::ranges::count(reasons.failures, outage.id, &pengine::FailedOperation::resource) > 0;
  return by_failures ? barring_failures(outage, reasons) : FailuresByNode();
}

}  // namespace

std::string outage_cause(const pengine::Outage& outage, const pengine::Reasons& reasons, bool by_node) {
  const FailuresByNode failures = causing_failures(outage, reasons);
  return failures.empty() ? words_of(outage, reasons, by_node).cause
                          : "it has failed on " + failures_text(failures);
}

Finding outage_finding(const pengine::Outage& outage, const pengine::Reasons& reasons, const char* what,
                       bool by_node) {
  using enum pengine::Outage::State;
  OutageWords words = words_of(outage, reasons, by_node);
  std::string text = fmt::format("{} {}: {}", outage.id, what, words.cause);
  if (const auto failures = causing_failures(outage, reasons); !failures.empty()) {
    words = failure_words(failures_text(failures), outage.id);
    text = failed_everywhere_text(outage.id, failures, reasons.quorum.present);
  }
  if (const std::string& id = outage.state == kFailed ? outage.action.resource : outage.id;
      std::ranges::contains(words.fixes, Fix::Kind::kCleanup, &Fix::kind) && needs_no_cleanup(id, reasons))
    words.remedy = fmt::format("crm explain {}; fix the cause, and the cluster then tries again by itself",
                               shell_quoted(id));
  if (outage.excused && outage.until > 0)
    words.remedy = "wait: it counts as wrong after " + ctime_text(outage.until);
  Finding finding{.grade = outage.excused ? Finding::Grade::kNote : Finding::Grade::kWrong,
                  .area = "resource",
                  .text = printable(text),
                  .remedy = printable(words.remedy),
                  .kind = outage.of_primary ? Finding::Kind::kNoPrimary : Finding::Kind::kNotRunning,
                  .object = outage.id,
                  .fixes = std::move(words.fixes),
                  .cause = printable(words.shared.empty() ? words.cause : words.shared),
                  .group = outage.group};
  if (outage.since > 0) finding.since = from_epoch_seconds(outage.since);
  return finding;
}

void quote_agent(const cib::Document& document, const pengine::Outage& outage, Finding& finding) {
  if (outage.state != pengine::Outage::State::kNoScore) return;
  std::map<std::string, std::set<std::string>> nodes_by_reason;
  for (const pugi::xml_node state : cib::all_node_states(document))
    for (const pugi::xml_node history : state.child("lrm").child("lrm_resources")) {
      if (cib::without_instance(history.attribute("id").value()) != outage.id) continue;
      for (const pugi::xml_node op : history)
        if (const std::string reason = op.attribute("exit-reason").value();
            !reason.empty() && op.attribute("rc-code").as_int(-1) == 0 && !is_superseded(op) &&
            op.attribute("last-rc-change").as_llong() >= outage.since)
          nodes_by_reason[reason].insert(state.attribute("uname").value());
    }
  for (const auto& [reason, nodes] : nodes_by_reason)
    finding.text += printable(fmt::format("; on {}, the agent says: {}", fmt::join(nodes, ", "), reason));
}

}  // namespace systole::cli
