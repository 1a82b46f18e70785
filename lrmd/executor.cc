#include "lrmd/executor.h"

#include <algorithm>
#include <csignal>
#include <deque>
#include <optional>

#include "base/lifetime.h"
#include "base/mutation.h"
#include "base/ocf.h"
#include "base/text.h"
#include "lrmd/agent_log.h"
#include "lrmd/agents.h"
#include "lrmd/health_check.h"
#include "lrmd/invocation.h"
#include "lrmd/metadata.h"
#include "lrmd/secrets/secret_processes.h"
#include "lrmd/systemd/unit_files.h"
#include "lrmd/watch/crash_watch.h"
#include "lrmd/watch/watch.h"
#include "lrmd/watch/watching_agents.h"

namespace systole::lrmd {
namespace {

// An alarm that is later than this says that the machine, or this process, stood still: so did the agent.
constexpr Duration kStoodStill = Milliseconds(100);
// What has not ended so long after SIGKILL cannot be killed (as the process helper has it).
constexpr Duration kUnkillable = Seconds(5);
// A health check gets this long even if the agent has used up the operation's time.
constexpr Duration kLeastForCheck = Seconds(1);

// One operation, from execute() to its only report, or, recurring, to its cancellation.
struct Job {
  Operation op;
  Executor::Report report;  // Empty once nobody wants to hear of it.
  int call_id = 0;
  bool recurring = false;
  bool cancelled = false;
  bool queued = false;
  Time due{};      // Since when it waits to be started.
  Time started{};  // The last time.
  WallTime run_at{};
  Timers::Id timer = 0;  // Recurring: the next run. One-shot: the start delay, or limit_wait().
  bool reported = false;
  int last_rc = 0;
  OpStatus last_status{};
  WallTime changed_at{};
  bool alarmed = false;          // Its next run is due to a watch.
  bool follows_failure = false;  // Its present run began when a monitor of the resource had failed.
  Watch* own_watch = nullptr;    // Set if one of watching_agents.h performs it.
  std::string subject;           // What that agent offered to watch when it last ran.
  AgentLog output;
  std::optional<HealthCheck> check;

  // Whether the agent has done the operation, and what runs now belongs to its health check.
  bool is_checking() const { return check && check->step() != HealthCheck::Step::kAgent; }
  const Operation& call() const { return is_checking() ? check->monitor() : op; }

  bool has_failed() const {
    return reported &&
           (last_status != OpStatus::kDone || (last_rc != ocf::kOk && last_rc != ocf::kRunningPromoted));
  }
};
using JobPtr = std::shared_ptr<Job>;
using RecurringKey = std::pair<std::string, std::int64_t>;  // Task, interval in ms.

struct Resource {
  std::deque<JobPtr> queue;
  std::map<RecurringKey, JobPtr> recurring;
  JobPtr active;
  Processes::Id process = 0;  // Of `active`; 0: it ended before it began.
  Timers::Id timeout = 0;
  bool timed_out = false;
  bool stuck = false;  // `active` cannot be killed, and has been reported.
  std::vector<JobPtr> delayed;
};

}  // namespace

struct Executor::State {
  State(Ports p, Logger l, Paths pa, std::string name)
      : ports(p),
        log(std::move(l)),
        paths(std::move(pa)),
        node(std::move(name)),
        metadata(p, paths, node),
        units(p, log, unit_program(paths), {"has ended", "only monitors notice failed units"}),
        addresses(p, log, address_program(paths), {"was deleted", "only monitors notice deleted addresses"}),
        programs(p, log, process_program(paths), {"has ended", "only monitors notice programs that end"}),
        daemons(p, log),
        agents(p, log, paths) {}

  void enqueue(const std::string& name, const JobPtr& job);
  void start_next(const std::string& name);
  void begin(const std::string& name, Resource& resource, const JobPtr& job);
  bool run_agent(const std::string& name, const JobPtr& job);
  Watch* watch_of(const std::string& program);
  void go_on_checking(const std::string& name);
  void limit(const std::string& name, Duration time, bool last);
  void kill(const std::string& name);
  void stuck(const std::string& name);
  void limit_wait(const std::string& name, const JobPtr& job);
  void ended(const std::string& name, ProcessResult process);
  void conclude(const std::string& name, const ProcessResult& process, Time latest);
  void finish(const std::string& name, std::optional<OpResult> result);
  void deliver(const JobPtr& job, OpResult result);
  void schedule_again(const std::string& name, const JobPtr& job);
  void watch(const std::string& name, const JobPtr& job);
  void unwatch(const JobPtr& job);
  void monitor_now(const std::string& name, const JobPtr& job, const std::string& news);
  void drop(const JobPtr& job);
  void hurry(const std::string& name);
  static bool changes(const JobPtr& job) { return !job->recurring && job->op.task != "monitor"; }
  static bool brings_up(const JobPtr& job) {
    const std::string& task = job->op.task;
    return task == "start" || task == "promote" || task == "migrate_to" || task == "migrate_from";
  }
  void fail_to_begin(const std::string& name, const JobPtr& job, const Error& error);

  Ports ports;
  Logger log;
  Paths paths;
  std::string node;
  MetadataCache metadata;
  Watch units, addresses, programs;
  CrashWatch daemons;
  SecretProcesses agents;
  std::function<Environment()> inherited = [] { return Environment(); };
  std::function<bool()> silent = [] { return false; };
  std::map<std::string, Resource> resources;
  int last_call = 0;
  std::size_t in_flight = 0;
  Lifetime alive;
};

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

void Executor::watch_daemons(AdoptedProcesses& adopted) { state_->daemons.use(adopted); }

int Executor::execute(Operation operation, Report report) {
  State& s = *state_;
  auto job = std::make_shared<Job>();
  job->call_id = ++s.last_call;
  job->recurring = operation.interval > Milliseconds::zero();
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
  } else if (State::changes(job)) {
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
  unwatch(job);
  ports.timers->cancel(job->timer);
  job->timer = 0;
}

// Operations that change a resource keep their order: a start that waits for its delay would come after a
// stop that was asked for later. So it waits no longer.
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

void Executor::State::begin(const std::string& name, Resource& resource, const JobPtr& job) {
  resource.active = job;
  resource.timed_out = resource.stuck = false;
  resource.process = 0;
  ++in_flight;
  job->started = ports.clock->now();
  job->run_at = ports.clock->wall();
  job->follows_failure =
      std::ranges::any_of(resource.recurring, [](const auto& each) { return each.second->has_failed(); });
  if (job->check) job->check->begin_run();
  if (run_agent(name, job) && job->op.timeout > Milliseconds::zero()) limit(name, job->op.timeout, false);
}

// False: it cannot be run, and the job ends on a later turn.
bool Executor::State::run_agent(const std::string& name, const JobPtr& job) {
  const auto program = find_agent(job->op.agent, paths, *ports.files);
  auto spec = program.and_then(
      [&](const std::string& found) { return invocation(job->call(), found, paths, node, inherited()); });
  if (!spec) {
    fail_to_begin(name, job, spec.error());
    return false;
  }
  job->own_watch = watch_of(*program);
  if (job->own_watch != nullptr) spec->environment.emplace_back(kWatchVariable, "1");
  // The DC waits for its first result, and limits itself how many it asks for at once.
  spec->urgent = std::exchange(job->alarmed, false) || !job->reported;
  // A mount that hangs in the kernel can still succeed after SIGKILL, and after a stop that found nothing. A
  // stop that hangs is told at once: its node is to be fenced.
  spec->until_gone = brings_up(job);
  if (!job->recurring) log.debug("executing {} of {} ({})", job->call().task, name, to_string(job->op.agent));
  resources[name].process = agents.start_operation(
      name, job->call().task, std::move(*spec),
      [this, guard = alive.watch(), name, job](const ProcessResult& process) {
        if (!guard || (mutation("timeout-without-kill") && resources[name].active != job)) return;
        ended(name, process);
      });
  return true;
}

Watch* Executor::State::watch_of(const std::string& program) {
  if (program.ends_with(kAddressAgent)) return &addresses;
  return program.ends_with(kProcessAgent) ? &programs : nullptr;
}

// Runs the next step of the active job's health check, or ends the job.
void Executor::State::go_on_checking(const std::string& name) {
  Resource& resource = resources[name];
  const JobPtr job = resource.active;
  HealthCheck& check = *job->check;
  const Duration left = job->started + job->op.timeout - ports.clock->now();
  const bool stop_waits =
      std::ranges::any_of(resource.queue, [](const JobPtr& next) { return next->op.task == "stop"; });
  if (job->cancelled || (stop_waits && job->recurring)) return finish(name, std::nullopt);
  if (stop_waits) check.on_stop();
  if (left <= Duration::zero() && job->op.timeout > Milliseconds::zero()) check.on_timeout();
  if (check.step() == HealthCheck::Step::kDone) return finish(name, check.result());
  resource.timed_out = false;
  resource.process = 0;
  if (check.step() == HealthCheck::Step::kCheck) {
    resource.process = agents.start_device(name, check.invocation(paths, left),
                                           [this, guard = alive.watch(), name](const ProcessResult& process) {
                                             if (guard) ended(name, process);
                                           });
  } else if (!run_agent(name, job)) {
    return;
  }
  if (job->op.timeout > Milliseconds::zero()) limit(name, std::max(left, kLeastForCheck), false);
}

// Kills the resource's agent after this time. Time in which nothing ran, as when a virtual machine is
// suspended or moved, is not held against it: it gets as much again, once, and at least a second if its
// timeout is as long.
void Executor::State::limit(const std::string& name, Duration time, bool last) {
  const Time due = ports.clock->now() + time;
  resources[name].timeout = ports.timers->after(time, [this, name, due, last] {
    Resource& slow = resources[name];
    slow.timeout = 0;
    const Duration late = ports.clock->now() - due;
    if (late > kStoodStill && !last)
      return limit(name, std::min<Duration>(slow.active->op.timeout, std::max<Duration>(late, Seconds(1))),
                   true);
    slow.timed_out = true;
    if (mutation("timeout-without-kill")) return ended(name, {.end = ProcessResult::End::kKilledByUs});
    kill(name);
  });
}

void Executor::State::kill(const std::string& name) {
  Resource& resource = resources[name];
  agents.kill(resource.process, SIGKILL);
  if (!brings_up(resource.active) || resource.stuck) return;
  ports.timers->cancel(resource.timeout);
  resource.timeout = ports.timers->after(kUnkillable, [this, name] { stuck(name); });
}

// The next operation of the resource still waits until it is gone, but whoever asked hears of both in time.
void Executor::State::stuck(const std::string& name) {
  Resource& resource = resources[name];
  resource.timeout = 0;
  resource.stuck = true;
  for (const JobPtr& waiting : resource.queue) limit_wait(name, waiting);
  const JobPtr job = resource.active;
  if (job->cancelled) return;
  ProcessResult process;
  process.end = ProcessResult::End::kKilledByUs;
  process.errors = fmt::format("it did not exit within {} s of SIGKILL: it is in uninterruptible sleep",
                               kUnkillable / Seconds(1));
  process.ran = ports.clock->now() - job->started;
  OpResult result;
  judge(job->op, process, true, result);
  result.queue_time = job->started - job->due;
  deliver(job, std::move(result));
  drop(job);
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

void Executor::State::fail_to_begin(const std::string& name, const JobPtr& job, const Error& error) {
  ports.timers->post([this, guard = alive.watch(), name, job, result = not_executed(error)] {
    if (!guard) return;
    if (!job->is_checking()) return finish(name, result);
    job->check->on_agent(result);  // The start has run, although this monitor cannot.
    go_on_checking(name);
  });
}

void Executor::State::ended(const std::string& name, ProcessResult process) {
  Resource& resource = resources[name];
  const JobPtr job = resource.active;
  ports.timers->cancel(resource.timeout);
  resource.timeout = 0;
  // Nothing is known of the resource then: it is asked again.
  if (job->recurring && resource.timed_out && process.waited > process.ran) {
    log.warning("Retrying {} of {}: this node is overloaded, and the agent waited {} ms to begin",
                job->op.task, name, to_ms(process.waited));
    return finish(name, std::nullopt);
  }
  if (job->check && job->check->step() == HealthCheck::Step::kCheck) {
    if (!job->cancelled) job->check->on_check(process);
    return go_on_checking(name);
  }
  if (job->own_watch != nullptr) job->subject = trimmed(std::exchange(process.output, {}));
  if (!job->recurring) daemons.note_task(name, job->call().task, job->started);
  constexpr Seconds kMetadataWait{1};
  conclude(name, process, ports.clock->now() + kMetadataWait);
}

// An agent's text enters the cluster here, so its secrets are taken out here. A first probe may end before
// the agent's metadata is known. If it quotes a parameter, it waits until `latest`; then all parameters count
// as secret.
void Executor::State::conclude(const std::string& name, const ProcessResult& process, Time latest) {
  Resource& resource = resources[name];
  const JobPtr job = resource.active;
  const auto declared = metadata.private_parameters(to_string(job->op.agent));
  SecretNames secret = declared.value_or(SecretNames());
  if (!declared)
    for (const auto& parameter : job->op.parameters) secret.insert(parameter.first);
  ProcessResult masked = process;
  masked.output = without_secrets(process.output, job->op.parameters, secret);
  masked.errors = without_secrets(process.errors, job->op.parameters, secret);
  const bool quotes = masked.output != process.output || masked.errors != process.errors;
  if (quotes && !declared && ports.clock->now() < latest) {
    ports.timers->after(Milliseconds(10), [this, guard = alive.watch(), name, process, latest] {
      if (guard) conclude(name, process, latest);
    });
    return;
  }
  ports.timers->cancel(std::exchange(resource.timeout, 0));  // Set again if it was cancelled while it waited.
  OpResult result;
  judge(job->call(), process, resource.timed_out, result);
  if (const int rc = result.rc; quotes) {  // A Heartbeat script's status is in its words.
    judge(job->call(), masked, resource.timed_out, result);
    result.rc = rc;
  }
  result.queue_time = process.waited;
  if (!job->cancelled) job->output.record(log, job->call(), masked, result, ports.clock->now());
  if (result.status == OpStatus::kDone && result.rc != ocf::kOk) result.obstacle = job->subject;
  if (!job->check) return finish(name, std::move(result));
  job->check->on_agent(std::move(result));
  go_on_checking(name);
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
  const bool news = !job->reported || result.rc != job->last_rc || result.status != job->last_status;
  if (news) job->changed_at = job->run_at;
  job->reported = true;
  job->last_rc = result.rc;
  job->last_status = result.status;
  if (result.status == OpStatus::kTimedOut) {
    log.warning("{} of {}: {} (machine starved for {} ms of it)", job->op.task, job->op.resource,
                result.exit_reason, to_ms(result.starved));
  }
  if (!news || !job->report) return;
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
  const bool runs = finds_running({.rc = job->last_rc, .status = job->last_status});
  job->alarmed = job->alarmed && runs;
  job->timer = ports.timers->after(job->alarmed ? Milliseconds::zero() : job->op.interval, [this, name, job] {
    job->timer = 0;
    enqueue(name, job);
  });
  const bool switched_off = std::ranges::any_of(
      job->op.meta, [](const auto& each) { return monitor_option_in(each.first) == kMonitorOnCrash; });
  if (switched_off || !runs) return unwatch(job);
  watch(name, job);
}

// While a monitor succeeds, the end of what it monitors brings the next run forward.
void Executor::State::watch(const std::string& name, const JobPtr& job) {
  const auto with_news = [&](std::string news) {
    return [this, name, job, news = std::move(news)] { monitor_now(name, job, news); };
  };
  if (job->op.agent.agent_class == "systemd") {
    const std::string unit = unit_name(job->op.agent.type);
    units.add(job->call_id, unit,
              with_news(fmt::format("systemd reports that {} is no longer active", unit)));
  } else if (job->own_watch == nullptr) {
    daemons.add(name, job->call_id, std::bind_front(&State::monitor_now, this, name, job));
  } else if (job->subject.empty()) {
    unwatch(job);
  } else {
    job->own_watch->add(
        job->call_id, job->subject,
        with_news(job->own_watch == &addresses ? "The kernel reports that an address was deleted"
                                               : "The kernel reports that a program has ended"));
  }
}

void Executor::State::unwatch(const JobPtr& job) {
  for (Watch* each : {&units, &addresses, &programs}) each->remove(job->call_id);
  daemons.remove(job->op.resource, job->call_id);
}

void Executor::State::monitor_now(const std::string& name, const JobPtr& job, const std::string& news) {
  log.info("{}; checking {} now", news, name);
  job->alarmed = true;
  // A run that is queued sees it. One that is under way may not, and so it is repeated at once.
  if (job->timer == 0) return;
  ports.timers->cancel(std::exchange(job->timer, 0));
  enqueue(name, job);
}

}  // namespace systole::lrmd
