// Runs the agent of a resource's active job, limits its time, and judges how it has ended.
#include <algorithm>
#include <csignal>
#include <utility>

#include "base/mutation.h"
#include "base/text.h"
#include "lrmd/agents.h"
#include "lrmd/executor/state.h"
#include "lrmd/invocation.h"
#include "lrmd/watch/watching_agents.h"

namespace systole::lrmd {
namespace {

// An alarm that is later than this says that the machine, or this process, stood still: so did the agent.
constexpr Duration kStoodStill = Milliseconds(100);
// What has not ended so long after SIGKILL cannot be killed (as the process helper has it).
constexpr Duration kUnkillable = Seconds(5);

}  // namespace

void Executor::State::begin(const std::string& name, Resource& resource, const JobPtr& job) {
  resource.active = job;
  resource.timed_out = resource.stuck = false;
  resource.process = 0;
  ++in_flight;
  job->started = ports.clock->now();
  job->run_at = ports.clock->wall();
  job->follows_failure =
      std::ranges::any_of(resource.recurring, [](const auto& each) { return each.second->has_failed(); });
  if (job->check) job->check->begin_run(job->started);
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
  job->offer.watch = watches.watch_of(*program);
  if (job->offer.watch != nullptr) spec->environment.emplace_back(kWatchVariable, "1");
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

void Executor::State::fail_to_begin(const std::string& name, const JobPtr& job, const Error& error) {
  ports.timers->post([this, guard = alive.watch(), name, job, result = not_executed(error)] {
    if (!guard) return;
    if (!job->is_checking()) return finish(name, result);
    after_agent(name, result);  // The start has run, although this monitor cannot.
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
  if (job->check && job->check->step() == HealthCheck::Step::kCheck) return after_check(name, process);
  if (job->offer.watch != nullptr) job->offer.subject = trimmed(std::exchange(process.output, {}));
  if (job->op.agent.agent_class == "systemd") {
    AdvisedTimeouts advice;
    advice.add(std::exchange(process.output, {}));
    // A unit's timeouts can be changed while it runs, which its monitor then reports.
    if (!advice.empty() && std::exchange(job->advice, advice) != advice) job->reported = false;
  }
  if (!job->recurring) watches.note_task(name, job->call().task, job->started);
  constexpr Seconds kMetadataWait{1};
  conclude(name, process, ports.clock->now() + kMetadataWait);
}

// An agent's text enters the cluster here, so its secrets are taken out here. A first probe may end before
// the agent's metadata is known. It waits for that until `latest`, because the start that follows needs the
// advised timeouts. So does any result that quotes a parameter; after that time all parameters count as
// secret.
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
  const bool is_probe = !job->recurring && job->op.task == "monitor";
  if ((quotes || is_probe) && !declared && ports.clock->now() < latest) {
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
  if (!job->cancelled)
    job->output.record(log.about(node, name), job->call(), masked, result, ports.clock->now());
  if (result.status == OpStatus::kDone && result.rc != ocf::kOk) result.obstacle = job->offer.subject;
  if (!job->check) return finish(name, std::move(result));
  after_agent(name, std::move(result));
}

}  // namespace systole::lrmd
