#include "admin/findings/replication.h"

#include <fmt/ranges.h>

#include <array>
#include <set>
#include <tuple>

#include "admin/findings/database/archive.h"
#include "admin/findings/database/upkeep.h"
#include "admin/findings/planned_work.h"
#include "base/shell_quoted.h"
#include "cib/reading/resources.h"
#include "report/format/output.h"
#include "report/status/replication_words.h"

namespace systole::cli {
namespace {

class ReplicationJudge {
 public:
  ReplicationJudge(const pengine::ReplicatedDatabase& database, Findings& findings)
      : database_(database), id_(database.id), findings_(findings) {}

  void run(const pengine::ServiceReview& review, DatabaseSituation situation) {
    const auto outage = std::ranges::find(review.outages, id_, &pengine::Outage::id);
    const auto lone = std::ranges::find(review.lone_primaries, id_, &pengine::LonePrimary::id);
    if (outage != review.outages.end()) {
      if (!explain_gone_back(*outage, review.reasons) && outage->state == pengine::Outage::State::kNoScore)
        explain_outage();
    } else if (const Copy* primary = database_.find(database_.primary);
               primary != nullptr && situation.wants_primary) {
      judge_primary(*primary);
    }
    if (lone != review.lone_primaries.end()) explain_lone_primary(*lone, situation.rolls);
    for (const Copy& copy : database_.copies) {
      if (!told_.contains(copy.node)) judge_copy(copy);
      if (copy.report) note_leftovers(copy, *copy.report);
    }
    append(findings_, archive_findings(database_));
    append(findings_, upkeep_findings(database_, told_faults_));
  }

 private:
  using Copy = pengine::DatabaseCopy;
  using Grade = Finding::Grade;
  using Kind = Finding::Kind;
  using Obstacle = cib::replication::Obstacle;
  using Report = cib::replication::Report;
  using State = cib::replication::State;
  struct Words {
    std::vector<std::string> causes = {}, remedies = {};

    void add(std::string cause, const std::string& remedy) {
      causes.push_back(std::move(cause));
      if (!remedy.empty() && std::ranges::count(remedies, remedy) == 0) remedies.push_back(remedy);
    }
  };

  // -- One copy

  // Its obstacle is not that of another node, and there is a remedy on this one.
  static bool is_faulty(const Copy& copy) {
    using enum Obstacle;
    constexpr std::array kFaults{kOtherDatabase, kNoAnswer,  kUnrecorded, kNoConnection,
                                 kRepairFailed,  kDiskHangs, kDiskFails,  kOutdated};
    return std::ranges::count(kFaults, copy.obstacle()) > 0;
  }
  static Report report_of(const Copy& copy) { return copy.report.value_or(Report()); }

  std::string choice(const std::string& node) const {
    return fmt::format("crm node status-attr {} set {} true", shell_quoted(node),
                       shell_quoted(cib::replication::choice_attribute(id_)));
  }

  std::string dispute_remedy(const Copy& copy) const {
    const std::string primary = database_.primary.empty() ? "PRIMARY" : database_.primary;
    std::vector<std::string> others;
    for (const Copy& other : database_.copies)
      if (other.runs && &other != &copy) others.push_back(shell_quoted(other.node));
    return fmt::format(
        "the agent leaves it untouched until you decide. To go on without those transactions, confirm the "
        "primary: {0}. The data directory on {1} is then kept aside, and replaced by a copy. To go on with "
        "the data of {1} instead, and without what was written on {2} since, put all other nodes in standby "
        "(crm node standby {3}), and then choose {1}: {4}",
        choice(primary), copy.node, primary, fmt::join(others, " "), choice(copy.node));
  }

  std::string other_database_remedy(const Copy& copy) const {
    const Report report = report_of(copy);
    std::string away = fmt::format(
        "the agent leaves it alone. If it is not needed, move it away on {} (mv -T {} {}), and that node "
        "takes a copy",
        copy.node, quoted_path(report.directory), quoted_path(report.directory + ".other"));
    if (report.system.empty()) return away;
    return fmt::format(
        "{}. If it is the database that the cluster should run, put all other nodes in standby, and then "
        "choose it: {}. Clients then see none of the present data, which stays on the other nodes until you "
        "move it away",
        away, choice(copy.node));
  }
  static std::string quoted_path(std::string path) {
    std::string plain = path;
    std::erase(plain, '/');
    return shell_quoted(plain) == plain ? path : shell_quoted(path);
  }

  std::string remedy_for(const Copy& copy) const {
    if (!copy.online) return "bring " + copy.node + " back";
    if (!copy.runs)
      return fmt::format("let {} run on {} (crm explain {} says why it does not)", id_, copy.node,
                         shell_quoted(id_));
    switch (copy.obstacle()) {
      case Obstacle::kOtherDatabase:
        return other_database_remedy(copy);
      case Obstacle::kNoAnswer:
        return fmt::format(
            "see PostgreSQL's log on {}, and check that pg_hba.conf lets the agent's user connect locally "
            "without a password",
            copy.node);
      case Obstacle::kUnrecorded:
        return fmt::format(
            "the cluster demotes it, unless it is unmanaged or in maintenance. Until then, what is written "
            "there can be lost. If you have restored it on purpose, and no other node is the primary, choose "
            "it: {}. Otherwise disable whatever else starts or promotes PostgreSQL on {}",
            choice(copy.node), copy.node);
      case Obstacle::kNoConnection:
        return fmt::format(
            "check listen_addresses, pg_hba.conf and the replication role on the primary, and the network "
            "and ~/.pgpass on {}. It tries again by itself",
            copy.node);
      case Obstacle::kRepairFailed:
        if (report_of(copy).disputes) return dispute_remedy(copy);
        return fmt::format("correct that cause on {}. The agent tries again by itself", copy.node);
      case Obstacle::kDiskHangs:
      case Obstacle::kDiskFails:
        return fmt::format("check the storage and the kernel's log on {}{}", copy.node,
                           copy.node == database_.primary
                               ? ". The agent gives up this primary only for a replica that is in sync and "
                                 "can write, and after a hang only when disk_timeout has passed"
                               : "");
      case Obstacle::kOutdated:
        return fmt::format(
            "the monitor restarts the agent's processes, unless the resource is in maintenance. If this "
            "lasts, see the log of {}",
            copy.node);
      default:
        if (copy.is(State::kStopped))
          return "wait: the cluster starts it, unless it is unmanaged or in maintenance";
        if (report_of(copy).by_hand) return "end the maintenance, and the agent restarts it";
        return copy.report
                   ? "wait: the agent does this by itself, and crm status shows its progress"
                   : fmt::format("wait for the next monitor; if that does not help, see the log of {}",
                                 copy.node);
    }
  }

  // Adds why the node is not ready, and counts that as told.
  void tell(const std::string& node, Words& words) {
    const Copy* known = database_.find(node);
    const Copy copy = known != nullptr ? *known : Copy{node};
    told_.insert(node);
    if (copy.runs && !is_faulty(copy) && node != database_.primary && tell_promotion_faults(copy, words))
      return;
    words.add(copy.online && !copy.runs
                  ? fmt::format("{} does not run on {}", id_, node)
                  : fmt::format("{} {}", node, is_faulty(copy) ? obstacle_text(copy) : activity_text(copy)),
              remedy_for(copy));
  }

  bool tell_promotion_faults(const Copy& copy, Words& words) {
    const ServerFaults faults = promotion_faults(copy);
    for (const ServerFault& fault : faults)
      words.add(fmt::format("{} {}", copy.node, fault.text), fault.remedy);
    told_faults_.insert(copy.node);
    return !faults.empty();
  }

  void judge_copy(const Copy& copy) {
    if (is_faulty(copy))
      add(copy.runs || copy.is_sick() ? Grade::kWrong : Grade::kNote, Kind::kReplication,
          fmt::format("{} on {} {}", id_, copy.node, obstacle_text(copy)), remedy_for(copy));
    else if (copy.runs && (copy.is(State::kCopying) || copy.is(State::kRewinding)))
      add(Grade::kNote, Kind::kReplication, fmt::format("{} on {} {}", id_, copy.node, activity_text(copy)),
          remedy_for(copy));
  }

  void note_leftovers(const Copy& copy, const Report& report) {
    if (report.obstacle == Obstacle::kNoRewind)
      add(Grade::kNote, Kind::kReplication, fmt::format("{} on {} {}", id_, copy.node, obstacle_text(copy)),
          "correct that, so that a former primary is repaired quickly after a failover");
    if (report.kept > 0)
      add(Grade::kNote, Kind::kReplication,
          fmt::format("{} on {} has {} {} with data that a repair has put aside: {}.kept-*", id_, copy.node,
                      report.kept, report.kept == 1 ? "directory" : "directories", report.directory),
          "that data may have transactions which the database lacks. Delete it once you know that you do not "
          "need them");
  }

  // -- Without a primary

  static bool is_usable(const Copy& copy) {
    return copy.report && !copy.report->system.empty() && copy.obstacle() != Obstacle::kOtherDatabase;
  }

  // The present copy with the most WAL, even a stopped one, if that is more than `copy` has.
  const Copy* ahead_of(const Copy& copy) const {
    const Copy* newest = &copy;
    for (const Copy& other : database_.copies)
      if (is_usable(other) && report_of(other).system == report_of(copy).system &&
          report_of(other).position > report_of(*newest).position)
        newest = &other;
    return newest == &copy ? nullptr : newest;
  }

  // The copy that would lose least. Null if none is usable, if the end of one is not known yet, or if it has
  // gone back behind another.
  const Copy* best_present() const {
    const Copy* best = nullptr;
    const auto rank = [](const Copy& copy) {
      return std::tuple(copy.holder && copy.obstacle() != Obstacle::kStale, report_of(copy).position);
    };
    for (const Copy& copy : database_.copies) {
      if (!copy.runs || !is_usable(copy)) continue;
      if (report_of(copy).position.timeline == 0) return nullptr;
      if (best == nullptr || rank(copy) > rank(*best)) best = &copy;
    }
    const Copy* ahead = best != nullptr ? ahead_of(*best) : nullptr;
    if (ahead == nullptr) return best;
    if (report_of(*best).gone_back) return nullptr;
    // On one timeline, the copy with more WAL has all that the other has, whatever the record says.
    return ahead->runs && report_of(*ahead).position.timeline == report_of(*best).position.timeline ? ahead
                                                                                                    : best;
  }

  std::vector<const Copy*> blocked_by(Obstacle obstacle) const {
    std::vector<const Copy*> found;
    for (const Copy& copy : database_.copies)
      if (copy.runs && copy.obstacle() == obstacle) found.push_back(&copy);
    return found;
  }

  static bool waits(const Copy& copy) {
    return copy.runs && (copy.obstacle() == Obstacle::kStale || copy.obstacle() == Obstacle::kUnheard);
  }
  // The nodes that others wait for, but for those that only wait themselves.
  std::set<std::string> awaited() const {
    std::set<std::string> nodes;
    for (const Copy& copy : database_.copies)
      if (waits(copy)) nodes.merge(report_of(copy).nodes);
    for (const Copy& copy : database_.copies)
      if (waits(copy) && !report_of(copy).system.empty()) nodes.erase(copy.node);
    return nodes;
  }

  // Returns whether it takes a person.
  bool explain_wait(const std::set<std::string>& nodes, Words& words) {
    for (const Copy& copy : database_.copies) {
      if (!copy.chosen || copy.runs || !nodes.contains(copy.node)) continue;
      words.causes.push_back(
          fmt::format("{} has been chosen, and the database does not run there", copy.node));
      words.remedies.push_back(fmt::format(
          "let it run on {0}, or take the choice back: crm node status-attr {1} delete {2}", copy.node,
          shell_quoted(copy.node), shell_quoted(cib::replication::choice_attribute(id_))));
      return true;
    }
    Words states;
    std::vector<std::string> lacking;
    for (const std::string& node : nodes) {
      const Copy* copy = database_.find(node);
      const bool is_empty = copy != nullptr && copy->runs && copy->is(State::kWaiting) && !is_faulty(*copy) &&
                            report_of(*copy).system.empty();
      if (is_empty)
        states.add(node + " has no database in its data directory",
                   "restore or mount the data directory on " + node);
      else
        tell(node, states);
      if (is_empty || copy == nullptr || !copy->runs || is_faulty(*copy)) lacking.push_back(node);
    }
    words.causes.push_back(fmt::format("the newest data may be on {}, and {}", fmt::join(nodes, " or "),
                                       fmt::join(states.causes, ", and ")));
    words.remedies = std::move(states.remedies);
    const Copy* best = best_present();
    if (!lacking.empty() && best != nullptr)
      words.remedies.push_back(
          fmt::format("the database then continues by itself, and loses nothing. Only if the data of {0} is "
                      "gone for good, choose the newest copy that is left: {1}. That loses every transaction "
                      "that only {0} had, even if it was acknowledged",
                      fmt::join(lacking, " and "), choice(best->node)));
    return !lacking.empty();
  }

  // They wait only for each other, as when a data directory was restored from a backup.
  bool explain_deadlock(Words& words, const Copy* told = nullptr) const {
    const Copy* best = best_present();
    if (best == nullptr) return false;
    for (const Copy& copy : database_.copies)
      if (waits(copy) && &copy != told)
        words.causes.push_back(fmt::format("{} {}", copy.node, obstacle_text(copy)));
    if (words.causes.empty()) return false;
    words.remedies.push_back(fmt::format(
        "no node is known to have every acknowledged transaction. If you have newer data, stop {} and put "
        "that back. Otherwise choose the newest copy that is left, and lose what it lacks: {}",
        id_, choice(best->node)));
    return true;
  }

  bool explain_conflict(Words& words) {
    const auto different = blocked_by(Obstacle::kDifferentDatabases),
               diverged = blocked_by(Obstacle::kDiverged);
    if (different.empty() && diverged.empty()) return false;
    for (const Copy* copy : different.empty() ? diverged : std::vector{different.front()})
      words.causes.push_back(fmt::format("{} {}", copy->node, obstacle_text(*copy)));
    words.remedies.push_back(fmt::format(
        "find out which node has the data that you need, and choose it: {}. {}", choice("NODE"),
        different.empty() ? "The changes that only the others have are then missing from the database, even "
                            "if they were acknowledged; the agent keeps those copies aside"
                          : "The other databases are left alone; move their data directories away, and those "
                            "nodes take a copy"));
    return true;
  }

  std::string ban_text(const std::string& node, const pengine::Reasons& reasons) const {
    for (const pengine::Reason& each : reasons.records)
      if (each.promotion && each.cause == pengine::Cause::kLocation && each.score < 0 && each.node == node &&
          cib::without_instance(each.resource) == id_)
        return fmt::format("constraint {} forbids a promotion there", each.id);
    return "the cluster does not promote it";
  }

  // A copy has gone back, and something holds back the one that has more WAL. Returns whether that is so.
  bool explain_gone_back(const pengine::Outage& outage, const pengine::Reasons& reasons) {
    using enum pengine::Outage::State;
    const auto behind = std::ranges::find_if(database_.copies, [this](const Copy& copy) {
      return copy.runs && report_of(copy).gone_back && ahead_of(copy) != nullptr;
    });
    if (behind == database_.copies.end() || (outage.state != kNoScore && outage.state != kImpossible))
      return false;
    const Copy& ahead = *ahead_of(*behind);
    Words held;
    bool needs_person = true;
    if (ahead.promotable()) {
      held.add(
          ban_text(ahead.node, reasons),
          fmt::format("let the cluster promote {} (crm explain {} says what forbids it, and crm resource "
                      "clear {} removes the constraints of a move)",
                      ahead.node, shell_quoted(id_), shell_quoted(database_.clone)));
    } else if (!waits(ahead)) {
      tell(ahead.node, held);
      needs_person = !ahead.runs || is_faulty(ahead);
    } else if (const std::set<std::string> nodes = awaited(); !nodes.empty()) {
      needs_person = explain_wait(nodes, held);
    } else if (!explain_deadlock(held, &*behind)) {
      return false;
    }
    held.causes = {
        fmt::format("{} has less WAL than it had before, as after a restore; {} has more WAL, but {}",
                    behind->node, ahead.node, fmt::join(held.causes, "; "))};
    reword(Kind::kNoPrimary, id_ + " has no primary", held, needs_person);
    return true;
  }

  void explain_outage() {
    Words words;
    bool needs_person = explain_conflict(words);
    if (const std::set<std::string> nodes = awaited(); !needs_person)
      needs_person = nodes.empty() ? explain_deadlock(words) : explain_wait(nodes, words);
    if (const auto empty = blocked_by(Obstacle::kNoDatabase); words.causes.empty() && !empty.empty()) {
      needs_person = true;
      words.add(
          "no node has a database",
          fmt::format("if there should be one, check that {} is the right directory and that its file system "
                      "is mounted. Otherwise create a database there on one node, and leave it stopped",
                      report_of(*empty.front()).directory));
    }
    if (words.causes.empty()) {
      for (const Copy& copy : database_.copies) {
        if (copy.runs && (is_faulty(copy) || copy.is(State::kRecovering))) tell(copy.node, words);
        needs_person |= copy.runs && is_faulty(copy);
      }
    }
    if (!words.causes.empty()) reword(Kind::kNoPrimary, id_ + " has no primary", words, needs_person);
  }

  // -- With a primary

  void judge_primary(const Copy& primary) {
    Words words;
    if (database_.takes_writes() || primary.obstacle() == Obstacle::kUnrecorded) return;
    if (!database_.writes_wait()) {
      tell(primary.node, words);
      return add(Kind::kNoPrimary,
                 fmt::format("{} is promoted, but {} take writes", id_,
                             primary.obstacle() == Obstacle::kOutdated ? "may not" : "does not"),
                 words);
    }
    if (primary.obstacle() == Obstacle::kNoReplica) {
      for (const Copy& copy : database_.copies)
        if (&copy != &primary) tell(copy.node, words);
      if (words.causes.empty()) words.add("there is none", "start one");
      words.remedies.push_back(
          fmt::format("to accept writes that only {} has: crm resource param {} set replication sync",
                      primary.node, shell_quoted(id_)));
      return add(Kind::kWritesWait,
                 fmt::format("writes to {} wait for a replica, because of replication=strict", id_), words);
    }
    if (const Report report = report_of(primary); report.nodes.empty())
      words.add(
          fmt::format("{} {}", primary.node, obstacle_text(primary)),
          primary.checks().refused_reload.empty()
              ? fmt::format("correct that cause, and see PostgreSQL's log on {}. The commits then go on "
                            "by themselves",
                            primary.node)
              : "");
    if (!primary.checks().refused_reload.empty()) tell_promotion_faults(primary, words);
    for (const std::string& node : report_of(primary).nodes) {
      const Copy* copy = database_.find(node);
      told_.insert(node);
      if (const std::string error = report_of(primary).detail; !error.empty())
        words.add(fmt::format("{} cannot record that it goes on without {} ({})", primary.node, node, error),
                  "correct that cause. The agent tries again by itself");
      else if (copy != nullptr && copy->online)
        words.add(
            fmt::format("{} {}", node, is_faulty(*copy) ? obstacle_text(*copy) : "does not confirm them"),
            fmt::format("if this lasts, put it in standby (crm node standby {0}), or else fence it (crm node "
                        "fence {0})",
                        shell_quoted(node)));
      else
        words.add(
            node + " is lost, and may think that it can be promoted",
            fmt::format("they continue once {} is fenced or is back: see the entries on fencing", node));
    }
    add(Kind::kWritesWait, fmt::format("writes to {} wait", id_), words);
  }

  // A replica that the agent holds back is wrong at once, so that nobody takes the primary down meanwhile.
  void explain_lone_primary(const pengine::LonePrimary& lone, bool rolls) {
    if (database_.writes_wait()) {
      std::erase_if(findings_, [&](const Finding& each) { return is_about(each, Kind::kNoTakeover); });
      return;
    }
    Words words;
    for (const pengine::LonePrimary::Replica& replica : lone.replicas)
      if (replica.constraint.empty()) tell(replica.node, words);
    if (words.causes.empty()) return;
    const std::string explain =
        fmt::format("crm explain {} gives the reasons for each node", shell_quoted(id_));
    for (const pengine::LonePrimary::Replica& replica : lone.replicas)
      if (!replica.constraint.empty())
        words.add(fmt::format("constraint {} forbids a promotion on {}", replica.constraint, replica.node),
                  explain);
    for (const std::string& node : lone.failed_on) words.add("failures keep it off " + node, explain);
    for (const std::string& node : lone.unhealthy) words.add("its health check fails on " + node, explain);
    reword(Kind::kNoTakeover,
           fmt::format("no replica of {} could take over from the primary on {}", id_, lone.node), words,
           true);
    // In a roll, replicas restart and follow a new primary. That takes a while, but causes no fault.
    const bool only_catch_up =
        rolls && lone.failed_on.empty() && std::ranges::none_of(database_.copies, [](const Copy& copy) {
          return is_faulty(copy) || !promotion_faults(copy).empty();
        });
    for (Finding& finding : findings_) {
      if (!is_about(finding, Kind::kNoTakeover)) continue;
      finding.follows.clear();
      if (only_catch_up) excuse_by_roll(finding);
    }
  }

  // -- Findings

  bool is_about(const Finding& finding, Kind kind) const {
    return finding.kind == kind && finding.object == id_;
  }

  static void fill(Finding& finding, const std::string& what, const Words& words) {
    finding.cause = printable(fmt::to_string(fmt::join(words.causes, "; ")));
    finding.text = fmt::format("{}: {}", printable(what), finding.cause);
    finding.remedy = printable(fmt::to_string(fmt::join(words.remedies, "; ")));
  }
  void reword(Kind kind, const std::string& what, const Words& words, bool is_wrong) {
    for (Finding& finding : findings_) {
      if (!is_about(finding, kind)) continue;
      fill(finding, what, words);
      if (is_wrong) finding.grade = Grade::kWrong;
    }
  }
  void add(Grade grade, Kind kind, const std::string& text, const std::string& remedy) {
    findings_.push_back({grade, "resource", printable(text), printable(remedy), kind, id_});
  }
  void add(Kind kind, const std::string& what, const Words& words) {
    add(Grade::kWrong, kind, "", "");
    fill(findings_.back(), what, words);
  }

  const pengine::ReplicatedDatabase& database_;
  const std::string& id_;
  Findings& findings_;
  std::set<std::string> told_;         // The nodes whose state is in a finding already.
  std::set<std::string> told_faults_;  // Those whose promotion_faults() are.
};

}  // namespace

void join_replication_findings(const pengine::ReplicatedDatabase& database,
                               const pengine::ServiceReview& review, DatabaseSituation situation,
                               Findings& findings) {
  ReplicationJudge(database, findings).run(review, situation);
}

}  // namespace systole::cli
