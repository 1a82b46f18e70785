#include "controller/local/resource_record.h"

#include "base/monitor_options.h"
#include "base/mutation.h"
#include "controller/local/tasks.h"
#include "controller/records/digest.h"

namespace systole::controller {
namespace {

std::map<std::string, std::string> parameters(const wire::Action& action) {
  return {action.parameters().begin(), action.parameters().end()};
}

void take_definition(const wire::Action& started, wire::Action& action) {
  action.set_agent_class(started.agent_class());
  action.set_provider(started.provider());
  action.set_type(started.type());
  *action.mutable_parameters() = started.parameters();
}

void note_answer(ResourceRecord& record, const wire::Action& action, const Recorded& op) {
  const Task task = task_of(action);
  const auto status = static_cast<lrmd::OpStatus>(op.status);
  const bool done = status == lrmd::OpStatus::kDone, ok = done && op.rc == ocf::kOk;
  const bool monitors = task == Task::kMonitor;
  const bool finds_primary =
      monitors && (effective_rc(op.rc) == ocf::kRunningPromoted || (done && op.rc == ocf::kFailedPromoted));
  // A start that failed may have left something behind, so it counts until a stop has succeeded.
  const bool runs = activates(task) || task == Task::kPromote || (done && finds_primary) ||
                    (monitors && finds_running(op.rc, status));
  const bool stays = task == Task::kStop && !ok && !is_of_device(action);
  if ((ok && task == Task::kReload) || (runs && !record.has_parameters()) || (stays && !record.started))
    record.started = shared_action(action);
  if (task == Task::kPromote || finds_primary) record.promoted = record.started != nullptr;
  if (ok && (task == Task::kDemote || monitors)) record.promoted = false;
  const bool gone = (ok && (task == Task::kStop || task == Task::kMigrateTo)) ||
                    (done && op.rc == ocf::kNotRunning && is_probe(action));
  // The scheduler takes a probe with one of these codes to mean that the resource is inactive.
  const bool absent =
      done && monitors &&
      (op.rc == ocf::kNotRunning || op.rc == ocf::kNotInstalled || op.rc == ocf::kInvalidArgs);
  if (gone || (absent && !record.has_parameters())) record.forget_start();
  record.doubtful = !gone && !absent;
}

// A successful migrate_to is not the end: the service may be on its way, and a stop follows here.
bool leaves_known_state(Task task, const Recorded& op) {
  if (task != Task::kMonitor) return changes_state(task) && !has_failed(op) && task != Task::kMigrateTo;
  return op.status == static_cast<int>(lrmd::OpStatus::kDone) &&
         (op.rc == ocf::kOk || op.rc == ocf::kNotRunning || op.rc == ocf::kRunningPromoted);
}

}  // namespace

bool finds_running(int rc, lrmd::OpStatus status) {
  return status == lrmd::OpStatus::kDone &&
         (effective_rc(rc) == ocf::kOk || effective_rc(rc) == ocf::kRunningPromoted);
}

ResourceRecord::State ResourceRecord::state() const {
  if (interrupted || ran_at_crash) return State::kUnknown;
  if (!started && !doubtful) return is_unused() ? State::kIdleSinceBoot : State::kStopped;
  if (unfinished) return State::kChanging;
  return has_parameters() ? State::kActive : State::kUnknown;
}

bool may_be_active_service(const ResourceRecord& record) {
  return record.may_be_active() && !(record.started && is_built_in(*record.started));
}

bool ResourceRecord::may_be_promoted() const {
  return promoted || (unfinished && changes_role(task_of(*unfinished)));
}

bool ResourceRecord::has_parameters() const { return started && task_of(*started) != Task::kStop; }

bool ResourceRecord::differs(const wire::Action& action) const {
  return has_parameters() &&
         (started->agent_class() != action.agent_class() || started->provider() != action.provider() ||
          started->type() != action.type() || parameters(*started) != parameters(action));
}

wire::Action ResourceRecord::fitted(wire::Action action) const {
  const Task task = task_of(action);
  const bool acts_on_what_runs = lowers(task) || task == Task::kMigrateTo || is_probe(action);
  if (!acts_on_what_runs || !differs(action) || mutation("stopped-as-configured")) return action;
  take_definition(*started, action);
  action.set_digest(operation_digest(parameters(*started)));
  return action;
}

wire::Action ResourceRecord::as_started(wire::Action asked) const {
  if (!differs(asked)) return asked;
  take_definition(*started, asked);
  const auto is_of_check = [](const auto& each) {
    return is_health_check_option(monitor_option_in(each.first));
  };
  auto& meta = *asked.mutable_meta();
  for (auto each = meta.begin(); each != meta.end();) each = is_of_check(*each) ? meta.erase(each) : ++each;
  for (const auto& each : (monitor ? monitor : started)->meta())
    if (is_of_check(each)) meta.insert(each);
  // It differs from that of the configuration, also if the change is taken back, so the monitor is renewed
  // then.
  asked.set_digest(operation_digest(parameters(*started)));
  return asked;
}

void ResourceRecord::begin_change(const wire::Action& action) {
  if (!interrupted) unfinished = shared_action(fitted(action));
}

void ResourceRecord::note_result(const wire::Action& action, const Recorded& op, bool executed,
                                 const wire::Action* next) {
  if (executed) note_answer(*this, action, op);
  if (is_built_in(action)) return;
  const Task task = task_of(action);
  if (next != nullptr) {
    // A start that has waited for a stop or a probe begins now, and that result has erased its entry.
    if (!started && activates(task_of(*next))) started = shared_action(*next);
    if (changes_state(task) || !unfinished) begin_change(*next);
    return;
  }
  // If the stop has failed, the cluster knows that and acts on it.
  if (task == Task::kStop) interrupted = false;
  if (!interrupted && leaves_known_state(task, op)) unfinished.reset();
}

void ResourceRecord::forget_start() {
  started.reset();
  monitor.reset();
  promoted = unseen = ran_at_crash = false;
}

Result<void> ResourceRecord::check_invariants() const {
  if (!started && (promoted || unseen || ran_at_crash))
    return fail(Errc::kCorrupt, "a resource that was not started has a role, or counts as inherited");
  if (interrupted && !unfinished) return fail(Errc::kCorrupt, "a resource was interrupted in no action");
  if (other_copy && !is_probe(*other_copy))
    return fail(Errc::kCorrupt, "a second copy of a resource is suspected without a probe");
  return {};
}

}  // namespace systole::controller
