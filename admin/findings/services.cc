#include "admin/findings/services.h"

#include <fmt/ranges.h>

#include "admin/findings/outage_words.h"
#include "admin/findings/replication.h"
#include "base/mutation.h"
#include "base/shell_quoted.h"
#include "base/unix_time.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/service_review.h"
#include "pengine/analysis/survey.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

// One configured primitive, with all its instances.
struct ServiceState {
  bool enabled = false, wanted = false, active = false, wants_primary = false, promoted = false;
  std::string target_role;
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
  state.enabled |= !resource.disabled;
  state.wanted |= !resource.disabled && !resource.left_alone;
  state.active |= !resource.nodes.empty() && !resource.on_unclean && !resource.failed;
  state.target_role = resource.target_role;
  state.wants_primary |= wants_primary;
  state.promoted |= resource.role == pengine::Role::kPromoted && !resource.on_unclean;
}

ServiceStates states_of(const pengine::ClusterStatus& status) {
  ServiceStates states;
  for (const auto& resource : status.resources) add_states(resource, false, states);
  return states;
}

std::optional<WallTime> moment_of(std::int64_t unix_seconds) {
  return unix_seconds > 0 ? from_epoch_seconds(unix_seconds) : std::nullopt;
}

std::vector<pengine::FencingRecord> fencing_records(const std::vector<FenceEvent>& events) {
  using enum pengine::FencingRecord::State;
  std::vector<pengine::FencingRecord> records;
  for (const FenceEvent& event : events) {
    if (event.called_off || event.withdrawn || !event.instead_of.empty()) continue;
    records.push_back({event.target, event.action == "on",
                       event.pending()                      ? kPending
                       : event.succeeded && !event.survived ? kSucceeded
                                                            : kFailed,
                       event.pending() ? event.since : event.completed});
  }
  return records;
}

Finding lone_primary_finding(const pengine::LonePrimary& lone) {
  std::vector<std::string> causes;
  bool lacks_score = false;
  for (const pengine::LonePrimary::Replica& replica : lone.replicas) {
    lacks_score |= replica.constraint.empty();
    causes.push_back(!replica.constraint.empty() ? fmt::format("constraint {} forbids a promotion on {}",
                                                               replica.constraint, replica.node)
                     : replica.score ? fmt::format("the promotion score on {} is {}", replica.node,
                                                   pengine::score_text(*replica.score))
                                     : fmt::format("the replica on {} has no promotion score", replica.node));
  }
  for (const std::string& node : lone.failed_on) causes.push_back("failures keep it off " + node);
  if (causes.empty()) causes.emplace_back("no replica runs");
  const std::string id = shell_quoted(lone.id);
  const std::string remedy =
      lone.excused && lone.until > 0 ? "wait: it counts as wrong after " + ctime_text(lone.until)
      : lacks_score
          ? fmt::format(
                "an agent gives a promotion score only to a replica with current data: check the "
                "replication, and give the replica a new copy if it cannot catch up; see crm_mon -1A "
                "and journalctl SYSTOLE_RESOURCE={}",
                id)
          : fmt::format("crm explain {} gives the reasons for each node", id);
  return {.grade = lone.excused ? Finding::Grade::kNote : Finding::Grade::kWrong,
          .area = "resource",
          .text = printable(fmt::format("no replica of {} could take over from the primary on {}: {}",
                                        lone.id, lone.node, fmt::join(causes, "; "))),
          .remedy = printable(remedy),
          .kind = Finding::Kind::kNoTakeover,
          .object = lone.id,
          .fixes = {{Fix::Kind::kExplain, lone.id}},
          .cause = printable(fmt::format("{}", fmt::join(causes, "; "))),
          .group = lone.group};
}

Finding resource_loop_finding(const pengine::CrashLoop& loop) {
  const pengine::NamedAction& last = loop.last;
  return {.grade = Finding::Grade::kWrong,
          .area = "resource",
          .text = printable(fmt::format("{} fails again and again on {} ({}{}); its fail count there is {}",
                                        last.resource, last.node, last.task,
                                        last.exit_reason.empty() ? "" : ": " + last.exit_reason,
                                        pengine::score_text(loop.count))),
          .remedy = printable(
              fmt::format("find the cause in that node's log (journalctl SYSTOLE_RESOURCE={}); this "
                          "ends at {} unless it fails again",
                          shell_quoted(last.resource), ctime_text(loop.until))),
          .kind = Finding::Kind::kCrashLoop,
          .object = last.resource,
          .fixes = {{Fix::Kind::kEdit, last.resource}},
          .since = moment_of(loop.since),
          .cause = printable("it fails again and again on " + last.node),
          .group = loop.group};
}

Finding stuck_finding(const pengine::NamedAction& action) {
  return {.grade = Finding::Grade::kWrong,
          .area = "resource",
          .text = printable(fmt::format("{} has been pending since {}, far beyond its timeout",
                                        action_words(action), ctime_text(action.time))),
          .remedy = printable(fmt::format(
              "see the logs of {} and of the DC; to have it probed anew: crm resource refresh {} {}",
              action.node, shell_quoted(action.resource), shell_quoted(action.node))),
          .kind = Finding::Kind::kStuckAction,
          .object = action.resource,
          .fixes = {{Fix::Kind::kRefresh, action.resource, action.node}},
          .since = moment_of(action.time),
          .cause = printable("an action is stuck on " + action.node)};
}

constexpr std::size_t kMostDetailedOutages = 100;

// A promotion is asked for, and will not happen.
bool asks_in_vain(const ServiceState& state, const pengine::Plan& plan, const std::string& id) {
  return state.wanted && state.active && state.wants_primary && !state.promoted &&
         std::ranges::none_of(plan.decisions, [&](const pengine::Decision& step) {
           return step.next_role == "Promoted" && !step.blocked && cib::without_instance(step.resource) == id;
         });
}

cib::Document settled(const cib::Document& document, LocalTime now, const pengine::Votes& votes,
                      const std::set<std::string>& failed_devices = {}) {
  pengine::Situation situation{.document = document.clone(), .failed_devices = failed_devices};
  pengine::settle(situation, now, votes);
  return std::move(situation.document);
}

// The outages that the change brings about only if the failed devices that these fencings need do not work.
Findings doubtful_outages(const cib::Document& before, const cib::Document& after,
                          const ServiceStates& present, const std::vector<std::string>& to_fence,
                          LocalTime now, const pengine::Votes& votes) {
  std::set<std::string> devices;
  for (const std::string& node : to_fence)
    for (const pengine::DeviceFailure& doubt : pengine::FencingPaths(after, now).doubts(node))
      devices.insert(doubt.device);
  if (devices.empty()) return {};
  const auto outcome = [&](const cib::Document& document, const std::set<std::string>& failed) {
    return states_of(pengine::cluster_status(settled(document, now, votes, failed), now));
  };
  ServiceStates hoped = outcome(after, {}), feared = outcome(after, devices),
                unchanged = outcome(before, devices);
  Findings findings;
  for (const auto& [id, is] : present) {
    const bool stops = is.active && unchanged[id].active && hoped[id].active && !feared[id].active;
    const bool is_demoted =
        is.promoted && unchanged[id].promoted && hoped[id].promoted && !feared[id].promoted;
    if (!stops && !is_demoted) continue;
    findings.push_back(
        {.grade = Finding::Grade::kWrong,
         .area = "resource",
         .text = printable(fmt::format("{} may {} after this change: it must wait for a fencing, and device "
                                       "{} has failed. To test the device, run: crm fencing check",
                                       id, stops ? "stay stopped" : "have no primary", *devices.begin())),
         .kind = stops ? Finding::Kind::kNotRunning : Finding::Kind::kNoPrimary,
         .object = id});
  }
  return findings;
}

}  // namespace

Findings service_findings(const cib::Document& document, const pengine::ClusterStatus& status, LocalTime now,
                          const std::vector<FenceEvent>& fencing) {
  if (!pengine::needs_review(status) || mutation("outage-unreported")) return {};
  const pengine::ServiceReview review = pengine::review_services(document, now, fencing_records(fencing));
  Findings findings;
  for (const pengine::Outage& outage : review.outages)
    findings.push_back(outage_finding(
        outage, review.reasons, outage.of_primary ? "has no primary" : "should run, and runs on no member",
        findings.size() < kMostDetailedOutages));
  std::ranges::transform(review.lone_primaries, std::back_inserter(findings), lone_primary_finding);
  for (const pengine::ReplicatedDatabase& database : pengine::replicated_databases(document, now)) {
    const ServiceState state = states_of(status)[database.id];
    join_replication_findings(database, review,
                              state.enabled && state.wants_primary && !status.properties.stop_all, findings);
  }
  std::ranges::transform(review.crash_loops, std::back_inserter(findings), resource_loop_finding);
  std::ranges::transform(review.stuck, std::back_inserter(findings), stuck_finding);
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
  const auto lacks_primary = [&](const auto& each) {
    return asks_in_vain(each.second, first.plan, each.first);
  };
  if (std::ranges::none_of(first.plan.decisions, takes_down) && std::ranges::none_of(present, lacks_primary))
    return {};
  const pengine::ServiceReview review = pengine::review_services(settled(after, now, votes), now);
  Findings findings = doubtful_outages(before, after, present, first.plan.fence, now, votes);
  if (review.outages.empty()) return findings;
  ServiceStates without = states_of(pengine::cluster_status(settled(before, now, votes), now));
  for (pengine::Outage outage : review.outages) {
    const ServiceState &is = present[outage.id], &was = without[outage.id];
    const auto up = outage.of_primary ? &ServiceState::promoted : &ServiceState::active;
    const bool loses = is.*up && was.*up;
    const bool asks = outage.of_primary && is.active && !is.promoted && is.target_role != was.target_role;
    if (!is.wanted || outage.state == pengine::Outage::State::kIgnored || (!loses && !asks)) continue;
    outage.excused = outage.state == pengine::Outage::State::kOnPurpose;
    findings.push_back(outage_finding(
        outage, review.reasons,
        outage.of_primary ? "will have no primary after this change" : "will be stopped by this change",
        findings.size() < kMostDetailedOutages));
  }
  return findings;
}

Findings survival_findings(const cib::Document& document, LocalTime now, const pengine::Votes& votes) {
  // Each failure takes some runs of the scheduler, and each run reads every resource on every node.
  constexpr std::size_t kMostWork = 50'000, kMostNamed = 10;
  const std::size_t nodes = pengine::living_nodes(document).size() +
                            document.section("nodes").select_nodes("node[@type='remote']").size(),
                    resources = cib::primitives_in(document.section("resources")).size();
  if ((nodes + resources) * nodes * resources > kMostWork)
    return {{Finding::Grade::kNote, "failover",
             "single failures were not tried, because the cluster is large", "crm whatif --all-single"}};
  Findings findings;
  for (pengine::Casualty casualty : pengine::survey(document, now, {.votes = votes}).casualties) {
    if (casualty.lost.empty()) continue;
    const std::string& name = casualty.faults.front().name;
    const bool only_itself = casualty.lost == std::vector{name};
    if (const std::size_t all = casualty.lost.size(); all > kMostNamed) {
      casualty.lost.resize(kMostNamed);
      casualty.lost.push_back(fmt::format("and {} more", all - kMostNamed));
    }
    const std::string fault = pengine::fault_text(casualty.faults.front());
    findings.push_back(
        {Finding::Grade::kNote, "failover",
         printable(only_itself ? fmt::format("if {} on its node, no other node takes it over", fault)
                               : fmt::format("if {}, these are not recovered: {}", fault,
                                             fmt::join(casualty.lost, ", "))),
         printable(fmt::format("crm whatif {} shows what happens", shell_quoted(fault))),
         Finding::Kind::kNotSurvived, name});
  }
  return findings;
}

}  // namespace systole::cli
