#include "controller/records/history_changes.h"

#include "cib/document/fail_counts.h"
#include "controller/records/attributes.h"
#include "controller/records/node_states.h"
#include "pengine/analysis/left_alone.h"
#include "pengine/analysis/operation_times.h"
#include "pengine/observed/history.h"
#include "pengine/observed/streaks.h"

namespace systole::controller {
namespace {

// A fail count does not tell whether a resource fails again and again now, or did so last month.
void keep_earlier_failures(pugi::xml_node resource, pugi::xml_node present, const Recorded& op) {
  using pengine::engine::kEarlierFailures;
  const std::string id = op.resource + "_last_failure_0";
  pugi::xml_node entry = resource.find_child_by_attribute("lrm_rsc_op", "id", id.c_str());
  const pugi::xml_node old = present.find_child_by_attribute("lrm_rsc_op", "id", id.c_str());
  std::string times = old.attribute(kEarlierFailures).value();
  // A monitor may report one failure with several exit codes.
  if (old.attribute(kEarlierFailures) && old.attribute("call-id").as_int() != op.call_id)
    times = old.attribute("last-rc-change").value() +
            (times.empty() ? "" : " " + times.substr(0, times.find(' ')));
  if (!entry.attribute(kEarlierFailures)) entry.append_attribute(kEarlierFailures) = times.c_str();
  pengine::engine::continue_streak(entry, old, present);
}

}  // namespace

void Beginning::begins(const std::string& node_id, const Recorded& pending) {
  const std::vector<Entry> entries = history_entries(pending);
  if (entries.empty()) return;
  pugi::xml_node state = status_.find_child_by_attribute("node_state", "id", node_id.c_str());
  if (!state) {
    state = status_.append_child("node_state");
    state.append_attribute("id") = node_id.c_str();
    state.append_attribute("uname") = pending.node.c_str();
  }
  append_history(state, node_id, pending.resource, pending.kind, entries);
}

void Beginning::erases(const std::string& node_id, const std::string& resource, const std::string& entry) {
  paths_ += fmt::format("{}/cib/status/node_state[@id='{}']/lrm/lrm_resources/lrm_resource[@id='{}']",
                        paths_.empty() ? "" : " | ", node_id, resource);
  if (!entry.empty()) paths_ += fmt::format("/lrm_rsc_op[@id='{}']", entry);
}

std::vector<cib::Op> Beginning::ops() const {
  std::vector<cib::Op> ops;
  if (!paths_.empty()) ops.push_back({.kind = cib::Op::Kind::kDeleteAll, .xpath = paths_});
  if (status_.first_child())
    ops.push_back({.kind = cib::Op::Kind::kModify,
                   .section = "status",
                   .xml = cib::to_xml(status_),
                   .allow_create = true});
  for (cib::Op& op : ops) {
    op.user = "hacluster";
    op.client = clients::kPending;
  }
  return ops;
}

std::vector<HistoryUpdate> marked_for_recovery(std::vector<HistoryUpdate> results, const std::string& node,
                                               const cib::Document& document, LocalTime now) {
  const auto is_failed_monitor = [](const Recorded& op) { return op.interval_ms > 0 && has_failed(op); };
  std::vector<std::string> failed;
  for (const HistoryUpdate& result : results)
    if (is_failed_monitor(result.op)) failed.push_back(result.op.resource);
  const std::set<std::string> left_alone = pengine::left_alone(document, now, node, failed);
  for (HistoryUpdate& result : results) {
    if (!is_failed_monitor(result.op) || left_alone.contains(result.op.resource)) continue;
    for (Entry& entry : result.entries) entry.emplace_back(pengine::engine::kNeedsRecovery, "true");
  }
  return results;
}

void append_results(pugi::xml_node state, const std::vector<HistoryUpdate>& results, pugi::xml_node histories,
                    pugi::xml_node attributes) {
  const std::string id = state.attribute("id").value();
  std::map<std::string, std::string> counts;
  for (const auto& [op, entries, failure] : results) {
    const pugi::xml_node resource = append_history(state, id, op.resource, op.kind, entries);
    const pugi::xml_node present =
        histories.find_child_by_attribute("lrm_resource", "id", op.resource.c_str());
    blank_stale_attributes(resource, present);
    const std::int64_t lock = std::max(lock_of(resource), lock_of(present));
    // One without entries is out of date.
    const std::int64_t after = entries.empty() ? lock : lock_after(op, lock);
    if (after != lock) set_lock(resource, after);
    if (!failure) continue;
    keep_earlier_failures(resource, present, op);
    const std::string name = cib::kFailCount + failure->suffix;
    auto [count, fresh] = counts.try_emplace(name);
    if (fresh) count->second = find_pair(attributes, name).attribute("value").value();
    count->second = count_up(count->second, failure->fatal);
    append_attribute(state, id, name, count->second);
    append_attribute(state, id, cib::kLastFailure + failure->suffix, std::to_string(op.changed));
  }
}

}  // namespace systole::controller
