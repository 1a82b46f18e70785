#include "controller/availability/instance.h"

#include <algorithm>
#include <array>
#include "base/monitor_options.h"
#include "base/ocf.h"
#include "pengine/observed/history.h"

namespace systole::controller::availability {
namespace {

using Phase = Instance::Phase;

bool has_status(const Recorded& op, lrmd::OpStatus status) { return op.status == static_cast<int>(status); }
bool returned(const Recorded& op, int rc) {
  return has_status(op, lrmd::OpStatus::kDone) && effective_rc(op.rc) == rc;
}
bool is_probe(const Recorded& op) { return op.task == "monitor" && op.interval_ms == 0; }
bool found_running(const Recorded& op) {
  return returned(op, ocf::kOk) || returned(op, ocf::kRunningPromoted);
}
bool found_absent(const Recorded& op) {
  return returned(op, ocf::kNotRunning) || returned(op, ocf::kInvalidArgs) || op.rc == ocf::kNotInstalled;
}
Instance as_monitored(const Recorded& op) {
  return {.phase = Phase::kRunning, .promoted = returned(op, ocf::kRunningPromoted), .ended = op.check.ended};
}

Instance after_dispatch(Instance instance, const Recorded& op) {
  if (op.task == "monitor") return instance;
  instance.busy = true;
  if (op.task == "stop") return {Phase::kStopping, false, true};
  if (op.task == "demote") instance.promoted = false;
  const bool starts = op.task == "start" || op.task == "migrate_from";
  if (starts && instance.phase != Phase::kRunning) return {Phase::kStarting, false, true};
  if (instance.phase == Phase::kStopped) instance.phase = Phase::kRunning;
  return instance;
}

// A monitor's result may arrive after the dispatch of the action that cancelled it.
Instance after_recurring(Instance instance, const Recorded& op) {
  if (instance.busy || op.task != "monitor") return instance;
  if (instance.phase == Phase::kStopped)
    return found_running(op) && has_failed(op) ? as_monitored(op) : instance;
  if (op.failed_checks >= (instance.fails_check ? 1 : kChecksThatConfirm))
    return {.phase = Phase::kFailed, .fails_check = true};
  if (found_running(op)) return as_monitored(op);
  return has_failed(op) ? Instance{Phase::kFailed} : instance;
}

}  // namespace

Recorded read_operation(pugi::xml_node lrm_rsc_op) {
  Recorded op;
  op.task = lrm_rsc_op.attribute("operation").value();
  op.interval_ms = lrm_rsc_op.attribute("interval").as_llong();
  op.transition_key = lrm_rsc_op.attribute("transition-key").value();
  op.call_id = lrm_rsc_op.attribute("call-id").as_int();
  op.rc = lrm_rsc_op.attribute("rc-code").as_int();
  op.status = lrm_rsc_op.attribute("op-status").as_int();
  op.exit_reason = lrm_rsc_op.attribute("exit-reason").value();
  op.interrupted = lrm_rsc_op.attribute(pengine::engine::kInterrupted).value();
  op.failed_checks = lrm_rsc_op.attribute(pengine::engine::kFailedChecks).as_int();
  op.failing_ms = lrm_rsc_op.attribute(pengine::engine::kFailingFor).as_llong();
  op.check.ended = lrm_rsc_op.attribute(pengine::engine::kProgramEnded).as_bool();
  op.changed = lrm_rsc_op.attribute("last-rc-change").as_llong();
  return op;
}

bool is_failure(const Recorded& op) {
  return has_failed(op) && !(is_probe(op) && (found_running(op) || found_absent(op)));
}

std::string describe_failure(const Recorded& op) {
  if (!op.interrupted.empty()) return op.interrupted + ": interrupted";
  if (has_status(op, lrmd::OpStatus::kTimedOut)) return op.task + ": timed out";
  if (op.rc < 0 || op.rc > ocf::kFailedPromoted) return fmt::format("{}: exit code {}", op.task, op.rc);
  return fmt::format("{}: {}", op.task, op.rc == ocf::kOk ? "running" : ocf_text(op.rc));
}

Instance after(Instance instance, const Recorded& op) {
  if (has_status(op, lrmd::OpStatus::kCancelled)) return instance;
  if (op.pending()) return after_dispatch(instance, op);
  if (op.interval_ms > 0) return after_recurring(instance, op);
  if (is_failure(op)) return {Phase::kFailed};
  const bool runs_on = is_probe(op) ? found_running(op) : op.task == "promote" || op.task == "demote";
  if (instance.fails_check && runs_on) return {.phase = Phase::kFailed, .fails_check = true};
  if (is_probe(op)) return found_running(op) ? as_monitored(op) : Instance{};
  if (op.task == "stop") return {};
  // A reload is recorded as a start, and leaves the role as it was.
  return {Phase::kRunning, op.task == "promote" || (op.task != "demote" && instance.promoted)};
}

History read_history(pugi::xml_node lrm_resource) {
  std::vector<Recorded> actions, monitors;
  for (const pugi::xml_node element : lrm_resource.children("lrm_rsc_op")) {
    Recorded op = read_operation(element);
    if (!(is_probe(op) && op.pending())) (op.interval_ms > 0 ? monitors : actions).push_back(std::move(op));
  }
  History history;
  if (actions.empty()) return history;
  const Recorded& action = *std::ranges::max_element(
      actions, {}, [](const Recorded& op) { return std::pair(op.pending(), op.call_id); });
  history = {true, after({}, action), action};
  std::ranges::sort(monitors, {}, [](const Recorded& op) { return std::pair(op.changed, has_failed(op)); });
  for (const Recorded& op : monitors) {
    const bool outlived_reload = action.task == "start" && !has_failed(action) && !has_failed(op);
    if (op.call_id < action.call_id && !outlived_reload) continue;
    const Instance next = after(history.instance, op);
    if (next != history.instance) history = {true, next, op};
  }
  return history;
}

}  // namespace systole::controller::availability
