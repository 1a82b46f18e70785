#include "controller/records/results.h"

#include <algorithm>
#include <cctype>

#include "base/ocf.h"
#include "cib/document.h"
#include "cib/reading/counting.h"
#include "controller/records/properties.h"
#include "pengine/observed/history.h"
#include "pengine/observed/stop_records.h"
#include "pengine/observed/streaks.h"

namespace systole::controller {
namespace {

constexpr const char* kLock = "shutdown-lock";
constexpr const char* kRestartDigest = "op-restart-digest";
constexpr const char* kStartedDigest = "op-started-digest";

pugi::xml_node only_child(pugi::xml_node parent, const char* name) {
  if (pugi::xml_node found = parent.child(name)) return found;
  return parent.append_child(name);
}

// A finished reload leaves the resource in its role, with other parameters. Its entry replaces that of the
// start or the promotion.
std::string_view recorded_task(const Recorded& op) {
  if (op.task != "reload" && op.task != "reload-agent") return op.task;
  if (op.stays_promoted) return "promote";
  return op.status == static_cast<int>(lrmd::OpStatus::kDone) ? "start" : "monitor";
}

Entry entry(const Recorded& op, std::string id) {
  const std::string task(recorded_task(op));
  Entry e{{"id", std::move(id)},
          {"operation_key", operation_key(op.resource, task, op.interval_ms)},
          {"operation", task},
          {"crm_feature_set", kFeatureSet},
          {"transition-key", op.transition_key},
          {"transition-magic", fmt::format("{}:{};{}", op.status, op.rc, op.transition_key)},
          {"exit-reason", op.exit_reason},
          {"on_node", op.node},
          {"call-id", std::to_string(op.call_id)},
          {"rc-code", std::to_string(op.rc)},
          {"op-status", std::to_string(op.status)},
          {"interval", std::to_string(op.interval_ms)},
          {"last-rc-change", std::to_string(op.changed)},
          {"exec-time", std::to_string(op.exec_ms)},
          {"queue-time", std::to_string(op.queue_ms)},
          {"op-digest", op.digest}};
  if (!op.started_digest.empty()) e.emplace_back(kStartedDigest, op.started_digest);
  if (op.restart) {
    e.emplace_back("op-force-restart", op.restart->parameters);
    e.emplace_back(kRestartDigest, op.restart->digest);
  }
  if (op.interval_ms > 0) e.emplace_back("degraded", op.degraded ? "true" : "false");
  if (op.failed_checks > 0) e.emplace_back(pengine::engine::kFailedChecks, std::to_string(op.failed_checks));
  if (op.failing_ms > 0) e.emplace_back(pengine::engine::kFailingFor, std::to_string(op.failing_ms));
  if (op.check.impairment != Impairment::kNone)
    e.emplace_back(pengine::engine::kImpairment, impairment_name(op.check.impairment));
  if (op.check.lasts) e.emplace_back(pengine::engine::kImpairmentLasts, "true");
  if (op.check.certificate_expires > 0)
    e.emplace_back(pengine::engine::kCertificateExpires, std::to_string(op.check.certificate_expires));
  if (op.check.ended) e.emplace_back(pengine::engine::kProgramEnded, "true");
  if (op.clears_itself) e.emplace_back(pengine::engine::kClearsItself, "true");
  if (op.by_check) e.emplace_back(pengine::engine::kFailedByCheck, "true");
  if (!op.interrupted.empty()) e.emplace_back(pengine::engine::kInterrupted, op.interrupted);
  if (task == "start" && op.task != task && has_failed(op))
    e.emplace_back(pengine::engine::kFailedReload, "true");
  if (op.idle_since_boot) e.emplace_back(pengine::kIdleSinceBoot, "true");
  // By these the scheduler knows of migrations that were not finished.
  if (!op.migrate_source.empty()) e.emplace_back("migrate_source", op.migrate_source);
  if (!op.migrate_target.empty()) e.emplace_back("migrate_target", op.migrate_target);
  return e;
}

int expected_rc(const Recorded& op) {
  const auto key = parse_transition_key(op.transition_key);
  return key ? key->expected_rc : ocf::kOk;
}

void set_advice(pugi::xml_node lrm_resource, const AdvisedTimeouts& advice) {
  if (advice.empty()) return;
  lrm_resource.remove_attribute(kAdvisedTimeoutsAttribute);
  lrm_resource.append_attribute(kAdvisedTimeoutsAttribute) = advice.text().c_str();
}

pugi::xml_node append_lrm_resource(pugi::xml_node resources, const std::string& id,
                                   const ResourceKind& kind) {
  pugi::xml_node element = resources.append_child("lrm_resource");
  element.append_attribute("id") = id.c_str();
  element.append_attribute("type") = kind.type.c_str();
  element.append_attribute("class") = kind.agent_class.c_str();
  if (!kind.provider.empty()) element.append_attribute("provider") = kind.provider.c_str();
  set_advice(element, kind.advice);
  return element;
}

void append_entry(pugi::xml_node resource, const Entry& entry) {
  pugi::xml_node op = resource.append_child("lrm_rsc_op");
  for (const auto& [name, value] : entry) op.append_attribute(name.c_str()) = value.c_str();
}

}  // namespace

std::string to_string(const TransitionKey& key) {
  return fmt::format("{}:{}:{}:{}", key.action, key.transition, key.expected_rc, key.uuid);
}

std::optional<TransitionKey> parse_transition_key(std::string_view text) {
  std::int64_t numbers[3] = {};
  for (std::int64_t& number : numbers) {
    const std::size_t colon = text.find(':');
    if (colon == std::string_view::npos) return {};
    const auto parsed = parse_number(text.substr(0, colon));
    if (!parsed || *parsed < INT32_MIN || *parsed > INT32_MAX) return {};
    number = *parsed;
    text.remove_prefix(colon + 1);
  }
  return TransitionKey{static_cast<int>(numbers[0]), static_cast<int>(numbers[1]),
                       static_cast<int>(numbers[2]), std::string(text)};
}

std::string operation_key(std::string_view resource, std::string_view task, std::int64_t interval_ms) {
  return fmt::format("{}_{}_{}", resource, task, interval_ms);
}

bool is_recorded(std::string_view task) {
  return task != "cancel" && task != "delete" && task != "notify" && task != "meta-data";
}

int effective_rc(int rc) {
  if (rc == ocf::kDegraded) return ocf::kOk;
  if (rc == ocf::kDegradedPromoted) return ocf::kRunningPromoted;
  return rc;
}

bool has_failed(const Recorded& op) {
  switch (static_cast<lrmd::OpStatus>(op.status)) {
    case lrmd::OpStatus::kPending:
    case lrmd::OpStatus::kCancelled:
      return false;
    case lrmd::OpStatus::kDone:
      return effective_rc(op.rc) != expected_rc(op);
    default:
      return true;
  }
}

std::vector<Entry> history_entries(const Recorded& op) {
  if (!is_recorded(op.task)) return {};
  const std::string last = op.resource + "_last_0";
  if (op.task == "migrate_to" || op.task == "migrate_from") {
    return {entry(op, operation_key(op.resource, op.task, op.interval_ms))};
  }
  if (has_failed(op)) {
    std::vector<Entry> entries{entry(op, op.resource + "_last_failure_0")};
    // As with a recurring monitor, the last entry goes on saying in which role the resource runs.
    if (op.interval_ms == 0 && op.task != kDeclaredFailure) entries.push_back(entry(op, last));
    return entries;
  }
  if (op.interval_ms == 0) return {entry(op, last)};
  if (op.pending()) return {};
  return {entry(op, operation_key(op.resource, op.task, op.interval_ms))};
}

std::optional<Failure> counts_as(const Recorded& op, bool start_fatal, bool stop_fatal) {
  if (!has_failed(op)) return {};
  // It is fatal for all that add the counters up, such as a DC of an older release, which tries the next
  // node.
  if (op.by_check) return Failure{fmt::format("{}#{}_0", op.resource, pengine::engine::kCheckCounter), true};
  const bool start = op.task == "start", stop = op.task == "stop";
  const bool others = op.task == "promote" || op.task == "demote" || op.task == kDeclaredFailure;
  if (op.interval_ms == 0 && !start && !stop && !others) return {};
  return Failure{fmt::format("{}#{}_{}", op.resource, op.task, op.interval_ms),
                 (start && start_fatal) || (stop && stop_fatal)};
}

std::int64_t lock_after(const Recorded& op, std::int64_t now) {
  const bool done = op.status == static_cast<int>(lrmd::OpStatus::kDone);
  if (done && op.task == "stop" && op.rc == ocf::kOk) return op.shutdown_lock;
  return done && op.task == "monitor" && op.rc == ocf::kNotRunning ? now : 0;
}

std::string count_up(std::string_view value, bool fatal) {
  return fatal ? "INFINITY" : cib::counted(value, "++");
}

void LocalHistory::restore(const HistoryUpdate& update) {
  if (update.entries.empty()) return;
  Resource& resource = resources_[update.op.resource];
  const AdvisedTimeouts known = std::exchange(resource.kind, update.op.kind).advice;
  if (resource.kind.advice.empty()) resource.kind.advice = known;
  for (const Entry& e : update.entries) resource.entries[e.front().second] = update.op;
}

std::vector<HistoryUpdate> LocalHistory::all() const {
  std::vector<HistoryUpdate> updates;
  for (const auto& [name, resource] : resources_)
    for (const auto& [id, op] : resource.entries) {
      updates.push_back({op, {entry(op, id)}});
      updates.back().op.kind.advice = resource.kind.advice;
    }
  return updates;
}

std::vector<Entry> LocalHistory::entries(const Recorded& op) const {
  std::vector<Entry> entries = history_entries(op);
  const auto found = resources_.find(op.resource);
  if (op.pending() || found == resources_.end()) return entries;
  std::erase_if(entries, [&](const Entry& e) {
    const auto known = found->second.entries.find(e.front().second);
    if (known == found->second.entries.end()) return false;
    const bool under_way = known->second.pending() && known->second.transition_key != op.transition_key;
    // A recurring one keeps the call that it began with.
    const bool newer = op.interval_ms == 0 && known->second.call_id > op.call_id;
    return under_way || newer;
  });
  return entries;
}

void LocalHistory::erase(const std::string& resource) {
  if (resource.empty()) {
    resources_.clear();
  } else {
    resources_.erase(resource);
  }
}

void LocalHistory::erase_failure(const std::string& resource) {
  const auto found = resources_.find(resource);
  if (found != resources_.end()) found->second.entries.erase(resource + "_last_failure_0");
}

void LocalHistory::erase_operation(const std::string& resource, const std::string& task,
                                   std::int64_t interval_ms) {
  const auto found = resources_.find(resource);
  if (found != resources_.end()) found->second.entries.erase(operation_key(resource, task, interval_ms));
}

std::int64_t LocalHistory::last_change(const std::string& resource, int call_id) const {
  const auto found = resources_.find(resource);
  if (found == resources_.end()) return 0;
  std::int64_t last = 0;
  for (const auto& [id, op] : found->second.entries) {
    if (op.call_id == call_id) last = std::max(last, op.changed);
  }
  return last;
}

AdvisedTimeouts LocalHistory::advice(const std::string& resource) const {
  const auto found = resources_.find(resource);
  return found == resources_.end() ? AdvisedTimeouts() : found->second.kind.advice;
}

std::string LocalHistory::to_lrm(const std::string& node_id, pugi::xml_node known) const {
  pugi::xml_document document;
  pugi::xml_node lrm = document.append_child("lrm");
  lrm.append_attribute("id") = node_id.c_str();
  pugi::xml_node all = lrm.append_child("lrm_resources");
  for (const auto& [id, resource] : resources_) {
    const pugi::xml_node element = append_lrm_resource(all, id, resource.kind);
    for (const auto& [entry_id, op] : resource.entries) append_entry(element, entry(op, entry_id));
  }
  for (const pugi::xml_node held : known.child("lrm_resources").children("lrm_resource")) {
    if (lock_of(held) == 0) continue;
    const ResourceKind kind{held.attribute("class").value(), held.attribute("provider").value(),
                            held.attribute("type").value()};
    set_lock(append_history(document, node_id, held.attribute("id").value(), kind, {}), lock_of(held));
  }
  return cib::to_xml(lrm);
}

void blank_stale_attributes(pugi::xml_node update, pugi::xml_node present) {
  for (pugi::xml_node op : update.children("lrm_rsc_op")) {
    const pugi::xml_node old =
        present.find_child_by_attribute("lrm_rsc_op", "id", op.attribute("id").value());
    for (const char* name :
         {kRestartDigest, kStartedDigest, pengine::kIdleSinceBoot, pengine::engine::kNeedsRecovery,
          pengine::engine::kInterrupted, pengine::engine::kFailedReload, pengine::engine::kFailedChecks,
          pengine::engine::kImpairment, pengine::engine::kImpairmentLasts,
          pengine::engine::kCertificateExpires, pengine::engine::kFailingFor, pengine::engine::kClearsItself,
          pengine::engine::kFailedByCheck, pengine::engine::kProgramEnded})
      if (!op.attribute(name) && old.attribute(name)) op.append_attribute(name);
  }
}

std::int64_t lock_of(pugi::xml_node lrm_resource) { return lrm_resource.attribute(kLock).as_llong(); }

void set_lock(pugi::xml_node lrm_resource, std::int64_t since) {
  if (!lrm_resource.attribute(kLock)) lrm_resource.append_attribute(kLock);
  lrm_resource.attribute(kLock) = static_cast<long long>(since);
}

pugi::xml_node child_with_id(pugi::xml_node parent, const char* name, const std::string& id) {
  if (pugi::xml_node found = parent.find_child_by_attribute(name, "id", id.c_str())) return found;
  pugi::xml_node made = parent.append_child(name);
  made.append_attribute("id") = id.c_str();
  return made;
}

pugi::xml_node append_history(pugi::xml_node node_state, const std::string& node_id,
                              const std::string& resource, const ResourceKind& kind,
                              const std::vector<Entry>& entries) {
  pugi::xml_node resources = only_child(child_with_id(node_state, "lrm", node_id), "lrm_resources");
  pugi::xml_node element = resources.find_child_by_attribute("lrm_resource", "id", resource.c_str());
  if (element)
    set_advice(element, kind.advice);
  else
    element = append_lrm_resource(resources, resource, kind);
  for (const Entry& e : entries) {
    const std::string& id = e.front().second;
    // A later result of the same operation, in the same message, counts.
    if (pugi::xml_node older = element.find_child_by_attribute("lrm_rsc_op", "id", id.c_str()))
      element.remove_child(older);
    append_entry(element, e);
  }
  return element;
}

void append_attribute(pugi::xml_node node_state, const std::string& node_id, const std::string& name,
                      const std::string& value, bool is_private, pugi::xml_node present) {
  const std::string id = (is_private ? std::string(cib::kPrivateSet) : "status-") + node_id;
  pugi::xml_node attributes = child_with_id(node_state, "transient_attributes", node_id);
  pugi::xml_node set = child_with_id(attributes, "instance_attributes", id);
  pugi::xml_node pair = child_with_id(set, "nvpair", pair_id(present, set, name));
  for (const auto& [key, text] : {std::pair("name", &name), std::pair("value", &value)}) {
    if (!pair.attribute(key)) pair.append_attribute(key);
    pair.attribute(key) = text->c_str();
  }
}

std::string pair_id(pugi::xml_node present, pugi::xml_node set, const std::string& name) {
  const char* const set_id = set.attribute("id").value();
  const pugi::xml_node sets[] = {present.find_child_by_attribute("instance_attributes", "id", set_id), set};
  for (const pugi::xml_node in : sets)
    if (const pugi::xml_node known = in.find_child_by_attribute("nvpair", "name", name.c_str()))
      return known.attribute("id").value();
  const std::string plain = fmt::format("{}-{}", set_id, id_part(name));
  std::string id = plain;
  const auto has_id = [&](pugi::xml_node in) {
    return !in.find_child_by_attribute("nvpair", "id", id.c_str()).empty();
  };
  for (int number = 2; std::ranges::any_of(sets, has_id); ++number) id = fmt::format("{}-{}", plain, number);
  return id;
}

std::string id_part(std::string_view name) {
  std::string part(name);
  for (char& c : part) {
    if (std::isalnum(static_cast<unsigned char>(c)) == 0 && c != '-' && c != '_' && c != '.') c = '.';
  }
  return part;
}

}  // namespace systole::controller
