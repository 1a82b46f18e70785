#include "cli/crm/planned/roll_worker.h"

#include "admin/operations/roll/roll_record.h"
#include "admin/session/host.h"
#include "cli/crm/bootstrap/local_host.h"
#include "cli/crm/bootstrap/systemctl.h"
#include "cli/crm/planned/roll_absence.h"
#include "cli/crm/planned/roll_outcome.h"
#include "cli/crm/planned/roll_strays.h"
#include "cli/crm/planned/roll_watch.h"
#include "report/status/roll_words.h"

namespace systole::crm::roll {
namespace {

Time steady_now() { return std::chrono::steady_clock::now(); }

// How long something has been true without a break.
class Stopwatch {
 public:
  Duration since(bool holds) {
    began_ = holds ? std::optional(began_.value_or(steady_now())) : std::nullopt;
    return began_ ? steady_now() - *began_ : Duration();
  }

 private:
  std::optional<Time> began_;
};

class Worker {
 public:
  Worker(Shell& shell, Job job)
      : shell_(shell),
        context_(shell.context()),
        job_(std::move(job)),
        saved_(job_),
        absence_(context_, job_, [this] { return save(); }),
        watch_(job_),
        seen_(job_.last) {}

  // True: the job is over. False: another job has replaced it.
  bool run() {
    for (; !is_replaced(); cli::sleep_for(Milliseconds(250))) {
      if (!absence_.tend()) {
        // A new connection each time, because the daemon comes and goes.
        Workspace workspace(context_);
        const auto over = look(workspace);
        if (over && *over) return !is_replaced();
        if (!over) log(over.error().message);
      }
      (void)save();  // A full or read-only disk must not keep it from ending the standby.
    }
    return false;
  }

 private:
  bool is_replaced() const {
    const auto stored = Job::from(cli::read_file(bootstrap::roll_job_path(context_.paths)).value_or(""));
    return stored && stored->id != job_.id;
  }
  Result<void> save() {
    if (job_ == saved_ || is_replaced()) return {};
    return cli::write_file(bootstrap::roll_job_path(context_.paths), job_.text()).transform([&] {
      saved_ = job_;
    });
  }
  void log(const std::string& text) {
    if (std::exchange(logged_, text) == text || text.empty()) return;
    shell_.info(text);
    context_.console->flush();
  }

  static bool may_write(const cli::ClusterInfo& info, const cib::Document& document) {
    return info.synced && !info.dc.empty() && !info.shutting_down &&
           (info.quorate || cli::property(document, "no-quorum-policy") == "ignore");
  }

  // Returns whether the job is over.
  Result<bool> look(Workspace& workspace) {
    const auto session = workspace.session();
    if (!session) return fail(session.error());
    const auto info = (*session)->info();
    const auto document = (*session)->document();
    if (!info || !document) return fail(info ? document.error() : info.error());
    if (info->shutting_down) return false;
    absence_.withdraw();
    const auto record = cib::roll::read(*document);
    const bool is_ours = record && record->id == job_.id;
    // The record may reach this node a moment after the job.
    const bool is_gone = gone_.since(!is_ours && may_write(*info, *document)) > Seconds(3);
    if (!is_ours)
      return is_gone || (seen_ && is_complete(*document, *seen_)) ? retire(workspace, **session, *document)
                                                                  : false;
    seen_ = record;
    if (record->node() == info->local_node) return take_turn(workspace, **session);
    // After its turn, the worker stays only to keep the outcome.
    if (std::ranges::find(record->nodes, info->local_node) < record->nodes.begin() + record->turn)
      job_.has_left = false;
    else if (job_.knows_failures || (*session)->wait_idle(Seconds(1)))  // A look that fails is repeated.
      (void)watch_.note_failures(**session, *document,
                                 pengine::cluster_status(*document, local_time(context_.now())), *record,
                                 false);
    (void)save();
    (void)(*session)->wait_change(Seconds(1));
    return false;
  }

  // The record is gone, or is that of another roll.
  Result<bool> retire(Workspace& workspace, cli::Session& session, const cib::Document& document) {
    if (cib::roll::property(document)) return true;
    if (seen_) {
      const auto told = cib::roll::newest_outcome(document);
      (void)keep_outcome(context_.paths, session,
                         told && told->last && told->last->id == job_.id
                             ? *told
                             : cib::roll::Outcome{seen_, is_complete(document, *seen_), unix_now()});
    }
    return end_roll(workspace, document, job_.last).transform([] { return true; });
  }

  std::uint64_t unix_now() const { return static_cast<std::uint64_t>(epoch_seconds(context_.now())); }

  Facts facts_of(Workspace& workspace, const cli::Readiness& seen, const pengine::ClusterStatus& status,
                 const Record& record) {
    const LocalTime now = local_time(context_.now());
    const StandbyState standby = standby_of(seen.document, record.node(), now);
    const bool is_same = job_.last && job_.last->phase == record.phase && job_.last->since == record.since &&
                         record.halted.empty();
    if (!is_same) phase_.since(false);
    Facts facts{.record = record,
                .now = unix_now(),
                .waited = phase_.since(true),
                .may_write = may_write(seen.info, seen.document),
                .standing = standby.standing,
                .transient_standby = standby.transient,
                .standby_value = standby.value,
                .is_empty = true,
                .work_done = job_.stage == Job::Stage::kDone,
                .failure = job_.failure};
    const bool busy = cli::has_finding(seen.objections, cli::Finding::Kind::kBusy, "");
    watch_.judge(seen, status, facts);
    // A service that keeps failing keeps the cluster busy, so that only delays this.
    facts.down_for =
        down_.since(std::ranges::any_of(facts.objections, is_outage)) - (busy ? Seconds(30) : Seconds(0));
    for (const pengine::Service& service : pengine::services_of(seen.document, now))
      facts.is_empty &= std::ranges::count(service.occupied, record.node()) == 0 ||
                        job_.tolerance().lets_stop(seen.document, service.id);
    if (!facts.work_done && !busy && record.halted.empty() && facts.unproven.empty())
      facts.absence = objections_to_leaving(workspace, seen, record.node(), job_);
    const auto lasts = [](const cli::Finding& each) { return !cli::passes_by_itself(each); };
    facts.objected_for = std::min(
        facts.waited,
        objected_.since(std::ranges::any_of(facts.objections, lasts) ||
                        std::ranges::any_of(facts.absence, lasts) ||
                        (record.phase == Phase::kSyncing && std::ranges::any_of(facts.missing, lasts))));
    return facts;
  }

  Result<bool> take_turn(Workspace& workspace, cli::Session& session) {
    const auto seen = cli::gather_readiness(context_, session, {});
    if (!seen) return fail(seen.error());
    const auto record = cib::roll::read(seen->document);
    if (!record || record->id != job_.id || record->node() != seen->info.local_node) return false;
    if (record->halted.empty() && record->phase != Phase::kAway) job_.failure.clear();  // It was resumed.
    const pengine::ClusterStatus status = pengine::cluster_status(seen->document, local_time(context_.now()));
    if (job_.knows_failures || !cli::has_finding(seen->objections, cli::Finding::Kind::kBusy, ""))
      if (auto noted = watch_.note_failures(session, seen->document, status, *record, true); !noted)
        return fail(noted.error());
    const Step step = next_step(facts_of(workspace, *seen, status, *record));
    job_.last = step.kind == Step::Kind::kWrite && step.record.holds_standby ? step.record : *record;
    (void)save();
    log(cli::roll_progress(seen->document, context_.now()).value_or(cli::RollProgress()).text);
    const cib::roll::Report report{job_.id, record->phase, step.waits_for, step.kind == Step::Kind::kFinish};
    if (cib::roll::read_report(seen->document, record->node()) != report)
      if (auto told =
              session.set_attribute(record->node(), cib::roll::kReportAttribute, report.text(), {}, true);
          !told && report.finished)
        return fail(told.error());
    switch (step.kind) {
      case Step::Kind::kProve:
        if (auto demanded = watch_.demand_monitors(session, unix_now()); !demanded)
          return fail(demanded.error());
        [[fallthrough]];
      case Step::Kind::kWait:
        (void)session.wait_change(Seconds(1));
        break;
      case Step::Kind::kWrite:
        return write_record(workspace, seen->document, step.record, watch_.setback(*record)).transform([&] {
          if (!step.record.halted.empty()) job_.trouble.clear();  // It may be resumed before the next look.
          return false;
        });
      case Step::Kind::kLeave:
        absence_.leave(seen->document, Seconds(record->limit));
        phase_.since(false);
        break;
      case Step::Kind::kFinish:
        return keep_outcome(context_.paths, session, {record, true, unix_now()})
            .and_then([&] { return end_roll(workspace, seen->document, record); })
            .transform([] { return true; });
    }
    return false;
  }

  Shell& shell_;
  cli::Context& context_;
  Job job_, saved_;
  Absence absence_;
  Watch watch_;
  std::optional<Record> seen_;  // The roll's record, as it last was.
  Stopwatch gone_, phase_, down_, objected_;
  std::string logged_;
};

}  // namespace

bool work(Shell& shell) {
  const std::string path = bootstrap::roll_job_path(shell.context().paths);
  while (cli::file_exists(path)) {
    const auto text = cli::read_file(path);
    if (!text) return shell.error(text.error());
    const auto job = Job::from(*text);
    if (!job) shell.warn(path + " is damaged, so this node takes no turn; see: crm cluster roll --status");
    if (job && !Worker(shell, *job).run()) continue;
    if (const auto removed = cli::remove_file(path); !removed) return shell.error(removed.error());
    forget_cluster(shell.context().paths);
  }
  const auto disabled = bootstrap::control_service(bootstrap::kRollUnit, bootstrap::ServiceAction::kDisable);
  if (!disabled) shell.warn(disabled.error().message);
  if (!cli::file_exists(path)) return true;
  // A new job has come meanwhile, and has found this unit still running.
  const auto enabled = bootstrap::control_service(bootstrap::kRollUnit, bootstrap::ServiceAction::kEnable);
  return enabled ? work(shell) : shell.error(enabled.error());
}

}  // namespace systole::crm::roll
