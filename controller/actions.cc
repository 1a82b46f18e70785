#include "controller/actions.h"

#include "base/monitor_options.h"
#include "base/text.h"
#include "cib/document/values.h"
#include "controller/messages.pb.h"
#include "controller/records/digest.h"
#include "controller/records/properties.h"
#include "lrmd/health_check.h"

namespace systole::controller {
namespace {

constexpr std::string_view kMeta = "CRM_meta_";
constexpr Milliseconds kLongestAwaitedDelay = Seconds(10);

std::uint32_t milliseconds(std::int64_t value) {
  return static_cast<std::uint32_t>(std::clamp<std::int64_t>(value, 0, UINT32_MAX));
}

bool is_infinite(const std::string& offset) { return cib::parse_score(offset) == cib::kInfiniteScore; }

// Whether the operation's on-fail asks that the effect of a failure lasts until a person clears it.
bool waits_for_administrator(const wire::Action& action) {
  const auto found = action.meta().find("CRM_meta_on_fail");
  const std::string on_fail = found == action.meta().end() ? "" : lower_case(found->second);
  return on_fail == "block" || on_fail == "stop" || on_fail == "standby";
}

}  // namespace

std::string action_attribute(const pengine::Action& action, std::string_view name) {
  const auto found = std::find_if(action.attributes.begin(), action.attributes.end(),
                                  [&](const auto& a) { return a.first == name; });
  return found == action.attributes.end() ? std::string() : found->second;
}

std::int64_t action_number(const pengine::Action& action, std::string_view name, std::int64_t otherwise) {
  return parse_number(action_attribute(action, name)).value_or(otherwise);
}

wire::Action to_wire(const pengine::Action& action, NodeId target, const pengine::Graph& graph,
                     std::uint64_t activation) {
  wire::Action w;
  w.set_id(action.id);
  w.set_node(raw(target));
  w.set_node_name(action.node);
  w.set_task(action.task);
  w.set_key(action.key);
  w.set_resource(action.resource);
  w.set_agent_class(action.agent_class);
  w.set_provider(action.provider);
  w.set_type(action.agent_type);
  w.set_interval_ms(milliseconds(action_number(action, "CRM_meta_interval", 0)));
  w.set_timeout_ms(milliseconds(action_number(action, "CRM_meta_timeout", 20'000)));
  w.set_start_delay_ms(milliseconds(action_number(action, "CRM_meta_start_delay", 0)));
  w.set_expected_rc(static_cast<std::int32_t>(action_number(action, "CRM_meta_op_target_rc", 0)));
  w.set_start_failure_is_fatal(is_infinite(graph.failed_start_offset));
  w.set_stop_failure_is_fatal(is_infinite(graph.failed_stop_offset));
  w.set_activation(activation);
  if (action.task == "stop") w.set_shutdown_lock(action.shutdown_lock);
  w.set_earliest_stamp(action.earliest_stamp);
  w.set_replica_node(action.replica_node);
  w.set_replica_host(action.replica_host);
  for (const auto& [name, value] : action.attributes) {
    (std::string_view(name).starts_with(kMeta) ? *w.mutable_meta() : *w.mutable_parameters())[name] = value;
  }
  w.set_digest(operation_digest({action.attributes.begin(), action.attributes.end()}));
  if (action.task == "cancel") {
    w.set_kind(wire::Action::CANCEL);
    const std::string task = action_attribute(action, "CRM_meta_operation");
    w.set_task(task.empty() ? "monitor" : task);
  } else if (action.task == "delete" || action.task == "lrm_delete") {
    w.set_kind(wire::Action::DELETE);
  } else if (action.kind == pengine::Action::Kind::kCluster) {
    w.set_kind(wire::Action::SHUTDOWN);
  }
  return w;
}

Duration patience(const pengine::Action& action, const pengine::Graph& graph) {
  return Milliseconds(action_number(action, "CRM_meta_timeout", 20'000)) +
         Milliseconds(action_number(action, "CRM_meta_start_delay", 0)) + graph.cluster_delay;
}

bool is_checked_start(const pengine::Action& action) {
  return action.task == "start" && !action_attribute(action, action_variable(kHealthCheck)).empty();
}

bool starts_late(const wire::Action& action) {
  return action.kind() == wire::Action::RUN && action.interval_ms() > 0 &&
         Milliseconds(action.start_delay_ms()) > kLongestAwaitedDelay;
}

bool starts_late(const pengine::Action& action) {
  return action.kind == pengine::Action::Kind::kResource && action.task != "cancel" &&
         action_number(action, "CRM_meta_interval", 0) > 0 &&
         Milliseconds(action_number(action, "CRM_meta_start_delay", 0)) > kLongestAwaitedDelay;
}

bool is_connection(const wire::Action& action) {
  return action.type() == "remote" && action.provider() == "pacemaker" && action.agent_class() == "ocf";
}

wire::ActionResult not_connected(const std::string& transition_key) {
  wire::ActionResult result;
  result.set_transition_key(transition_key);
  result.set_rc(ocf::kGenericError);
  result.set_status(static_cast<int>(lrmd::OpStatus::kNotConnected));
  return result;
}

bool is_notification(const pengine::Action& action, std::string_view type) {
  return action.kind == pengine::Action::Kind::kResource && action.task == "notify" &&
         action_attribute(action, "CRM_meta_notify_type") == type;
}

stonith::Request fencing_request(const pengine::Action& action, const NodeLife& life,
                                 const pengine::Graph& graph, const std::string& dc) {
  stonith::Request request;
  request.target = action.node;
  request.life = life;
  request.action = action_attribute(action, "CRM_meta_stonith_action");
  if (request.action.empty()) request.action = "reboot";
  request.timeout = graph.stonith_timeout;
  if (const auto delay = parse_interval(action_attribute(action, "CRM_meta_priority_fencing_delay"))) {
    request.delay = *delay;
  }
  request.rival_delay = action.rival_delay;
  request.cause = action.fence_cause;
  request.requester = {.program = "controller", .node = dc};
  request.origin = origin_text(request.requester);
  return request;
}

std::string transition_key(const wire::Action& action, int transition, const std::string& uuid) {
  return to_string(TransitionKey{action.id(), transition, action.expected_rc(), uuid});
}

Recorded pending(const wire::Action& action, const std::string& key, std::int64_t now) {
  Recorded r;
  r.resource = action.resource();
  r.kind = {action.agent_class(), action.provider(), action.type()};
  r.task = action.task();
  r.interval_ms = action.interval_ms();
  r.node = action.node_name();
  r.transition_key = key;
  r.digest = action.digest();
  const auto meta = [&](const char* name) {
    const auto found = action.meta().find(name);
    return found == action.meta().end() ? std::string() : found->second;
  };
  r.migrate_source = meta("CRM_meta_migrate_source");
  r.migrate_target = meta("CRM_meta_migrate_target");
  r.changed = now;
  return r;
}

lrmd::Operation to_operation(const wire::Action& action, const std::string& key) {
  lrmd::Operation op;
  op.resource = action.resource();
  op.agent = {action.agent_class(), action.provider(), action.type()};
  op.task = action.task();
  op.interval = Milliseconds(action.interval_ms());
  op.timeout = Milliseconds(action.timeout_ms());
  op.start_delay = Milliseconds(action.start_delay_ms());
  op.parameters = {action.parameters().begin(), action.parameters().end()};
  op.meta = {action.meta().begin(), action.meta().end()};
  op.transition_key = key;
  op.activation = action.activation();
  op.replica_node = action.replica_node();
  return op;
}

Recorded to_recorded(const wire::Action& action, const lrmd::OpResult& result) {
  Recorded r = pending(action, result.transition_key, epoch_seconds(result.changed_at));
  r.kind.advice = result.advice;
  r.call_id = result.call_id;
  r.rc = effective_rc(result.rc);
  r.degraded = r.rc != result.rc;
  r.status = static_cast<int>(result.status);
  r.exit_reason = result.exit_reason;
  r.exec_ms = to_ms(result.exec_time);
  r.queue_ms = to_ms(result.queue_time);
  r.shutdown_lock = action.shutdown_lock();
  if (!waits_for_administrator(action)) r.obstacle = result.obstacle;
  r.by_check = r.obstacle == lrmd::kFailedCheck;
  if (r.by_check) r.obstacle.clear();
  r.clears_itself = !r.obstacle.empty();
  r.check = result.check;
  r.failed_checks = result.failed_checks;
  r.failing_ms = to_ms(result.failing_for);
  if (r.by_check) r.exit_reason += " (the cluster tries again by itself)";
  return r;
}

}  // namespace systole::controller
