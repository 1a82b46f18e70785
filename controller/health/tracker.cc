#include "controller/health/tracker.h"

#include <algorithm>
#include <utility>

#include "base/mutation.h"

namespace systole::controller::health {
namespace {

bool covers(const Evaluation& evaluation, const Finding& finding) {
  if (!finding.host.empty()) return evaluation.hosts.contains(finding.host);
  const bool of_secrets = finding.kind == "missing-secret" || finding.kind == "remote-key";
  return of_secrets ? evaluation.of_secrets : evaluation.of_cluster;
}

// By subject, the first that is wrong, or else a note of an outage.
std::map<std::string, const Finding*> present_findings(const Evaluation& evaluation) {
  const bool quorate = std::ranges::count(evaluation.findings, "no-quorum", &Finding::kind) == 0;
  std::map<std::string, const Finding*> present;
  for (const Finding& each : evaluation.findings) {
    if (!covers(evaluation, each) || (!each.wrong && !each.is_outage())) continue;
    if (evaluation.partial && each.host.empty() && each.kind != (quorate ? "no-dc" : "no-quorum")) continue;
    const Finding*& kept = present[each.subject()];
    if (kept == nullptr || (each.wrong && !kept->wrong)) kept = &each;
  }
  return present;
}

Duration begin_after(const Finding& finding) {
  // In a node's first seconds of absence, its links still count as up, and health cannot tell the cause.
  if (!finding.host.empty() || finding.kind == "node-absent") return Tracker::kHostBeginAfter;
  // After every switchover, the former primary of a database needs a moment to archive its last WAL.
  if (finding.kind == "archive") return Seconds(60);
  return finding.kind == "no-quorum" ? Tracker::kNoQuorumBeginAfter : Tracker::kBeginAfter;
}

}  // namespace

Tracker::Decision Tracker::judge(const Evaluation& evaluation, const std::vector<const Incident*>& open,
                                 Time now, WallTime wall) {
  const std::map<std::string, const Finding*> present = present_findings(evaluation);
  Decision decision;
  const auto has_come = [&](Time due) {
    if (due > now) decision.due = std::min(due, decision.due.value_or(due));
    return due <= now;
  };

  std::set<std::string> known;
  const auto vanished_before = std::exchange(vanishing_, {});
  for (const Incident* incident : open) {
    const auto found = present.find(*known.insert(incident->finding.subject()).first);
    const bool gone = found == present.end();
    if (mutation("incident-never-ends")) continue;
    if (evaluation.partial || !covers(evaluation, incident->finding) || (!gone && found->second->wrong))
      continue;
    const auto before = vanished_before.find(incident->id);
    Vanishing times = before == vanished_before.end() ? Vanishing{now, {}} : before->second;
    times.gone = gone ? std::optional(times.gone.value_or(now)) : std::nullopt;
    if (has_come(times.gone ? *times.gone + kEndAfter : times.not_wrong + kLongestNote)) {
      const WallTime until = wall - (now - times.gone.value_or(times.not_wrong));
      decision.ended.push_back({incident->id, std::max(until, incident->finding.since.value_or(until))});
    } else {
      vanishing_.emplace(incident->id, times);
    }
  }

  for (const auto& [subject, finding] : present) {
    if (!finding->wrong || known.contains(subject)) continue;
    Appearing& times = appearing_.try_emplace(subject, Appearing{now, now}).first->second;
    times.last = now;
    if (!has_come(times.first + begin_after(*finding))) continue;
    const WallTime noticed = wall - (now - times.first);
    decision.begun.emplace_back(*finding).since = std::min(noticed, finding->since.value_or(noticed));
    known.insert(subject);
  }
  // A short absence does not restart the wait, or a finding that flaps would never begin.
  std::erase_if(appearing_, [&](const auto& entry) {
    return known.contains(entry.first) || now - entry.second.last >= kEndAfter;
  });
  return decision;
}

}  // namespace systole::controller::health
