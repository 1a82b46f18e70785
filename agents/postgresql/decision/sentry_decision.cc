// What must be decided even while the disk hangs: does this node give up its place, or its role as the
// primary?
#include <fmt/format.h>

#include <algorithm>

#include "agents/postgresql/decision/standing.h"

namespace systole::agents::postgresql {
namespace {

constexpr Seconds kOutdatedAfter{12};  // A keeper's call to the daemon may take 10 s.
constexpr Seconds kFailingFor{2};      // More than one test write has failed by then.
constexpr Seconds kFlushesFor{3};      // After the WAL was last seen to advance.
// After a longer gap between two rounds, the machine was paused or the daemon was away. That time does not
// count.
constexpr Seconds kLongestRound{2};

// An asynchronous holder may lack acknowledged transactions, which a primary that stays would not lose.
bool has_all_wal(const std::string& node, const Report& own, const Pulse& own_pulse) {
  const auto replica = own.replicas.find(node);
  return !own_pulse.outdated && own.obstacle == Obstacle::kNone && replica != own.replicas.end() &&
         replica->second.lag == 0;
}

// The replica that the cluster would promote is in sync, and says that it can write.
bool has_successor(const Standing& standing, const SentryFacts& facts, const Pulse& own_pulse) {
  const std::string& node = facts.successor.node;
  const Report* report = standing.report_of(node);
  const Pulse pulse = standing.pulse_of(node);
  if (report == nullptr || !standing.record || !standing.record->holders.contains(node)) return false;
  return report->promotable && !standing.has_ended(node, standing.record->holders.at(node)) &&
         pulse.disk == Disk::kWrites && !pulse.outdated &&
         (standing.at.policy.mode != Mode::kAsync || has_all_wal(node, facts.report, own_pulse));
}

std::optional<std::string> reason_to_resign(const Standing& standing, const SentryFacts& facts,
                                            const Pulse& own_pulse, SentryMemory& memory) {
  const Situation& at = standing.at;
  const bool fails = at.disk.last == Disk::kFails;
  // A server on a hanging disk may be impossible to stop, and then only fencing lets the replica take over.
  const bool hangs = at.disk.is_late() && facts.successor.fences;
  const bool has_flushed = memory.flushed_at == at.now;
  if (!at.promoted || at.cluster.left_alone || !at.cluster.remedies_sickness ||
      !(fails || (hangs && !has_flushed)) || !has_successor(standing, facts, own_pulse)) {
    memory.excused_at = memory.watched;
    return std::nullopt;
  }
  const Duration counted = memory.watched - memory.excused_at;
  if (fails && counted >= kFailingFor)
    return fmt::format("the primary cannot write to its disk ({}), and {} can take over", at.disk.problem,
                       facts.successor.node);
  if (std::min(counted, at.disk.waiting) >= at.policy.disk_timeout)
    return fmt::format("the primary's disk has not completed a write for {} s ({}), and {} can take over",
                       at.disk.waiting / Seconds(1), at.disk.problem, facts.successor.node);
  return std::nullopt;
}

std::uint64_t answer_to_primary(const Standing& standing, SentryMemory& memory) {
  const std::uint64_t question = standing.record ? standing.pulse_of(standing.record->primary).question : 0;
  if (std::exchange(memory.heard, question) != question) memory.heard_at = standing.at.now;
  return standing.at.disk.proven >= memory.heard_at ? question : 0;
}

}  // namespace

SentryDecision decide(const Situation& situation, const SentryFacts& facts, SentryMemory& memory) {
  const Standing standing(situation);
  const DiskFacts& disk = situation.disk;
  if (const Duration gap = situation.now - std::exchange(memory.now, situation.now); gap <= kLongestRound)
    memory.watched += gap;
  else
    memory.question = 0;
  if (std::exchange(memory.flushed, facts.progress.flushed) != facts.progress.flushed)
    memory.flushed_at = situation.now;
  if (std::exchange(memory.reported, facts.progress.reported) != facts.progress.reported)
    memory.reported_at = memory.watched;

  SentryDecision decision;
  Pulse& pulse = decision.pulse;
  pulse = {
      .incarnation = situation.life.incarnation,
      .disk = disk.state(),
      .detail = is_sick(disk.state()) ? disk.problem : "",
      .outdated = facts.progress.reported != Time() && memory.watched - memory.reported_at >= kOutdatedAfter};
  // Only on request: without a working primary, this may be the last copy that has all transactions.
  if (!situation.promoted && standing.primary != nullptr)
    if (const auto asked = standing.primary->dismissed.find(situation.cluster.self);
        asked != standing.primary->dismissed.end())
      memory.given_up = asked->second;
  pulse.given_up = memory.given_up;
  decision.end_life = memory.given_up == situation.life;
  pulse.flushes = pulse.disk == Disk::kHangs && situation.now - memory.flushed_at < kFlushesFor;
  pulse.answer = answer_to_primary(standing, memory);
  // The successor's disk may have begun to hang a moment ago, or its sentry may be dead. So it must prove
  // that it can write now.
  if (const auto reason = reason_to_resign(standing, facts, pulse, memory); !reason)
    memory.question = 0;
  else if (memory.question == 0)
    memory.question = static_cast<std::uint64_t>(to_ms(situation.now.time_since_epoch()));
  else if (standing.pulse_of(facts.successor.node).answer == memory.question)
    decision.failure = reason;
  pulse.question = memory.question != 0 || !situation.promoted ? memory.question : facts.question;
  decision.withdraw = decision.failure || (!situation.promoted && (decision.end_life || is_sick(pulse.disk)));
  return decision;
}

bool has_untested_successor(const ClusterFacts& cluster, std::uint64_t question) {
  return std::ranges::any_of(cluster.peers, [&](const auto& each) {
    const ClusterFacts::Peer& peer = each.second;
    return peer.report && peer.report->promotable && peer.pulse && peer.pulse->disk == Disk::kWrites &&
           peer.pulse->answer != question;
  });
}

}  // namespace systole::agents::postgresql
