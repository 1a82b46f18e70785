// There is no primary: may this node become it?
#include <algorithm>

#include "agents/postgresql/standing.h"

namespace systole::agents::postgresql {
namespace {

// The instances of a clone start together, so a holder that has not begun by then is not going to.
constexpr Seconds kStartTogether{2};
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

bool is_about_to_tell(const Situation& at, const Report& other) {
  const bool just_started = at.now - Time(Milliseconds(at.life.number)) < kStartTogether;
  return other.state == State::kRecovering || (other.state == State::kStopped && just_started);
}

// Without a record, this copy must contain every other.
bool contains_all_copies(const Standing& standing, Report& report) {
  const Situation& at = standing.at;
  const Position own = at.server.position;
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
    } else if (!leads_to(other->position, at.server.forks, own.timeline)) {
      apart.insert(node);
    }
  }
  return !blame(report, Obstacle::kUnheard, unknown) && !behind && !blame(report, Obstacle::kDiverged, apart);
}

// Any holder would lose nothing that was acknowledged, but the newest spares the others a rewind.
int score_after_restart(const Standing& standing, const Record& record, Memory& memory, Report& report) {
  const Situation& at = standing.at;
  if (!standing.is_holder() || at.data.disowned ||
      at.server.position.lsn < std::max(record.floor, standing.replayed_before(memory))) {
    report.obstacle = Obstacle::kStale;
    for (const auto& [node, life] : record.holders)
      if (node != at.cluster.self) report.nodes.insert(node);
    return Decision::kNever;
  }
  const auto is_holder = [&](const std::string& node, const Report* other) {
    return record.holders.contains(node) && other != nullptr && other->system == record.system &&
           !is_sick(standing.pulse_of(node).disk);
  };
  const auto is_unknown = [&](const std::string& node, const Report* other) {
    return is_holder(node, other) && is_about_to_tell(at, *other);
  };
  const auto goes_first = [&](const std::string& node, const Report* other) {
    return is_holder(node, other) && other->obstacle == Obstacle::kNone &&
           (other->position > at.server.position ||
            (other->position == at.server.position && node == record.primary));
  };
  if (blame(report, Obstacle::kUnheard, standing.unheard()) || !peers_where(standing, is_unknown).empty())
    return Decision::kNever;
  if (peers_where(standing, goes_first).empty()) return Decision::kRestarted;
  memory.yields_since = memory.yields_since.value_or(at.now);
  return at.now - *memory.yields_since >= kHeadStart ? Decision::kSecond : Decision::kNever;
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
         record.timeline > at.server.newest_timeline &&
         !(at.data.record && is_same_term(*at.data.record, record));
}

}  // namespace

void elect(const Standing& standing, Memory& memory, Decision& decision) {
  const Situation& at = standing.at;
  Report& report = decision.report;
  memory.stuck_since.reset();
  if (!may_start(standing, report)) return;
  const bool runs = keep_running(standing, memory, decision);
  offer_takeover(standing, memory, decision);
  if (!runs) return;
  // A primary that was stopped may come back with older data, and would then overwrite this copy's WAL.
  const Report* former = standing.record ? standing.report_of(standing.record->primary) : nullptr;
  decision.unfollow = former != nullptr && former->state == State::kStopped;
  if (at.server.replayed_all) {
    report.position = at.server.position;
  } else {
    report.state = State::kRecovering;
    if (decision.score == Decision::kNever) return;
  }

  const std::uint32_t timeline =
      std::max(at.server.newest_timeline, standing.record ? standing.record->timeline : 0) + 1;
  if (standing.record && standing.has_the_database() && decision.score != Decision::kInSync)
    decision.score = score_after_restart(standing, *standing.record, memory, report);
  // A chosen holder that is not in sync may be a restored backup, so the others must keep their data.
  if (standing.record && decision.score != Decision::kNever &&
      (standing.is_in_sync() || !at.cluster.chosen)) {
    if (has_rival(standing, *standing.record)) return;
    Record& next = decision.promotion.emplace(*standing.record);
    if (is_own_unused_term(standing, next)) return;
    next.version = {next.version.era, next.version.term + 1, 0};
    next.primary = at.cluster.self;
    next.timeline = timeline;
    next.holders[at.cluster.self] = at.life;
  } else if (at.cluster.chosen || (!standing.record && contains_all_copies(standing, report))) {
    decision.promotion = standing.new_era(timeline);
    decision.score = at.cluster.chosen ? Decision::kInSync : Decision::kRestarted;
    report.obstacle = Obstacle::kNone;
    report.nodes.clear();
  }
}

}  // namespace systole::agents::postgresql
