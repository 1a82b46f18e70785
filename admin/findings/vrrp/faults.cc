#include "admin/findings/vrrp/faults.h"

#include <fmt/ranges.h>

#include <map>
#include <set>

#include "base/shell_quoted.h"
#include "base/text.h"
#include "cib/reading/nodes.h"
#include "pengine/analysis/vrrp/agents.h"
#include "pengine/analysis/vrrp/placed.h"
#include "pengine/analysis/vrrp/verdicts.h"
#include "report/format/output.h"
#include "report/status/vrrp_words.h"

namespace systole::cli {
namespace {

using VrrpConditions = std::vector<pengine::VrrpCondition>;
using VrrpState = pengine::VrrpCondition::State;

VrrpConditions in_state(VrrpConditions conditions, VrrpState state) {
  std::erase_if(conditions, [&](const pengine::VrrpCondition& each) { return each.state != state; });
  return conditions;
}

bool is_tracker(const std::vector<pengine::VrrpAgent>& agents, const std::string& resource) {
  return std::ranges::find(agents, resource, &pengine::VrrpAgent::resource)->kind ==
         pengine::VrrpAgent::Kind::kTracker;
}

// Several notifiers may watch one interface. The first of them stands for the others.
std::vector<VrrpConditions> by_cause(const cib::Document& document, const VrrpConditions& conditions) {
  const std::vector<pengine::VrrpAgent> agents = pengine::vrrp_agents(document);
  std::vector<VrrpConditions> causes;
  for (const pengine::VrrpCondition& condition : conditions) {
    const auto is_same = [&](const pengine::VrrpCondition& other) {
      return other.resource == condition.resource ||
             (other.reason == condition.reason && !is_tracker(agents, other.resource));
    };
    auto cause =
        std::ranges::find_if(causes, [&](const auto& known) { return std::ranges::any_of(known, is_same); });
    if (cause == causes.end()) cause = causes.emplace(causes.end());
    cause->push_back(condition);
  }
  return causes;
}

std::string nodes_text(const VrrpConditions& conditions) {
  std::set<std::string> nodes;
  for (const pengine::VrrpCondition& each : conditions) nodes.insert(each.node);
  return fmt::format("{} {}", fmt::join(nodes, " and "), nodes.size() == 1 ? "is" : "are");
}

Finding vrrp_fault_finding(const cib::Document& document, const VrrpConditions& cause) {
  const std::string& id = cause.front().resource;
  std::vector<std::string> texts;
  std::set<std::pair<std::string, std::string>> told;
  for (const pengine::VrrpCondition& each : cause)
    if (told.emplace(each.node, each.reason).second) texts.push_back(vrrp_condition_text(each));
  const std::string repair =
      is_tracker(pengine::vrrp_agents(document), id)
          ? fmt::format("repair what {} checks (crm configure show {})", id, shell_quoted(id))
          : "look at the interface, its cable and its switch port";
  return {
      .grade = in_state(cause, VrrpState::kFault).empty() ? Finding::Grade::kNote : Finding::Grade::kWrong,
      .area = "resource",
      .text = printable(fmt::format("{}", fmt::join(texts, "; "))),
      .remedy = printable(repair + "; the cluster notices the repair without a command"),
      .kind = Finding::Kind::kVrrpFault,
      .object = id};
}

// A running keeper remembers the value of a deleted tracker, so the harm would show only after a restart.
Findings unset_attribute_findings(const cib::Document& document, const pengine::ClusterStatus& status) {
  const std::vector<pengine::VrrpAgent> agents = pengine::vrrp_agents(document);
  Findings findings;
  for (const pengine::VrrpAgent& notifier : agents) {
    if (notifier.name.empty()) continue;
    for (const std::string& name : split(notifier.parameter("fault_attributes"))) {
      const auto lacks_it = [&](const pengine::NodeStatus& node) {
        const pugi::xml_node state = cib::node_state(document, node.name);
        return node.online && !cib::transient_value(state, notifier.name).empty() &&
               cib::transient_value(state, name).empty();
      };
      if (std::ranges::count(agents, name, &pengine::VrrpAgent::name) > 0 ||
          std::ranges::none_of(status.nodes, lacks_it))
        continue;
      findings.push_back(
          {Finding::Grade::kWrong, "resource",
           printable(fmt::format("{} waits for the node attribute {}, which no tracker sets, so a node that "
                                 "starts cannot take the addresses",
                                 notifier.resource, name)),
           printable(fmt::format("take it out of the parameter fault_attributes: crm configure edit {}",
                                 shell_quoted(notifier.resource))),
           Finding::Kind::kVrrpFault, notifier.resource + ":" + name});
    }
  }
  return findings;
}

Findings idle_tracker_findings(const cib::Document& document, LocalTime now) {
  const std::vector<pengine::VrrpAgent> agents = pengine::vrrp_agents(document);
  if (agents.empty()) return {};
  const pengine::PlacedVrrpAgents placed(document, now);
  Findings findings;
  for (const pengine::VrrpAgent& tracker : agents) {
    std::set<std::string> nodes;
    for (const pengine::VrrpAgent& notifier : agents)
      for (const std::string& node : placed.nodes_of(notifier.name))
        if (placed.is_idle(tracker.name, notifier.name, node) &&
            pengine::followed_attributes(notifier).contains(tracker.name))
          nodes.insert(node);
    if (nodes.empty()) continue;
    const std::string text =
        placed.nodes_of(tracker.name).empty()
            ? fmt::format("{} is stopped on all nodes, so its check counts nowhere", tracker.resource)
            : fmt::format("{} is stopped on {}, so nothing notices if what it checks fails there",
                          tracker.resource, fmt::join(nodes, " and "));
    findings.push_back(
        {Finding::Grade::kWrong, "resource", printable(text),
         printable(fmt::format("let it run again; crm explain {} says how", shell_quoted(tracker.resource))),
         Finding::Kind::kVrrpFault, tracker.resource + ":stopped"});
  }
  return findings;
}

// The scheduler finds no way for it, or for what it needs.
bool finds_no_way(const pengine::Outage& outage) {
  return outage.state == pengine::Outage::State::kImpossible ||
         outage.state == pengine::Outage::State::kDependent;
}

// The positions of those outages for which the scheduler finds a way once the conditions have ended.
std::vector<std::size_t> outages_ending_with(const VrrpConditions& conditions, const cib::Document& document,
                                             LocalTime now, const std::vector<pengine::Outage>& outages) {
  std::vector<std::size_t> ending;
  if (conditions.empty()) return ending;
  cib::Document later = document.clone();
  for (const pengine::VrrpCondition& each : conditions)
    pengine::end_vrrp_condition(later, each.resource, each.node);
  pengine::end_listening(later);
  const std::vector<pengine::Outage> left = pengine::review_services(later, now).outages;
  for (std::size_t i = 0; i < outages.size(); ++i) {
    const auto then = std::ranges::find(left, outages[i].id, &pengine::Outage::id);
    if (finds_no_way(outages[i]) && (then == left.end() || !finds_no_way(*then))) ending.push_back(i);
  }
  return ending;
}

}  // namespace

Findings vrrp_fault_findings(const cib::Document& document, const pengine::ClusterStatus& status) {
  VrrpConditions conditions = pengine::vrrp_conditions(document, status);
  std::erase_if(conditions, [](const auto& each) { return each.state == VrrpState::kListening; });
  Findings findings = unset_attribute_findings(document, status);
  findings.append_range(idle_tracker_findings(document, status.now));
  if (conditions.empty()) return findings;
  for (const VrrpConditions& cause : by_cause(document, conditions))
    findings.push_back(vrrp_fault_finding(document, cause));
  return findings;
}

Findings listening_objections(const cib::Document& document, LocalTime now) {
  Findings objections;
  if (pengine::vrrp_agents(document).empty()) return objections;
  for (const pengine::VrrpCondition& each : in_state(
           pengine::vrrp_conditions(document, pengine::cluster_status(document, now)), VrrpState::kListening))
    objections.push_back({Finding::Grade::kNote, "resource", printable(vrrp_condition_text(each)),
                          "crm status shows when that has ended", Finding::Kind::kBusy, each.resource});
  return objections;
}

void trace_outages_to_vrrp(const cib::Document& document, const pengine::ClusterStatus& status,
                           const std::vector<pengine::Outage>& outages, Findings& findings) {
  if (std::ranges::none_of(outages, finds_no_way)) return;
  const VrrpConditions all = pengine::vrrp_conditions(document, status);
  std::set<std::size_t> traced;
  const auto trace = [&](const VrrpConditions& conditions, const auto& explain) {
    for (const std::size_t i : outages_ending_with(conditions, document, status.now, outages)) {
      if (!traced.insert(i).second) continue;
      Finding& finding = findings[i];
      finding.cause = printable(explain(finding));
      finding.text = printable(fmt::format(
          "{} {}: {}", finding.object, outages[i].of_primary ? "has no primary" : "is down", finding.cause));
    }
  };
  VrrpConditions listening = in_state(all, VrrpState::kListening);
  // One with a reason waits for an attribute, and not just for its time.
  std::erase_if(listening, [](const pengine::VrrpCondition& each) { return !each.reason.empty(); });
  trace(listening, [&](Finding& outage) {
    outage.grade = Finding::Grade::kNote;
    outage.remedy = "wait: that ends by itself";
    return nodes_text(listening) + " listening for another MASTER";
  });
  // If no single repair helps, the outage follows the first of the faults.
  const VrrpConditions faults = in_state(all, VrrpState::kFault);
  std::vector<VrrpConditions> causes = by_cause(document, faults);
  if (causes.size() > 1) causes.push_back(faults);
  for (const VrrpConditions& cause : causes)
    trace(cause, [&](Finding& outage) {
      const Finding fault = vrrp_fault_finding(document, cause);
      outage.follows = fault.identity();
      outage.remedy = fault.remedy;
      return nodes_text(cause) + " in FAULT";
    });
}

}  // namespace systole::cli
