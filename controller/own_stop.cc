#include "controller/own_stop.h"

#include "controller/dc/plan_settings.h"
#include "controller/local/tasks.h"

namespace systole::controller {
namespace {

lrmd::OpResult overdue_result() {
  lrmd::OpResult result;
  result.exit_reason = "its agent has not ended in time";
  return result;
}

}  // namespace

void OwnStop::in_order(StopGoal goal, std::function<void()> done) {
  call_off();
  goal_ = goal;
  done_ = std::move(done);
  next_turn_.start({}, [this] { plan(); });
}

void OwnStop::at_once(const std::set<std::string>& kept, std::function<void()> done) {
  call_off();
  done_ = std::move(done);
  for (const std::string& resource : parts_.runner.services()) {
    if (kept.contains(resource)) continue;
    const auto index = static_cast<int>(awaited_.size());
    parts_.log.notice("Running the stop of {} without a DC", resource);
    const Runner::Ended end =
        on_result(index, with_task(*parts_.runner.record(resource).started, Task::kStop));
    parts_.runner.stop_at_once(resource, kAtOnceWithin, end);
    awaited_.try_emplace(index, parts_.timers).first->second.start(kAtOnceWithin, [end] {
      end(overdue_result());
    });
  }
  next_turn_.start({}, [this] { advance(); });
}

void OwnStop::call_off() {
  ++round_;
  done_ = nullptr;
  transition_.reset();
  has_lowered_ = false;
  tried_.clear();
  failed_.clear();
  awaited_.clear();
  next_turn_.cancel();
}

void OwnStop::plan() {
  std::vector<ResourceRecord> services;
  for (const std::string& resource : parts_.runner.services())
    services.push_back(parts_.runner.record(resource));
  const StopSetting setting = parts_.setting();
  pengine::Graph graph = plan_own_stop(setting, goal_, services, failed_);
  const TransitionLimits limits = transition_limits(graph, setting.document, setting.now, parts_.cores);
  ++round_;
  transition_.emplace(0, std::move(graph), limits);
  advance();
}

void OwnStop::advance() {
  if (transition_)
    for (const int index : transition_->next()) perform(index);
  if (!awaited_.empty()) return;
  std::exchange(has_lowered_, false) ? plan() : finish();
}

void OwnStop::perform(int index) {
  const pengine::Graph& graph = transition_->graph();
  const wire::Action action =
      to_wire(graph.actions.at(static_cast<std::size_t>(index)), parts_.setting().id, graph, 0);
  if (lowers(task_of(action))) {
    has_lowered_ |= tried_.insert(action.key()).second;
    parts_.log.about(action.node_name(), action.resource())
        .notice("Running the {} of {} without a DC", action.task(), action.resource());
  }
  // A node that leaves has already waited for the DC, which may itself be waiting for a start that hangs.
  if (goal_ == StopGoal::kLeave) parts_.runner.break_off_unless_lowering(action.resource());
  const Runner::Ended end = on_result(index, action);
  const Duration most = parts_.runner.perform_unasked(action, end) + graph.cluster_delay;
  awaited_.try_emplace(index, parts_.timers).first->second.start(most, [end] { end(overdue_result()); });
}

Runner::Ended OwnStop::on_result(int index, wire::Action action) {
  return [this, alive = alive_.watch(), round = round_, index,
          action = std::move(action)](const lrmd::OpResult& result) {
    if (alive && round == round_) ended(index, action, result);
  };
}

void OwnStop::ended(int index, const wire::Action& action, const lrmd::OpResult& result) {
  if (awaited_.erase(index) == 0) return;
  // A failed notification counts as done, as it does for the DC.
  const bool failed = lowers(task_of(action)) &&
                      (result.status != lrmd::OpStatus::kDone || effective_rc(result.rc) != ocf::kOk);
  if (failed) {
    failed_[action.resource()] = action;
    parts_.log.about(action.node_name(), action.resource())
        .error("Could not {} {}: {}", action.task(), action.resource(),
               result.exit_reason.empty() ? std::string(ocf_text(result.rc)) : result.exit_reason);
  }
  if (transition_) transition_->confirm(index, !failed);
  next_turn_.start({}, [this] { advance(); });
}

void OwnStop::finish() {
  if (const std::vector<std::string> left = parts_.runner.services(); !left.empty())
    parts_.log.warning("These resources were not stopped on this node: {}", fmt::join(left, ", "));
  const std::function<void()> done = std::exchange(done_, nullptr);
  call_off();
  done();
}

}  // namespace systole::controller
