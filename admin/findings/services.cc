#include "admin/findings/services.h"

#include <fmt/ranges.h>
#include "base/shell_quoted.h"
#include "cib/document/values.h"
#include "cib/rules/resolver.h"
#include "pengine/analysis/explain.h"
#include "pengine/analysis/survey.h"
#include "report/cause_text.h"
#include "report/explain_text.h"
#include "report/format/output.h"
#include "report/status/resource_tree.h"

namespace systole::cli {
namespace {

// One configured primitive, with all its instances.
struct ServiceState {
  bool wanted = false, starting = false, active = false, wants_primary = false, promoted = false;
};
using ServiceStates = std::map<std::string, ServiceState>;

void add_states(const pengine::ResourceStatus& resource, bool wants_primary, ServiceStates& states) {
  if (resource.orphaned || resource.agent.starts_with("stonith:") || resource.agent == "ocf:pacemaker:remote")
    return;
  const bool is_replica = resource.kind == pengine::ResourceStatus::Kind::kPrimitive;
  for (const auto& child : resource.children) {
    const bool is_shell = is_replica && child.agent != resource.agent;  // Its container or address.
    add_states(child, !is_shell && (wants_primary || (resource.promotable && !resource.kept_unpromoted)),
               states);
  }
  // A replica has the name of its primitive, but the node of its container.
  if (resource.kind != pengine::ResourceStatus::Kind::kPrimitive || !resource.children.empty()) return;
  ServiceState& state = states[cib::configured_id(resource.id)];
  state.wanted |= !resource.disabled && !resource.left_alone;
  state.active |= !resource.nodes.empty() && !resource.on_unclean;
  state.starting |= resource.pending == "Starting";
  state.wants_primary |= wants_primary;
  state.promoted |= resource.role == pengine::Role::kPromoted && !resource.on_unclean;
}

ServiceStates states_of(const pengine::ClusterStatus& status) {
  ServiceStates states;
  for (const auto& resource : status.resources) add_states(resource, false, states);
  return states;
}

struct ServiceOutage {
  std::string id;
  bool of_primary = false;  // It runs, and nothing is promoted.
  std::string cause;
  bool expected = false;  // It is about to end, or is meant to be.
};

// What speaks against each node, or against promoting there.
void add_objections(const pengine::Reasons& reasons, const pengine::InstancePlacement& placement,
                    ServiceOutage& outage, std::set<std::string>& objections) {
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
    if (!outage.of_primary)
      objections.insert(fmt::format("{}: {}", verdict.node,
                                    fmt::join(report::placement_clauses(whole, instance, node), ", ")));
    instance.nodes.push_back(std::move(node));
  }
  if (!outage.of_primary || placement.to.empty()) return;
  const auto clauses = report::promotion_clauses(whole, instance);
  objections.insert(clauses.empty() ? placement.to + ": it has no promotion score"
                                    : fmt::format("{}: {}", placement.to, fmt::join(clauses, ", ")));
}

void find_cause(const pengine::Reasons& reasons, ServiceOutage& outage, bool by_node) {
  const auto set_cause = [&](std::string cause) { outage.cause = std::move(cause); };
  if (reasons.quorum.matters()) return set_cause(pengine::quorum_lack(reasons.quorum));
  if (reasons.fencing_without_device) return set_cause("nothing is started without a fencing device");
  if (const auto need = std::ranges::find(reasons.needs, outage.id, &pengine::Need::resource);
      need != reasons.needs.end()) {
    return set_cause(fmt::format("it needs {}{}{}", need->needed, need->needed_promoted ? " as primary" : "",
                                 need->source.empty() ? "" : " (" + need->source + ")"));
  }
  std::set<std::string> objections;
  for (const pengine::InstancePlacement& placement : reasons.placements) {
    if (placement.configured != outage.id) continue;
    for (const pengine::BlockedAction& blocked : reasons.blocked)
      if (blocked.resource == placement.resource && blocked.task == (outage.of_primary ? "promote" : "start"))
        return set_cause(blocked.reason);
    if (outage.of_primary ? placement.next_role == "Promoted" : !placement.to.empty()) {
      const auto unclean = std::ranges::find(placement.nodes, pengine::NodeVerdict::State::kUnclean,
                                             &pengine::NodeVerdict::state);
      outage.expected = unclean == placement.nodes.end();
      return set_cause(outage.expected ? fmt::format("it has yet to be {} on {}",
                                                     outage.of_primary ? "promoted" : "started", placement.to)
                                       : "it waits for the fencing of " + unclean->node);
    }
    if (by_node && (outage.of_primary || objections.empty()))
      add_objections(reasons, placement, outage, objections);
  }
  set_cause(objections.empty() ? "no node is eligible" : fmt::format("{}", fmt::join(objections, "; ")));
}

// The resources that a ticket or a date rule keeps down, and all that need them.
std::set<std::string> down_on_purpose(const cib::Document& document, const pengine::Reasons& reasons) {
  std::set<std::string> timed, down;
  for (const pugi::xpath_node& owner :
       document.section("constraints").select_nodes(".//*[.//date_expression]"))
    if (const std::string id = owner.node().attribute("id").value(); !id.starts_with("cli-"))
      timed.insert(id);
  for (const pengine::Reason& reason : reasons.records)
    if (reason.score <= -pengine::kInfinity &&
        (reason.cause == pengine::Cause::kTicket ||
         (reason.cause == pengine::Cause::kLocation && timed.contains(reason.id))))
      down.insert(cib::configured_id(reason.resource));
  for (std::size_t known = 0; std::exchange(known, down.size()) != down.size();)
    for (const pengine::Need& need : reasons.needs)
      if (down.contains(need.needed)) down.insert(need.resource);
  return down;
}

std::vector<ServiceOutage> service_outages(const cib::Document& document,
                                           const pengine::ClusterStatus& status, LocalTime now) {
  constexpr std::size_t kMostDetailed = 100;  // Each reads all of the scheduler's records.
  std::vector<ServiceOutage> outages;
  cib::rules::Resolver resolver(document.root(), now);
  for (const auto& [id, state] : states_of(status)) {
    if (!state.wanted || status.properties.stop_all ||
        (state.active && (state.promoted || !state.wants_primary)))
      continue;
    const auto meta =
        state.active ? resolver.meta(find_resource(document, id), "") : cib::rules::AttributeMap();
    if (meta.get("promoted-max", meta.get("master-max")) != "0")
      outages.push_back({id, state.active, "", state.starting});
  }
  if (outages.empty()) return outages;
  const auto reasons =
      pengine::schedule(document, {.now = now, .reasons = true, .attributes = false}).reasons;
  for (std::size_t i = 0; i < outages.size(); ++i) find_cause(*reasons, outages[i], i < kMostDetailed);
  const std::set<std::string> intended = down_on_purpose(document, *reasons);
  for (ServiceOutage& outage : outages) outage.expected |= intended.contains(outage.id);
  return outages;
}

Finding finding_of(const ServiceOutage& outage, const char* what) {
  return {outage.expected ? Finding::Grade::kNote : Finding::Grade::kWrong,
          "resource",
          printable(fmt::format("{} {}: {}", outage.id, what, outage.cause)),
          printable(fmt::format("crm explain {} lists the changes that would help", outage.id)),
          outage.of_primary ? Finding::Kind::kNoPrimary : Finding::Kind::kNotRunning,
          outage.id};
}

cib::Document settled(const cib::Document& document, LocalTime now, const pengine::Votes& votes) {
  pengine::Situation situation{document.clone()};
  pengine::settle(situation, now, votes);
  return std::move(situation.document);
}

}  // namespace

Findings outage_of_services(const cib::Document& document, const pengine::ClusterStatus& status,
                            LocalTime now) {
  Findings findings;
  for (const ServiceOutage& outage : service_outages(document, status, now))
    findings.push_back(
        finding_of(outage, outage.of_primary ? "has no primary" : "should run, and runs on no member"));
  return findings;
}

Findings side_effect_findings(const cib::Document& before, const cib::Document& after, LocalTime now,
                              const pengine::Votes& votes) {
  const auto first = pengine::schedule_with_status(after, {.now = now, .attributes = false});
  ServiceStates present = states_of(first.before);
  const auto takes_down = [&](const pengine::Decision& step) {
    const ServiceState& state = present[cib::configured_id(step.resource)];
    return state.wanted && state.active &&
           (step.action == "Stop" || step.action == "Demote" || step.blocked || !first.plan.fence.empty());
  };
  if (std::ranges::none_of(first.plan.decisions, takes_down)) return {};
  const cib::Document then = settled(after, now, votes);
  const auto outages = service_outages(then, pengine::cluster_status(then, now), now);
  if (outages.empty()) return {};
  ServiceStates without = states_of(pengine::cluster_status(settled(before, now, votes), now));
  Findings findings;
  for (const ServiceOutage& outage : outages) {
    const auto up = outage.of_primary ? &ServiceState::promoted : &ServiceState::active;
    if (present[outage.id].*up && without[outage.id].*up)
      findings.push_back(finding_of(outage, outage.of_primary ? "will have no primary after this change"
                                                              : "will be stopped by this change"));
  }
  return findings;
}

Findings survival_findings(const cib::Document& document, LocalTime now, const pengine::Votes& votes) {
  // Each failure takes some runs of the scheduler, and each run reads every resource on every node.
  constexpr std::size_t kMostWork = 50'000, kMostNamed = 10;
  const std::size_t nodes = pengine::living_nodes(document).size() +
                            document.section("nodes").select_nodes("node[@type='remote']").size(),
                    resources = primitives_in(document.section("resources")).size();
  if ((nodes + resources) * nodes * resources > kMostWork)
    return {{Finding::Grade::kNote, "failover",
             "single failures were not tried, because the cluster is large", "crm whatif --all-single"}};
  Findings findings;
  for (pengine::Casualty casualty : pengine::survey(document, now, {.votes = votes}).casualties) {
    if (casualty.lost.empty()) continue;
    if (const std::size_t all = casualty.lost.size(); all > kMostNamed) {
      casualty.lost.resize(kMostNamed);
      casualty.lost.push_back(fmt::format("and {} more", all - kMostNamed));
    }
    const std::string fault = pengine::fault_text(casualty.faults.front());
    findings.push_back(
        {Finding::Grade::kNote, "failover",
         printable(fmt::format("if {}, these are not recovered: {}", fault, fmt::join(casualty.lost, ", "))),
         printable(fmt::format("crm whatif {} shows what happens", shell_quoted(fault))),
         Finding::Kind::kNotSurvived, casualty.faults.front().name});
  }
  return findings;
}

}  // namespace systole::cli
