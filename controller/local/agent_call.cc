#include "controller/local/agent_call.h"

#include "controller/local/tasks.h"

namespace systole::controller {
namespace {

using Purpose = AgentCall::Purpose;

// The agent says that nothing runs with these parameters, or that it cannot work with them.
bool rules_out_parameters(int rc) {
  return rc == ocf::kNotRunning || rc == ocf::kInvalidArgs || rc == ocf::kNotInstalled ||
         rc == ocf::kNotConfigured;
}

// A failure that no agent has reported. The scheduler recovers from it by a stop.
lrmd::OpResult overruled(lrmd::OpResult result, bool promoted, std::string reason) {
  result.rc = promoted ? ocf::kFailedPromoted : ocf::kGenericError;
  result.status = lrmd::OpStatus::kNotConnected;
  result.exit_reason = std::move(reason);
  result.executed = false;
  return result;
}

// The agent could not be run. A resource that never ran here needs no stop, and a failed one would get the
// node fenced. One that may be active must not pass for stopped, as it would with a probe that says "not
// installed".
void do_without_agent(ResourceRecord& record, Task task, bool was_active, lrmd::OpResult& result) {
  if (activates(task) && !was_active && !record.doubtful) record.forget_start();
  if (!record.may_be_active()) record.unfinished.reset();
  if (task == Task::kStop && !record.may_be_active()) {
    result.rc = ocf::kOk;
    result.status = lrmd::OpStatus::kDone;
    result.exit_reason.clear();
  } else if (task == Task::kMonitor && record.may_be_active()) {
    result.rc = ocf::kGenericError;
    result.status = lrmd::OpStatus::kError;
    result.exit_reason = "it may still be active, but cannot be checked: " + result.exit_reason;
  }
}

// The failure of a stop replaces the entries of the promotion and of the demotion in the history. Only its
// exit code can still tell the scheduler that no other instance may be promoted in this one's place.
void keep_role(const ResourceRecord& record, lrmd::OpResult& stop) {
  const bool has_ended = stop.rc == ocf::kOk || stop.rc == ocf::kNotRunning;
  if (has_ended || stop.rc == ocf::kFailedPromoted || !record.may_be_promoted()) return;
  if (stop.executed && stop.rc != ocf::kGenericError)
    stop.exit_reason = fmt::format("the agent has exited with {}{}{}", stop.rc,
                                   stop.exit_reason.empty() ? "" : ": ", stop.exit_reason);
  stop.rc = ocf::kFailedPromoted;
}

CallVerdict report_answer(ResourceRecord record, const wire::Action& action, const AgentCall& call,
                          lrmd::OpResult result) {
  if (is_recorded(action.task())) {
    record.ran_at_crash = false;
    if (!result.executed) do_without_agent(record, task_of(action), call.was_active, result);
  }
  // Otherwise it would be stopped as a replica, without regard for what depends on its promoted role.
  if (is_probe(action) && result.rc == ocf::kGenericError && record.promoted)
    result.rc = ocf::kFailedPromoted;
  if (task_of(action) == Task::kStop) keep_role(record, result);
  return {std::move(record), {}, std::move(result)};
}

// The three cases exclude each other: the first is no probe, and only the last has a start record.
std::optional<Purpose> second_call(const ResourceRecord& record, const wire::Action& action,
                                   const AgentCall& call, const lrmd::OpResult& answer) {
  if (task_of(action) == Task::kStop && record.other_copy && answer.rc == ocf::kOk)
    return Purpose::kStopOtherCopy;
  if (!is_probe(action) || is_built_in(action) || !answer.executed) return {};
  if (record.is_unused() && call.suspect && is_inconclusive(answer.rc)) return Purpose::kStopInCase;
  if (record.ran_at_crash && record.differs(action) && !finds_running(answer.rc, answer.status))
    return Purpose::kProbeAsConfigured;
  return {};
}

// Which of the two probes counts. If they leave it open which copy runs, a stop will be run for both.
lrmd::OpResult of_both_probes(ResourceRecord& record, const wire::Action& probe,
                              const lrmd::OpResult& as_started, const lrmd::OpResult& as_configured) {
  if (!as_configured.executed || rules_out_parameters(as_configured.rc)) return as_started;
  if (!finds_running(as_configured.rc, as_configured.status) || !rules_out_parameters(as_started.rc)) {
    record.other_copy = shared_action(probe);
    return as_started;
  }
  record.started = shared_action(probe);
  return as_configured;
}

CallVerdict judge_probe(ResourceRecord record, const wire::Action& probe, const AgentCall& call,
                        const lrmd::OpResult& result) {
  if (record.interrupted) return {record, {}, as_unknown(result, *record.unfinished)};
  if (call.purpose == Purpose::kTrial) {
    // If it does not run as configured, it may still run as it was started, and then needs its restart.
    if (!finds_running(result.rc, result.status)) return {std::move(record), Purpose::kAsked};
    record.started = shared_action(probe);
  } else if (result.executed && rules_out_parameters(result.rc)) {
    // It may only have stopped answering. A recurring monitor would have failed, and a stop would follow.
    if (record.ran_at_crash && !is_built_in(probe))
      return {record,
              {},
              overruled(result, record.promoted,
                        "it was running when the daemon crashed, and the probe has not found it")};
    // It does not run as it was started, but it may run as it is configured now.
    if (record.differs(probe)) {
      record.forget_start();
      return {std::move(record), Purpose::kAsked};
    }
  }
  return report_answer(std::move(record), probe, call, result);
}

}  // namespace

bool is_inconclusive(int rc) {
  rc = effective_rc(rc);
  return rc != ocf::kOk && rc != ocf::kNotRunning && rc != ocf::kRunningPromoted &&
         rc != ocf::kFailedPromoted;
}

lrmd::OpResult as_unknown(lrmd::OpResult result, const wire::Action& interrupted) {
  return overruled(std::move(result), changes_role(task_of(interrupted)),
                   fmt::format("the daemon ended before the {} had succeeded, so its result is unknown",
                               interrupted.task().empty() ? "last action" : interrupted.task()));
}

wire::Action action_to_call(const ResourceRecord& record, const wire::Action& action, Purpose purpose) {
  switch (purpose) {
    case Purpose::kAsked:
      return record.fitted(action);
    case Purpose::kStopInCase:
      return with_task(action, Task::kStop);
    case Purpose::kStopOtherCopy: {
      wire::Action stop = with_task(*record.other_copy, Task::kStop);
      stop.set_timeout_ms(action.timeout_ms());
      return stop;
    }
    case Purpose::kTrial:
    case Purpose::kProbeAsConfigured:
      break;
  }
  return action;
}

CallVerdict judge_answer(ResourceRecord record, const wire::Action& action, const AgentCall& call,
                         const lrmd::OpResult& answer) {
  lrmd::OpResult result = answer;
  switch (call.purpose) {
    case Purpose::kAsked:
      if (const auto next = second_call(record, action, call, answer)) return {std::move(record), next};
      break;
    case Purpose::kTrial:
      break;
    case Purpose::kStopInCase:  // On a broken node the stop fails too, which changes nothing.
      result = call.first;
      break;
    case Purpose::kProbeAsConfigured:
      result = of_both_probes(record, action, call.first, answer);
      break;
    case Purpose::kStopOtherCopy:
      if (answer.rc != ocf::kOk && !rules_out_parameters(answer.rc)) break;
      record.other_copy.reset();
      result = call.first;
      break;
  }
  if (is_probe(action)) return judge_probe(std::move(record), action, call, result);
  return report_answer(std::move(record), action, call, std::move(result));
}

}  // namespace systole::controller
