#include "controller/dc/stop_failure_changes.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/mutation.h"
#include "cib/document/member_release.h"
#include "cib/document/path.h"
#include "cib/fencing/levels.h"
#include "controller/records/attributes.h"
#include "controller/records/configured.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"
#include "controller/records/remote_states.h"
#include "controller/records/results.h"
#include "pengine/analysis/stop_failures.h"
#include "pengine/analysis/watchdogs.h"

namespace systole::controller {
namespace {

using pengine::FailedStop;
using pengine::StopFailureRecord;
using Stage = StopFailureRecord::Stage;

pugi::xml_node history_on(pugi::xml_node state, const std::string& resource) {
  return state.child("lrm")
      .child("lrm_resources")
      .find_child_by_attribute("lrm_resource", "id", resource.c_str());
}

pugi::xml_node node_entry(const cib::Document& document, const std::string& name) {
  return document.section("nodes").find_child_by_attribute("node", "uname", name.c_str());
}

bool is_guest(const cib::Document& document, const std::string& name) {
  return *node_state(document, name).attribute("container").value() != '\0';
}

enum class LastSuccess { kNone, kStop, kStart };

// The resource's last action on a node, if it succeeded and nothing failed after it. Probes prove nothing: an
// agent that cannot start or stop may well report either state.
LastSuccess last_success(pugi::xml_node history) {
  pugi::xml_node last;
  int failed_call = -1;
  for (const pugi::xml_node op : history.children("lrm_rsc_op")) {
    const int call = op.attribute("call-id").as_int(-1);
    if (op.attribute("op-status").as_int() == static_cast<int>(lrmd::OpStatus::kPending))
      return LastSuccess::kNone;
    if (std::string_view(op.attribute("id").value()).ends_with("_last_failure_0")) {
      // The scheduler acts on a failed stop as long as it is in the history, whatever came later.
      if (std::string_view(op.attribute("operation").value()) == "stop") return LastSuccess::kNone;
      failed_call = call;
    } else if (op.attribute("interval").as_int() == 0 && call > last.attribute("call-id").as_int(-1)) {
      last = op;
    }
  }
  if (last.attribute("call-id").as_int(-1) <= failed_call || last.attribute("op-status").as_int() != 0 ||
      last.attribute("rc-code").as_int() != 0)
    return LastSuccess::kNone;
  const std::string_view task = last.attribute("operation").value();
  if (task == "stop") return LastSuccess::kStop;
  const bool started = task == "start" || task == "promote" || task == "demote" || task == "migrate_from";
  return started ? LastSuccess::kStart : LastSuccess::kNone;
}

// A member, or a remote or guest node that is connected.
bool is_present(pugi::xml_node state) {
  return std::string_view(state.attribute("join").value()) == "member" ||
         state.attribute("connection").as_ullong() != 0;
}

bool runs_on_a_present_node(const cib::Document& document, const std::string& resource) {
  return !document.section("status")
              .find_child([&](pugi::xml_node state) {
                return is_present(state) && last_success(history_on(state, resource)) == LastSuccess::kStart;
              })
              .empty();
}

bool fails_to_stop_elsewhere(const cib::Document& document, const FailedStop& failure) {
  for (const pugi::xml_node state : document.section("status").children("node_state"))
    for (const FailedStop& other : pengine::failed_stops(state))
      if (other.node != failure.node &&
          without_instance(other.resource) == without_instance(failure.resource))
        return true;
  return false;
}

// What a failed stop shows about its cause. `earlier` is the node's record of the resource, or null.
Stage stage_of(const cib::Document& document, const FailedStop& failure, const StopFailureRecord* earlier) {
  const bool runs = runs_on_a_present_node(document, failure.resource);
  if (earlier == nullptr) return runs ? Stage::kRecovered : Stage::kFenced;
  return runs || !fails_to_stop_elsewhere(document, failure) ? Stage::kExcluded : Stage::kFenced;
}

// Whether a DC will see the node's fencing succeed. None does if the node can only fence itself, or if it is
// a guest. A DC of the previous release knows no record that awaits a fencing.
bool fencing_is_witnessed(const cib::Document& document, const std::string& target) {
  if (is_guest(document, target) ||
      !cib::all_members_speak(document.section("status"), cib::kLevelOfRelease05))
    return false;
  const cib::fencing::Registry registry = cib::fencing::parse_registry(document.root());
  const auto can_fence = [&](const std::string& executor) {
    cib::fencing::Obstacles unused;
    return cib::fencing::can_fence(registry, {}, target, executor, {}, unused);
  };
  const pugi::xml_node own = node_state(document, target);
  const bool needs_no_device = pengine::has_armed_watchdog(own) || !can_fence(target);
  return !document.section("status")
              .find_child([&](pugi::xml_node state) {
                return state != own && std::string_view(state.attribute("join").value()) == "member" &&
                       (needs_no_device || can_fence(state.attribute("uname").value()));
              })
              .empty();
}

// A fencing erases the incarnation, and a clean shutdown does not.
bool was_fenced(pugi::xml_node state) {
  return is_fenced_remote(state) || (std::string_view(state.attribute("expected").value()) == "down" &&
                                     state.attribute("incarnation").empty());
}

// The node was not seen to be fenced, and has restarted or was cleaned up.
bool has_outlived(const cib::Document& document, const StopFailureRecord& record) {
  const pugi::xml_node state = node_state(document, record.failure.node);
  return record.awaits_fencing() && is_present(state) &&
         !std::ranges::contains(pengine::failed_stops(state), record.failure);
}

// A fencing erases the failed stop, and one that a person orders follows no plan before which it could be
// recorded.
std::vector<StopFailureRecord> records_of_blocked(const cib::Document& document,
                                                  const std::vector<StopFailureRecord>& records) {
  std::vector<StopFailureRecord> added;
  for (const pugi::xml_node state : document.section("status").children("node_state"))
    for (const FailedStop& failure : pengine::failed_stops(state))
      if (pengine::own_record(records, failure.node, failure.resource) == nullptr &&
          pengine::forbidding_record(records, failure) && !node_entry(document, failure.node).empty() &&
          fencing_is_witnessed(document, failure.node))
        added.push_back({failure, Stage::kBlocked});
  return added;
}

bool is_obsolete(const cib::Document& document, const ConfiguredResources& configured,
                 const FailedStop& failure, bool between_transitions) {
  const pugi::xml_node history = history_on(node_state(document, failure.node), failure.resource);
  const LastSuccess success = last_success(history);
  if (success == LastSuccess::kStop || (success == LastSuccess::kStart && between_transitions)) return true;
  // A deleted resource is still stopped wherever it has a history.
  const auto has_history = [&](pugi::xml_node state) { return !history_on(state, failure.resource).empty(); };
  return !configured.has(failure.resource) && document.section("status").find_child(has_history).empty();
}

cib::Op record_op(cib::Op::Kind kind) {
  cib::Op op;
  op.kind = kind;
  op.user = "hacluster";
  op.client = kStopFailureClient;
  return op;
}

std::optional<cib::Op> write_records(const cib::Document& document,
                                     const std::vector<StopFailureRecord>& records) {
  if (records.empty()) return {};
  pugi::xml_document change;
  const pugi::xml_node nodes = change.append_child("nodes");
  for (const StopFailureRecord& record : records) {
    const pugi::xml_node entry = node_entry(document, record.failure.node);
    const std::string id = entry.attribute("id").value();
    const std::string name = record.attribute_name();
    const pugi::xml_node known = find_pair(entry, name);
    const std::string set_id = known.empty() ? "nodes-" + id : known.parent().attribute("id").value();
    const std::string pair_id = known.empty() ? set_id + "-" + id_part(name) : known.attribute("id").value();
    pugi::xml_node pair =
        child_with_id(child_with_id(nodes, "node", id), "instance_attributes", set_id).append_child("nvpair");
    pair.append_attribute("id") = pair_id.c_str();
    pair.append_attribute("name") = name.c_str();
    pair.append_attribute("value") = record.attribute_value().c_str();
  }
  cib::Op op = record_op(cib::Op::Kind::kModify);
  op.section = "nodes";
  op.allow_create = true;
  op.xml = cib::to_xml(nodes);
  return op;
}

// As many as one XPath has room for; the next revision takes the rest.
cib::Op delete_records(const cib::Document& document, const std::vector<StopFailureRecord>& records) {
  cib::Op op = record_op(cib::Op::Kind::kDeleteAll);
  for (const StopFailureRecord& record : records) {
    if (op.xpath.size() > cib::kMaxPath / 2) break;
    const pugi::xml_node pair = find_pair(node_entry(document, record.failure.node), record.attribute_name());
    op.xpath += fmt::format("{}/cib/configuration/nodes/node/instance_attributes/nvpair[@id='{}']",
                            op.xpath.empty() ? "" : " | ", pair.attribute("id").value());
  }
  return op;
}

}  // namespace

std::optional<cib::Op> record_failed_stops(const cib::Document& document,
                                           const std::vector<std::string>& targets) {
  std::vector<StopFailureRecord> all = pengine::stop_failure_records(document);
  std::vector<StopFailureRecord> added;
  for (const std::string& target : targets) {
    if (node_entry(document, target).empty()) continue;
    for (const FailedStop& failure : pengine::failed_stops(node_state(document, target))) {
      const StopFailureRecord* earlier = pengine::own_record(all, failure.node, failure.resource);
      if ((earlier != nullptr && earlier->failure == failure && earlier->stage != Stage::kBlocked) ||
          pengine::forbidding_record(all, failure))
        continue;
      // A node that is back before its fencing has ended may have been reset by it, and would be for ever.
      const bool ordered_before = earlier != nullptr && earlier->stage == Stage::kOrdered;
      if (earlier != nullptr && earlier->awaits_fencing()) earlier = nullptr;
      Stage stage = stage_of(document, failure, earlier);
      // That an exclusion is older than the failure is what has the node switched off. A guest is switched
      // on by the cluster itself, so only a record keeps it off.
      if (earlier != nullptr && earlier->stage >= Stage::kExcluded && stage == Stage::kExcluded) {
        if (!is_guest(document, target) || mutation("guest-never-left-off")) continue;
        stage = Stage::kOff;
      }
      if (stage == Stage::kFenced && !ordered_before && fencing_is_witnessed(document, target))
        stage = Stage::kOrdered;
      added.push_back({failure, stage});
      all.push_back(added.back());
    }
  }
  return write_records(document, added);
}

std::optional<cib::Op> revise_stop_failure_records(const cib::Document& document, bool between_transitions,
                                                   LocalTime now) {
  const std::vector<StopFailureRecord> records = pengine::stop_failure_records(document);
  if (records.empty()) return {};
  const ConfiguredResources configured(document.section("resources"));
  std::vector<StopFailureRecord> obsolete;
  std::vector<StopFailureRecord> fenced, revised = records_of_blocked(document, records);
  for (const StopFailureRecord& record : records) {
    if (record.awaits_fencing() && was_fenced(node_state(document, record.failure.node)))
      fenced.push_back({record.failure, Stage::kFenced});
    else if ((record.stage == Stage::kBlocked && has_outlived(document, record)) ||
             (is_obsolete(document, configured, record.failure, between_transitions) &&
              !pengine::guards_a_companion(document, now, record)))
      obsolete.push_back(record);
    else if (between_transitions && (record.stage == Stage::kFenced || has_outlived(document, record)) &&
             runs_on_a_present_node(document, record.failure.resource))
      revised.push_back({record.failure, Stage::kRecovered});
  }
  if (!fenced.empty()) return write_records(document, fenced);
  if (!obsolete.empty()) return delete_records(document, obsolete);
  return write_records(document, revised);
}

}  // namespace systole::controller
