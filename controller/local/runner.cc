#include "controller/local/runner.h"

#include "base/monitor_options.h"
#include "base/mutation.h"
#include "base/ocf.h"
#include "cib/reading/advice.h"
#include "cib/reading/restarts.h"
#include "controller/actions.h"
#include "controller/local/tasks.h"
#include "controller/records/configured.h"

namespace systole::controller {
namespace {

constexpr const char* kNoTransition = "00000000-0000-0000-0000-000000000000";  // Asked by this node itself.

std::string unasked_key(const wire::Action& action) {
  return to_string(TransitionKey{0, 0, action.expected_rc(), kNoTransition});
}

std::map<std::string, std::string> check_options(const wire::Action& action) {
  std::map<std::string, std::string> options;
  for (const auto& [name, value] : action.meta())
    if (is_health_check_option(monitor_option_in(name))) options.emplace(name, value);
  return options;
}

}  // namespace

Runner::Runner(Ports ports, Logger log, const std::string& started, std::string name,
               lrmd::Executor& executor, Effects effects)
    : ports_(ports),
      log_(std::move(log)),
      name_(std::move(name)),
      executor_(executor),
      effects_(std::move(effects)),
      records_(*ports.files, started, log_),
      results_(*ports.timers, log_, history_, effects_.record),
      reload_rules_(*ports.timers, executor, [this] { results_.add_restart_records(reload_rules_); }) {}

Runner::~Runner() {
  alive_.end();
  for (const auto& [id, watched] : watched_) ports_.timers->cancel(watched.timer);
}

// Ends what the action makes pointless.
void Runner::make_way(const wire::Action& action) {
  const Task task = task_of(action);
  records_.change(action.resource(), [](ResourceRecord& record) { record.unseen = false; });
  if (changes_state(task)) cancel_recurring(action.resource());
  if (lowers(task)) withdraw(action.resource(), "promote");
  if (task == Task::kStop) withdraw(action.resource(), "start");
  // The check for which a start waits has been changed or removed, and so the start begins anew.
  if (const InFlightPtr same = task == Task::kStart ? same_in_flight(action) : nullptr;
      same && executor_.awaits_check(action.resource()) &&
      check_options(same->action) != check_options(action))
    break_off(action.resource());
}

void Runner::perform(wire::Action action, const std::string& key, std::int64_t now) {
  make_way(action);
  if (action.mutable_meta()->erase(cib::restarts::kAsStarted) > 0) {
    // A refresh must not make an old instance pass for a new one.
    records_.change(action.resource(), [](ResourceRecord& record) { record.refreshed = false; });
    if (action.interval_ms() > 0) action = records_[action.resource()].as_started(std::move(action));
  }
  Milliseconds missing = missing_time(action);
  if (action.mutable_meta()->erase(cib::kTakesAdvice) > 0) {
    const Seconds advised = std::max(history_.advice(action.resource()).of(action.task()),
                                     reload_rules_.advice_for(action).of(action.task()));
    missing = std::max(missing, advised - Milliseconds(action.timeout_ms()));
  }
  if (missing > Milliseconds::zero()) {
    action.set_timeout_ms(action.timeout_ms() + static_cast<std::uint32_t>(missing.count()));
    (*action.mutable_meta())["CRM_meta_timeout"] = std::to_string(action.timeout_ms());
  }
  tell_wait(action, key, missing);
  if (action.interval_ms() > 0) return start_recurring(action, key);
  history_.record(pending(action, key, now));
  const InFlightPtr same = same_in_flight(action);
  if (!same) return run(action, key);
  same->action = std::move(action);
  same->key = key;
  same->reported = true;
}

// The job whose result also answers `action`, or null. That is never a notification, because its digest does
// not cover what it tells. Nor is it a job that a later change of the resource's state will undo.
Runner::InFlightPtr Runner::same_in_flight(const wire::Action& action) const {
  const auto found = in_flight_.find(id_of(action));
  if (found == in_flight_.end() || task_of(action) == Task::kNotify ||
      found->second->action.digest() != action.digest())
    return nullptr;
  const auto undoes_it = [&](const auto& entry) {
    const InFlight& other = *entry.second;
    return other.action.resource() == action.resource() && changes_state(task_of(other.action)) &&
           other.number > found->second->number;
  };
  return std::ranges::any_of(in_flight_, undoes_it) ? nullptr : found->second;
}

Duration Runner::perform_unasked(const wire::Action& action, Ended done) {
  make_way(action);
  // If the DC has asked for the same, the result must keep the key for which the DC waits.
  if (!same_in_flight(action))
    perform(action, unasked_key(action), at_dc(epoch_seconds(ports_.clock->wall())));
  in_flight_.at(id_of(action))->done = std::move(done);
  const bool twice = records_[action.resource()].other_copy != nullptr;
  return executor_.busy(action.resource()) + Milliseconds(twice ? action.timeout_ms() : 0);
}

void Runner::stop_at_once(const std::string& resource, Milliseconds timeout, Ended done) {
  break_off(resource);
  wire::Action stop = with_task(*records_[resource].started, Task::kStop);
  stop.set_timeout_ms(static_cast<std::uint32_t>(timeout.count()));
  run(stop, unasked_key(stop));
  InFlight& job = *in_flight_.at(id_of(stop));
  job.reported = false;
  job.done = std::move(done);
}

void Runner::break_off_unless_lowering(const std::string& resource) {
  const InFlight* change = next_change(resource);
  if (change == nullptr || !lowers(task_of(change->action))) break_off(resource);
}

// The plan that wanted it is over, and its quorum may be: nobody waits for the result.
void Runner::withdraw(const std::string& resource, const std::string& task) {
  const auto found = in_flight_.find({resource, task, 0});
  if (found == in_flight_.end()) return;
  // The stop ends the attempt to connect or to reach a device, and that is no failure.
  found->second->dropped = is_built_in(found->second->action);
  if (!found->second->dropped && !executor_.withdraw(resource, found->second->call_id)) return;
  log_.info("Dropping {} of {}: it has not begun and is no longer needed", task, resource);
  in_flight_.erase(found);
}

// The timeout of a stop goes with its resource's configuration. Without that it gets as long as the start
// had.
Milliseconds Runner::missing_time(const wire::Action& action) const {
  const wire::Action* started =
      task_of(action) == Task::kStop ? records_[action.resource()].started.get() : nullptr;
  const cib::Document* document = effects_.document();
  if (started == nullptr || started->timeout_ms() <= action.timeout_ms() || document == nullptr ||
      ConfiguredResources(document->section("resources")).has(action.resource()))
    return Milliseconds::zero();
  return Milliseconds(started->timeout_ms() - action.timeout_ms());
}

void Runner::tell_wait(const wire::Action& action, const std::string& key, Duration missing) {
  const Duration most = executor_.busy(action.resource()) + missing;
  if (most == Duration::zero()) return;
  wire::Waiting waiting;
  waiting.set_transition_key(key);
  waiting.set_most_ms(to_ms(most));
  waiting.set_for_check(task_of(action) == Task::kStart && executor_.awaits_check(action.resource()));
  effects_.waiting(waiting);
}

void Runner::run(const wire::Action& action, const std::string& key) {
  if (mutation("secret-logged")) {
    for (const auto& [name, value] : action.parameters()) log_.info("{}: {}={}", action.key(), name, value);
  }
  auto job = std::make_shared<InFlight>(InFlight{action, key, ++asked_});
  job->call.was_active = records_[action.resource()].may_be_active();
  in_flight_[id_of(action)] = job;
  if (is_built_in(action)) return run_device(job);
  records_.change(action.resource(), [&](ResourceRecord& record) {
    const Task task = task_of(action);
    if (activates(task)) record.started = shared_action(action);
    if (next_change(action.resource()) == job.get()) record.begin_change(action);
    if (is_probe(action) && record.refreshed && record.differs(action))
      job->call.purpose = AgentCall::Purpose::kTrial;
    if (is_probe(action) || changes_state(task)) record.refreshed = false;
  });
  call_agent(job);
  if (ReloadRules::concerns(action)) reload_rules_.learn(action);
}

void Runner::call_agent(const InFlightPtr& job) {
  const wire::Action call = action_to_call(records_[job->action.resource()], job->action, job->call.purpose);
  lrmd::Operation operation = to_operation(call, job->key);
  operation.on_check_awaited = [this, job, check = check_options(job->action)] {
    tell_wait(job->action, job->key, Duration::zero());
    if (check == check_options(job->action)) return;
    // The check was changed while the agent ran. The executor cannot be called from its own callback.
    ports_.timers->after(Duration::zero(), [this, job, alive = alive_.watch()] {
      if (!alive || same_in_flight(job->action) != job) return;
      break_off(job->action.resource());
      run(job->action, job->key);
    });
  };
  job->call_id = executor_.execute(std::move(operation),
                                   [this, job](const lrmd::OpResult& result) { ended(job, result); });
}

// Null: no action that changes the resource's state is under way.
const Runner::InFlight* Runner::next_change(const std::string& resource) const {
  const InFlight* first = nullptr;
  for (auto it = in_flight_.lower_bound({resource, "", 0});
       it != in_flight_.end() && std::get<0>(it->first) == resource; ++it) {
    if (changes_state(task_of(it->second->action)) &&
        (first == nullptr || it->second->number < first->number))
      first = it->second.get();
  }
  return first;
}

void Runner::run_device(const InFlightPtr& job) {
  const wire::Action& action = job->action;
  const Time asked = ports_.clock->now();
  const auto done = [this, job, asked, alive = alive_.watch()](int rc, const std::string& reason) {
    if (!alive || job->dropped) return;
    lrmd::OpResult result;
    result.call_id = ++device_calls_;
    result.rc = rc;
    const bool plain =
        rc == ocf::kOk || rc == ocf::kNotRunning || (rc == ocf::kNotInstalled && is_connection(job->action));
    result.status = plain ? lrmd::OpStatus::kDone : lrmd::OpStatus::kError;
    result.exit_reason = reason;
    result.changed_at = ports_.clock->wall();
    result.exec_time = ports_.clock->now() - asked;
    ended(job, result);
  };
  // A device that was not started here is not running here, whatever it would answer.
  if (is_probe(action) && !records_[action.resource()].started) {
    if (is_connection(action))  // Its probe also tells whether this member could hold it.
      return effects_.built_in(action, [done](int rc, const std::string& reason) {
        rc == ocf::kNotInstalled ? done(rc, reason) : done(ocf::kNotRunning, "");
      });
    ports_.timers->post([done] { done(ocf::kNotRunning, ""); });
    return;
  }
  effects_.built_in(action, done);
}

void Runner::start_recurring(const wire::Action& action, const std::string& key) {
  const OpId id = id_of(action);
  if (is_built_in(action)) {
    ports_.timers->cancel(watched_[id].timer);
    watched_[id] = {action, key, 0, ++device_calls_, -1, false, 0};
    if (action.start_delay_ms() == 0) return watch_device(id);
    watched_[id].timer =
        ports_.timers->after(Milliseconds(action.start_delay_ms()), [this, id] { watch_device(id); });
    return record_late_start(action, key, device_calls_);
  }
  recurring_[action.resource()].insert(id);
  records_.change(action.resource(), [&](ResourceRecord& record) {
    if (task_of(action) == Task::kMonitor && record.has_parameters() && !record.differs(action))
      record.monitor = shared_action(action);
  });
  const int call_id =
      executor_.execute(to_operation(action, key), [this, action](const lrmd::OpResult& result) {
        // It was asked for when the resource was thought to be here, and came after that had been found
        // wrong: no failure, but the DC waits for an answer.
        const bool stray = result.rc == ocf::kNotRunning && action.expected_rc() != ocf::kNotRunning &&
                           !records_[action.resource()].started;
        if (stray) {
          cancel(action);
          return answer(result);
        }
        finish(action, to_recorded(action, result), result.executed);
      });
  record_late_start(action, key, call_id);
}

// Without an entry in the history each plan would ask for it again, and restart its delay.
void Runner::record_late_start(const wire::Action& action, const std::string& key, int call_id) {
  if (!starts_late(action)) return;
  Recorded op = pending(action, key, at_dc(epoch_seconds(ports_.clock->wall())));
  op.call_id = call_id;
  op.rc = action.expected_rc();
  op.status = static_cast<int>(lrmd::OpStatus::kDone);
  history_.record(op);
  results_.send({std::move(op)});
}

void Runner::watch_device(const OpId& id) {
  const auto found = watched_.find(id);
  if (found == watched_.end()) return;
  const wire::Action& action = found->second.action;
  const int call_id = found->second.call_id;
  const Time asked = ports_.clock->now();
  effects_.built_in(action,
                    [this, id, call_id, asked, alive = alive_.watch()](int rc, const std::string& reason) {
                      if (alive) device_watched(id, call_id, rc, reason, asked);
                    });
}

std::int64_t Runner::silence_of(const wire::Action& action) const {
  return is_connection(action) && effects_.silence ? to_ms(effects_.silence(action.resource())) : 0;
}

bool Runner::monitor_now(const std::string& resource) {
  bool any = false;
  for (const auto& [id, watched] : watched_) {
    if (std::get<0>(id) != resource) continue;
    any = true;
    watch_device(id);
  }
  return any;
}

void Runner::device_watched(const OpId& id, int call_id, int rc, const std::string& reason, Time asked) {
  const auto found = watched_.find(id);
  if (found == watched_.end() || found->second.call_id != call_id) return;
  Watched& w = found->second;
  const Time now = ports_.clock->now();
  ports_.timers->cancel(w.timer);
  w.timer = ports_.timers->after(Milliseconds(w.action.interval_ms()), [this, id] { watch_device(id); });
  if (w.reported && w.last_rc == rc) return;
  w.reported = true;
  w.last_rc = rc;
  Recorded op = pending(w.action, w.key, epoch_seconds(ports_.clock->wall()));
  op.call_id = call_id;
  op.rc = rc;
  op.status = static_cast<int>(rc == ocf::kOk ? lrmd::OpStatus::kDone : lrmd::OpStatus::kError);
  op.exit_reason = reason;
  op.exec_ms = to_ms(now - asked);
  op.failing_ms = silence_of(w.action);
  finish(w.action, std::move(op));
}

void Runner::cancel(const wire::Action& action) {
  const OpId id = id_of(action);
  history_.erase_operation(action.resource(), action.task(), action.interval_ms());
  if (const auto watched = watched_.find(id); watched != watched_.end()) {
    ports_.timers->cancel(watched->second.timer);
    watched_.erase(watched);
    return;
  }
  const auto found = recurring_.find(action.resource());
  if (found == recurring_.end() || found->second.erase(id) == 0) return;
  executor_.cancel(action.resource(), action.task(), Milliseconds(action.interval_ms()), nullptr);
}

// Before the state of a resource changes, what watches it must not judge the change.
void Runner::cancel_recurring(const std::string& resource) {
  for (const OpId& id : recurring_[resource]) {
    executor_.cancel(resource, std::get<1>(id), Milliseconds(std::get<2>(id)), nullptr);
  }
  recurring_.erase(resource);
  for (auto it = watched_.begin(); it != watched_.end();) {
    if (std::get<0>(it->first) != resource) {
      ++it;
      continue;
    }
    ports_.timers->cancel(it->second.timer);
    it = watched_.erase(it);
  }
}

// What is queued or runs for it ends unreported.
void Runner::break_off(const std::string& resource) {
  cancel_recurring(resource);
  executor_.forget(resource);
  std::erase_if(in_flight_, [&](const auto& entry) { return std::get<0>(entry.first) == resource; });
}

// Whether this node is finding out that the resource runs, or has, and the document may not say so yet.
bool Runner::has_news(const std::string& resource) const {
  return in_flight_.contains({resource, "monitor", 0}) ||
         (records_[resource].started && results_.has(resource));
}

void Runner::erase(const std::string& resource) {
  // The DC will hear of it, and then has it stopped or asks for this again.
  if (has_news(resource)) return;
  break_off(resource);
  history_.erase(resource);
  records_.change(resource, [](ResourceRecord& record) { record = {.left_alone = record.left_alone}; });
}

void Runner::cleanup(const std::vector<std::string>& resources, LocalTime now) {
  for (const std::string& resource : resources) {
    history_.erase(resource);
    report_interrupted(resource);  // Probes may be switched off.
  }
  if (const cib::Document* document = effects_.document()) left_alone_.cleaned_up(resources, *document, now);
}

void Runner::start_over() {
  for (const auto& [resource, ids] : std::map(recurring_)) {
    for (const auto& [unused, task, interval] : ids) history_.erase_operation(resource, task, interval);
    cancel_recurring(resource);
  }
  results_.drop_all();
}

Result<void> Runner::declare_failed(const std::string& resource, const std::string& reason) {
  const wire::Action* started = records_[resource].started.get();
  if (started == nullptr) return fail(Errc::kNotFound, "{} is not running there", resource);
  if (const InFlight* change = next_change(resource))
    return fail(Errc::kConflict, "a {} of {} is under way there", change->action.task(), resource);
  wire::Action action = *started;
  action.set_task(kDeclaredFailure);
  action.set_interval_ms(0);
  const int expected = records_[resource].promoted ? ocf::kRunningPromoted : ocf::kOk;
  Recorded op = pending(action, to_string(TransitionKey{0, 0, expected, kNoTransition}),
                        epoch_seconds(ports_.clock->wall()));
  op.call_id = is_built_in(action) ? ++device_calls_ : executor_.take_call_id();
  op.failing_ms = silence_of(action);
  op.rc = ocf::kGenericError;
  op.status = static_cast<int>(lrmd::OpStatus::kDone);
  op.exit_reason = reason;
  finish(action, std::move(op), false);
  return {};
}

void Runner::failures_erased(const std::string& resource) {
  executor_.report_failures_again(resource);
  history_.erase_failure(resource);  // It is not to come back when this node says anew what it ran.
  for (auto& [id, watched] : watched_) {
    if (std::get<0>(id) == resource) watched.reported = watched.reported && watched.last_rc == ocf::kOk;
  }
}

void Runner::ended(const InFlightPtr& job, const lrmd::OpResult& result) {
  const std::string resource = job->action.resource();
  // Finding the suspects is costly, and they matter only for such a result.
  job->call.suspect =
      is_unused(job->action, result.rc) &&
      left_alone_.suspects(*effects_.document(), LocalTime(ports_.clock->wall())).contains(resource);
  CallVerdict verdict = judge_answer(records_[resource], job->action, job->call, result);
  records_.change(resource, [&](ResourceRecord& record) { record = verdict.record; });
  log_verdict(*job, result, verdict);
  if (verdict.next && verdict.next != AgentCall::Purpose::kAsked) {
    job->call.purpose = *verdict.next;
    job->call.first = result;
    tell_wait(job->action, job->key, Milliseconds(job->action.timeout_ms()));
    return call_agent(job);
  }
  const auto found = in_flight_.find(id_of(job->action));
  if (found != in_flight_.end() && found->second == job) in_flight_.erase(found);
  if (verdict.next ||
      (mutation("order-carried-out-twice") && task_of(job->action) == Task::kStart && result.rc != ocf::kOk))
    return run(job->action, job->key);
  verdict.result.transition_key = job->key;
  report(*job, verdict.result);
  if (job->done) job->done(verdict.result);
}

void Runner::log_verdict(const InFlight& job, const lrmd::OpResult& answered,
                         const CallVerdict& verdict) const {
  const std::string& resource = job.action.resource();
  if (verdict.next == AgentCall::Purpose::kStopInCase)
    log_.about(name_, resource)
        .notice("The probe of {} has failed; stopping it in case it was started at boot", resource);
  if (verdict.next) return;
  if (job.call.purpose == AgentCall::Purpose::kTrial && verdict.result.executed)
    log_.notice("{} runs with its changed parameters and needs no restart", resource);
  if (task_of(job.action) == Task::kStop && !verdict.result.executed && verdict.result.rc == ocf::kOk)
    log_.notice("{} has not run on this node and needs no stop ({})", resource, answered.exit_reason);
}

void Runner::report(const InFlight& job, const lrmd::OpResult& result) {
  if (!is_recorded(job.action.task())) return answer(result);
  const ResourceRecord& record = records_[job.action.resource()];
  const wire::Action done = record.fitted(job.action);
  Recorded op = to_recorded(done, result);
  if (is_probe(done) && record.interrupted) op.interrupted = record.unfinished->task();
  if (!job.reported) return note_result(done, op, result.executed);
  finish(done, std::move(op), result.executed);
}

// Without history.
void Runner::answer(const lrmd::OpResult& result) {
  wire::ActionResult unrecorded;
  unrecorded.set_transition_key(result.transition_key);
  unrecorded.set_rc(effective_rc(result.rc));
  unrecorded.set_status(static_cast<int>(result.status));
  effects_.unrecorded(unrecorded);
}

void Runner::heard_of_dc(WallTime now) { dc_said_ = {ports_.clock->now(), now}; }

// By the monotonic clock: this node's wall clock may have been set since.
std::int64_t Runner::at_dc(std::int64_t changed) const {
  if (!dc_said_) return changed;
  const WallTime there = dc_said_->second + (ports_.clock->now() - dc_said_->first);
  return epoch_seconds(WallTime(Seconds(changed)) + (there - ports_.clock->wall()) +
                       Milliseconds(500));  // Nearest.
}

// Without the CIB it is not known what was left to an administrator.
bool Runner::is_unused(const wire::Action& action, int rc) const {
  return task_of(action) == Task::kMonitor && is_inconclusive(rc) && effects_.document() != nullptr &&
         records_[action.resource()].is_unused();
}

void Runner::note_result(const wire::Action& action, const Recorded& op, bool executed) {
  const InFlight* next = next_change(op.resource);
  records_.change(op.resource, [&](ResourceRecord& record) {
    record.note_result(action, op, executed, next != nullptr ? &next->action : nullptr);
  });
}

// `failure`: how it is counted, if not by its own task.
void Runner::finish(const wire::Action& action, Recorded op, bool executed, std::optional<Failure> failure) {
  op.changed = at_dc(op.changed);
  // A new DC's clock may be behind the last one's: a failure is not older than the success before it.
  const std::int64_t before = history_.last_change(op.resource, op.call_id);
  if (op.changed < before) op.changed = before + 1;
  // Failures expire by their stamps. But where a migration has failed, it matters more what may be left of
  // it.
  const bool bad = has_failed(op);
  if (!bad || migrates(task_of(action))) op.changed = std::max(op.changed, action.earliest_stamp());
  note_result(action, op, executed);
  op.idle_since_boot = is_unused(action, op.rc);
  const ResourceRecord& record = records_[op.resource];
  op.stays_promoted = task_of(action) == Task::kReload && !bad && record.promoted && !record.unfinished;
  const bool active = op.rc == ocf::kOk || op.rc == ocf::kRunningPromoted;
  // A change of role does not apply new parameters, so a restart or reload that was due still is.
  const bool as_started = changes_role(task_of(action)) && record.has_parameters();
  const wire::Action& in_effect = as_started ? *record.started : action;
  if (as_started || op.stays_promoted) op.started_digest = in_effect.digest();
  if (op.kind.advice.empty()) op.kind.advice = reload_rules_.advice_for(action);
  std::optional<wire::Action> needs_rules;
  if (active && ReloadRules::concerns(action)) {
    op.restart = reload_rules_.record_for(in_effect);
    if (reload_rules_.pending(in_effect)) needs_rules = in_effect;
  }
  history_.record(op);
  const Logger log = log_.about(name_, op.resource);
  if (bad && is_probe(action) && finds_running(op.rc, static_cast<lrmd::OpStatus>(op.status))) {
    log.notice("A probe has found {} running on {}", op.resource, name_);
  } else if (bad) {
    log.warning("{} of {} on {} failed: rc {} {}{}", op.task, op.resource, name_, op.rc,
                op.status == static_cast<int>(lrmd::OpStatus::kTimedOut) ? "(timed out) " : "",
                op.exit_reason);
  } else if (op.interval_ms == 0) {
    log.info("{} of {} on {}: rc {} in {} ms", op.task, op.resource, name_, op.rc, op.exec_ms);
  }
  if (effects_.finished) effects_.finished(op);
  if (!failure) failure = counts_as(op, action.start_failure_is_fatal(), action.stop_failure_is_fatal());
  results_.send({std::move(op), std::move(failure), std::move(needs_rules)});
}

bool Runner::anything_active() const { return !records_.names(&ResourceRecord::may_be_active).empty(); }

std::vector<std::string> Runner::services() const {
  return records_.names(
      [](const ResourceRecord& record) { return record.started && !is_built_in(*record.started); });
}

bool Runner::quiet() const { return in_flight_.empty() && results_.empty(); }

bool Runner::stopping() const {
  return std::ranges::any_of(in_flight_, [this](const auto& entry) {
    const wire::Action& action = entry.second->action;
    return task_of(action) == Task::kStop && executor_.busy(action.resource()) > Duration::zero();
  });
}

void Runner::note_crash(bool in_loop) {
  for (const std::string& resource : records_.names(&ResourceRecord::unseen))
    records_.change(resource, [](ResourceRecord& record) { record.ran_at_crash = true; });
  in_crash_loop_ = in_loop;
}

void Runner::look_for_leftovers() {
  if (!std::exchange(told_interrupted_, true)) {
    for (const std::string& resource : records_.names(&ResourceRecord::interrupted))
      report_interrupted(resource, in_crash_loop_);
  }
  const std::vector<std::string> unseen = records_.names(&ResourceRecord::unseen);
  if (unseen.empty()) return;
  const cib::Document* document = effects_.document();
  const ConfiguredResources configured(document != nullptr ? document->section("resources")
                                                           : pugi::xml_node());
  const bool dc_probes = document != nullptr && !skips_probes(document->root());
  for (const std::string& resource : unseen) {
    if (configured.has(resource) && dc_probes) continue;
    if (document != nullptr && !configured.has(resource))
      log_.notice(
          "A previous incarnation of this daemon started {}, which is no longer configured; check whether it "
          "is still running",
          resource);
    const wire::Action probe = with_task(*records_[resource].started, Task::kMonitor);
    perform(probe, unasked_key(probe), epoch_seconds(ports_.clock->wall()));
  }
}

// Without a probe, so that the node's first report has it.
void Runner::report_interrupted(const std::string& resource, bool in_crash_loop) {
  const SharedAction interrupted = records_[resource].unfinished;
  if (!records_[resource].interrupted || interrupted->task().empty()) return;
  records_.change(resource, [](ResourceRecord& record) { record.unseen = false; });
  const auto report_as = [&](const wire::Action& action, std::optional<Failure> failure) {
    lrmd::OpResult result = as_unknown({}, *interrupted);
    // A cleanup can come during the stop that recovers it. A later call id would hide that stop's result, for
    // which the DC waits.
    const InFlight* change = next_change(resource);
    result.call_id =
        change != nullptr && change->call_id > 0 ? change->call_id - 1 : executor_.take_call_id();
    result.transition_key = unasked_key(action);
    result.changed_at = ports_.clock->wall();
    Recorded op = to_recorded(action, result);
    op.interrupted = interrupted->task();
    finish(action, std::move(op), false, std::move(failure));
  };
  const Task task = task_of(*interrupted);
  // A migrated service may have arrived on the other node, where only that entry gets it stopped.
  if (migrates(task)) report_as(*interrupted, {});
  std::optional<Failure> failure;
  // The action may be what crashes the daemon, and the node was not fenced: the resource must move.
  if (in_crash_loop && (task == Task::kStart || task == Task::kPromote))
    failure = Failure{resource + "#start_0", interrupted->start_failure_is_fatal()};
  report_as(with_task(*interrupted, Task::kMonitor), std::move(failure));
}

// The records check their own invariants with each change.
Result<void> Runner::check_invariants() const {
  for (const auto& [id, job] : in_flight_) {
    const wire::Action& action = job->action;
    if (is_built_in(action) || next_change(action.resource()) != job.get()) continue;
    if (!records_[action.resource()].unfinished)
      return fail(Errc::kCorrupt, "a crash would leave no trace of the {} of {}", action.task(),
                  action.resource());
  }
  return {};
}

}  // namespace systole::controller
