// Runs the steps that the HealthCheck of a resource's active job asks for.
#include <algorithm>

#include "lrmd/executor/state.h"

namespace systole::lrmd {
namespace {

// A health check gets this long even if the agent has used up the operation's time.
constexpr Duration kLeastForCheck = Seconds(1);

}  // namespace

void Executor::State::after_agent(const std::string& name, OpResult answer) {
  Job& job = *resources[name].active;
  const bool is_first = job.check->step() == HealthCheck::Step::kAgent;
  job.check->on_agent(std::move(answer));
  if (is_first && !job.cancelled && job.check->step() == HealthCheck::Step::kCheck && job.op.on_check_awaited)
    job.op.on_check_awaited();
  go_on_checking(name);
}

void Executor::State::after_check(const std::string& name, const ProcessResult& process) {
  Job& job = *resources[name].active;
  if (!job.cancelled) job.check->on_check(process, ports.clock->now());
  go_on_checking(name);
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

}  // namespace systole::lrmd
