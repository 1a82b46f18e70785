// Operation histories: what has been done on each node, and what failed.

#include <set>

#include "base/ocf.h"
#include "base/text.h"
#include "cib/document/fail_counts.h"
#include "cib/document/values.h"
#include "cib/reading/nodes.h"
#include "pengine/observed/history.h"
#include "report/status/cluster_info.h"
#include "report/status/cluster_view_parts.h"
#include "report/status/resource_tree.h"

namespace systole::cli {
namespace {

std::int64_t number(pugi::xml_attribute attribute) { return attribute.as_llong(); }

const char* status_name(int status) {
  switch (status) {
    case -1:
      return "pending";
    case 0:
      return "complete";
    case 1:
      return "Cancelled";
    case 2:
      return "Timed Out";
    case 3:
      return "NOT SUPPORTED";
    case 4:
      return "Error";
    case 5:
      return "Hard error";
    case 6:
      return "Fatal error";
    case 7:
      return "Not installed";
    case 8:
      return "Internal communication failure";
    default:
      return "invalid";
  }
}

OperationView read_op(pugi::xml_node xml, const std::string& resource, const std::string& node) {
  OperationView op;
  op.resource = resource;
  op.node = node;
  op.task = xml.attribute("operation").value();
  op.key = xml.attribute("operation_key").value();
  op.exit_reason = xml.attribute("exit-reason").value();
  op.has_reason = !xml.attribute("exit-reason").empty();
  op.status = status_name(xml.attribute("op-status").as_int());
  op.interval_ms = number(xml.attribute("interval"));
  op.last_change = number(xml.attribute("last-rc-change"));
  op.exec_ms = number(xml.attribute("exec-time"));
  op.queue_ms = number(xml.attribute("queue-time"));
  op.call = xml.attribute("call-id").as_int(-1);
  op.rc = xml.attribute("rc-code").as_int(1);
  op.entry = xml.attribute("id").value();
  op.interrupted = xml.attribute(pengine::engine::kInterrupted).value();
  op.has_key = !op.key.empty();
  if (!op.has_key) op.key = fmt::format("{}_{}_{}", resource, op.task, op.interval_ms);
  return op;
}

// Each primitive under every name that a history may have for it.
std::map<std::string_view, const ResourceStatus*> by_history_name(const pengine::ClusterStatus& status) {
  std::map<std::string_view, const ResourceStatus*> found;
  for (const auto* list : {&status.resources, &status.connections}) {
    for (const ResourceStatus& top : *list) {
      for (const ResourceStatus* primitive : top.primitives()) {
        found.emplace(primitive->name(), primitive);
        found.emplace(cib::without_instance(primitive->id), primitive);
      }
    }
  }
  return found;
}

}  // namespace

std::map<std::string, FailureTally> failure_tallies(const cib::Document& document, std::string_view node) {
  std::map<std::string, FailureTally> tallies;
  for (const AttributeValue& attribute : transient_attributes(document, "", node)) {
    const auto failure = cib::failure_attribute(attribute.name);
    if (!failure) continue;
    FailureTally& tally = tallies[std::string(failure->resource)];
    if (failure->is_count)
      tally.count = pengine::add_scores(tally.count, std::max(0, cib::parse_score(attribute.value)));
    else
      tally.last = std::max(tally.last, leading_number<std::int64_t>(attribute.value));
  }
  return tallies;
}

pugi::xml_node failure_entry(const cib::Document& document, const pengine::FailureStatus& failure) {
  const pugi::xml_node resources =
      cib::node_state(document, failure.node).child("lrm").child("lrm_resources");
  return resources.find_child_by_attribute("lrm_resource", "id", failure.resource.c_str())
      .find_child_by_attribute("lrm_rsc_op", "id", failure.entry.c_str());
}

std::vector<OperationView> read_failures(const cib::Document& document,
                                         const std::vector<pengine::FailureStatus>& failures) {
  std::vector<OperationView> views;
  for (const pengine::FailureStatus& failure : failures)
    if (const pugi::xml_node entry = failure_entry(document, failure))
      views.push_back(read_op(entry, failure.resource, failure.node));
  return views;
}

bool is_superseded(pugi::xml_node op) {
  return !op.parent()
              .find_child([&](pugi::xml_node other) {
                return other.attribute("interval").as_int() == 0 &&
                       other.attribute("call-id").as_int() > op.attribute("call-id").as_int();
              })
              .empty();
}

std::vector<OperationView> degraded_monitors(const cib::Document& document, const ClusterView& view) {
  std::vector<OperationView> found;
  for (const NodeStatus& node : view.status.nodes) {
    if (!node.online) continue;
    for (const pugi::xml_node resource :
         cib::node_state(document, node.name).child("lrm").child("lrm_resources")) {
      for (const pugi::xml_node op : resource.children("lrm_rsc_op")) {
        // The controller records the healthy counterpart with a mark, and Pacemaker the agent's own code.
        const int code = op.attribute("rc-code").as_int();
        const bool promoted = code == ocf::kRunningPromoted || code == ocf::kDegradedPromoted;
        const bool degraded =
            op.attribute("degraded").as_bool() || code == ocf::kDegraded || code == ocf::kDegradedPromoted;
        if (!degraded || is_superseded(op)) continue;
        found.push_back(read_op(op, resource.attribute("id").value(), node.name));
        found.back().rc = promoted ? ocf::kDegradedPromoted : ocf::kDegraded;
      }
    }
  }
  return found;
}

std::vector<HistoryView> read_histories(const cib::Document& document, const pengine::ClusterStatus& status) {
  const auto primitives = by_history_name(status);
  std::vector<HistoryView> views;
  for (const NodeStatus& node : status.nodes) {
    const pugi::xml_node state = cib::node_state(document, node.name);
    const auto tallies = failure_tallies(document, node.name);
    for (const pugi::xml_node resource : state.child("lrm").child("lrm_resources").children("lrm_resource")) {
      HistoryView view{node.name, resource.attribute("id").value()};
      for (const pugi::xml_node op : resource.children("lrm_rsc_op"))
        view.operations.push_back(read_op(op, view.resource, node.name));
      if (view.operations.empty()) continue;
      // Pending operations come last, whatever their call id.
      std::ranges::stable_sort(view.operations, {}, [](const OperationView& op) {
        return std::pair(op.status == "pending", op.call);
      });
      const std::string configured = cib::configured_id(view.resource);
      auto known = primitives.find(view.resource);
      if (known == primitives.end()) known = primitives.find(configured);
      view.orphan =
          known == primitives.end() ? !find_resource(document, configured) : known->second->orphaned;
      if (known != primitives.end()) view.migration_threshold = known->second->migration_threshold;
      for (const std::string& name : std::set{view.resource, configured}) {
        const auto tally = tallies.find(name);
        if (tally == tallies.end()) continue;
        view.fail_count = pengine::add_scores(view.fail_count, tally->second.count);
        view.last_failure = std::max(view.last_failure, tally->second.last);
      }
      views.push_back(std::move(view));
    }
  }
  return views;
}

}  // namespace systole::cli
