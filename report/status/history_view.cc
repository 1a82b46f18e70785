// Operation histories: what has been done on each node, and what failed.

#include "base/ocf.h"
#include "base/text.h"
#include "cib/document/fail_counts.h"
#include "cib/document/values.h"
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

struct Op {
  OperationView view;
  int status = 0;
};

Op read_op(pugi::xml_node xml, const std::string& resource, const std::string& node) {
  Op op;
  op.view.resource = resource;
  op.view.node = node;
  op.view.task = xml.attribute("operation").value();
  op.view.key = xml.attribute("operation_key").value();
  op.view.exit_reason = xml.attribute("exit-reason").value();
  op.view.has_reason = !xml.attribute("exit-reason").empty();
  op.status = xml.attribute("op-status").as_int();
  op.view.status = status_name(op.status);
  op.view.interval_ms = number(xml.attribute("interval"));
  op.view.last_change = number(xml.attribute("last-rc-change"));
  op.view.exec_ms = number(xml.attribute("exec-time"));
  op.view.queue_ms = number(xml.attribute("queue-time"));
  op.view.call = xml.attribute("call-id").as_int(-1);
  op.view.rc = xml.attribute("rc-code").as_int(1);
  op.view.entry = xml.attribute("id").value();
  op.view.has_key = !op.view.key.empty();
  if (!op.view.has_key) op.view.key = fmt::format("{}_{}_{}", resource, op.view.task, op.view.interval_ms);
  return op;
}

int count_value(std::string_view text) {
  if (text == "INFINITY") return 1'000'000;
  const auto value = leading_number<int>(text);
  return std::clamp(value, 0, 1'000'000);
}

void read_counts(const std::vector<AttributeValue>& attributes, HistoryView& view) {
  const std::string base = view.resource.substr(0, view.resource.find(':'));
  for (const AttributeValue& a : attributes) {
    const auto failure = cib::failure_attribute(a.name);
    if (!failure || (failure->resource != view.resource && failure->resource != base)) continue;
    if (failure->is_count)
      view.fail_count = std::min(1'000'000, view.fail_count + count_value(a.value));
    else
      view.last_failure = std::max(view.last_failure, leading_number<std::int64_t>(a.value));
  }
}

}  // namespace

pugi::xml_node failure_entry(const cib::Document& document, const pengine::FailureStatus& failure) {
  const pugi::xml_node resources = state_of(document, failure.node).child("lrm").child("lrm_resources");
  return resources.find_child_by_attribute("lrm_resource", "id", failure.resource.c_str())
      .find_child_by_attribute("lrm_rsc_op", "id", failure.entry.c_str());
}

std::vector<OperationView> read_failures(const cib::Document& document,
                                         const std::vector<pengine::FailureStatus>& failures) {
  std::vector<OperationView> views;
  for (const pengine::FailureStatus& failure : failures)
    if (const pugi::xml_node entry = failure_entry(document, failure))
      views.push_back(read_op(entry, failure.resource, failure.node).view);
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
  for (const NodeView& node : view.nodes) {
    if (!node.online) continue;
    for (const pugi::xml_node resource : state_of(document, node.name).child("lrm").child("lrm_resources")) {
      for (const pugi::xml_node op : resource.children("lrm_rsc_op")) {
        // The controller records the healthy counterpart with a mark, and Pacemaker the agent's own code.
        const int code = op.attribute("rc-code").as_int();
        const bool promoted = code == ocf::kRunningPromoted || code == ocf::kDegradedPromoted;
        const bool degraded =
            op.attribute("degraded").as_bool() || code == ocf::kDegraded || code == ocf::kDegradedPromoted;
        if (!degraded || is_superseded(op)) continue;
        found.push_back(read_op(op, resource.attribute("id").value(), node.name).view);
        found.back().rc = promoted ? ocf::kDegradedPromoted : ocf::kDegraded;
      }
    }
  }
  return found;
}

Histories read_histories(const cib::Document& document, const std::vector<NodeView>& nodes,
                         const std::vector<pengine::FailureStatus>& failures) {
  std::map<pengine::FailureStatus, std::size_t> failed;  // With their places.
  for (const auto& f : failures) failed.emplace(f, failed.size());
  Histories all;
  all.failures.resize(failures.size());
  for (const NodeView& node : nodes) {
    const pugi::xml_node state = state_of(document, node.name);
    const auto attributes = transient_attributes(document, "", node.name);
    for (const pugi::xml_node resource : state.child("lrm").child("lrm_resources").children("lrm_resource")) {
      const std::string id = resource.attribute("id").value();
      std::vector<Op> ops;
      for (const pugi::xml_node op : resource.children("lrm_rsc_op"))
        ops.push_back(read_op(op, id, node.name));
      // Pending operations come last, whatever their call id.
      std::stable_sort(ops.begin(), ops.end(), [](const Op& a, const Op& b) {
        if ((a.status == -1) != (b.status == -1)) return b.status == -1;
        return a.view.call < b.view.call;
      });
      for (const Op& op : ops) {
        if (const auto at = failed.find({node.name, id, op.view.entry}); at != failed.end())
          all.failures[at->second] = op.view;
      }
      HistoryView view;
      view.node = node.name;
      view.resource = id;
      const pugi::xml_node configured = find_resource(document, id);
      view.orphan = !configured;
      for (const Found& meta : effective_pairs(document, configured, "meta_attributes")) {
        if (meta.name == "migration-threshold" && !meta.value.empty())
          view.migration_threshold = count_value(meta.value);
      }
      read_counts(attributes, view);
      for (const Op& op : ops) view.operations.push_back(op.view);
      if (!view.operations.empty()) all.views.push_back(std::move(view));
    }
  }
  std::erase_if(all.failures, [](const OperationView& f) { return f.node.empty(); });
  return all;
}

}  // namespace systole::cli
