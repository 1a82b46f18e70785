// Another node is the primary: how does this one come to stream from it?
#include <algorithm>

#include "agents/postgresql/decision/standing.h"

namespace systole::agents::postgresql {
namespace {

constexpr Seconds kSuspicious{2};  // Without progress for so long, the connection is tested.
constexpr Seconds kHopeless{60};   // And after so long, only a copy can help.

class Follower {
 public:
  Follower(const Standing& standing, const Record& record, Memory& memory, Decision& decision)
      : standing_(standing),
        at_(standing.at),
        record_(record),
        primary_(*standing.primary),
        memory_(memory),
        decision_(decision),
        report_(decision.report) {}

  void run() {
    if (at_.cluster.chosen) decision_.unchoose.insert(at_.cluster.self);
    // After a promotion of this node, the request would dismiss what nobody has seen yet.
    decision_.end_dismissal = at_.cluster.holes_dismissed;
    decision_.source = primary_;
    decision_.identity = identity();
    if (const auto asked = primary_.dismissed.find(at_.cluster.self);
        asked != primary_.dismissed.end() && asked->second == at_.life) {
      report_.state = memory_.report.state;
      decision_.step = Decision::Step::kNewLife;
      return;
    }
    memory_.yields_since.reset();
    memory_.catches_up = false;
    watch_progress();
    const bool is_ours = at_.data.kind != DataFacts::Kind::kOtherFiles && at_.data.system == record_.system;
    if (at_.data.kind == DataFacts::Kind::kEmpty || (is_ours && at_.data.kind == DataFacts::Kind::kDamaged))
      return repair(Decision::Step::kCopy);
    if (!is_ours) {
      report_.obstacle = Obstacle::kOtherDatabase;
      return;
    }
    if (at_.server.phase == ServerFacts::Phase::kDown && memory_.has_run && at_.data.unfinished &&
        !memory_.copy_spent)
      return repair(Decision::Step::kCopy);  // It cannot start after its rewind.
    if (is_same_era() && standing_.is_holder())
      decision_.store = record_;  // A new primary waits until the holders show its record.
    const bool runs = keep_running(standing_, memory_, decision_);
    if (primary_.is_of_old_agent()) return refuse_old_primary();
    offer_takeover(standing_, memory_, decision_);
    if (primary_.state != State::kPrimary) return;
    if (runs)
      replicate();
    else if (report_.state == State::kRecovering && at_.data.unfinished)
      connect(State::kRecovering);  // It needs the primary's WAL to become consistent.
  }

 private:
  // A server that a person has started reads only the data directory, and every backup would copy its name
  // from there.
  Decision::Identity identity() const {
    return at_.server.starter == ServerFacts::Starter::kPerson ? Decision::Identity::kNone
                                                               : Decision::Identity::kOwn;
  }
  bool is_same_era() const { return at_.data.record && at_.data.record->version.era == record_.version.era; }
  bool streams() const { return is_same_era() && at_.server.streams_timeline == primary_.position.timeline; }
  bool is_stuck_for(Duration time) const {
    return at_.server.position.lsn != 0 && memory_.stuck_since && at_.now - *memory_.stuck_since >= time;
  }

  void watch_progress() {
    const Record::Version term{record_.version.era, record_.version.term};
    const bool new_primary = std::exchange(memory_.stuck_term, term) != term;
    if (new_primary || (at_.server.phase == ServerFacts::Phase::kReplica && streams())) {
      memory_.rewind_spent = memory_.copy_spent = false;
      memory_.replication_error.reset();
      memory_.repair_error.clear();
      memory_.repair_after = {};
    }
    if (new_primary) memory_.query_error.reset();
    // A server that takes no connections shows no position while it tries to stream, which may fail at once.
    if (!new_primary && at_.server.phase == ServerFacts::Phase::kStarting && at_.server.position.lsn == 0)
      return;
    const bool moved = std::exchange(memory_.stuck_at, at_.server.position).lsn != at_.server.position.lsn;
    // A primary whose disk is sick sends nothing, which is no fault of this copy.
    const bool excused = is_sick(standing_.pulse_of(record_.primary).disk);
    if (new_primary || excused || moved || streams() || at_.server.position.lsn == 0 || !memory_.stuck_since)
      memory_.stuck_since = at_.now;
  }

  // That primary has no slot for this node, and takes commits as confirmed by any server with the node's old
  // name. So this copy gives up its place among the holders, and waits as it is.
  void refuse_old_primary() {
    if (standing_.is_in_sync()) decision_.step = Decision::Step::kNewLife;
    if (report_.obstacle != Obstacle::kNone) return;
    report_.obstacle = Obstacle::kNoConnection;
    report_.detail = "the primary runs the agent of release 0.3.0";
  }

  void replicate() {
    if (streams()) return stream();
    if (!at_.server.replayed_all) {
      report_.state = memory_.report.state == State::kConnecting ? State::kConnecting : State::kRecovering;
      return;
    }
    // In another era, a timeline with the same number can have another history.
    const bool comparable =
        is_same_era() || (!at_.data.disowned && at_.server.position.timeline < record_.first_timeline);
    if (comparable && leads_to(at_.server.position, primary_.forks, primary_.position.timeline)) {
      decision_.store = record_;
      return connect(State::kConnecting);
    }
    if (has_what_the_primary_has_lost()) return dispute();
    // If it went on without the present primary, what it has alone may have been acknowledged.
    const Record own = at_.data.record.value_or(Record{});
    const bool went_on = own.primary == at_.cluster.self && !own.holders.contains(record_.primary);
    repair(is_same_era() && !went_on && !has_more_than_its_author() && !memory_.rewind_spent
               ? Decision::Step::kRewind
               : Decision::Step::kCopy);
  }

  // This diverged replica got its WAL from the node that is the primary again. That node has lost it, unless
  // another one was promoted in between.
  bool has_more_than_its_author() const {
    const Mark& mark = at_.mark;
    return mark.author == record_.primary && mark.position.timeline == at_.server.position.timeline &&
           mark.position.timeline != primary_.position.timeline;
  }

  // The primary's history has left this copy's at a place that the primary itself had passed before. So it
  // was promoted after a restore, while no node that could have shown that was present.
  bool has_what_the_primary_has_lost() const {
    const Mark& mark = at_.mark;
    const std::uint64_t parted = divergence(at_.server.forks, at_.server.position, primary_.forks);
    if (!is_same_era() || mark.version.era != record_.version.era || parted == 0) return false;
    if (mark.disputes) return true;
    if (mark.author == at_.cluster.self) return parted < mark.confirmed;
    return has_more_than_its_author() && mark.term + 1 == record_.version.term;
  }

  void dispute() {
    decision_.score = Decision::kNever;
    if (standing_.is_in_sync()) decision_.step = Decision::Step::kNewLife;
    report_.disputes = decision_.mark.disputes = true;
    report_.obstacle = Obstacle::kRepairFailed;
    report_.detail = "it has transactions that the primary has lost, and is left as it is";
  }

  void stream() {
    report_.state = State::kStreaming;
    // So that the others skip it, and health can say that the archive may have it.
    if (decision_.mark.used_timeline > record_.timeline)
      report_.position.timeline = decision_.mark.used_timeline;
    advance_mark(record_, {primary_.position.timeline, at_.server.position.lsn}, primary_.archived,
                 decision_.mark);
    decision_.store = record_;
    decision_.follow = true;
    decision_.test_queries = memory_.query_error != "";
    if (!memory_.query_error.value_or("").empty()) {
      report_.obstacle = Obstacle::kNoRewind;
      report_.detail = memory_.query_error.value_or("");
    }
    // PostgreSQL cannot synchronize a failover slot while the former primary has its own of that name.
    if (!at_.cluster.left_alone)
      std::ranges::set_intersection(at_.server.failover_slots, primary_.checks.failover_slots,
                                    std::inserter(decision_.drop_slots, decision_.drop_slots.end()));
    // It keeps WAL for the other replicas too, in case it becomes their primary. A slot from its own time as
    // the primary may also keep dead rows, there and on the new primary. That one is made anew.
    auto& slots = decision_.slots.emplace();
    for (const auto& [node, replica] : primary_.replicas)
      if (node != at_.cluster.self && replica.kept_from != 0 && !at_.server.pinning_slots.contains(node))
        slots[node] = replica.kept_from;
  }

  void connect(State state) {
    report_.state = state;
    decision_.follow = true;
    decision_.test_replication = is_stuck_for(kSuspicious);
    if (!decision_.test_replication || !memory_.replication_error) return;
    if (!memory_.replication_error->empty()) {
      report_.obstacle = Obstacle::kNoConnection;
      report_.detail = *memory_.replication_error;
      memory_.stuck_since = at_.now - kSuspicious;  // That time says nothing of this copy.
    } else if ((state == State::kConnecting && at_.server.position.lsn < primary_.oldest_wal) ||
               is_stuck_for(kHopeless)) {
      repair(Decision::Step::kCopy);
    }
  }

  void repair(Decision::Step step) {
    decision_.score = Decision::kNever;
    report_.state = State::kWaiting;
    if (standing_.is_in_sync()) decision_.step = Decision::Step::kNewLife;
    if (step == Decision::Step::kCopy && memory_.copy_spent && at_.data.kind == DataFacts::Kind::kDatabase) {
      report_.obstacle = Obstacle::kRepairFailed;
      report_.detail = "it does not stream even after a new copy; see PostgreSQL's log";
      return;
    }
    if (!memory_.repair_error.empty()) {
      report_.obstacle = Obstacle::kRepairFailed;
      report_.detail = memory_.repair_error;
    }
    const bool primary_is_ready =
        step == Decision::Step::kRewind ? primary_.rewindable : primary_.state == State::kPrimary;
    // Until the primary has stored a record without this node, its copy may be needed.
    const bool released =
        !standing_.is_holder() && primary_.record && !primary_.record->holders.contains(at_.cluster.self);
    if (released && primary_is_ready && !is_sick(at_.disk.state()) && !at_.cluster.left_alone &&
        at_.now >= memory_.repair_after) {
      decision_.step = step;
      // It is no holder, and the primary admits it only when it has caught up.
      decision_.mark = decision_.mark.begun_anew(record_.system);
      report_.state = step == Decision::Step::kRewind ? State::kRewinding : State::kCopying;
    }
  }

  const Standing& standing_;
  const Situation& at_;
  const Record& record_;
  const Report& primary_;
  Memory& memory_;
  Decision& decision_;
  Report& report_;
};

}  // namespace

void note_repair(Decision::Step step, const Result<void>& result, Time now, Memory& memory) {
  const bool is_spent = result || result.error().code == Errc::kUnsupported;
  (step == Decision::Step::kRewind ? memory.rewind_spent : memory.copy_spent) = is_spent;
  memory.stuck_since.reset();
  memory.replication_error.reset();
  memory.repair_error = is_spent ? "" : result.error().message;
  memory.failed_repairs = is_spent ? 0 : std::min(memory.failed_repairs + 1, 6U);
  memory.repair_after = now + Seconds((1U << memory.failed_repairs) - 1);
}

void follow(const Standing& standing, Memory& memory, Decision& decision) {
  if (standing.record) Follower(standing, *standing.record, memory, decision).run();
}

}  // namespace systole::agents::postgresql
