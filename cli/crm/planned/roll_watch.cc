#include "cli/crm/planned/roll_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>

#include "report/format/output.h"

namespace systole::crm::roll {
namespace {

using Kind = cli::Finding::Kind;

bool has(const std::vector<std::string>& list, const std::string& item) {
  return std::ranges::count(list, item) > 0;
}

void add_once(std::vector<std::string>& list, const std::string& item) {
  if (!has(list, item)) list.push_back(item);
}

bool tells_of_failures(const cli::Finding& finding) {
  return finding.area == "resource" && (finding.kind == Kind::kTooManyFailures ||
                                        finding.kind == Kind::kCrashLoop || finding.kind == Kind::kDegraded);
}

}  // namespace

std::vector<std::string> damage_among(const cli::Findings& objections) {
  constexpr std::array kKinds{Kind::kNotRunning,  Kind::kNoPrimary,    Kind::kNoTakeover, Kind::kWritesWait,
                              Kind::kReplication, Kind::kMissingAgent, Kind::kKeptOff,    Kind::kVrrpFault};
  std::vector<std::string> identities;
  for (const cli::Finding& each : objections)
    if (each.grade == cli::Finding::Grade::kWrong && std::ranges::count(kKinds, each.kind) > 0)
      add_once(identities, each.identity());
  return identities;
}

bool Watch::awaits_repair(const Record& record, const std::string& node, bool is_own_turn) const {
  const auto place = std::ranges::find(record.nodes, node) - record.nodes.begin();
  return place >= record.turn + (is_own_turn && job_.stage == Job::Stage::kDone ? 1 : 0) &&
         place < job_.repairs;
}

// Whoever resumes a roll accepts the failures until then.
Result<void> Watch::note_failures(cli::Session& session, const cib::Document& document,
                                  const pengine::ClusterStatus& status, const Record& record,
                                  bool is_own_turn) {
  const auto fencings = session.fence_history();
  if (!fencings) return fail(fencings.error());
  const bool accepts = !job_.knows_failures || !record.halted.empty();
  if (accepts) job_.known_failures.clear();
  if (!record.halted.empty()) job_.trouble.clear();
  job_.knows_failures = true;
  const auto note = [&](const Failure& failure, bool counts) {
    if (has(job_.known_failures, failure.key)) return;
    job_.known_failures.push_back(failure.key);
    if (!counts || accepts || awaits_repair(record, failure.member, is_own_turn)) return;
    add_once(job_.damage, failure.key);
    if (job_.trouble.empty()) job_.trouble = failure.text;
  };
  const bool is_repaired = is_own_turn && record.phase == Phase::kSyncing && record.turn < job_.repairs;
  for (const Failure& failure : failures_of(document, status)) {
    // A probe fails again with the same key if the corrected command has not repaired the node.
    if (is_repaired && failure.member == record.node() && has(job_.damage, failure.key))
      note({failure.key + "/again", failure.member, failure.text}, true);
    note(failure, true);
  }
  // A bad kernel leaves no failed action, and a fencing erases those that there were.
  const auto is_back = record.nodes.begin() + record.turn + (record.phase == Phase::kSyncing ? 1 : 0);
  for (const cli::FenceEvent& event : *fencings)
    if (event.succeeded && event.action != "on")
      note({fmt::format("{}/fenced/{}", event.target, event.completed), event.target,
            cli::printable(event.target + " was fenced after its update")},
           std::ranges::find(record.nodes, event.target) < is_back);
  return {};
}

void Watch::note_excused(const cib::Document& document, LocalTime now) {
  for (const pengine::Service& service : pengine::services_of(document, now)) {
    if (!job_.tolerance().lets_stop(document, service.id)) continue;
    if (!service.nodes.empty()) add_once(job_.ran_before, service.id);
    if (!service.promoted.empty()) add_once(job_.promoted_before, service.id);
  }
}

void Watch::note_strays(const cib::Document& document, const pengine::ClusterStatus& status,
                        const Record& record) {
  if (job_.told_strays || !record.halted.empty()) return;
  const auto twice = found_twice(document, status, record.node(), static_cast<std::int64_t>(record.since));
  if (twice.empty()) return;
  job_.trouble = ran_twice_text(twice, record.node());
  job_.told_strays = true;
}

void Watch::judge(const cli::Readiness& seen, const pengine::ClusterStatus& status, Facts& facts) {
  const Record& record = facts.record;
  const cli::Tolerance tolerance = job_.tolerance();
  facts.objections = seen.objections;
  const bool repairs = job_.repairs > record.turn + (facts.work_done ? 1 : 0);
  std::erase_if(facts.objections, [&](const cli::Finding& each) {
    return each.kind == Kind::kRoll ||
           (repairs && (tells_of_failures(each) || has(job_.damage, each.identity())));
  });
  if (record.phase == Phase::kChecking) note_excused(seen.document, status.now);
  for (const cli::Finding& each : facts.objections)
    if ((each.kind == Kind::kNotRunning && has(job_.ran_before, each.object)) ||
        (each.kind == Kind::kNoPrimary && has(job_.promoted_before, each.object)))
      facts.missing.push_back(each);
  cli::Tolerance{.ignored = tolerance.ignored}.drop_accepted(seen.document, facts.missing);
  tolerance.drop_accepted(seen.document, facts.objections);

  const std::vector<std::string> updated(record.nodes.begin(),
                                         record.nodes.begin() + record.turn + (facts.work_done ? 1 : 0));
  open_ = proofs_on(seen.document, status, updated, job_.proof_wait(), tolerance);
  std::erase_if(open_, [](const Proof& each) { return each.is_given; });
  if (!open_.empty()) facts.unproven = std::ranges::max(open_, {}, &Proof::due).text();

  if (record.phase == Phase::kAway && job_.has_left) note_strays(seen.document, status, record);
  // A person may have had to repair the node, and the next one would get the same update.
  if (record.phase == Phase::kAway && facts.work_done && record.halted.empty() && record.overdue(facts.now) &&
      job_.trouble.empty())
    job_.trouble = cli::printable("the roll was overdue before " + record.node() + " was back in service");
  if (std::ranges::count(tolerance.ignored, Kind::kBadUpdate) == 0) facts.trouble = job_.trouble;
}

Setback Watch::setback(const Record& record) const {
  const bool is_touched = job_.stage != Job::Stage::kWaiting || !job_.failure.empty();
  const unsigned updated = std::max(record.turn + (is_touched ? 1 : 0), job_.repairs);
  return {.updated = {std::from_range, record.nodes | std::views::take(updated)},
          .failures = job_.trouble.empty() ? std::vector<std::string>() : job_.damage};
}

Result<void> Watch::demand_monitors(cli::Session& session, std::uint64_t now) const {
  for (const Proof& proof : open_) {
    if (static_cast<std::int64_t>(now) < proof.due) continue;
    if (auto demanded = demand_monitor(session, proof); !demanded) return demanded;
  }
  return {};
}

}  // namespace systole::crm::roll
