#include "lrmd/executor.h"

#include <algorithm>
#include <csignal>
#include <utility>

#include "lrmd/agents.h"
#include "lrmd/executor/state.h"

namespace systole::lrmd {

Executor::Executor(Ports ports, Logger log, Paths paths, std::string node_name)
    : state_(std::make_unique<State>(ports, std::move(log), std::move(paths), std::move(node_name))) {}

Executor::~Executor() {
  state_->alive.end();
  for (auto& [name, resource] : state_->resources) {
    state_->ports.timers->cancel(resource.timeout);
    for (auto& [key, job] : resource.recurring) state_->ports.timers->cancel(job->timer);
    for (auto& job : resource.delayed) state_->ports.timers->cancel(job->timer);
    for (auto& job : resource.queue) state_->ports.timers->cancel(job->timer);
    if (resource.process != 0) state_->agents.kill(resource.process, SIGKILL);
  }
}

void Executor::inherit(std::function<Environment()> source) { state_->inherited = std::move(source); }

bool Executor::is_silent() const { return state_->silent(); }

void Executor::watch_helper(std::function<bool()> silent) { state_->silent = std::move(silent); }

void Executor::watch_daemons(AdoptedProcesses& adopted) { state_->watches.use(adopted); }

int Executor::execute(Operation operation, Report report) {
  State& s = *state_;
  auto job = std::make_shared<Job>();
  job->call_id = ++s.last_call;
  job->recurring = operation.interval > Milliseconds::zero() && !operation.once;
  job->op = std::move(operation);
  job->op.agent = resolve_class(job->op.agent, s.paths, *s.ports.files);
  job->report = std::move(report);
  const std::string name = job->op.resource;
  job->check = HealthCheck::of(job->op, s.log.about(s.node, name));
  Resource& resource = s.resources[name];
  // A stop never waits for a health check.
  if (job->op.task == "stop" && resource.active && resource.active->is_checking() && resource.process != 0)
    s.kill(name);
  if (job->recurring) {
    JobPtr& slot = resource.recurring[{job->op.task, job->op.interval.count()}];
    if (slot) s.drop(slot);
    slot = job;
  } else {
    s.hurry(name);
  }
  if (job->op.start_delay <= Milliseconds::zero()) {
    s.enqueue(name, job);
    return job->call_id;
  }
  s.resources[name].delayed.push_back(job);
  job->timer = s.ports.timers->after(job->op.start_delay, [&s, name, job] {
    std::erase(s.resources[name].delayed, job);
    s.enqueue(name, job);
  });
  return job->call_id;
}

void Executor::cancel(const std::string& resource, const std::string& task, Milliseconds interval,
                      std::function<void(bool)> done) {
  State& s = *state_;
  bool found = false;
  if (const auto r = s.resources.find(resource); r != s.resources.end()) {
    const auto job = r->second.recurring.find({task, interval.count()});
    if (job != r->second.recurring.end()) {
      found = true;
      s.drop(job->second);
      // It may hang as the last run did, and the recovery would wait for its timeout.
      if (r->second.active == job->second && r->second.process != 0 &&
          (job->second->follows_failure || job->second->is_checking()))
        s.kill(resource);
      std::erase(r->second.queue, job->second);
      std::erase(r->second.delayed, job->second);
      r->second.recurring.erase(job);
    }
  }
  if (!done) return;
  s.ports.timers->post([alive = s.alive.watch(), done = std::move(done), found] {
    if (alive) done(found);
  });
}

int Executor::take_call_id() { return ++state_->last_call; }

bool Executor::withdraw(const std::string& resource, int call_id) {
  const auto found = state_->resources.find(resource);
  if (found == state_->resources.end()) return false;
  const auto take_from = [&](auto& jobs) {
    const auto job = std::ranges::find(jobs, call_id, &Job::call_id);
    if (job == jobs.end()) return false;
    state_->drop(*job);
    jobs.erase(job);
    return true;
  };
  return take_from(found->second.queue) || take_from(found->second.delayed);
}

void Executor::report_failures_again(const std::string& resource) {
  const auto found = state_->resources.find(resource);
  if (found == state_->resources.end()) return;
  for (auto& [key, job] : found->second.recurring)
    if (job->has_failed()) job->reported = false;
}

void Executor::forget(const std::string& resource) {
  State& s = *state_;
  const auto found = s.resources.find(resource);
  if (found == s.resources.end()) return;
  Resource& r = found->second;
  for (auto& [key, job] : r.recurring) s.drop(job);
  for (auto& job : r.delayed) s.drop(job);
  for (auto& job : r.queue) s.drop(job);
  r.recurring.clear();
  r.delayed.clear();
  r.queue.clear();
  if (!r.active) {
    s.resources.erase(found);
    return;
  }
  // What is started next for this resource waits until this one is reaped.
  s.drop(r.active);
  if (r.process != 0) s.kill(resource);
}

std::size_t Executor::running() const { return state_->in_flight; }

Duration Executor::busy(const std::string& resource) const {
  const auto found = state_->resources.find(resource);
  if (found == state_->resources.end()) return {};
  Duration all{};
  if (found->second.active) {
    const Job& active = *found->second.active;
    all =
        std::max<Duration>(active.started + active.op.timeout - state_->ports.clock->now(), Duration::zero());
    for (const JobPtr& job : found->second.queue) all += job->op.timeout;
  }
  for (const JobPtr& job : found->second.delayed)
    if (State::changes(job)) all += job->op.timeout;  // A stop hurries it.
  return all;
}

bool Executor::awaits_check(const std::string& resource) const {
  const auto found = state_->resources.find(resource);
  if (found == state_->resources.end() || !found->second.queue.empty()) return false;
  const JobPtr& job = found->second.active;
  return job && !job->recurring && job->check && job->check->step() != HealthCheck::Step::kAgent;
}

std::optional<Operation> Executor::monitor_of(const std::string& resource) const {
  const auto found = state_->resources.find(resource);
  if (found == state_->resources.end()) return std::nullopt;
  for (const auto& [key, job] : found->second.recurring)
    if (job->op.task == "monitor") return job->op;
  return std::nullopt;
}

void Executor::metadata(const AgentId& agent, std::function<void(Result<std::string>)> done) {
  state_->metadata.get(agent, std::move(done));
}

std::vector<std::string> Executor::classes() const {
  return installed_classes(state_->paths, *state_->ports.files);
}
std::vector<std::string> Executor::providers(const std::string& agent_class) const {
  return installed_providers(agent_class, state_->paths, *state_->ports.files);
}
std::vector<std::string> Executor::types(const std::string& agent_class, const std::string& provider) const {
  return installed_types(agent_class, provider, state_->paths, *state_->ports.files);
}

void Executor::State::drop(const JobPtr& job) {
  job->cancelled = true;
  job->report = nullptr;
  watches.remove(job->op.resource, job->call_id);
  ports.timers->cancel(job->timer);
  job->timer = 0;
}

// Operations that change a resource keep their order: a start that waits for its delay would come after a
// stop that was asked for later, and after a probe that has found the resource stopped. So it waits no
// longer.
void Executor::State::hurry(const std::string& name) {
  std::vector<JobPtr> due;
  std::vector<JobPtr>& delayed = resources[name].delayed;
  std::ranges::copy_if(delayed, std::back_inserter(due), changes);
  std::erase_if(delayed, changes);
  for (const JobPtr& job : due) {
    ports.timers->cancel(job->timer);
    job->timer = 0;
    enqueue(name, job);
  }
}

void Executor::State::enqueue(const std::string& name, const JobPtr& job) {
  if (job->cancelled || job->queued) return;
  job->queued = true;
  job->due = ports.clock->now();
  resources[name].queue.push_back(job);
  if (resources[name].stuck) limit_wait(name, job);
  start_next(name);
}

void Executor::State::start_next(const std::string& name) {
  const auto found = resources.find(name);
  if (found == resources.end() || found->second.active) return;
  Resource& resource = found->second;
  while (!resource.queue.empty()) {
    const JobPtr job = resource.queue.front();
    resource.queue.pop_front();
    job->queued = false;
    if (job->cancelled) continue;
    ports.timers->cancel(job->timer);
    job->timer = 0;
    begin(name, resource, job);
    return;
  }
  if (resource.recurring.empty() && resource.delayed.empty()) resources.erase(found);
}

void Executor::State::limit_wait(const std::string& name, const JobPtr& job) {
  if (job->recurring || job->op.timeout <= Milliseconds::zero()) return;
  job->timer = ports.timers->after(job->op.timeout, [this, name, job] {
    std::erase(resources[name].queue, job);
    job->run_at = ports.clock->wall();
    OpResult result;
    result.status = OpStatus::kTimedOut;
    result.exit_reason = fmt::format(
        "{} timed out waiting for an earlier operation that cannot be killed: it is in uninterruptible sleep",
        job->op.task);
    result.queue_time = ports.clock->now() - job->due;
    deliver(job, std::move(result));
  });
}

// Without a result where there is nothing to report.
void Executor::State::finish(const std::string& name, std::optional<OpResult> result) {
  Resource& resource = resources[name];
  const JobPtr job = std::exchange(resource.active, nullptr);
  resource.process = 0;
  --in_flight;
  if (result && !job->cancelled) {
    result->queue_time += job->started - job->due;
    deliver(job, std::move(*result));
  }
  // The report may have changed everything here, this executor's existence excepted.
  if (job->recurring && !job->cancelled) schedule_again(name, job);
  start_next(name);
}

void Executor::State::deliver(const JobPtr& job, OpResult result) {
  const bool news = !job->reported || result.rc != job->last_rc || result.status != job->last_status ||
                    result.failed_checks != job->last_failed_checks || result.check != job->last_check;
  if (news) job->changed_at = job->run_at;
  job->reported = true;
  job->last_rc = result.rc;
  job->last_status = result.status;
  job->last_failed_checks = result.failed_checks;
  job->last_check = result.check;
  if (result.status == OpStatus::kTimedOut) {
    log.about(node, job->op.resource)
        .warning("{} of {}: {} (machine starved for {} ms of it)", job->op.task, job->op.resource,
                 result.exit_reason, to_ms(result.starved));
  }
  if (!news || !job->report) return;
  result.advice = job->advice;
  result.resource = job->op.resource;
  result.task = job->op.task;
  result.interval = job->op.interval;
  result.call_id = job->call_id;
  result.run_at = job->run_at;
  result.changed_at = job->changed_at;
  result.transition_key = job->op.transition_key;
  const Report report = job->report;  // It may cancel this very operation.
  report(result);
}

void Executor::State::schedule_again(const std::string& name, const JobPtr& job) {
  const bool runs = finds_running({.rc = job->last_rc, .status = job->last_status}) && !job->last_check.ended;
  job->alarmed = job->alarmed && runs;
  job->timer = ports.timers->after(job->alarmed ? Milliseconds::zero() : job->op.interval, [this, name, job] {
    job->timer = 0;
    enqueue(name, job);
  });
  if (!runs) return watches.remove(name, job->call_id);
  watches.add(job->op, job->call_id, job->offer, std::bind_front(&State::monitor_now, this, name, job));
}

void Executor::State::monitor_now(const std::string& name, const JobPtr& job, const std::string& news) {
  log.about(node, name).info("{}; checking {} now", news, name);
  job->alarmed = true;
  // A run that is queued sees it. One that is under way may not, and so it is repeated at once.
  if (job->timer == 0) return;
  ports.timers->cancel(std::exchange(job->timer, 0));
  enqueue(name, job);
}

}  // namespace systole::lrmd
