#include "admin/findings/services.h"

#include <fmt/ranges.h>

#include "admin/findings/causes/causes.h"
#include "admin/findings/outage_words.h"
#include "admin/findings/planned_work.h"
#include "admin/findings/ports/vrrp_network.h"
#include "admin/findings/replication.h"
#include "admin/findings/vrrp/faults.h"
#include "admin/state/service_states.h"
#include "base/mutation.h"
#include "base/shell_quoted.h"
#include "base/unix_time.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/service_review.h"
#include "pengine/analysis/survey.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

std::optional<WallTime> moment_of(std::int64_t unix_seconds) {
  return unix_seconds > 0 ? from_epoch_seconds(unix_seconds) : std::nullopt;
}

std::vector<pengine::FencingRecord> fencing_records(const std::vector<FenceEvent>& events) {
  using enum pengine::FencingRecord::State;
  std::vector<pengine::FencingRecord> records;
  for (const FenceEvent& event : events) {
    if (event.called_off || event.withdrawn || !event.instead_of.empty() || event.left_off()) continue;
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
  for (const std::string& node : lone.unhealthy) causes.push_back("its health check fails on " + node);
  if (lone.needed_replicas > 1)
    causes.push_back(
        fmt::format("its agent chooses a primary only if {} replicas run", lone.needed_replicas));
  if (causes.empty()) causes.emplace_back("no replica runs");
  const std::string id = shell_quoted(lone.id);
  const std::string remedy =
      lone.excused && lone.until > 0 ? "wait: it counts as wrong after " + ctime_text(lone.until)
      : lacks_score
          ? fmt::format(
                "a score does not tell the state of the data, which is unknown: check the replication with "
                "the service's own tools; see crm_mon -1A and journalctl SYSTOLE_RESOURCE={}",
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

// Those that were found together, as the members of a group are, have one cause.
Findings doubling_findings(const std::vector<pengine::Surplus>& surpluses, const pengine::Memory& memory) {
  constexpr Seconds kTogether{30};
  Findings findings;
  for (const pengine::Surplus& each : surpluses)
    findings.push_back(
        {.grade = Finding::Grade::kWrong,
         .area = "resource",
         .text =
             printable(fmt::format("{} {} on {} at once", each.id, each.of_primary ? "is promoted" : "runs",
                                   fmt::join(each.nodes, " and "))),
         .remedy = printable(fmt::format("crm explain {} says whether the cluster ends that; check its data",
                                         shell_quoted(each.id))),
         .kind = Finding::Kind::kRanTwice,
         .object = each.id,
         .fixes = {{Fix::Kind::kExplain, each.id}},
         .cause = "it is active twice",
         .group = each.group});
  for (const pengine::Memory::Doubling& each : memory.doubled) {
    if (const auto known = std::ranges::find(findings, each.resource, &Finding::object);
        known != findings.end()) {
      known->since = moment_of(each.time);
      continue;
    }
    findings.push_back(
        {.grade = Finding::Grade::kNote,
         .area = "resource",
         .text = printable(fmt::format("{} was found active on {} at {}, while {}", each.resource, each.node,
                                       ctime_text(each.time), each.detail)),
         .remedy = printable(fmt::format("check its data, and find what has started it there. This ends "
                                         "after a day, or with: crm resource "
                                         "cleanup {}",
                                         shell_quoted(each.resource))),
         .kind = Finding::Kind::kRanTwice,
         .object = each.resource,
         .fixes = {{Fix::Kind::kCleanup, each.resource}},
         .since = moment_of(each.time),
         .cause = printable("it was found active on " + each.node)});
  }
  for (Finding& each : findings) {
    const Finding& first = *std::ranges::find_if(findings, [&](const Finding& other) {
      return each.since && other.since ? std::chrono::abs(*each.since - *other.since) <= kTogether
                                       : each.since == other.since;
    });
    if (&first != &each) each.follows = first.identity();
  }
  return findings;
}

// The only replica that could take over has just been restarted by the roll, and has to catch up.
bool waits_for_rolled_replica(const pengine::LonePrimary& lone, const cib::roll::Record& roll) {
  return lone.failed_on.empty() && lone.unhealthy.empty() && roll.phase != cib::roll::Phase::kChecking &&
         std::ranges::all_of(lone.replicas, [&](const pengine::LonePrimary::Replica& each) {
           return each.node == roll.node() || !each.constraint.empty();
         });
}

}  // namespace

Findings service_findings(const cib::Document& document, const pengine::ClusterStatus& status, LocalTime now,
                          const std::vector<FenceEvent>& fencing, const pengine::Memory& memory) {
  if (mutation("outage-unreported")) return {};
  if (!pengine::needs_review(status) && memory.down.empty()) return doubling_findings({}, memory);
  const pengine::ServiceReview review =
      pengine::review_services(document, now, fencing_records(fencing), memory);
  Findings findings;
  for (const pengine::Outage& outage : review.outages) {
    findings.push_back(outage_finding(outage, review.reasons,
                                      outage.of_primary ? "has no primary" : "is down",
                                      findings.size() < kMostDetailedOutages));
    findings.back().follows = nearest_cause(outage, review.reasons);
    quote_agent(document, outage, findings.back());
  }
  trace_outages_to_vrrp(document, status, review.outages, findings);
  const auto roll = proceeding_roll(document, now);
  for (const pengine::LonePrimary& lone : review.lone_primaries) {
    findings.push_back(lone_primary_finding(lone));
    if (roll && waits_for_rolled_replica(lone, *roll)) excuse_by_roll(findings.back());
  }
  for (const pengine::ReplicatedDatabase& database : pengine::replicated_databases(document, now)) {
    const ServiceState state = states_of(status)[database.id];
    join_replication_findings(
        database, review,
        {.wants_primary = state.enabled && state.wants_primary && !status.properties.stop_all,
         .rolls = roll && roll->phase != cib::roll::Phase::kChecking},
        findings);
  }
  std::ranges::transform(review.crash_loops, std::back_inserter(findings), resource_loop_finding);
  // An imported keepalived pair runs its addresses twice in a split, until the nodes have met again.
  if (status.properties.fencing || review.surpluses.empty() || !replaces_vrrp(document))
    append(findings, doubling_findings(review.surpluses, memory));
  for (const pengine::NamedAction& action : review.stuck) {
    findings.push_back(stuck_finding(action));
    if (std::ranges::count(review.outages, action.resource, &pengine::Outage::id) > 0)
      findings.back().follows = outage_identity(action.resource);
  }
  return findings;
}

Findings unmonitored_findings(const pengine::ClusterStatus& status) {
  Findings findings;
  std::set<std::string> told;
  for (const pengine::ResourceStatus& top : status.resources) {
    for (const pengine::ResourceStatus* each : top.primitives()) {
      const std::string id = cib::configured_id(each->id);
      if (std::ranges::contains(each->verdicts, pengine::Condition::kEnded,
                                &pengine::InstanceVerdict::condition) &&
          !each->disabled && told.insert(id).second)
        findings.push_back(
            {.grade = Finding::Grade::kNote,
             .area = "resource",
             .text = printable(fmt::format(
                 "{} has ended without an error, and is not started again because it has no monitor", id)),
             .remedy = printable(
                 fmt::format("if it is to keep running: crm configure monitor {} 10s", shell_quoted(id))),
             .kind = Finding::Kind::kUnmonitored,
             .object = id,
             .fixes = {{Fix::Kind::kEdit, id}}});
      if (!each->verdict().unmonitored || each->orphaned || each->disabled ||
          each->agent == "ocf:pacemaker:remote" || each->agent.starts_with("stonith:") ||
          !told.insert(id).second)
        continue;
      // The monitors of two roles must have different intervals, so unusual ones are advised.
      const bool promoted = each->role == pengine::Role::kPromoted;
      findings.push_back({.grade = Finding::Grade::kNote,
                          .area = "resource",
                          .text = printable(fmt::format(
                              "{} counts as running, but {} no monitor, so its end would not be noticed", id,
                              promoted ? "its primary has" : "it has")),
                          .remedy = printable(fmt::format("crm configure monitor {}{}", shell_quoted(id),
                                                          promoted           ? ":Promoted 17s"
                                                          : each->promotable ? " 19s"
                                                                             : " 10s")),
                          .kind = Finding::Kind::kUnmonitored,
                          .object = id,
                          .fixes = {{Fix::Kind::kEdit, id}},
                          .cause = "it has no monitor",
                          .group = each == &top ? "" : top.id});
    }
  }
  return findings;
}

Findings survival_findings(const cib::Document& document, LocalTime now, const pengine::Present& present,
                           std::size_t most_work) {
  constexpr std::size_t kMostNamed = 10;
  const pengine::Survey survey = pengine::survey(document, now, {.present = present, .most_work = most_work});
  if (survey.too_large)
    return {{Finding::Grade::kNote, "failover",
             "single failures were not tried, because the cluster is large", "crm whatif --all-single"}};
  Findings findings;
  for (pengine::Casualty casualty : survey.casualties) {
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
