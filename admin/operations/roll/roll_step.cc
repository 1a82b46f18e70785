#include "admin/operations/roll/roll_step.h"

#include <fmt/format.h>

#include <algorithm>

#include "admin/findings/readiness.h"
#include "admin/operations/roll/roll_proof.h"

namespace systole::crm::roll {
namespace {

using Kind = cli::Finding::Kind;

constexpr Seconds kOutageGrace{3};      // A replicated database is idle for a moment during its switchover.
constexpr Seconds kObjectionGrace{60};  // After a reboot, clocks and links take a while.

class Turn {
 public:
  explicit Turn(const Facts& facts) : at_(facts), record_(facts.record) {}

  Step decide() {
    if (!at_.may_write) return wait("this node has no quorum or no DC");
    if (record_.holds_standby && at_.standing != Standing::kHeld) return yield_standby();
    if (record_.phase == Phase::kAway && !at_.failure.empty())
      return halt(Phase::kFailed, at_.trouble.empty() ? at_.failure : at_.failure + ", and " + at_.trouble);
    if (record_.halted.empty() && !at_.trouble.empty()) return distrust(at_.trouble);
    if (record_.holds_standby && at_.down_for >= kOutageGrace) return give_back(first_of(is_outage)->text);
    if (!record_.halted.empty()) return wait("");
    switch (record_.phase) {
      case Phase::kChecking:
        return check();
      case Phase::kEmptying:
        return leave();
      case Phase::kAway:
        return at_.work_done ? come_back() : leave();
      case Phase::kFailed:
        return enter(Phase::kChecking);
      case Phase::kSyncing:
        break;
    }
    return hand_over();
  }

 private:
  static Step wait(std::string what) { return {.waits_for = std::move(what)}; }
  Step write() const { return {Step::Kind::kWrite, record_}; }
  Step enter(Phase phase) {
    record_.phase = phase;
    record_.since = at_.now;
    return write();
  }
  Step halt(Phase phase, const std::string& why) {
    record_.halted = record_.halted.empty() ? why : fmt::format("{}, and then {}", record_.halted, why);
    return enter(phase);
  }
  // The node may serve again. Its work, if it is not done, begins with the checks.
  Step give_back(const std::string& why) {
    record_.holds_standby = false;
    return halt(at_.work_done ? Phase::kSyncing : Phase::kChecking, why);
  }
  // A node that waits for its update may be the last good one, so it serves again. Any other stays as it is.
  Step distrust(const std::string& why) {
    const bool waits = !at_.work_done && (record_.phase == Phase::kEmptying || record_.phase == Phase::kAway);
    return waits ? give_back(why) : halt(record_.phase, why);
  }
  Step yield_standby() {
    record_.holds_standby = record_.transient_standby = false;
    if (at_.standing == Standing::kPersons || !record_.halted.empty()) return write();
    if (!at_.failure.empty()) return halt(Phase::kFailed, at_.failure);
    return give_back("somebody has ended the standby of " + record_.node());
  }

  const cli::Finding* first_of(bool (*counts)(const cli::Finding&)) const {
    const auto found = std::ranges::find_if(at_.objections, counts);
    return found == at_.objections.end() ? nullptr : &*found;
  }
  // The standby itself leaves a primary without its replica.
  static bool counts_in_standby(const cli::Finding& each) {
    return each.kind != Kind::kNoTakeover && each.kind != Kind::kNotSurvived;
  }
  // The objection that is least likely to end.
  const cli::Finding* objection(bool in_standby) const {
    const cli::Finding* worst = nullptr;
    for (const cli::Finding& each : at_.objections)
      if ((!in_standby || counts_in_standby(each)) &&
          (worst == nullptr || (cli::passes_by_itself(*worst) && !cli::passes_by_itself(each))))
        worst = &each;
    return worst;
  }
  bool is_hopeless(const cli::Finding& objection) const {
    return is_late() || (!cli::passes_by_itself(objection) && at_.objected_for >= kObjectionGrace);
  }
  bool is_late() const { return at_.waited >= Seconds(record_.limit); }
  // A service that is restarted again and again is never proven.
  Step prove() {
    if (at_.waited >= Seconds(record_.limit) + kLongestProof) return distrust(at_.unproven);
    return {.kind = Step::Kind::kProve, .waits_for = at_.unproven};
  }

  Step check() {
    const cli::Finding* found = objection(at_.standing != Standing::kOnline);
    if (found == nullptr && !at_.absence.empty()) found = &at_.absence.front();
    if (found != nullptr)
      return is_hopeless(*found) ? halt(Phase::kChecking, found->text) : wait(found->text);
    if (!at_.unproven.empty()) return prove();
    // A node forgets a transient standby when it leaves, so the roll holds it meanwhile.
    if (!record_.holds_standby && (at_.standing == Standing::kOnline || at_.transient_standby)) {
      record_.holds_standby = true;
      record_.standby_before = at_.standby_value;
      record_.transient_standby = at_.transient_standby;
    }
    return enter(Phase::kEmptying);
  }

  // Everything is checked again each time, because the node may have been lost and have come back since.
  Step leave() {
    if (at_.standing == Standing::kOnline)
      return give_back("somebody has ended the standby of " + record_.node());
    const cli::Finding* found = objection(true);
    if (found == nullptr && !at_.absence.empty()) found = &at_.absence.front();
    if (found != nullptr) return is_hopeless(*found) ? give_back(found->text) : wait(found->text);
    if (!at_.is_empty) {
      const std::string why = "services still run on " + record_.node();
      return is_late() ? give_back(why) : wait(why);
    }
    // Services that this standby has moved may run on an updated node for the first time.
    if (!at_.unproven.empty()) return prove();
    return record_.phase == Phase::kAway ? Step{Step::Kind::kLeave} : enter(Phase::kAway);
  }

  Step come_back() {
    if (const cli::Finding* found = objection(true))
      return is_hopeless(*found) ? halt(Phase::kAway, found->text) : wait(found->text);
    record_.holds_standby = false;
    return enter(Phase::kSyncing);
  }

  Step hand_over() {
    if (!at_.work_done) return enter(Phase::kChecking);
    const cli::Finding* found = objection(at_.standing != Standing::kOnline);
    if (found == nullptr && at_.standing == Standing::kOnline && !at_.missing.empty())
      found = &at_.missing.front();
    if (found != nullptr) return is_hopeless(*found) ? halt(Phase::kSyncing, found->text) : wait(found->text);
    if (!at_.unproven.empty()) return prove();
    if (record_.turn + 1 == record_.nodes.size()) return {Step::Kind::kFinish};
    ++record_.turn;
    record_.standby_before.clear();
    record_.transient_standby = false;
    return enter(Phase::kChecking);
  }

  const Facts& at_;
  Record record_;
};

}  // namespace

bool is_outage(const cli::Finding& objection) {
  return objection.grade == cli::Finding::Grade::kWrong &&
         (objection.kind == Kind::kNotRunning || objection.kind == Kind::kNoPrimary ||
          objection.kind == Kind::kWritesWait);
}

Step next_step(const Facts& facts) { return Turn(facts).decide(); }

Record resumed(Record record, std::uint64_t now) {
  record.halted.clear();
  record.since = now;
  return record;
}

Correction corrected(const Record& halted, std::uint64_t now) {
  Correction next{resumed(halted, now)};
  next.record.runs_command = true;
  next.record.phase = Phase::kChecking;
  if (halted.phase == Phase::kFailed) return next;  // The command has succeeded on the earlier nodes.
  next.record.turn = 0;
  next.repairs = halted.turn;
  if (halted.phase == Phase::kChecking && !halted.holds_standby) return next;
  // This node is updated, or in the roll's standby, which belongs to the turn. So it stays the present one.
  const auto own = next.record.nodes.begin() + halted.turn;
  std::rotate(next.record.nodes.begin(), own, own + 1);
  ++next.repairs;
  return next;
}

}  // namespace systole::crm::roll
