#include "agents/postgresql/decision.h"

#include <algorithm>

#include "agents/postgresql/standing.h"
#include "base/mutation.h"

namespace systole::agents::postgresql {
namespace {

// A data directory may come from anywhere, so its record counts only for the database that the CIB names.
std::optional<Record> newest_record(const Situation& at) {
  std::vector<const Record*> stored;
  const auto add = [&](const std::optional<Record>& record, const std::string& system) {
    if (record && record->system == system) stored.push_back(&*record);
  };
  add(at.data.record, at.data.system);
  for (const auto& [node, peer] : at.cluster.peers)
    if (peer.report) add(peer.report->record, peer.report->system);
  std::optional<Record> newest = at.cluster.record;
  for (const Record* each : stored) {
    if (newest && newest->system != each->system && !at.cluster.record) return std::nullopt;
    if (!newest || (newest->system == each->system && newest->version < each->version)) newest = *each;
  }
  return newest;
}

bool is_long_silent(const Situation& at, const Memory& memory) {
  return memory.silent_since && at.now - *memory.silent_since >= kLongSilence;
}

// A person has stopped this replica and may replace its data, or has done so between two rounds.
bool may_have_other_data(const Standing& standing, const Memory& memory) {
  const ServerFacts& server = standing.at.server;
  if (server.phase == ServerFacts::Phase::kDown) return standing.at.cluster.left_alone;
  return server.phase == ServerFacts::Phase::kReplica && server.replayed_all &&
         server.position.lsn < standing.replayed_before(memory);
}

// No limit counts the time in which this node's own disk has stood still.
void discount_stall(const Situation& at, Memory& memory) {
  const Duration lost =
      std::max(Duration(), at.disk.stalled - std::exchange(memory.disk_stalled, at.disk.stalled));
  for (auto& [node, watch] : memory.watches) watch.progressed = std::min(at.now, watch.progressed + lost);
  if (memory.stuck_since) memory.stuck_since = std::min(at.now, *memory.stuck_since + lost);
}

}  // namespace

Standing::Standing(const Situation& situation) : at(situation), record(newest_record(situation)) {
  const Report* named = record ? report_of(record->primary) : nullptr;
  if (record && is_of_term(named, *record) && named->is_primary()) primary = named;
}

const Report* Standing::report_of(const std::string& node) const {
  const auto peer = at.cluster.peers.find(node);
  if (peer == at.cluster.peers.end()) return nullptr;
  const std::optional<Report>& report = peer->second.report;
  return report ? &*report : nullptr;
}

Pulse Standing::pulse_of(const std::string& node) const {
  const auto peer = at.cluster.peers.find(node);
  return peer == at.cluster.peers.end() ? Pulse{} : peer->second.pulse.value_or(Pulse{});
}

bool Standing::has_the_database() const {
  return at.data.kind == DataFacts::Kind::kDatabase && record && record->system == at.data.system;
}

bool Standing::is_holder() const { return record && record->holders.contains(at.cluster.self); }

bool Standing::is_in_sync() const {
  return record && is_holder() && record->holders.at(at.cluster.self) == at.life;
}

std::uint64_t Standing::replayed_before(const Memory& memory) const {
  return record && is_same_term(*record, memory.streamed_under) ? memory.replayed : 0;
}

bool Standing::has_ended(const std::string& node, Life life) const {
  const auto found = at.cluster.peers.find(node);
  if (found == at.cluster.peers.end()) return true;  // It was removed from the cluster.
  const ClusterFacts::Peer& peer = found->second;
  if (!peer.incarnation) return peer.gone;
  return *peer.incarnation != life.incarnation || (peer.report && peer.report->life.number > life.number) ||
         (peer.pulse && peer.pulse->given_up == life);
}

// The cluster restarts an instance whose promotion has failed, and that ends its life. If the members have
// not changed since, only they know of that end, and a record in which one of them had removed this node
// would be in this node's CIB.
bool Standing::has_seen_all_records() const {
  if (!at.attempt || !record || !is_holder()) return false;
  const Life named = record->holders.at(at.cluster.self);
  return named.incarnation == at.attempt->incarnation && named.number >= at.attempt->number;
}

std::set<std::string> Standing::unheard() const {
  std::set<std::string> nodes;
  if (!record || is_in_sync() || has_seen_all_records() ||
      (at.cluster.has_majority && at.cluster.record == record) || mutation("old-record-trusted"))
    return nodes;
  for (const auto& [node, life] : record->holders) {
    const Report* report = report_of(node);
    // A keeper that stands still cannot replace an older report, which a merge of CIBs may have brought back.
    const Pulse pulse = pulse_of(node);
    if (node != at.cluster.self && (report == nullptr || pulse.outdated || is_sick(pulse.disk) ||
                                    report->system != record->system || !report->record))
      nodes.insert(node);
  }
  return nodes;
}

Record Standing::new_era(std::uint32_t timeline) const {
  return {.version = {std::max(at.cluster.unix_time, record ? record->version.era + 1 : 0), 1, 0},
          .system = at.data.system,
          .primary = at.cluster.self,
          .first_timeline = timeline,
          .timeline = timeline,
          .floor = at.server.position.lsn,
          .holders = {{at.cluster.self, at.life}}};
}

bool keep_running(const Standing& standing, const Memory& memory, Decision& decision) {
  const Situation& at = standing.at;
  Report& report = decision.report;
  switch (at.server.phase) {
    case ServerFacts::Phase::kDown:
      report.state = at.cluster.left_alone || memory.has_run ? State::kStopped : State::kRecovering;
      if (!at.cluster.left_alone)
        decision.step = memory.has_run ? Decision::Step::kFail : Decision::Step::kStart;
      return false;
    case ServerFacts::Phase::kStarting:
      report.state = State::kRecovering;
      return false;
    case ServerFacts::Phase::kSilent:
      report.state = is_long_silent(at, memory) ? State::kWaiting : State::kRecovering;
      return false;
    case ServerFacts::Phase::kPrimary:
      report.obstacle = Obstacle::kUnrecorded;
      decision.disown = at.data.record && standing.has_the_database();
      return false;
    case ServerFacts::Phase::kReplica:
      break;
  }
  if (at.server.needs_restart && !at.cluster.left_alone) {
    report.state = State::kRecovering;
    decision.step = Decision::Step::kRestart;
    return false;
  }
  // Already now, because PostgreSQL takes a moment to begin waiting, and a promotion must leave no gap.
  decision.awaited = Awaited{.blocked = true};
  return true;
}

void offer_takeover(const Standing& standing, const Memory& memory, Decision& decision) {
  const Situation& at = standing.at;
  if (!standing.record || !standing.is_in_sync() || !standing.has_the_database() || at.data.disowned) return;
  const bool runs = at.server.phase == ServerFacts::Phase::kReplica;
  // A demoted primary keeps its score while it starts again, so that the cluster may promote it once more.
  const bool soon =
      decision.report.state == State::kRecovering &&
      (at.data.clean || (memory.report.promotable && at.server.phase == ServerFacts::Phase::kSilent));
  const bool complete = at.server.position.lsn >= standing.replayed_before(memory) &&
                        (!at.server.replayed_all || at.server.position.lsn >= standing.record->floor);
  if (runs ? complete : soon) decision.score = Decision::kInSync;
}

Decision decide(const Situation& situation, Memory& memory) {
  const Standing standing(situation);
  const DataFacts& data = situation.data;
  Decision decision;
  Report& report = decision.report;
  report = {.state = State::kWaiting, .life = situation.life, .mode = situation.policy.mode};
  if (data.kind == DataFacts::Kind::kDatabase) {
    report.system = data.system;
    report.record = data.record;
  }
  // A primary starts anew after the crash of a backend, and takes no connections meanwhile.
  const bool silent =
      situation.server.phase == ServerFacts::Phase::kSilent ||
      (situation.server.phase == ServerFacts::Phase::kStarting && memory.report.state == State::kPrimary);
  memory.silent_since = silent ? std::optional(memory.silent_since.value_or(situation.now)) : std::nullopt;

  discount_stall(situation, memory);
  const bool unreadable = data.kind == DataFacts::Kind::kUnreadable;
  if (unreadable) report.system = kUnknownSystem;
  if (unreadable && !memory.failed && !situation.cluster.left_alone) decision.step = Decision::Step::kFail;

  if (memory.failed || unreadable)
    report.state = State::kStopped;
  else if (situation.promoted)
    lead(standing, memory, decision);
  else if (standing.primary != nullptr)
    follow(standing, memory, decision);
  else
    elect(standing, memory, decision);

  if (!situation.promoted && standing.is_in_sync() && may_have_other_data(standing, memory))
    decision.step = Decision::Step::kNewLife;

  // It keeps its life, so it can be promoted as soon as its disk is back.
  if (!situation.promoted && is_sick(situation.disk.state())) {
    decision.score = Decision::kNever;
    decision.promotion.reset();
  }

  if (is_long_silent(situation, memory)) {
    report.obstacle = Obstacle::kNoAnswer;
    report.detail =
        situation.server.problem.empty() ? "it is starting or stopping" : situation.server.problem;
  }
  report.promotable = !situation.promoted && decision.score != Decision::kNever;
  memory.report = report;
  return decision;
}

}  // namespace systole::agents::postgresql
