#include "controller/local/runner.h"

#include "base/mutation.h"
#include "base/ocf.h"
#include "controller/actions.h"
#include "controller/records/configured.h"

namespace systole::controller {
namespace {

constexpr Milliseconds kFirstRetry{50};
constexpr Milliseconds kRetryMost{5000};
constexpr const char* kNoTransition = "00000000-0000-0000-0000-000000000000";  // Asked by this node itself.

bool is_built_in(const wire::Action& a) { return a.agent_class() == "stonith" || is_connection(a); }

bool changes_state(const std::string& task) {
  return task == "start" || task == "stop" || task == "promote" || task == "demote" || task == "migrate_to" ||
         task == "migrate_from";
}

bool is_probe(const wire::Action& a) { return a.task() == "monitor" && a.interval_ms() == 0; }

wire::Action as_probe(wire::Action action) {
  action.set_task("monitor");
  action.set_interval_ms(0);
  action.set_start_delay_ms(0);
  action.set_expected_rc(ocf::kNotRunning);
  action.set_key(operation_key(action.resource(), "monitor", 0));
  return action;
}

std::string unasked_key(const wire::Action& action) {
  return to_string(TransitionKey{0, 0, action.expected_rc(), kNoTransition});
}

bool finds_running(int rc, lrmd::OpStatus status) {
  return status == lrmd::OpStatus::kDone &&
         (effective_rc(rc) == ocf::kOk || effective_rc(rc) == ocf::kRunningPromoted);
}

// A monitor's result that says nothing about whether the resource is active.
bool is_inconclusive(const Recorded& op) {
  const int rc = effective_rc(op.rc);
  return rc != ocf::kOk && rc != ocf::kNotRunning && rc != ocf::kRunningPromoted &&
         rc != ocf::kFailedPromoted;
}

// The agent says that nothing runs with these parameters, or that it cannot work with them.
bool rules_out_parameters(int rc) {
  return rc == ocf::kNotRunning || rc == ocf::kInvalidArgs || rc == ocf::kNotInstalled ||
         rc == ocf::kNotConfigured;
}

Milliseconds later(unsigned refusals) {
  return std::min(kRetryMost, kFirstRetry * (1U << std::min(refusals, 10U)));
}

}  // namespace

Runner::Runner(Ports ports, Logger log, const std::string& started, std::string name,
               lrmd::Executor& executor, Effects effects)
    : ports_(ports),
      log_(std::move(log)),
      name_(std::move(name)),
      executor_(executor),
      effects_(std::move(effects)),
      started_(*ports.files, started, log_),
      unfinished_(*ports.files, started, log_),
      reload_rules_(*ports.timers, executor, [this] { add_restart_records(); }) {
  for (const auto& [resource, action] : unfinished_.inherited()) doubtful_.insert(resource);
}

Runner::~Runner() {
  alive_.end();
  for (const auto& [id, watched] : watched_) ports_.timers->cancel(watched.timer);
}

void Runner::perform(wire::Action action, const std::string& key, std::int64_t now) {
  started_.seen(action.resource());
  if (changes_state(action.task())) cancel_recurring(action.resource());
  if (action.task() == "stop" || action.task() == "demote") withdraw(action.resource(), "promote");
  if (action.task() == "stop") withdraw(action.resource(), "start");
  const Milliseconds missing = missing_time(action);
  if (missing > Milliseconds::zero()) {
    action.set_timeout_ms(action.timeout_ms() + static_cast<std::uint32_t>(missing.count()));
    (*action.mutable_meta())["CRM_meta_timeout"] = std::to_string(action.timeout_ms());
  }
  tell_wait(key, executor_.busy(action.resource()) + missing);
  if (action.interval_ms() > 0) return start_recurring(action, key);
  history_.record(pending(action, key, now));
  const auto found = in_flight_.find(id_of(action));
  // What a notification tells is not in its digest: the next one is news.
  // Nor is one the same after which its resource's state is to change otherwise: that would undo it.
  const auto is_later = [&](const auto& other) {
    return std::get<0>(other.first) == action.resource() && changes_state(std::get<1>(other.first)) &&
           other.second->number > found->second->number;
  };
  const bool same = found != in_flight_.end() && action.task() != "notify" &&
                    found->second->action.digest() == action.digest() &&
                    std::ranges::none_of(in_flight_, is_later);
  if (same) {
    found->second->action = action;
    found->second->key = key;
    return;
  }
  run(action, key);
}

// The plan that wanted it is over, and its quorum may be: nobody waits for the result.
void Runner::withdraw(const std::string& resource, const std::string& task) {
  const auto found = in_flight_.find({resource, task, 0});
  if (found == in_flight_.end()) return;
  // The stop ends the attempt to connect, and that is no failure.
  found->second->dropped = is_connection(found->second->action);
  if (!found->second->dropped && !executor_.withdraw(resource, found->second->call_id)) return;
  log_.info("Dropping {} of {}: it has not begun and is no longer needed", task, resource);
  in_flight_.erase(found);
}

// The timeout of a stop goes with its resource's configuration. Without that it gets as long as the start
// had.
Milliseconds Runner::missing_time(const wire::Action& action) const {
  const wire::Action* started = action.task() == "stop" ? started_.find(action.resource()) : nullptr;
  const cib::Document* document = effects_.document();
  if (started == nullptr || started->timeout_ms() <= action.timeout_ms() || document == nullptr ||
      ConfiguredResources(document->section("resources")).has(action.resource()))
    return Milliseconds::zero();
  return Milliseconds(started->timeout_ms() - action.timeout_ms());
}

void Runner::tell_wait(const std::string& key, Duration most) {
  if (most == Duration::zero()) return;
  wire::Waiting waiting;
  waiting.set_transition_key(key);
  waiting.set_most_ms(to_ms(most));
  effects_.waiting(waiting);
}

void Runner::run(const wire::Action& action, const std::string& key) {
  if (mutation("secret-logged")) {
    for (const auto& [name, value] : action.parameters()) log_.info("{}: {}={}", action.key(), name, value);
  }
  auto job = std::make_shared<InFlight>(InFlight{action, key, ++asked_});
  job->was_active = may_be_active(action.resource());
  in_flight_[id_of(action)] = job;
  if (is_built_in(action)) return run_device(job);
  if (action.task() == "start" || action.task() == "migrate_from") started_.remember(action);
  if (next_change(action.resource()) == job.get()) unfinished_.begins(started_.fitted(action));
  if (is_probe(action) || changes_state(action.task()))
    job->accepts =
        left_alone_.take_refresh(action.resource()) && is_probe(action) && started_.differs(action);
  job->call_id = executor_.execute(to_operation(job->accepts ? action : started_.fitted(action), key),
                                   [this, job](const lrmd::OpResult& result) { ended(job, result); });
  if (ReloadRules::concerns(action)) reload_rules_.learn(action);
}

// Null: no action that changes the resource's state is under way.
const Runner::InFlight* Runner::next_change(const std::string& resource) const {
  const InFlight* first = nullptr;
  for (auto it = in_flight_.lower_bound({resource, "", 0});
       it != in_flight_.end() && std::get<0>(it->first) == resource; ++it) {
    if (changes_state(std::get<1>(it->first)) && (first == nullptr || it->second->number < first->number))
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
  if (action.task() == "monitor" && !started_.contains(action.resource())) {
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
  const int call_id =
      executor_.execute(to_operation(action, key), [this, action](const lrmd::OpResult& result) {
        // It was asked for when the resource was thought to be here, and came after that had been found
        // wrong: no failure, but the DC waits for an answer.
        const bool stray = result.rc == ocf::kNotRunning && action.expected_rc() != ocf::kNotRunning &&
                           !started_.contains(action.resource());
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
  waiting_.push_back({std::move(op), {}, {}});
  post_flush();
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
  const auto about = [&](const Finished& f) { return f.op.resource == resource; };
  return in_flight_.contains({resource, "monitor", 0}) ||
         (started_.contains(resource) &&
          (std::ranges::any_of(sent_, about) || std::ranges::any_of(waiting_, about)));
}

void Runner::erase(const std::string& resource) {
  // The DC will hear of it, and then has it stopped or asks for this again.
  if (has_news(resource)) return;
  break_off(resource);
  history_.erase(resource);
  started_.forget(resource);
  unfinished_.forget(resource);
  doubtful_.erase(resource);
  other_copies_.erase(resource);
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
  for (std::deque<Finished>* unrecorded : {&sent_, &waiting_})
    for (const Finished& f : std::exchange(*unrecorded, {}))
      if (f.failure && f.op.interval_ms > 0) history_.erase_failure(f.op.resource);
}

Result<void> Runner::declare_failed(const std::string& resource, const std::string& reason) {
  const wire::Action* started = started_.find(resource);
  if (started == nullptr) return fail(Errc::kNotFound, "{} is not running there", resource);
  if (const InFlight* change = next_change(resource))
    return fail(Errc::kConflict, "a {} of {} is under way there", change->action.task(), resource);
  wire::Action action = *started;
  action.set_task(kDeclaredFailure);
  action.set_interval_ms(0);
  Recorded op = pending(action, to_string(TransitionKey{0, 0, ocf::kOk, kNoTransition}),
                        epoch_seconds(ports_.clock->wall()));
  op.call_id = is_built_in(action) ? ++device_calls_ : executor_.take_call_id();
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

// Whether the scheduler will take this failed probe to mean that the resource is stopped.
bool Runner::counts_as_stopped(const InFlight& job, const lrmd::OpResult& result) const {
  const Recorded op = to_recorded(job.action, result);
  return is_probe(job.action) && !is_built_in(job.action) && result.executed && is_unused(op) &&
         left_alone_.suspects(*effects_.document(), LocalTime(ports_.clock->wall())).contains(op.resource);
}

// The resource may have been started at boot. On a broken node the stop fails too, which changes nothing.
void Runner::stop_after_probe(const InFlightPtr& job, const lrmd::OpResult& probed) {
  job->followed = true;
  lrmd::Operation stop = to_operation(job->action, "");
  stop.task = "stop";
  stop.start_delay = Milliseconds(0);
  tell_wait(job->key, stop.timeout);
  log_.about(name_, stop.resource)
      .notice("The probe of {} has failed; stopping it in case it was started at boot", stop.resource);
  executor_.execute(std::move(stop), [this, job, probed](const lrmd::OpResult&) { ended(job, probed); });
}

bool Runner::is_probe_after_crash(const InFlight& job, const lrmd::OpResult& result) const {
  return is_probe(job.action) && started_.ran_at_crash(job.action.resource()) && !is_built_in(job.action) &&
         !job.accepts && result.executed;
}

// It may only have stopped answering. A recurring monitor would have failed, and a stop would follow.
bool Runner::misses_after_crash(const InFlight& job, const lrmd::OpResult& result) const {
  return is_probe_after_crash(job, result) && rules_out_parameters(result.rc);
}

// An administrator may have restarted it with the configured parameters, which a stop with the started ones
// would miss.
void Runner::probe_as_configured(const InFlightPtr& job, const lrmd::OpResult& as_started) {
  job->followed = true;
  lrmd::Operation probe = to_operation(job->action, job->key);
  tell_wait(job->key, probe.timeout);
  executor_.execute(std::move(probe), [this, job, as_started](const lrmd::OpResult& result) {
    if (!result.executed || rules_out_parameters(result.rc)) return ended(job, as_started);
    if (!finds_running(result.rc, result.status) || !rules_out_parameters(as_started.rc)) {
      other_copies_[job->action.resource()] = job->action;
      return ended(job, as_started);
    }
    started_.remember(job->action);
    ended(job, result);
  });
}

// Follows a stop with the started parameters. `done` gets that stop's result, unless this one fails.
void Runner::stop_other_copy(const lrmd::OpResult& stopped, Milliseconds timeout,
                             std::function<void(const lrmd::OpResult&)> done) {
  const auto other = other_copies_.find(stopped.resource);
  if (other == other_copies_.end() || stopped.rc != ocf::kOk) return done(stopped);
  wire::Action as_stop = other->second;
  as_stop.set_task("stop");
  lrmd::Operation stop = to_operation(as_stop, stopped.transition_key);
  stop.start_delay = Milliseconds(0);
  stop.timeout = timeout;
  executor_.execute(std::move(stop), [this, stopped, done = std::move(done)](const lrmd::OpResult& result) {
    if (result.rc != ocf::kOk && !rules_out_parameters(result.rc)) return done(result);
    other_copies_.erase(stopped.resource);
    done(stopped);
  });
}

// After a crash a probe is not always believed. The resource then counts as failed, so that it is stopped
// here.
bool Runner::overrules_probe(const InFlight& job, const lrmd::OpResult& result) {
  const std::string& resource = job.action.resource();
  const auto interrupted = unfinished_.inherited().find(resource);
  if (interrupted == unfinished_.inherited().end() && !misses_after_crash(job, result)) return false;
  const wire::Action probe = started_.fitted(job.action);
  Recorded op = to_recorded(probe, result);
  op.transition_key = job.key;
  if (interrupted != unfinished_.inherited().end()) {
    set_unknown_result(op, interrupted->second);
  } else {
    set_missing_after_crash(op, started_.is_promoted(resource));
  }
  finish(probe, std::move(op), false);
  return true;
}

void Runner::ended(const InFlightPtr& job, const lrmd::OpResult& result) {
  if (!job->followed && counts_as_stopped(*job, result)) return stop_after_probe(job, result);
  if (!job->followed && is_probe_after_crash(*job, result) && !finds_running(result.rc, result.status) &&
      started_.differs(job->action))
    return probe_as_configured(job, result);
  if (!job->followed && job->action.task() == "stop" && other_copies_.contains(job->action.resource())) {
    job->followed = true;
    const Milliseconds timeout = to_operation(job->action, "").timeout;
    tell_wait(job->key, timeout);
    return stop_other_copy(result, timeout, [this, job](const lrmd::OpResult& both) { ended(job, both); });
  }
  const auto found = in_flight_.find(id_of(job->action));
  if (found != in_flight_.end() && found->second == job) in_flight_.erase(found);
  if (mutation("order-carried-out-twice") && job->action.task() == "start" && result.rc != ocf::kOk)
    return run(job->action, job->key);
  if (is_probe(job->action) && overrules_probe(*job, result)) return;
  if (job->accepts) {
    // If it does not run as configured, it may still run as it was started, and then needs its restart.
    if (!finds_running(result.rc, result.status)) return run(job->action, job->key);
    log_.notice("{} runs with its changed parameters and needs no restart", job->action.resource());
    started_.remember(job->action);
  }
  // It does not run as it was started; perhaps as the configuration has it now.
  if (is_probe(job->action) && result.executed && rules_out_parameters(result.rc) &&
      started_.differs(job->action)) {
    started_.forget(job->action.resource());
    return run(job->action, job->key);
  }
  if (is_recorded(job->action.task())) started_.account_for(job->action.resource());
  lrmd::OpResult keyed = result.executed ? result : without_agent(*job, result);
  keyed.transition_key = job->key;
  // Otherwise it would be stopped as a replica, without regard for what depends on its promoted role.
  if (is_probe(job->action) && keyed.rc == ocf::kGenericError && started_.is_promoted(job->action.resource()))
    keyed.rc = ocf::kFailedPromoted;
  if (!is_recorded(job->action.task())) return answer(keyed);
  const wire::Action done = started_.fitted(job->action);
  finish(done, to_recorded(done, keyed), keyed.executed);
}

bool Runner::may_be_active(const std::string& resource) const {
  return started_.contains(resource) || doubtful_.contains(resource);
}

// The agent could not be run. A resource that never ran here needs no stop, and a failed one would get the
// node fenced. One that may be active must not pass for stopped, as it would with a probe that says "not
// installed".
lrmd::OpResult Runner::without_agent(const InFlight& job, lrmd::OpResult result) {
  const std::string &resource = job.action.resource(), &task = job.action.task();
  const bool starts = task == "start" || task == "migrate_from";
  if (starts && !job.was_active && !doubtful_.contains(resource)) started_.forget(resource);
  if (!may_be_active(resource)) unfinished_.forget(resource);
  if (task == "stop" && !may_be_active(resource)) {
    log_.notice("{} has not run on this node and needs no stop ({})", resource, result.exit_reason);
    result.rc = ocf::kOk;
    result.status = lrmd::OpStatus::kDone;
    result.exit_reason.clear();
  } else if (task == "monitor" && may_be_active(resource)) {
    result.rc = ocf::kGenericError;
    result.status = lrmd::OpStatus::kError;
    result.exit_reason = "it may still be active, but cannot be checked: " + result.exit_reason;
  }
  return result;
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
bool Runner::is_unused(const Recorded& op) const {
  return op.task == "monitor" && is_inconclusive(op) && effects_.document() != nullptr &&
         started_.is_idle_since_boot(op.resource) && !unfinished_.contains(op.resource);
}

void Runner::finish(const wire::Action& action, Recorded op, bool executed) {
  op.changed = at_dc(op.changed);
  // A new DC's clock may be behind the last one's: a failure is not older than the success before it.
  const std::int64_t before = history_.last_change(op.resource, op.call_id);
  if (op.changed < before) op.changed = before + 1;
  // Failures expire by their stamps. But where a migration has failed, it matters more what may be left of
  // it.
  const bool bad = has_failed(op);
  if (!bad || op.task.starts_with("migrate_")) op.changed = std::max(op.changed, action.earliest_stamp());
  if (executed) note_activity(action, op);
  if (!is_built_in(action)) note_progress(op);
  op.idle_since_boot = is_unused(op);
  const bool active = op.rc == ocf::kOk || op.rc == ocf::kRunningPromoted;
  // A change of role does not apply new parameters, so a restart or reload that was due still is.
  const bool as_started =
      (op.task == "promote" || op.task == "demote") && started_.has_parameters(op.resource);
  const wire::Action& in_effect = as_started ? *started_.find(op.resource) : action;
  if (as_started) op.started_digest = in_effect.digest();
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
  auto failure = counts_as(op, action.start_failure_is_fatal(), action.stop_failure_is_fatal());
  waiting_.push_back({std::move(op), std::move(failure), std::move(needs_rules)});
  post_flush();
}

void Runner::note_progress(const Recorded& op) {
  const InFlight* next = next_change(op.resource);
  if (next == nullptr && (changes_state(op.task) || op.task == "monitor")) unfinished_.note_result(op);
  if (next != nullptr && changes_state(op.task)) unfinished_.begins(started_.fitted(next->action));
}

void Runner::add_restart_records() {
  for (Finished& f : waiting_) {
    if (!f.needs_rules || reload_rules_.pending(*f.needs_rules)) continue;
    f.op.restart = reload_rules_.record_for(*f.needs_rules);
    f.needs_rules.reset();
    if (f.op.restart && history_.knows(f.op.resource)) history_.record(f.op);
  }
  post_flush();
}

void Runner::note_activity(const wire::Action& action, const Recorded& op) {
  const bool done = op.status == static_cast<int>(lrmd::OpStatus::kDone);
  const bool ok = done && op.rc == ocf::kOk;
  const std::string& task = op.task;
  // A start that failed may have left something behind: it counts until a stop succeeded.
  const bool starts = task == "start" || task == "migrate_from";
  const bool runs = starts || task == "promote" ||
                    (task == "monitor" && finds_running(op.rc, static_cast<lrmd::OpStatus>(op.status)));
  const bool reloaded = ok && (task == "reload" || task == "reload-agent");
  const bool gone = (ok && (task == "stop" || task == "migrate_to")) ||
                    (done && op.rc == ocf::kNotRunning && task == "monitor" && op.interval_ms == 0);
  if (reloaded || (runs && !started_.has_parameters(op.resource))) started_.remember(action);
  if (task == "promote" || (task == "monitor" && effective_rc(op.rc) == ocf::kRunningPromoted))
    started_.note_role(op.resource, true);
  if (ok && (task == "demote" || task == "monitor")) started_.note_role(op.resource, false);
  if (task == "stop" && !ok) started_.remember_failed_stop(action);
  // The scheduler takes a probe with one of these codes to mean that the resource is inactive.
  const bool absent =
      done && task == "monitor" &&
      (op.rc == ocf::kNotRunning || op.rc == ocf::kNotInstalled || op.rc == ocf::kInvalidArgs);
  if (gone || (absent && !started_.has_parameters(op.resource))) started_.forget(op.resource);
  if (gone || absent) {
    doubtful_.erase(op.resource);
  } else {
    doubtful_.insert(op.resource);
  }
}

bool Runner::has_services() const {
  return std::ranges::any_of(started_.resources(),
                             [this](const std::string& each) { return !is_built_in(*started_.find(each)); });
}

bool Runner::quiet() const { return in_flight_.empty() && waiting_.empty() && sent_.empty(); }

bool Runner::stopping() const {
  return std::ranges::any_of(in_flight_, [this](const auto& entry) {
    const auto& [resource, task, interval] = entry.first;
    return task == "stop" && executor_.busy(resource) > Duration::zero();
  });
}

void Runner::stop_all(Duration deadline, bool at_once, const std::set<std::string>& kept,
                      std::function<void()> done) {
  std::vector<std::string> all = started_.resources();
  std::erase_if(all, [&](const std::string& resource) { return kept.contains(resource); });
  // A stop would wait for what runs, and its timeout counts only from its own beginning.
  for (const std::string& resource : all) break_off(resource);
  const auto untold = std::make_shared<std::function<void()>>(std::move(done));
  const auto over = [alive = alive_.watch(), untold] {
    if (const auto tell = std::exchange(*untold, nullptr); tell && alive) tell();
  };
  const Time end = ports_.clock->now() + deadline;
  ports_.timers->after(deadline, [this, alive = alive_.watch(), untold, over] {
    if (alive && *untold) log_.error("not all resources have stopped at the deadline");
    over();
  });
  if (!at_once || all.empty()) return stop_last(all, end, over);
  const auto running = std::make_shared<std::size_t>(all.size());
  for (const std::string& resource : all) {
    stop_last({resource}, end, [running, over] {
      if (--*running == 0) over();
    });
  }
}

// One after the other, the youngest first: the order of constraints is not known without a plan.
void Runner::stop_last(std::vector<std::string> left, Time deadline, const std::function<void()>& done) {
  const Time now = ports_.clock->now();
  if (left.empty() || now >= deadline) {
    ports_.timers->post(done);
    return;
  }
  const wire::Action* action = started_.find(left.back());
  left.pop_back();
  if (action == nullptr || is_built_in(*action)) return stop_last(std::move(left), deadline, done);
  wire::Action as_stop = *action;
  as_stop.set_task("stop");
  unfinished_.begins(as_stop);
  lrmd::Operation stop = to_operation(as_stop, "");
  stop.interval = stop.start_delay = Milliseconds(0);
  // Half of what is left, as long as there are others: one that hangs does not keep them from being stopped.
  stop.timeout = std::chrono::ceil<Milliseconds>((deadline - now) / (left.empty() ? 1 : 2));
  log_.about(name_, stop.resource).notice("stopping {} without a DC", stop.resource);
  const auto next = [this, left, deadline, done](const lrmd::OpResult& result) {
    if (result.rc == ocf::kOk) {
      started_.forget(result.resource);
      unfinished_.forget(result.resource);
    } else {
      log_.about(name_, result.resource).error("{} did not stop: {}", result.resource, result.exit_reason);
    }
    stop_last(left, deadline, done);
  };
  const Milliseconds timeout = stop.timeout;
  executor_.execute(std::move(stop), [this, timeout, next](const lrmd::OpResult& result) {
    stop_other_copy(result, timeout, next);
  });
}

void Runner::note_crash(bool in_loop) {
  started_.note_crash();
  in_crash_loop_ = in_loop;
}

void Runner::look_for_leftovers() {
  if (!std::exchange(told_interrupted_, true)) {
    for (const auto& [resource, action] : unfinished_.inherited()) {
      report_interrupted(resource);
      // The action may be what crashes the daemon, and the node was not fenced: the resource must move.
      if (in_crash_loop_ && (action.task() == "start" || action.task() == "promote"))
        waiting_.back().failure = Failure{resource + "#start_0", action.start_failure_is_fatal()};
    }
  }
  if (started_.unseen().empty()) return;
  const cib::Document* document = effects_.document();
  const ConfiguredResources configured(document != nullptr ? document->section("resources")
                                                           : pugi::xml_node());
  const bool dc_probes = document != nullptr && !skips_probes(document->root());
  for (const std::string& resource : std::set(started_.unseen())) {
    if (configured.has(resource) && dc_probes) continue;
    if (document != nullptr && !configured.has(resource))
      log_.notice(
          "A previous incarnation of this daemon started {}, which is no longer configured; check whether it "
          "is still running",
          resource);
    const wire::Action probe = as_probe(*started_.find(resource));
    perform(probe, unasked_key(probe), epoch_seconds(ports_.clock->wall()));
  }
}

// Without a probe, so that the node's first report has it.
void Runner::report_interrupted(const std::string& resource) {
  const auto found = unfinished_.inherited().find(resource);
  if (found == unfinished_.inherited().end() || found->second.task().empty()) return;
  const wire::Action interrupted = found->second;
  started_.seen(resource);
  for (const wire::Action& action : {interrupted, as_probe(interrupted)}) {
    // A migrated service may have arrived on the other node, where only that entry gets it stopped.
    if (!is_probe(action) && !action.task().starts_with("migrate_")) continue;
    Recorded op = pending(action, unasked_key(action), epoch_seconds(ports_.clock->wall()));
    op.call_id = executor_.take_call_id();
    set_unknown_result(op, interrupted);
    finish(action, std::move(op), false);
  }
}

// On a later turn, so that results that come together go together.
void Runner::post_flush() {
  if (flush_posted_ || !sent_.empty()) return;
  flush_posted_ = true;
  ports_.timers->post([this, alive = alive_.watch()] {
    if (!alive) return;
    flush_posted_ = false;
    flush();
  });
}

void Runner::flush() {
  if (!sent_.empty()) return;
  while (!waiting_.empty() && !waiting_.front().needs_rules && sent_.size() < together_) {
    sent_.push_back(std::move(waiting_.front()));
    waiting_.pop_front();
  }
  if (sent_.empty()) return;
  std::vector<HistoryUpdate> updates;
  updates.reserve(sent_.size());
  for (const Finished& f : sent_) updates.push_back({f.op, history_.entries(f.op), f.failure});
  effects_.record(updates, [this, alive = alive_.watch()](const Result<void>& recorded) {
    if (alive) flushed(recorded);
  });
}

void Runner::flushed(const Result<void>& recorded) {
  if (recorded) {
    refusals_ = 0;
    together_ = std::min(kTogether, together_ * 2);
    sent_.clear();
    return post_flush();
  }
  const bool for_ever =
      recorded.error().code != Errc::kUnavailable && recorded.error().code != Errc::kTimeout;
  log_.warning("Could not record the results of {} operations; retrying: {}", sent_.size(),
               recorded.error().message);
  // One that the document has no room for must not keep the others from being recorded.
  if (for_ever && sent_.size() == 1) sent_.swap(waiting_);
  if (for_ever) together_ = std::max<std::size_t>(1, together_ / 2);
  std::move(waiting_.begin(), waiting_.end(), std::back_inserter(sent_));
  waiting_.swap(sent_);
  sent_.clear();
  ports_.timers->after(later(refusals_++), [this, alive = alive_.watch()] {
    if (alive) flush();
  });
}

}  // namespace systole::controller
