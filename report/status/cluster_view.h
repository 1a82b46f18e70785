// ClusterView: the state of nodes and resources as people see it, read from a document. What status, crm_mon
// and crm_resource show is rendered from this and nothing else.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "cib/document.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::cli {

using pengine::NodeStatus, pengine::ResourceStatus;

struct OperationView {
  std::string resource, node, task, key, exit_reason, status;  // status: "complete", "Timed Out"…
  std::string entry;                                           // Its id in the history.
  bool has_key = true, has_reason = true;  // The history says its key; and its reason, if only "".
  std::int64_t interval_ms = 0, last_change = 0, exec_ms = 0, queue_ms = 0;
  int call = 0, rc = 0;
  std::string interrupted;  // The action that a crash has interrupted, if the entry stands for that.

  // For people.
  std::string name() const {
    if (!interrupted.empty()) return interrupted;
    return task == "monitor" && interval_ms == 0 ? "probe" : task;
  }
};

// One resource's history on one node.
struct HistoryView {
  std::string node, resource;
  bool orphan = false;
  int migration_threshold = pengine::kInfinity, fail_count = 0;
  std::int64_t last_failure = 0;
  std::vector<OperationView> operations;  // By call.
};

struct ClusterView {
  pengine::ClusterStatus status;  // As the scheduler sees it.
  std::vector<OperationView> failures;
  std::vector<HistoryView> history;  // By node, then resource.
  int node_count = 0;                // Also those that a selection leaves out.
  std::string stack, dc, dc_id, dc_version, cluster_name;
  bool quorate = false, mixed = false;

  const NodeStatus* node(std::string_view name) const;
};
ClusterView view_cluster(const cib::Document& document, WallTime now,
                         pengine::Pending pending = pengine::Pending::kShown);

// The monitors whose present result is "degraded". That is no failure: nothing is recovered.
std::vector<OperationView> degraded_monitors(const cib::Document& document, const ClusterView& view);
// Whether an operation that does not recur has followed this <lrm_rsc_op>.
bool is_superseded(pugi::xml_node op);

// The resource or instance with this id.
const ResourceStatus* find_status(const std::vector<ResourceStatus>& resources, std::string_view id);

// What a node's attributes record of one resource's failures, over all its operations.
struct FailureTally {
  int count = 0;          // At most INFINITY.
  std::int64_t last = 0;  // Unix seconds.
};
// By the name that the attributes use: "web", or "web:0" for an instance of a unique clone.
std::map<std::string, FailureTally> failure_tallies(const cib::Document& document, std::string_view node);

using cib::is_true;

}  // namespace systole::cli
