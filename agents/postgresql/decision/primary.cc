// This node is promoted: which replicas are holders, and for which do commits wait?
#include <algorithm>

#include "agents/postgresql/decision/archive_rules.h"
#include "agents/postgresql/decision/standing.h"
#include "base/mutation.h"

namespace systole::agents::postgresql {
namespace {

constexpr std::uint64_t kJoiningLag =
    16 << 20;                              // Commits begin to wait for a replica that is no further behind.
constexpr std::ptrdiff_t kMostForks = 32;  // A copy that is older than these takes a rewind or a new copy.
constexpr Seconds kNoticeableWait{1};
constexpr Seconds kLongWait{3};     // For a commit, and for a setting to come into force.
constexpr Seconds kLongDenial{15};  // PostgreSQL notices within 10 s that a replica is gone.

class Leader {
 public:
  // `stored` is the record in the data directory, which is confirmed. `newest` may not be.
  Leader(const Standing& standing, const Record& stored, const Record& newest, Memory& memory,
         Decision& decision)
      : standing_(standing),
        at_(standing.at),
        server_(standing.at.server),
        stored_(stored),
        newest_(newest),
        memory_(memory),
        decision_(decision),
        report_(decision.report),
        next_(newest) {
    next_.holders.insert(stored.holders.begin(), stored.holders.end());
  }

  void run() {
    const bool ready = server_.phase == ServerFacts::Phase::kPrimary;
    report_.state = ready ? State::kPrimary : State::kPromoting;
    const bool announced = ready || is_announced();
    if (!ready && announced && !at_.cluster.left_alone)
      decision_.step = at_.resumes ? Decision::Step::kResume : Decision::Step::kPromote;
    const std::set<std::string> unheard = standing_.unheard();
    may_write_ =
        announced && !sick_ && unheard.empty() && (at_.cluster.has_majority || !at_.cluster.by_majority);

    for (const auto& [node, peer] : at_.cluster.peers) watch(node, ready);
    choose_slots();
    for (const auto& [node, life] : std::map(next_.holders))
      if (node != at_.cluster.self) judge_holder(node, life, ready);
    if (ready) {
      for (const auto& [node, peer] : at_.cluster.peers) judge_candidate(node);
      describe();
    }
    if (at_.policy.mode == Mode::kStrict && awaited_.nodes.empty()) {
      awaited_.blocked = true;
      report_.obstacle = Obstacle::kNoReplica;
    }
    decision_.awaited = awaited_;
    if (ready) {
      decision_.lowers_limits = server_.has_raised_limits;
      admit();
      watch_commits();
      note_progress();
      decision_.skip_archiving = needless_files(server_, at_.data.segment_size);
      note_archive_mode(at_, next_);
      settle_debts(standing_, next_, report_);
      settle_gaps(at_, next_, report_);
      decision_.end_dismissal =
          at_.cluster.holes_dismissed && next_.debts == stored_.debts && next_.gaps == stored_.gaps;
    }
    const bool is_in_doubt = !unheard.empty() || is_disputed();
    if (!is_in_doubt) end_choices();
    if (ready && at_.cluster.chosen && is_in_doubt)
      decision_.write = standing_.new_era(server_.position.timeline);
    else if (may_write_)
      write(ready);
    // A checkpoint delays the moment at which commits stop waiting, so it comes after that.
    decision_.checkpoint &= !decision_.write && report_.dismissed.empty();
  }

 private:
  // A node whose instance is stopped has no keeper. Its choice would promote a stale copy at a later start.
  void end_choices() {
    if (at_.cluster.chosen) decision_.unchoose.insert(at_.cluster.self);
    for (const auto& [node, peer] : at_.cluster.peers)
      if (peer.chosen) decision_.unchoose.insert(node);
  }

  // Whether no other holder can be promoted without knowing of this term, and so take its number and its
  // timeline.
  bool is_announced() const {
    return at_.cluster.has_majority || std::ranges::all_of(stored_.holders, [&](const auto& holder) {
             return holder.first == at_.cluster.self || standing_.has_ended(holder.first, holder.second) ||
                    is_of_term(standing_.report_of(holder.first), stored_);
           });
  }

  bool is_disputed() const {
    return std::ranges::any_of(at_.cluster.peers, [&](const auto& peer) {
      return is_of_era(standing_.report_of(peer.first), stored_) && peer.second.report->disputes;
    });
  }

  // What confirms in this node's name may be a copy of it. A second server has that name, or the node says
  // that it does not stream.
  bool denies(const std::string& node) const {
    if (server_.namesakes.contains(node)) return true;
    const Report* report = standing_.report_of(node);
    return report != nullptr && (report->state == State::kConnecting || report->state == State::kStopped);
  }

  const ServerFacts::Sender* streaming(const std::string& node) const {
    const auto found = server_.senders.find(node);
    return found != server_.senders.end() && found->second.streams && !denies(node) ? &found->second
                                                                                    : nullptr;
  }

  // What the server has in force instead of what was decided, as when it refuses reloads.
  const Awaited* unapplied() const {
    const bool is_long = memory_.unapplied_since && at_.now - *memory_.unapplied_since >= kLongWait;
    return is_long && server_.in_force ? &*server_.in_force : nullptr;
  }

  void watch_commits() {
    memory_.unapplied_since =
        held_since(server_.in_force && server_.in_force != awaited_, memory_.unapplied_since, at_.now);
    if (memory_.waiting.first != server_.waiting_commit) memory_.waiting = {server_.waiting_commit, at_.now};
    if (report_.obstacle != Obstacle::kNone) return;
    const auto is_absent = [&](const std::string& node) { return streaming(node) == nullptr; };
    if (const Awaited* old = unapplied();
        old != nullptr && (old->blocked || std::ranges::any_of(old->nodes, is_absent))) {
      report_.obstacle = Obstacle::kWritesWait;
      report_.detail = memory_.apply_error.empty()
                           ? "PostgreSQL has not loaded the agent's synchronous_standby_names"
                           : memory_.apply_error;
    } else if (server_.waiting_commit != 0 && at_.now - memory_.waiting.second >= kLongWait) {
      report_.obstacle = Obstacle::kWritesWait;
      report_.detail = "the replicas do not confirm a commit";
    }
  }

  // Every node that a later record can name as a holder is awaited now, or has to catch up first.
  void note_progress() {
    Mark& mark = decision_.mark;
    report_.archived = first_unarchived(server_.archived, at_.data);
    advance_mark(stored_, {server_.position.timeline, server_.durable}, report_.archived, mark);
    std::uint64_t everywhere = awaited_.nodes.empty() ? 0 : server_.position.lsn;
    for (const std::string& node : awaited_.nodes)
      everywhere = std::min(everywhere, streaming(node) != nullptr ? streaming(node)->replayed : 0);
    mark.confirmed = at_.policy.mode == Mode::kAsync ? 0 : std::max(mark.confirmed, everywhere);
  }

  std::uint64_t kept_from(const std::string& node) const {
    const auto slot = server_.slots.find(node);
    return slot == server_.slots.end() ? 0 : slot->second;
  }

  std::uint64_t lag_of(const std::string& node) const {
    const auto sender = server_.senders.find(node);
    const std::uint64_t has = sender != server_.senders.end() && sender->second.flushed != 0
                                  ? sender->second.flushed
                              : kept_from(node) != 0 ? kept_from(node)
                                                     : newest_.floor;
    return server_.position.lsn - std::min(has, server_.position.lsn);
  }

  void watch(const std::string& node, bool ready) {
    Memory::Watch& watch = memory_.watches.try_emplace(node, Memory::Watch{0, at_.now}).first->second;
    const ServerFacts::Sender* sender = streaming(node);
    if (sender != nullptr && sender->flushed > watch.flushed) watch.advanced = at_.now;
    if (!ready || sick_ ||
        (sender != nullptr && (sender->flushed > watch.flushed || sender->flushed >= server_.position.lsn)))
      watch = {sender != nullptr ? sender->flushed : 0, at_.now, watch.advanced};
  }

  Duration stalled_for(const std::string& node) const {
    const auto watch = memory_.watches.find(node);
    return watch == memory_.watches.end() ? Duration::max() : at_.now - watch->second.progressed;
  }

  // Commits wait for a holder until a record without it is stored, which is one round after it is removed
  // here.
  void judge_holder(const std::string& node, Life life, bool ready) {
    const bool async = at_.policy.mode == Mode::kAsync;
    const bool too_far = async && lag_of(node) > at_.policy.max_lag;
    const bool ended = standing_.has_ended(node, life);
    if (mutation("stale-unrecorded") && stalled_for(node) > Seconds(1)) return;
    if (!async || too_far) awaited_.nodes.insert(node);
    memory_.joins.erase(node);
    // A promotion waits until the holders have stored its record, which one whose disk hangs cannot do.
    const Disk disk = standing_.pulse_of(node).disk;
    // In an idle database it never falls behind, but a restarted primary would have to wait for it.
    const bool stands_long =
        !at_.disk.is_late() && at_.now - memory_.watches.at(node).advanced > at_.policy.replica_timeout;
    const bool cannot_store = disk == Disk::kFails || (disk == Disk::kHangs && (!ready || stands_long));
    const bool is_not_awaited =
        !async && unapplied() != nullptr && !unapplied()->blocked && !unapplied()->nodes.contains(node);
    // A primary whose own disk is sick needs every holder, because one of them is to take over.
    const bool troubled = !sick_ && (too_far || cannot_store || is_not_awaited ||
                                     stalled_for(node) > at_.policy.replica_timeout);
    const auto peer = at_.cluster.peers.find(node);
    const bool absent = peer == at_.cluster.peers.end() || !peer->second.incarnation;
    const bool leaves = may_write_ && (ended || (at_.cluster.has_majority && (troubled || absent)));
    if (leaves) next_.holders.erase(node);
    if (troubled && !leaves) report_.dismissed[node] = life;
    const bool stands_still = is_sick(disk) && at_.now - memory_.watches.at(node).advanced > kNoticeableWait;
    if (awaited_.nodes.contains(node) &&
        (troubled || stands_still || (absent && stalled_for(node) > kNoticeableWait))) {
      report_.obstacle = Obstacle::kWritesWait;
      report_.nodes.insert(node);
      if (leaves) report_.detail = memory_.apply_error;
    }
  }

  void judge_candidate(const std::string& node) {
    const Report* report = standing_.report_of(node);
    // A rewind needs a checkpoint. A holder that needs a rewind begins a new life first.
    const auto holder = next_.holders.find(node);
    if (report != nullptr && report->state == State::kWaiting &&
        report->obstacle != Obstacle::kOtherDatabase &&
        (holder == next_.holders.end() || holder->second != report->life))
      decision_.checkpoint |= !server_.rewindable;
    const bool fit = may_write_ && !is_listed(node) && !is_sick(standing_.pulse_of(node).disk) &&
                     report != nullptr && report->state == State::kStreaming &&
                     report->system == newest_.system && !standing_.has_ended(node, report->life) &&
                     streaming(node) != nullptr && stalled_for(node) <= at_.policy.replica_timeout;
    if (fit && at_.policy.mode == Mode::kAsync) {
      if (lag_of(node) <= at_.policy.max_lag / 2) next_.holders[node] = report->life;
    } else if (fit && (memory_.joins.contains(node) || lag_of(node) <= kJoiningLag)) {
      Memory::Join& join = memory_.joins[node];
      if (join.life != report->life) join = {report->life, std::nullopt};
      awaited_.nodes.insert(node);
    } else {
      memory_.joins.erase(node);
    }
  }

  void admit() {
    for (auto& [node, join] : memory_.joins) {
      const ServerFacts::Sender* sender = streaming(node);
      if (server_.proven != awaited_) {
        join.mark.reset();
        decision_.checkpoint = true;
      } else if (sender != nullptr) {
        join.mark = join.mark.value_or(server_.position.lsn);
        if (sender->flushed >= join.mark) next_.holders[node] = join.life;
      }
    }
  }

  // The least that `part` is for any holder. Nothing unless they all stream.
  std::optional<std::uint64_t> least(std::uint64_t ServerFacts::Sender::* part) const {
    std::uint64_t found = server_.position.lsn;
    for (const auto& [node, life] : next_.holders) {
      if (node == at_.cluster.self) continue;
      const ServerFacts::Sender* sender = streaming(node);
      if (sender == nullptr) return std::nullopt;
      found = std::min(found, sender->*part);
    }
    return found;
  }

  void write(bool ready) {
    next_.holders[at_.cluster.self] = at_.life;
    if (ready) next_.timeline = std::max(next_.timeline, server_.position.timeline);
    if (next_ == stored_ && at_.cluster.record == stored_) return;
    // Commits wait for those in the stored record. So an addition goes there first, and a removal last.
    const auto stays = [&](const auto& holder) { return next_.holders.contains(holder.first); };
    const bool removes =
        !std::ranges::all_of(stored_.holders, stays) || !std::ranges::all_of(newest_.holders, stays);
    if (removes) std::erase_if(next_.holders, [&](const auto& holder) { return !is_listed(holder.first); });
    // A write that was not confirmed is repeated as it was, so that it adds nothing to the configuration's
    // history.
    if (next_ != newest_) {
      ++next_.version.serial;
      if (ready) next_.floor = least(&ServerFacts::Sender::replayed).value_or(next_.floor);
    }
    if (!removes) decision_.store = next_;
    decision_.write = next_;
  }

  bool is_listed(const std::string& node) const {
    return stored_.holders.contains(node) || newest_.holders.contains(node);
  }

  // A slot that is over its limit is dropped, and made again when its replica is back. This node's own slot
  // keeps the WAL since the last checkpoint that all holders have, which its rewind would need.
  void choose_slots() {
    auto& slots = decision_.slots.emplace();
    for (const auto& [node, peer] : at_.cluster.peers) {
      const bool active = peer.report && peer.report->state != State::kStopped &&
                          peer.report->obstacle != Obstacle::kOtherDatabase;
      if (active || next_.holders.contains(node) || kept_from(node) != 0) slots[node] = 0;
    }
    slots[at_.cluster.self] = least(&ServerFacts::Sender::flushed) > server_.checkpoint ? server_.redo : 0;
  }

  void describe() {
    report_.position.timeline = server_.position.timeline;
    report_.forks.assign(server_.forks.end() - std::min(std::ssize(server_.forks), kMostForks),
                         server_.forks.end());
    report_.oldest_wal = server_.oldest_wal;
    report_.rewindable = server_.rewindable;
    for (const auto& [node, peer] : at_.cluster.peers) describe_replica(node);
    for (const auto& [node, address] : server_.namesakes) report_.impostors[node] = address;
  }

  void describe_replica(const std::string& node) {
    const auto sender = server_.senders.find(node);
    const bool connected = sender != server_.senders.end();
    if (connected || kept_from(node) != 0)
      report_.replicas[node] = {lag_of(node), kept_from(node), connected};
    if (connected && sender->second.replayed != 0 && sender->second.flushed > sender->second.replayed)
      report_.unreplayed[node] = sender->second.flushed - sender->second.replayed;
    if (!connected || !denies(node))
      memory_.denied_since.erase(node);
    else if (at_.now - memory_.denied_since.try_emplace(node, at_.now).first->second >= kLongDenial)
      report_.impostors[node] = sender->second.address;
  }

  const Standing& standing_;
  const Situation& at_;
  const ServerFacts& server_;
  const Record &stored_, &newest_;
  Memory& memory_;
  Decision& decision_;
  Report& report_;
  Record next_;
  Awaited awaited_;
  bool sick_ = is_sick(at_.disk.state());
  bool may_write_ = false;
};

// As after a person has restored a backup under the running cluster. Once a primary has taken writes in its
// term, only such a restore gives it another timeline, or puts it into recovery again.
bool was_restored(const Standing& standing, const Record& stored) {
  const ServerFacts& server = standing.at.server;
  const Mark& mark = standing.at.mark;
  const bool has_led = mark.system == stored.system && mark.version.era == stored.version.era &&
                       mark.term == stored.version.term && mark.author == stored.primary;
  if (server.phase == ServerFacts::Phase::kReplica) return has_led || standing.has_gone_back();
  // A base backup may have been taken while commits waited for nobody, so this must be known before it is
  // ready.
  if (server.phase != ServerFacts::Phase::kPrimary)
    return standing.at.data.unfinished && standing.at.cluster.left_alone;
  // A replica that has replayed a switch is at the end of that segment, before the primary has flushed all of
  // it.
  const std::uint64_t size = standing.at.data.segment_size,
                      reach = (server.position.lsn + size - 1) / size * size;
  const auto is_ahead = [&](const auto& sender) {
    return sender.second.streams && sender.second.replayed > reach;
  };
  return standing.has_gone_back() || (has_led && server.position.timeline != mark.position.timeline) ||
         std::ranges::any_of(server.senders, is_ahead);
}

// The cluster would stop this server to take it over, and the agent could not bring it back.
bool is_unfit_for_takeover(const Standing& standing) {
  const Checks& checks = standing.at.server.checks;
  return !standing.record &&
         !(checks.refused_start.empty() && checks.refused_reload.empty() && checks.login_error.empty());
}

}  // namespace

void lead(const Standing& standing, Memory& memory, Decision& decision) {
  const Situation& at = standing.at;
  const std::optional<Record>& stored = at.data.record;
  const bool resumes = at.resumes && standing.can_resume();
  if (at.server.phase == ServerFacts::Phase::kDown && !resumes) {
    decision.report.state = State::kStopped;
    if (!at.cluster.left_alone) decision.step = Decision::Step::kFail;
    return;
  }
  const bool writable = at.server.phase == ServerFacts::Phase::kPrimary;
  const bool recorded = stored && standing.record && standing.has_the_database() &&
                        standing.record->primary == at.cluster.self &&
                        is_same_term(*standing.record, *stored) && !was_restored(standing, *stored);
  if (!recorded) {
    decision.report.obstacle = Obstacle::kUnrecorded;
    if (standing.has_the_database()) decision.awaited = Awaited{.blocked = true};
    decision.disown = stored && standing.has_the_database() && writable;
    if (is_unfit_for_takeover(standing)) decision.score = Decision::kIsPrimary;
    if (at.cluster.chosen && writable && standing.primary == nullptr && !decision.disown) {
      decision.write = standing.new_era(at.server.position.timeline);
      decision.score = Decision::kIsPrimary;
    }
    return;
  }
  decision.score = Decision::kIsPrimary;
  if (writable || resumes || at.server.phase == ServerFacts::Phase::kReplica)
    return Leader(standing, *stored, *standing.record, memory, decision).run();
  // It recovers from the crash of a backend, or does not answer. The replicas go on as they were.
  if (memory.report.state == State::kPrimary) decision.report = memory.report;
  if (memory.report.state != State::kPrimary) decision.report.state = State::kPromoting;
  decision.report.life = at.life;
  memory.watches.clear();
}

}  // namespace systole::agents::postgresql
