#include "agents/postgresql/decision/decision.h"

#include <algorithm>

#include "agents/postgresql/decision/standing.h"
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
bool may_have_other_data(const Standing& standing) {
  const ServerFacts& server = standing.at.server;
  if (server.phase == ServerFacts::Phase::kDown) return standing.at.cluster.left_alone;
  return standing.has_gone_back() ||
         (server.phase == ServerFacts::Phase::kReplica && server.starter == ServerFacts::Starter::kPerson);
}

// A replica takes no connections until it knows which transactions were open, which it cannot if one of them
// had many subtransactions. It can be promoted all the same, and its files tell where its WAL ends.
Situation with_mute_replica(Situation at, Memory& memory) {
  const DataFacts::Wal& wal = at.data.wal;
  const bool alone = at.server.starts_alone && !at.data.unfinished && wal.end.timeline != 0;
  const bool at_end = at.server.sleeps && at.server.position.lsn + at.data.segment_size >= wal.end.lsn;
  memory.is_mute = alone && (at_end || memory.is_mute);
  if (memory.is_mute)
    at.server = {.phase = ServerFacts::Phase::kReplica,
                 .position = wal.end,
                 .forks = wal.forks,
                 .newest_timeline = wal.newest_timeline,
                 .replayed_all = true,
                 .starter = at.server.starter};
  return at;
}

bool is_marked(const DataFacts& data, const Mark& mark) {
  return data.kind == DataFacts::Kind::kDatabase && mark.system == data.system;
}

// Positions of different eras cannot be compared.
std::uint64_t marked_lsn(const DataFacts& data, const Mark& mark) {
  const bool counts = is_marked(data, mark) && (!data.record || data.record->version.era == mark.version.era);
  return counts ? mark.position.lsn : 0;
}

bool is_behind_mark(const DataFacts& data, const Mark& mark, Position end) {
  return (is_marked(data, mark) && data.record && data.record->version < mark.version) ||
         (end.timeline != 0 && end.lsn < marked_lsn(data, mark));
}

// The mark follows the stored record. After a clean shutdown, all WAL in the files is on the disk.
Mark present_mark(const Standing& standing) {
  const DataFacts& data = standing.at.data;
  Mark mark = standing.at.mark;
  if (!data.record || data.record->system != data.system || standing.has_gone_back()) return mark;
  if (mark.system != data.system || mark.version.era != data.record->version.era)
    mark = mark.begun_anew(data.system);
  mark.version = data.record->version;
  if (data.clean && !data.unfinished && standing.at.server.phase == ServerFacts::Phase::kDown)
    mark.position.lsn = std::max(mark.position.lsn, data.wal.end.lsn);
  return mark;
}

// What every report has, whatever the role.
Decision describe_copy(const Standing& standing) {
  const Situation& at = standing.at;
  Decision decision{.mark = present_mark(standing)};
  Report& report = decision.report;
  report = {.life = at.life,
            .level = kLevel,
            .gone_back = standing.has_gone_back(),
            .disk_full = at.data.full,
            .backlog = at.data.backlog};
  if (at.data.kind == DataFacts::Kind::kUnreadable) report.system = kUnknownSystem;
  if (at.data.kind != DataFacts::Kind::kDatabase) return decision;
  report.system = at.data.system;
  // If it has lost a record that no other node has, its report must not suggest that there is no later one.
  if (!report.gone_back || (standing.record && standing.record->version >= at.mark.version))
    report.record = at.data.record;
  return decision;
}

// The record's own timeline needs no note, which spares the mark a write.
void note_timelines(const Standing& standing, Mark& mark) {
  const Situation& at = standing.at;
  if (!standing.record || mark.system != standing.record->system) return;
  std::uint32_t used = at.data.system == mark.system ? at.server.position.timeline : 0;
  for (const auto& [node, peer] : at.cluster.peers)
    if (peer.report && peer.report->system == mark.system)
      used = std::max(used, peer.report->position.timeline);
  if (used > standing.record->timeline) mark.used_timeline = std::max(mark.used_timeline, used);
}

// A copy whose server cannot tell its position may still have the most WAL, which the others must know.
void tell_position_from_files(const Standing& standing, Report& report) {
  if (standing.at.data.kind == DataFacts::Kind::kDatabase && report.position.timeline == 0)
    report.position = standing.at.data.wal.end;
}

void describe_server(const Situation& at, Memory& memory, Report& report) {
  constexpr std::chrono::hours kToldFor{1};
  for (const std::string& name : at.server.taken_back) memory.taken_back[name] = at.now;
  for (const auto& [name, time] : memory.taken_back)
    if (at.now - time < kToldFor) report.taken_back.insert(name);
  report.checks = at.server.checks;
  report.by_hand = !at.promoted && at.server.phase == ServerFacts::Phase::kReplica &&
                   at.server.starter == ServerFacts::Starter::kPerson;
}

// A promotion needs a new session, and commits go on only after a reload. A working primary must not be
// stopped for a replica that lacks either. Without a primary, one that refuses reloads at least serves reads.
void limit_score(const Standing& standing, Decision& decision) {
  const Situation& at = standing.at;
  const Checks& checks = at.server.checks;
  if (!checks.refused_reload.empty()) decision.score = std::min(decision.score, Decision::kSecond);
  // With a sick disk it keeps its life, so it can be promoted as soon as its disk is back.
  if (is_sick(at.disk.state()) || !checks.login_error.empty() ||
      (!checks.refused_reload.empty() && standing.primary != nullptr)) {
    decision.score = Decision::kNever;
    decision.promotion.reset();
  }
}

// A promotion needs the end of the replay on the promoted node. An election needs it on every restarted
// holder, and a new primary's commits need it on every holder.
bool blocks_promotion(const Standing& standing) {
  const Situation& at = standing.at;
  if (!at.server.replay_blocked || at.cluster.left_alone || !standing.record) return false;
  if (at.promoted) return true;
  if (!standing.is_holder()) return false;
  return standing.primary != nullptr ? at.mark.term != standing.record->version.term : !standing.is_in_sync();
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

Position Standing::wal_end() const {
  using enum ServerFacts::Phase;
  if (at.server.phase == kDown) return at.data.wal.end;
  const bool knows = at.server.phase == kPrimary || (at.server.phase == kReplica && at.server.replayed_all);
  return knows ? at.server.position : Position{};
}

std::uint64_t Standing::reached_before() const { return marked_lsn(at.data, at.mark); }
bool Standing::has_gone_back() const { return is_behind_mark(at.data, at.mark, wal_end()); }

// Any other copy needs a new timeline, because some node or the archive may have more of its present one.
bool Standing::can_resume() const {
  const DataFacts& data = at.data;
  if (at.server.phase != ServerFacts::Phase::kDown || !data.clean || data.disowned ||
      !has_own_wal(data, at.mark))
    return false;
  if (!has_the_database())
    return !at.cluster.chosen || std::ranges::none_of(at.cluster.peers, [&](const auto& peer) {
      return peer.second.report && peer.second.report->system == data.system;
    });
  return record->primary == at.cluster.self && record->timeline == data.wal.end.timeline &&
         (is_in_sync() || (!at.cluster.chosen && data.record && is_same_term(*data.record, *record)));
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
  const std::uint64_t last = std::max(at.mark.version.era, record ? record->version.era : 0);
  // What the archive had before the cluster ran this database is not the agent's concern.
  const Record before =
      record && has_the_database() ? *record : Record{.histories = std::max(timeline, 2U) - 1};
  return {.version = {std::max(at.cluster.unix_time, last + 1), 1, 0},
          .system = at.data.system,
          .primary = at.cluster.self,
          .first_timeline = timeline,
          .timeline = timeline,
          .floor = wal_end().lsn,
          .holders = {{at.cluster.self, at.life}},
          .debts = before.debts,
          .histories = before.histories,
          .gaps = before.gaps};
}

bool has_own_wal(const DataFacts& data, const Mark& mark) {
  return data.kind == DataFacts::Kind::kDatabase && data.was_primary && !data.unfinished &&
         data.wal.end.timeline != 0 && !is_behind_mark(data, mark, data.wal.end);
}

// A new term may have begun before the end of the WAL that was never acknowledged in the old one.
void advance_mark(const Record& record, Position position, Position archived, Mark& mark) {
  if (mark.system != record.system || mark.version.era != record.version.era) return;
  if (mark.term == record.version.term)
    position.lsn = std::max(position.lsn, mark.position.lsn);
  else
    mark.confirmed = 0;
  mark.term = record.version.term;
  mark.author = record.primary;
  mark.position = position;
  mark.archived = archived;
}

bool keep_running(const Standing& standing, const Memory& memory, Decision& decision) {
  const Situation& at = standing.at;
  Report& report = decision.report;
  switch (at.server.phase) {
    case ServerFacts::Phase::kDown:
      report.state = at.cluster.left_alone || memory.has_run ? State::kStopped : State::kRecovering;
      if (!at.cluster.left_alone)
        decision.step = memory.has_run            ? Decision::Step::kFail
                        : at.deaths < kMostDeaths ? Decision::Step::kStart
                                                  : Decision::Step::kGiveUp;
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
  // Only a server that the agent has started has its identity outside the data directory.
  if ((at.server.needs_restart || at.unchecked || at.server.starter != ServerFacts::Starter::kAgent) &&
      !at.cluster.left_alone) {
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
  if (!standing.record || !standing.is_in_sync() || !standing.has_the_database() || at.data.disowned ||
      standing.has_gone_back())
    return;
  const bool runs = at.server.phase == ServerFacts::Phase::kReplica;
  // A demoted primary keeps its score while it starts again, so that the cluster may promote it once more.
  const bool soon =
      decision.report.state == State::kRecovering &&
      (at.data.clean || (memory.report.promotable && at.server.phase == ServerFacts::Phase::kSilent));
  const bool complete = at.server.position.lsn >= standing.reached_before() &&
                        (!at.server.replayed_all || at.server.position.lsn >= standing.record->floor);
  if (runs ? complete : soon) decision.score = Decision::kInSync;
}

Decision decide_while_stopped(const Situation& situation) {
  const Standing standing(situation);
  Decision decision = describe_copy(standing);
  tell_position_from_files(standing, decision.report);
  return decision;
}

Decision decide(const Situation& situation, Memory& memory) {
  using enum ServerFacts::Phase;
  const Situation at = with_mute_replica(situation, memory);
  const Standing standing(at);
  Decision decision = describe_copy(standing);
  Report& report = decision.report;
  report.state = State::kWaiting;
  report.mode = at.policy.mode;
  describe_server(at, memory, report);
  note_timelines(standing, decision.mark);
  memory.has_run = (memory.has_run || at.server.phase != kDown) && !at.cluster.left_alone;
  // A primary starts anew after the crash of a backend, and takes no connections meanwhile.
  const bool silent =
      at.server.phase == kSilent || (at.server.phase == kStarting && memory.report.state == State::kPrimary);
  memory.silent_since = held_since(silent, memory.silent_since, at.now);

  discount_stall(at, memory);
  const bool unreadable = at.data.kind == DataFacts::Kind::kUnreadable;
  if (unreadable && !memory.failed && !at.cluster.left_alone) decision.step = Decision::Step::kFail;

  if (memory.failed || unreadable)
    report.state = State::kStopped;
  else if (at.promoted)
    lead(standing, memory, decision);
  else if (standing.primary != nullptr)
    follow(standing, memory, decision);
  else
    elect(standing, memory, decision);

  if (!at.promoted && standing.is_in_sync() && may_have_other_data(standing))
    decision.step = Decision::Step::kNewLife;
  if (!at.promoted) limit_score(standing, decision);
  decision.end_queries = blocks_promotion(standing);
  decision.recheck = at.cluster.left_alone && at.server.phase == kDown;
  decision.recovered = at.deaths > 0 && at.server.phase != kDown &&
                       (standing.wal_end().timeline != 0 || at.server.streams_timeline != 0);

  if (is_long_silent(at, memory)) {
    report.obstacle = Obstacle::kNoAnswer;
    report.detail = at.server.problem.empty() ? "it is starting or stopping" : at.server.problem;
  }
  if (report.obstacle == Obstacle::kUnrecorded) report.position = standing.wal_end();
  if (standing.primary == nullptr && (report.state == State::kStopped || report.state == State::kWaiting))
    tell_position_from_files(standing, report);
  report.promotable = !at.promoted && decision.score != Decision::kNever;
  memory.report = report;
  return decision;
}

}  // namespace systole::agents::postgresql
