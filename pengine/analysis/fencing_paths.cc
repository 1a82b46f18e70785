#include "pengine/analysis/fencing_paths.h"

#include <algorithm>
#include "base/ocf.h"
#include "base/shell_quoted.h"
#include "base/text.h"
#include "cib/fencing/regular_check.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/watchdogs.h"
#include "pengine/observed/presence.h"

namespace systole::pengine {
namespace {

bool lives(pugi::xml_node state) {
  const std::string_view crmd = state.attribute("crmd").value();
  return !crmd.empty() && crmd != "offline" && crmd != "0";
}

// A stop does not show that the device works again.
std::optional<DeviceFailure> device_failure(pugi::xml_node history) {
  std::vector<engine::Entry> entries;
  engine::read_entries(history, entries);
  std::optional<DeviceFailure> failure;
  for (const engine::Entry& entry : entries) {
    if (entry.pending() || (entry.task != engine::Task::kStart && entry.task != engine::Task::kMonitor))
      continue;
    if (engine::is_failure(entry, true))
      failure = {.operation = entry.probe() ? "probe" : std::string(entry.operation),
                 .exit_reason = std::string(entry.text("exit-reason")),
                 .time = entry.time};
    else if (entry.exit_code == ocf::kOk)
      failure.reset();
  }
  return failure;
}

}  // namespace

std::set<std::string> living_nodes(const cib::Document& document) {
  std::set<std::string> names;
  for (const pugi::xml_node state : document.section("status").children("node_state"))
    if (lives(state) && !state.attribute("remote_node").as_bool())
      names.insert(state.attribute("uname").value());
  return names;
}

std::vector<DeviceFailure> failed_device_checks(const cib::Document& document) {
  std::vector<DeviceFailure> failures;
  for (const pugi::xml_node state : document.section("status").children("node_state")) {
    if (!lives(state) || state.attribute("remote_node").as_bool()) continue;
    for (const pugi::xml_node set : state.child("transient_attributes").children())
      for (const pugi::xml_node pair : set.children()) {
        const std::string_view name = pair.attribute("name").value();
        if (!name.starts_with(cib::fencing::kFailedCheckPrefix)) continue;
        std::string_view value = pair.attribute("value").value();
        const auto time = leading_number<std::uint32_t>(take_until(value, ' '));
        failures.push_back({std::string(name.substr(cib::fencing::kFailedCheckPrefix.size())),
                            state.attribute("uname").value(), std::string(DeviceFailure::kRegularCheck),
                            std::string(value), time});
      }
  }
  return failures;
}

std::vector<DeviceFailure> device_failures(const cib::Document& document,
                                           const std::map<std::string, cib::fencing::Device>& devices) {
  const std::set<std::string> living = living_nodes(document);
  std::vector<DeviceFailure> failures = failed_device_checks(document);
  std::erase_if(failures, [&](const DeviceFailure& failure) { return !devices.contains(failure.device); });
  for (const pugi::xml_node state : document.section("status").children("node_state")) {
    const std::string node = state.attribute("uname").value();
    for (const pugi::xml_node history : state.child("lrm").child("lrm_resources").children()) {
      const std::string_view instance = history.attribute("id").value();
      const std::string id(cib::without_instance(instance));
      if (!living.contains(node) || !devices.contains(id)) continue;
      auto failure = device_failure(history);
      if (!failure) continue;
      failure->device = id;
      failure->node = node;
      failures.push_back(std::move(*failure));
    }
  }
  return failures;
}

FencingPaths::FencingPaths(const cib::Document& document, LocalTime now, const Memory& memory)
    : registry_(cib::fencing::parse_registry(document.root(), "", now)),
      living_(living_nodes(document)),
      failed_fencings_(memory.failed_fencings) {
  for (const auto& [id, device] : registry_.devices) names_.push_back(id);
  if (registry_.has_rules)
    for (const auto& [node, id] : registry_.nodes)
      by_executor_[node] = cib::fencing::parse_registry(document.root(), node, now);
  for (const pugi::xml_node state : document.section("status").children("node_state"))
    if (has_armed_watchdog(state)) watchdogs_.insert(state.attribute("uname").value());
  failures_ = device_failures(document, registry_.devices);
  // A failure that has expired is missing in the CIB.
  for (const std::string& id : names_) {
    const Memory::Downtime* known = memory.find(id);
    for (const NamedAction& start : known != nullptr ? known->failures : std::vector<NamedAction>()) {
      const auto is_same = [&](const DeviceFailure& each) {
        return each.device == id && each.node == start.node;
      };
      if (living_.contains(start.node) && std::ranges::none_of(failures_, is_same))
        failures_.push_back({id, start.node, start.task, start.exit_reason, start.time});
    }
  }
}

bool FencingPaths::is_device(const std::string& id) const {
  return registry_.devices.contains(id) || registry_.stopped.contains(id);
}

std::vector<std::string> FencingPaths::devices_for(const std::string& node) const {
  std::vector<std::string> ids;
  for (const cib::fencing::Level& level : cib::fencing::levels_for(registry_, {}, node))
    for (const std::string& id : level.devices)
      if (registry_.devices.contains(id) && std::ranges::count(ids, id) == 0) ids.push_back(id);
  return ids;
}

std::optional<cib::fencing::Obstacles> FencingPaths::obstacles(const std::string& node,
                                                               const std::set<std::string>& executors,
                                                               const std::set<std::string>& failed) const {
  if (watchdogs_.contains(node)) return std::nullopt;
  cib::fencing::Obstacles found;
  for (const std::string& executor : executors)
    if (can_fence(node, executor, failed, found)) return std::nullopt;
  return found;
}

bool FencingPaths::can_fence(const std::string& node, const std::string& executor,
                             const std::set<std::string>& failed, cib::fencing::Obstacles& found) const {
  const auto own = by_executor_.find(executor);
  return cib::fencing::can_fence(own == by_executor_.end() ? registry_ : own->second, {}, node, executor,
                                 failed, found);
}

std::vector<DeviceFailure> FencingPaths::doubts(const std::string& node) const {
  if (failures_.empty() || watchdogs_.contains(node) || !possible(node, {})) return {};
  const std::vector<std::string> devices = devices_for(node);
  std::vector<DeviceFailure> doubts;
  for (const std::string& executor : peers_of(node)) {
    std::set<std::string> failed;
    for (const DeviceFailure& failure : failures_) {
      if ((failure.node != executor && !failure.is_regular_check()) ||
          std::ranges::count(devices, failure.device) == 0)
        continue;
      failed.insert(failure.device);
      doubts.push_back(failure);
    }
    if (cib::fencing::Obstacles found; can_fence(node, executor, failed, found)) return {};
  }
  return doubts;
}

std::string FencingPaths::expected_failure(const std::string& node) const {
  if (const std::vector<DeviceFailure> failed = doubts(node); !failed.empty())
    return fmt::format(
        "the {} of device {} has failed on {}, and there is no other way; the cluster will still try it. "
        "Repair it, "
        "and run: crm fencing check",
        failed.front().operation, failed.front().device, failed.front().node);
  if (!failed_fencings_.contains(node)) return {};
  return fmt::format(
      "its last fencing has failed; the cluster will still try. If you have repaired the cause, run: crm "
      "fencing "
      "cleanup {}",
      shell_quoted(node));
}

std::set<std::string> FencingPaths::peers_of(const std::string& node) const {
  std::set<std::string> peers = living_;
  peers.erase(node);
  if (peers.empty())
    for (const auto& [other, id] : registry_.nodes)
      if (other != node) peers.insert(other);
  return peers;
}

std::vector<std::string> FencingPaths::assumptions(const std::string& node) const {
  std::vector<std::string> assumed;
  if (!possible(node, {})) return assumed;
  std::set<std::string> unlisted;
  for (const std::string& id : devices_for(node)) {
    const cib::fencing::Device& device = registry_.devices.at(id);
    if (!device.lists_hosts() && device.host_check != cib::fencing::HostCheck::kNone) unlisted.insert(id);
  }
  if (!possible(node, unlisted))
    for (const std::string& id : unlisted)
      assumed.push_back(fmt::format(
          "device {} can fence, although it has no pcmk_host_list; crm fencing check tests that", id));
  return assumed;
}

}  // namespace systole::pengine
