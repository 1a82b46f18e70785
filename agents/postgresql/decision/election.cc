// There is no primary: may this node become it?
#include <algorithm>

#include "agents/postgresql/decision/archive_rules.h"
#include "agents/postgresql/decision/standing.h"

namespace systole::agents::postgresql {
namespace {

// The instances of a clone start together, so a holder that has not begun by then is not going to.
constexpr Seconds kStartTogether{2};
// A member that has not reported by then is sick, and counts as absent.
constexpr Seconds kProbeWithin{20};
// A dormant node that is not promoted gives up its unlogged tables after this time, if another needs its WAL.
constexpr Seconds kDormantWhileNeeded{30};
// If the newest holder is not promoted by then, a constraint may forbid it.
constexpr Seconds kHeadStart{3};

std::set<std::string> peers_where(const Standing& standing, const auto& test) {
  std::set<std::string> nodes;
  for (const auto& [node, peer] : standing.at.cluster.peers)
    if (test(node, standing.report_of(node))) nodes.insert(node);
  return nodes;
}

// Returns whether there is any such node.
bool blame(Report& report, Obstacle obstacle, std::set<std::string> nodes) {
  if (nodes.empty()) return false;
  report.obstacle = obstacle;
  report.nodes = std::move(nodes);
  return true;
}

std::set<std::string> silent_peers(const Standing& standing) {
  return peers_where(standing, [](const std::string&, const Report* other) { return other == nullptr; });
}

// The chosen copy may need a moment to start, and the promotion of another would end the choice.
std::set<std::string> chosen_peers(const Standing& standing) {
  return peers_where(standing, [&](const std::string& node, const Report* other) {
    return standing.at.cluster.peers.at(node).chosen && other != nullptr && !other->system.empty();
  });
}

// Nothing is started, and so nothing is written, until it is clear which database the cluster is to run.
bool may_start(const Standing& standing, Report& report) {
  const Situation& at = standing.at;
  const auto has_database = [](const std::string&, const Report* other) {
    return other != nullptr && !other->system.empty();
  };
  if (at.data.kind != DataFacts::Kind::kDatabase) {
    if (at.data.kind == DataFacts::Kind::kOtherFiles)
      report.obstacle = Obstacle::kOtherDatabase;
    else if (peers_where(standing, has_database).empty() &&
             !blame(report, Obstacle::kUnheard, silent_peers(standing)))
      report.obstacle = Obstacle::kNoDatabase;
    return false;
  }
  if (at.cluster.chosen) return true;
  if (standing.record) {
    if (!standing.has_the_database()) report.obstacle = Obstacle::kOtherDatabase;
    return standing.has_the_database();
  }
  const auto differs = [&](const std::string& node, const Report* other) {
    return has_database(node, other) && other->system != at.data.system;
  };
  return !blame(report, Obstacle::kDifferentDatabases, peers_where(standing, differs)) &&
         !blame(report, Obstacle::kUnheard, silent_peers(standing));
}

Duration age_of_life(const Situation& at) { return at.now - Time(Milliseconds(at.life.number)); }

// A replica that still reports to follow has not noticed yet that the primary is gone.
bool is_about_to_tell(const Situation& at, const Report& other) {
  const bool just_started = age_of_life(at) < kStartTogether;
  return other.state == State::kRecovering || other.state == State::kConnecting ||
         other.state == State::kStreaming || (other.state == State::kStopped && just_started);
}

// Without a record, this copy must contain every other.
bool contains_all_copies(const Standing& standing, Report& report) {
  const Situation& at = standing.at;
  const Position own = standing.wal_end();
  const Forks& forks = at.server.phase == ServerFacts::Phase::kDown ? at.data.wal.forks : at.server.forks;
  std::set<std::string> unknown, apart;
  bool behind = false;
  for (const auto& [node, peer] : at.cluster.peers) {
    const Report* other = standing.report_of(node);
    if (other == nullptr || other->system.empty()) continue;
    if (other->position.timeline == 0) {
      if (is_about_to_tell(at, *other)) return false;
      unknown.insert(node);
    } else if (other->position > own) {
      behind = true;
    } else if (!leads_to(other->position, forks, own.timeline)) {
      apart.insert(node);
    }
  }
  return !blame(report, Obstacle::kUnheard, unknown) && !behind && !blame(report, Obstacle::kDiverged, apart);
}

// The present nodes that have more of the cluster's WAL than this one.
std::set<std::string> newer_copies(const Standing& standing, const Record& record) {
  return peers_where(standing, [&](const std::string& node, const Report* other) {
    return is_of_era(other, record) && other->position > standing.wal_end() &&
           (record.holders.contains(node) || other->position.timeline == record.timeline) &&
           !is_sick(standing.pulse_of(node).disk);
  });
}

// A primary sends only WAL that is on its own disk. So if a replica has more of its timeline, its disk was
// restored, and its mark with it. The mark then takes the replica's position, because that node may leave.
bool is_outrun_primary(const Standing& standing, const Record& record, Decision& decision) {
  if (record.primary != standing.at.cluster.self) return false;
  std::set<std::string> witnesses;
  for (const std::string& node : newer_copies(standing, record))
    if (const Position theirs = standing.report_of(node)->position; theirs.timeline == record.timeline) {
      witnesses.insert(node);
      decision.mark.position.lsn = std::max(decision.mark.position.lsn, theirs.lsn);
    }
  decision.report.gone_back |= !witnesses.empty();
  return blame(decision.report, Obstacle::kStale, witnesses);
}

bool is_stale(const Standing& standing, const Record& record, Report& report) {
  report.gone_back |= standing.is_holder() && standing.wal_end().lsn < record.floor;
  if (standing.is_holder() && !standing.at.data.disowned && !report.gone_back) return false;
  report.obstacle = Obstacle::kStale;
  for (const auto& [node, life] : record.holders)
    if (node != standing.at.cluster.self) report.nodes.insert(node);
  return true;
}

// The newer node is not promoted, perhaps because of a constraint. This one can take its WAL, and then lacks
// nothing.
void catch_up(const Standing& standing, const std::set<std::string>& newer, Memory& memory,
              Decision& decision) {
  const Situation& at = standing.at;
  blame(decision.report, Obstacle::kUnheard, newer);
  for (const std::string& node : newer)
    if (const Report& other = *standing.report_of(node);
        at.server.phase == ServerFacts::Phase::kReplica && !at.cluster.left_alone && other.port != 0 &&
        other.position.timeline == at.server.position.timeline) {
      decision.source = other;
      decision.identity = Decision::Identity::kNone;
      decision.follow = memory.catches_up = true;
    }
}

// A holder that has restarted may be a restored snapshot, whose record and mark are as old as its data. What
// another node has beyond it may therefore have been acknowledged.
int score_after_restart(const Standing& standing, const Record& record, Memory& memory, Decision& decision) {
  const Situation& at = standing.at;
  Report& report = decision.report;
  if (is_outrun_primary(standing, record, decision) || is_stale(standing, record, report))
    return Decision::kNever;
  const auto is_holder = [&](const std::string& node, const Report* other) {
    return record.holders.contains(node) && other != nullptr && other->system == record.system &&
           !is_sick(standing.pulse_of(node).disk);
  };
  const auto is_unknown = [&](const std::string& node, const Report* other) {
    if (other != nullptr)
      return is_holder(node, other) && is_about_to_tell(at, *other) && !standing.pulse_of(node).outdated;
    return record.holders.contains(node) && at.cluster.peers.at(node).incarnation &&
           age_of_life(at) < kProbeWithin;
  };
  if (blame(report, Obstacle::kUnheard, standing.unheard()) || !peers_where(standing, is_unknown).empty())
    return Decision::kNever;

  const std::set<std::string> newer = newer_copies(standing, record);
  const auto goes_first = [&](const std::string& node, const Report* other) {
    return is_holder(node, other) && other->obstacle == Obstacle::kNone && other->state != State::kStopped &&
           (other->position > standing.wal_end() ||
            (other->position == standing.wal_end() && node == record.primary));
  };
  // After a failed promotion, this node knows that its copy is still the one that was in sync.
  const bool is_in_doubt = !newer.empty() && !standing.has_seen_all_records();
  if (!is_in_doubt && peers_where(standing, goes_first).empty()) return Decision::kRestarted;
  memory.yields_since = memory.yields_since.value_or(at.now);
  if (at.now - *memory.yields_since < kHeadStart) return Decision::kNever;
  if (is_in_doubt) catch_up(standing, newer, memory, decision);
  return is_in_doubt ? Decision::kNever : Decision::kSecond;
}

// A holder that is cut off, and not fenced yet, may be promoted on its own side.
bool has_rival(const Standing& standing, const Record& record) {
  return !standing.at.cluster.has_majority &&
         std::ranges::any_of(standing.at.cluster.peers, [&](const auto& peer) {
           return record.holders.contains(peer.first) && !peer.second.incarnation && !peer.second.gone;
         });
}

// This node has written the record for its promotion, but has not stored it, and so has not used its
// timeline.
bool is_own_unused_term(const Standing& standing, const Record& record) {
  const Situation& at = standing.at;
  return record.primary == at.cluster.self && standing.is_in_sync() &&
         record.timeline > at.server.newest_timeline &&  // A server that is down has none.
         !(at.data.record && is_same_term(*at.data.record, record));
}

// A start as a replica would empty the unlogged tables, and one as a primary would write WAL.
void lie_dormant(const Standing& standing, Decision& decision) {
  decision.report.dormant = true;
  decision.report.position = standing.wal_end();
  if (standing.has_the_database() && standing.is_in_sync()) decision.score = Decision::kDormant;
}

// Only a running server can send its WAL.
bool is_needed_awake(const Standing& standing, Memory& memory) {
  const Situation& at = standing.at;
  const auto waits_for_wal = [&](const std::string&, const Report* other) {
    return other != nullptr && other->obstacle == Obstacle::kUnheard &&
           other->nodes.contains(at.cluster.self) && other->position < standing.wal_end();
  };
  memory.needed_since =
      held_since(!peers_where(standing, waits_for_wal).empty(), memory.needed_since, at.now);
  return memory.needed_since && at.now - *memory.needed_since >= kDormantWhileNeeded;
}

// Returns whether this node can stand for election.
bool run_as_replica(const Standing& standing, Memory& memory, Decision& decision) {
  const Situation& at = standing.at;
  const bool runs = keep_running(standing, memory, decision);
  offer_takeover(standing, memory, decision);
  // A dormant node wakes when it sees the record of another's promotion, which waits until it has stored
  // that.
  if (decision.step == Decision::Step::kStart && standing.is_in_sync() && !standing.has_gone_back() &&
      standing.record && standing.record->primary != at.cluster.self && at.data.record &&
      at.data.record->version.era == standing.record->version.era)
    decision.store = standing.record;
  if (!runs) return false;
  // A primary that was stopped may come back with older data, and would then overwrite this copy's WAL.
  const Report* former = standing.record ? standing.report_of(standing.record->primary) : nullptr;
  if (at.server.replayed_all) {
    decision.report.position = at.server.position;
    decision.unfollow = std::exchange(memory.catches_up, false);
  } else {
    decision.report.state = State::kRecovering;
  }
  decision.unfollow |= former != nullptr && former->state == State::kStopped && !memory.catches_up;
  return at.server.replayed_all || decision.score != Decision::kNever;
}

Record next_term(const Standing& standing, Record next, std::uint32_t timeline) {
  next.version = {next.version.era, next.version.term + 1, 0};
  next.primary = standing.at.cluster.self;
  next.timeline = timeline;
  next.holders[next.primary] = standing.at.life;
  return next;
}

}  // namespace

void elect(const Standing& standing, Memory& memory, Decision& decision) {
  const Situation& at = standing.at;
  const std::optional<Record>& record = standing.record;
  Report& report = decision.report;
  memory.stuck_since.reset();
  if (!may_start(standing, report)) return;
  if (standing.can_resume() && !memory.has_run && !at.cluster.left_alone && at.deaths < kMostDeaths &&
      !is_needed_awake(standing, memory))
    lie_dormant(standing, decision);
  else if (!run_as_replica(standing, memory, decision))
    return;

  const std::uint32_t used =
      std::max({at.server.newest_timeline, record ? record->timeline : 0,
                decision.mark.system == at.data.system ? decision.mark.used_timeline : 0});
  const std::uint32_t timeline = report.dormant ? at.data.wal.end.timeline : used + 1;
  if (!at.cluster.chosen && blame(report, Obstacle::kUnheard, chosen_peers(standing))) {
    decision.score = Decision::kNever;
    return;
  }
  if (record && standing.has_the_database() && decision.score == Decision::kNever)
    decision.score = score_after_restart(standing, *record, memory, decision);
  // A chosen holder that is not in sync may be a restored backup, so the others must keep their data.
  if (record && decision.score != Decision::kNever && (standing.is_in_sync() || !at.cluster.chosen)) {
    if (has_rival(standing, *record)) return;
    decision.promotion =
        is_own_unused_term(standing, *record) ? *record : next_term(standing, *record, timeline);
  } else if (at.cluster.chosen) {
    decision.promotion = standing.new_era(timeline);
    decision.score = Decision::kInSync;
    decision.follow = false;
    report.obstacle = Obstacle::kNone;
    report.nodes.clear();
  } else if (!record && report.gone_back) {
    report.obstacle = Obstacle::kStale;
  } else if (!record && contains_all_copies(standing, report)) {
    decision.promotion = standing.new_era(timeline);
    // The others are known to share the timeline that a dormant copy continues.
    decision.promotion->first_timeline += report.dormant ? 1 : 0;
    decision.score = Decision::kRestarted;
  }
  if (decision.promotion && !report.dormant && !report.gone_back)
    add_debt(decision.mark, *decision.promotion);
}

}  // namespace systole::agents::postgresql
