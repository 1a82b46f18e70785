// TransitionRunner: an aborted transition does not wait for slow actions, but leaves them to the next plan.
#include <algorithm>
#include <ranges>

#include "base/ocf.h"
#include "cib/reading/resources.h"
#include "controller/actions.h"
#include "controller/dc/held_actions.h"
#include "controller/dc/transition_runner.h"
#include "controller/records/known_nodes.h"
#include "controller/records/node_states.h"
#include "controller/records/notes.h"
#include "controller/records/properties.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/verdict/slow_actions.h"

namespace systole::controller {
namespace {

constexpr Milliseconds kSlowAfter{500};  // So long an action may hold up the next plan.
constexpr Seconds kToldAfter{2};
constexpr std::size_t kMostTold = 32;

bool is_unmanaged(const pengine::ClusterStatus& status, const std::string& resource) {
  return std::ranges::any_of(status.resources, [&](const pengine::ResourceStatus& top) {
    return std::ranges::any_of(top.primitives(), [&](const pengine::ResourceStatus* one) {
      return one->name() == resource && !one->managed;
    });
  });
}

}  // namespace

// True: the transition has nothing in flight any more.
bool TransitionRunner::leave_slow_actions() {
  if (!transition_->aborted() || patience_.empty() || patience_.size() != transition_->in_flight())
    return false;
  Time newest{};
  for (const auto& [index, patience] : patience_) {
    if (action_at(index).kind != pengine::Action::Kind::kResource) return false;
    newest = std::max(newest, patience.since);
  }
  if (const Duration left = newest + kSlowAfter - ports_.clock->now(); left > Duration::zero()) {
    slow_.start(left, [this] { run(); });
    return false;
  }
  // What would have followed a slow action is left to the next plan, and the notifications are owed.
  transition_->abort(Transition::kAbortAll + 1, transition_->abort_reason());
  std::optional<pengine::ClusterStatus> status;
  for (const auto& [index, patience] : std::exchange(patience_, {})) {
    ports_.timers->cancel(patience.timer);
    const pengine::Action& action = action_at(index);
    const bool takes_slot = transition_->takes_slot(index);
    transition_->take_back(index);
    note_owed(notifications_.ended(index));  // The call has been made, and must not be repeated.
    if (will_be_asked_again(action, transition_->id(), status)) continue;
    const LeftId id{transition_->id(), action.id};
    left_[id] = {action, patience, takes_slot, stops_of_primaries_.contains(index),
                 is_in_cib(action, id.first)};
    await_left(id, patience.until);
  }
  return true;
}

bool TransitionRunner::is_in_cib(const pengine::Action& action, int transition) const {
  const std::string key = to_string(TransitionKey{action.id, transition, ocf::kOk, uuid_});
  return node_state(replica_.document(), std::string_view(action.node)).find_node([&](pugi::xml_node entry) {
    return key == entry.attribute("transition-key").value();
  });
}

// While a backend is down, some start nearly always waits for its health check. The next plan finds it
// pending and asks for it again, as a new DC would, so that only what is ordered after it waits, and a stop
// can end it.
bool TransitionRunner::will_be_asked_again(const pengine::Action& action, int transition,
                                           std::optional<pengine::ClusterStatus>& status) const {
  const cib::Document& document = replica_.document();
  // Without probes, a refresh before the next plan would erase all knowledge of the start.
  if (!is_checked_start(action) || skips_probes(document.root())) return false;
  // A plan that did not see the start could start the resource on a second node.
  if (!is_in_cib(action, transition)) return false;
  if (!status) status = pengine::cluster_status(document, effects_.local_now());
  return !is_unmanaged(*status, action.resource);
}

// What follows the clone may be able to go on with this instance, which only a new plan can tell.
void TransitionRunner::on_check_passed(const pengine::Action& action) {
  const auto is_instance = [](const pengine::Action& each) {
    return !action_attribute(each, "CRM_meta_clone").empty();
  };
  if (!is_instance(action) || passed_.pending()) return;
  passed_.start(kSlowAfter, [this, is_instance] {
    const auto lags = [&](const auto& each) {
      const pengine::Action& other = action_at(each.first);
      return is_checked_start(other) && is_instance(other) &&
             ports_.clock->now() - each.second.since >= kSlowAfter;
    };
    if (std::ranges::any_of(patience_, lags)) abort("an instance has passed its health check");
  });
}

void TransitionRunner::await_left(LeftId id, Time until) {
  Patience& patience = left_.at(id).patience;
  ports_.timers->cancel(patience.timer);
  patience.until = until;
  patience.timer = ports_.timers->after(until - ports_.clock->now(), [this, id] {
    record_timeout(left_.at(id).action, id.first, left_.at(id).of_primary);
    end_left(id, false, ": no answer");
  });
}

void TransitionRunner::end_left(LeftId id, bool succeeded, const std::string& detail) {
  const Left ended = std::move(left_.extract(id).mapped());
  ports_.timers->cancel(ended.patience.timer);
  if (!succeeded)
    log_.about(ended.action.node, ended.action.resource)
        .warning("transition {}: {} on {} failed{}", id.first, ended.action.key, ended.action.node, detail);
  effects_.left_action_ended(fmt::format("{} on {} has ended", ended.action.key, ended.action.node),
                             succeeded);
}

void TransitionRunner::forget_left_on(const std::string& node) {
  for (auto each = left_.begin(); each != left_.end();) {
    const auto& [id, left] = *each++;
    if (left.action.node == node) end_left(id, false, ": its node was fenced");
  }
}

std::vector<bool> TransitionRunner::held_in(const pengine::Graph& graph) {
  // A resource may be managed again since its start was left.
  std::optional<pengine::ClusterStatus> status;
  std::erase_if(left_, [&](const auto& each) {
    const bool is_taken_over =
        each.second.was_in_cib && will_be_asked_again(each.second.action, each.first.first, status);
    if (is_taken_over) ports_.timers->cancel(each.second.patience.timer);
    return is_taken_over;
  });
  if (left_.empty()) return std::vector<bool>(graph.actions.size());
  const auto running =
      left_ | std::views::values | std::views::transform(&Left::action) | std::ranges::to<std::vector>();
  return held_actions(graph, running,
                      pengine::engine::read_configuration(replica_.document(), effects_.local_now()));
}

void TransitionRunner::tell_slow_actions() {
  const Time now = ports_.clock->now();
  const auto unix_seconds = [&](Time time) { return epoch_seconds(ports_.clock->wall() + (time - now)); };
  std::vector<pengine::SlowAction> slow;
  std::vector<LeftId> ids;
  const auto look_at = [&](int transition, const pengine::Action& action, const Patience& patience) {
    if (action.kind != pengine::Action::Kind::kResource || now - patience.since < kToldAfter ||
        slow.size() == kMostTold)
      return;
    const std::string task = action.key.ends_with("_monitor_0") ? "probe" : action.task;
    slow.push_back(
        {{task, cib::configured_id(action.resource), action.node, "", unix_seconds(patience.since)},
         unix_seconds(patience.until)});
    ids.emplace_back(transition, action.id);
  };
  for (const auto& [id, left] : left_) look_at(id.first, left.action, left.patience);
  for (const auto& [index, patience] : patience_) look_at(transition_->id(), action_at(index), patience);
  if (!left_.empty() || !patience_.empty()) tell_later();
  const bool is_listed = !replica_.document().section("status").child(pengine::kSlowActionList).empty();
  if (std::exchange(told_, ids) == ids && is_listed == !ids.empty()) return;
  effects_.submit(slow.empty() ? erase_notes(fmt::format("/cib/status/{}", pengine::kSlowActionList))
                               : write_note(pengine::slow_actions_xml(slow)),
                  "the actions that are slow", false);
}

void TransitionRunner::tell_later() {
  if (!tell_.pending()) tell_.start(kToldAfter, [this] { tell_slow_actions(); });
}

}  // namespace systole::controller
