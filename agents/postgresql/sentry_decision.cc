// What must be decided even while the disk hangs: does this node give up its place, or its role as the
// primary?
#include <fmt/format.h>

#include <algorithm>

#include "agents/postgresql/standing.h"

namespace systole::agents::postgresql {
namespace {

constexpr Seconds kOutdatedAfter{12};  // A keeper's call to the daemon may take 10 s.
// If the disks of all nodes fail together, the replicas have said so by then.
constexpr Seconds kFailingFor{2};
// After a longer gap between two rounds, the machine was paused or the daemon was away. That time does not
// count.
constexpr Seconds kLongestRound{2};

void hear_peers(const ClusterFacts& cluster, SentryMemory& memory) {
  for (const auto& [node, peer] : cluster.peers)
    if (SentryMemory::Heard& heard = memory.heard[node]; peer.pulse && peer.pulse->time != heard.time)
      heard = {peer.pulse->time, memory.watched};
}

// The replica that the cluster would promote is in sync, and has lately said that it can write.
bool has_successor(const Standing& standing, const SentryFacts& facts, const SentryMemory& memory) {
  const std::string& node = facts.successor;
  const Report* report = standing.report_of(node);
  const Pulse pulse = standing.pulse_of(node);
  if (report == nullptr || !standing.record || !standing.record->holders.contains(node)) return false;
  return report->promotable && !standing.has_ended(node, standing.record->holders.at(node)) &&
         pulse.disk == Disk::kWrites && !pulse.outdated &&
         memory.watched - memory.heard.at(node).at < 2 * Pulse::kEvery;
}

std::optional<std::string> reason_to_resign(const Standing& standing, const SentryFacts& facts,
                                            SentryMemory& memory) {
  const Situation& at = standing.at;
  const bool fails = at.disk.last == Disk::kFails;
  // A server on a hanging disk may be impossible to stop, and then only fencing lets the replica take over.
  const bool hangs = at.disk.is_late() && at.cluster.fences;
  const bool has_flushed = std::exchange(memory.flushed, facts.progress.flushed) != facts.progress.flushed;
  if (!at.promoted || at.cluster.left_alone || !at.cluster.remedies_sickness ||
      !(fails || (hangs && !has_flushed)) || !has_successor(standing, facts, memory)) {
    memory.excused_at = memory.watched;
    return std::nullopt;
  }
  const Duration counted = memory.watched - memory.excused_at;
  if (fails && counted >= kFailingFor)
    return fmt::format("the primary cannot write to its disk ({}), and {} can take over", at.disk.problem,
                       facts.successor);
  if (std::min(counted, at.disk.waiting) >= at.policy.disk_timeout)
    return fmt::format("the primary's disk has not completed a write for {} s ({}), and {} can take over",
                       at.disk.waiting / Seconds(1), at.disk.problem, facts.successor);
  return std::nullopt;
}

}  // namespace

SentryDecision decide(const Situation& situation, const SentryFacts& facts, SentryMemory& memory) {
  const Standing standing(situation);
  const DiskFacts& disk = situation.disk;
  if (const Duration gap = situation.now - std::exchange(memory.now, situation.now); gap <= kLongestRound)
    memory.watched += gap;
  hear_peers(situation.cluster, memory);
  if (std::exchange(memory.reported, facts.progress.reported) != facts.progress.reported)
    memory.reported_at = memory.watched;

  SentryDecision decision;
  Pulse& pulse = decision.pulse;
  pulse = {
      .incarnation = situation.life.incarnation,
      .time = situation.cluster.unix_time,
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
  decision.failure = reason_to_resign(standing, facts, memory);
  decision.withdraw = decision.failure || (!situation.promoted && (decision.end_life || is_sick(pulse.disk)));
  return decision;
}

}  // namespace systole::agents::postgresql
