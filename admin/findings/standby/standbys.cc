#include "admin/findings/standby/standbys.h"

#include <fmt/ranges.h>

#include <ranges>

#include "admin/findings/planned_work.h"
#include "base/unix_time.h"
#include "pengine/analysis/standby/routes.h"
#include "pengine/analysis/standby/takeovers.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

using pengine::Drift;
using pengine::Takeover;

// A new replica needs a moment to connect.
constexpr std::int64_t kCopyPatience = 15;

std::map<std::string, Takeover> takeovers_by_id(const cib::Document& document, LocalTime now) {
  std::map<std::string, Takeover> all;
  for (Takeover& each : pengine::takeovers(document, now)) all.emplace(std::string(each.id), std::move(each));
  return all;
}

Finding drift_finding(const Drift& drift, const Takeover& takeover, bool is_wrong, const std::string& text) {
  return {
      .grade = is_wrong ? Finding::Grade::kWrong : Finding::Grade::kNote,
      .area = "resource",
      .text = printable(text),
      .remedy = printable(drift.remedy),
      .kind = drift.kind == Drift::Kind::kNotReady ? Finding::Kind::kNotReady : Finding::Kind::kFileDiffers,
      .object = drift.resource,
      .cause = printable(fmt::format("on {}, {}", drift.node, drift.problem)),
      .group = takeover.top == takeover.id ? "" : takeover.top};
}

// The members of a group go together, so a node that is not ready for one is not ready for any.
Findings drift_findings(const cib::Document& document, LocalTime now, const std::vector<Drift>& drifts) {
  const auto takeovers = takeovers_by_id(document, now);
  std::set<std::pair<std::string, std::string>> unready;  // A top-level resource and a node.
  for (const Drift& drift : drifts)
    if (drift.kind == Drift::Kind::kNotReady && takeovers.contains(drift.resource))
      unready.emplace(takeovers.at(drift.resource).top, drift.node);
  Findings findings;
  for (const Drift& drift : drifts) {
    const auto found = takeovers.find(drift.resource);
    if (found == takeovers.end()) continue;
    const Takeover& takeover = found->second;
    auto usable = takeover.standbys | std::views::filter(&Takeover::Standby::usable) |
                  std::views::transform(&Takeover::Standby::node);
    if (!std::ranges::contains(usable, drift.node)) continue;
    if (drift.kind == Drift::Kind::kDiffers)
      findings.push_back(drift_finding(
          drift, takeover, false,
          fmt::format("{} may work differently on {}: {}", drift.resource, drift.node, drift.problem)));
    if (drift.kind != Drift::Kind::kNotReady) continue;
    const bool has_no_standby =
        takeover.working.size() == 1 && std::ranges::all_of(usable, [&](const std::string& node) {
          return unready.contains({takeover.top, node});
        });
    findings.push_back(drift_finding(drift, takeover, has_no_standby,
                                     has_no_standby
                                         ? fmt::format("{} has no online standby that is ready: on {}, {}",
                                                       drift.resource, drift.node, drift.problem)
                                         : fmt::format("{} has a standby that is not ready: on {}, {}",
                                                       drift.resource, drift.node, drift.problem)));
  }
  return findings;
}

}  // namespace

Findings standby_findings(const cib::Document& document, LocalTime now, const ClusterInfo& info) {
  const pengine::Memory& memory = info.memory;
  if (!memory.drifts.empty()) return drift_findings(document, now, memory.drifts);
  std::vector<std::string> examined, others;
  for (const ClusterInfo::Node& node : info.nodes) {
    const auto found = memory.examined.find(node.name);
    if (found == memory.examined.end() && node.member) others.push_back(node.name);
    if (found != memory.examined.end() && found->second > 0) examined.push_back(node.name);
  }
  if (examined.empty()) return {};
  return {{Finding::Grade::kGood, "standbys",
           printable(fmt::format(
               "nothing was found missing on {}{}; crm cluster examine has the details",
               fmt::join(examined, ", "),
               others.empty() ? "" : fmt::format(" (not examined: {})", fmt::join(others, ", ")))),
           ""}};
}

Findings server_copy_findings(const cib::Document& document, LocalTime now, const pengine::Memory& memory) {
  using enum pengine::ServerCopy::State;
  if (std::ranges::all_of(memory.copies, [](const auto& each) {
        return each.state == kPrimary || each.state == kReplicating;
      }))
    return {};
  const auto takeovers = takeovers_by_id(document, now);
  const auto roll = proceeding_roll(document, now);
  Findings findings;
  for (const pengine::ServerCopy& copy : memory.copies) {
    const auto found = takeovers.find(copy.resource);
    if (copy.state == kPrimary || copy.state == kReplicating || found == takeovers.end()) continue;
    const Takeover& database = found->second;
    if (database.primaries.empty() || std::ranges::contains(database.primaries, copy.node) ||
        !std::ranges::contains(database.working, copy.node))
      continue;
    const bool is_wrong = copy.state == kBroken && epoch_seconds(now) > copy.since + kCopyPatience;
    const std::string what = copy.state == kUnknown ? fmt::format("is in an unknown state ({})", copy.detail)
                                                    : pengine::lack_text(copy);
    findings.push_back(
        {.grade = is_wrong ? Finding::Grade::kWrong : Finding::Grade::kNote,
         .area = "resource",
         .text = printable(fmt::format("the replica of {} on {} {}{}", copy.resource, copy.node, what,
                                       copy.lacks_changes() ? ", so its promotion would lose data" : "")),
         .remedy = printable(copy.state == kSyncing
                                 ? "wait; crm status shows when it replicates"
                                 : fmt::format("ask the server on {} (SHOW SLAVE STATUS, or INFO "
                                               "replication), and read its log",
                                               copy.node)),
         .kind = Finding::Kind::kReplication,
         .object = copy.resource,
         .since = copy.since > 0 ? from_epoch_seconds(copy.since) : std::nullopt,
         .group = database.top});
    if (is_wrong && roll && roll->node() == copy.node) excuse_by_roll(findings.back());
  }
  return findings;
}

Findings arrival_findings(const cib::Document& before, LocalTime now, const pengine::Arrivals& arrivals,
                          const pengine::Memory& memory) {
  if (arrivals.empty()) return {};
  Findings findings;
  for (const pengine::UnroutedArrival& each : pengine::unrouted_arrivals(before, now, arrivals))
    findings.push_back(
        {Finding::Grade::kWrong, "routing", printable(each.problem),
         printable(
             fmt::format("repair the routing of {} first; crm cluster health says what it lacks", each.node)),
         Finding::Kind::kNoRoute, each.node});
  if (memory.drifts.empty() && memory.copies.empty()) return findings;
  const auto takeovers = takeovers_by_id(before, now);
  for (const Drift& drift : memory.drifts) {
    const auto found = takeovers.find(drift.resource);
    if (found == takeovers.end() || drift.kind == Drift::Kind::kUnexamined ||
        !arrivals.contains({drift.resource, drift.node}))
      continue;
    const bool fails = drift.kind == Drift::Kind::kNotReady;
    findings.push_back(drift_finding(
        drift, found->second, fails && !found->second.cloned,
        fails ? fmt::format("{} will fail to start on {}: {}", drift.resource, drift.node, drift.problem)
              : fmt::format("{} will start on {}, where {}", drift.resource, drift.node, drift.problem)));
  }
  for (const pengine::ServerCopy& copy : memory.copies) {
    const auto found = takeovers.find(copy.resource);
    if (copy.lacks_changes() && arrivals.contains({copy.resource, copy.node, true}) &&
        found != takeovers.end() && !found->second.primaries.empty() &&
        !std::ranges::contains(found->second.primaries, copy.node))
      findings.push_back(
          {Finding::Grade::kWrong, "resource",
           printable(fmt::format("{} will lose data: its copy on {} will be promoted although it {}",
                                 copy.resource, copy.node, pengine::lack_text(copy))),
           "repair the replication first; crm status shows its state", Finding::Kind::kReplication,
           copy.resource});
  }
  return findings;
}

}  // namespace systole::cli
