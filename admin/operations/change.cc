#include "admin/operations/change.h"

#include "admin/state/votes.h"
#include "base/ocf.h"
#include "cib/document/fail_counts.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/whatif_events.h"
#include "report/status/cluster_view_parts.h"

namespace systole::crm {
namespace {

bool is_within(const cib::Document& document, const std::string& history_id, const std::string& wanted) {
  const std::string id = cib::configured_id(history_id);
  if (wanted.empty() || id == wanted || history_id == wanted) return true;
  for (auto resource = Configuration(document.root()).find_resource(id); resource;
       resource = resource.parent())
    if (is_resource(resource) && attr(resource, "id") == wanted) return true;
  return false;
}

// The cluster erases the whole history of a failed resource and probes it again. To plan what follows, the
// probe is assumed to find what the newest operation has found: a resource that did not stop still runs, and
// one that a monitor found stopped is stopped. After other failures it is as its last good operation left it.
void forget_failure(pugi::xml_node entry) {
  pugi::xml_node history = entry.parent();
  const int call = entry.attribute("call-id").as_int();
  const bool newest =
      !history.find_child([&](pugi::xml_node op) { return op.attribute("call-id").as_int() > call; });
  const bool runs = newest && attr(entry, "operation") == "stop",
             stopped = newest && entry.attribute("rc-code").as_int() == ocf::kNotRunning;
  for (pugi::xml_node operation : elements(history)) {
    if (operation.attribute("call-id").as_int() != call) continue;
    if (runs && attr(operation, "id").ends_with("_last_0")) {
      for (const char* name : {"transition-key", "transition-magic", "exit-reason"})
        operation.remove_attribute(name);
      set_attr(operation, "operation", "start");
      set_attr(operation, "rc-code", "0");
      set_attr(operation, "op-status", "0");
    } else {
      history.remove_child(operation);
    }
  }
  if ((stopped && !runs) || !history.find_child_by_attribute("lrm_rsc_op", "interval", "0"))
    history.parent().remove_child(history);
}

void forget_failures(cib::Document& document, const cli::Cleanup& what, WallTime now) {
  for (const pengine::FailureStatus& failure : pengine::cluster_status(document, local_time(now)).failures)
    if ((what.node.empty() || failure.node == what.node) &&
        is_within(document, failure.resource, what.resource))
      forget_failure(cli::failure_entry(document, failure));
}

// Removes the transient attributes of a node, or of all, whose names `matches`.
void remove_attributes(cib::Document& document, const std::string& node,
                       const std::function<bool(std::string_view)>& matches) {
  for (const pugi::xml_node state : document.section("status").children("node_state")) {
    if (!node.empty() && attr(state, "uname") != node) continue;
    for (pugi::xml_node set : state.child("transient_attributes").children())
      for (const pugi::xml_node pair : elements(set))
        if (matches(attr(pair, "name"))) set.remove_child(pair);
  }
}

}  // namespace

Result<void> send_orders(cli::Session& session, const std::vector<Order>& orders) {
  for (const Order& order : orders) {
    Result<void> sent;
    if (const auto* attribute = std::get_if<TransientAttribute>(&order))
      sent = attribute->value ? session.set_attribute(attribute->node, attribute->name, *attribute->value)
                              : session.delete_attribute(attribute->node, attribute->name);
    else if (const auto* cleanup = std::get_if<cli::Cleanup>(&order))
      sent = session.cleanup(*cleanup);
    else if (const auto* off = std::get_if<ConfirmOff>(&order))
      sent = session.confirm_off(off->node);
    else if (std::holds_alternative<StopWaiting>(order))
      sent = session.cancel_wait_for_all();
    else if (const auto* dismissal = std::get_if<Dismiss>(&order))
      sent = session.dropped_changes({dismissal->id}).map([](const auto&) {});
    else if (const auto* rest = std::get_if<AfterStop>(&order))
      sent = rest->carry_out(session);
    else
      sent = session.fence(std::get<Fence>(order).node, "reboot", {}).map([](const auto&) {});
    if (!sent) return sent;
  }
  return {};
}

cib::Document expected_cib(cib::Document after, const std::vector<Order>& orders,
                           const cli::ClusterInfo& info, WallTime now) {
  for (const Order& order : orders) {
    if (const auto* attribute = std::get_if<TransientAttribute>(&order)) {
      remove_attributes(after, attribute->node,
                        [&](std::string_view name) { return name == attribute->name; });
      if (attribute->value) (void)send_orders(*cli::memory_session(after, {}, ""), {order});
    } else if (const auto* cleanup = std::get_if<cli::Cleanup>(&order)) {
      forget_failures(after, *cleanup, now);
      remove_attributes(after, cleanup->node, [&](std::string_view name) {
        const auto failure = cib::failure_attribute(name);
        return failure && is_within(after, std::string(failure->resource), cleanup->resource);
      });
    } else if (const auto* off = std::get_if<ConfirmOff>(&order)) {
      pengine::inject_node(after, off->node, false, true);
    } else if (std::holds_alternative<StopWaiting>(order)) {
      pengine::inject_quorum(after, true);
    } else if (std::holds_alternative<Fence>(order)) {
      pengine::inject_node(after, std::get<Fence>(order).node, false, false);
      pengine::follow_membership(after, cli::votes_of(info));
      // The ring knows of a lost member before the CIB does.
      const cli::ClusterInfo::Node* node = info.find(std::get<Fence>(order).node);
      if (node != nullptr && !info.auto_tie_breaker)
        pengine::inject_quorum(after, info.votes >= info.threshold + (node->member ? node->votes : 0));
      if (!info.quorate) pengine::inject_quorum(after, false);
    }
  }
  return after;
}

}  // namespace systole::crm
