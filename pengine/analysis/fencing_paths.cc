#include "pengine/analysis/fencing_paths.h"

#include <algorithm>
#include "base/ocf.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/watchdogs.h"

namespace systole::pengine {
namespace {

bool lives(pugi::xml_node state) {
  const std::string_view crmd = state.attribute("crmd").value();
  return !crmd.empty() && crmd != "offline" && crmd != "0";
}

// Whether the last start failed, or a probe found that the device cannot work there.
bool cannot_start(pugi::xml_node history) {
  pugi::xml_node last;
  for (const pugi::xml_node op : history.children("lrm_rsc_op")) {
    const std::string_view task = op.attribute("operation").value();
    const int code = op.attribute("rc-code").as_int();
    const bool tells = task == "start" || code == ocf::kNotInstalled || code == ocf::kNotConfigured;
    if (tells && op.attribute("op-status").as_int() >= 0 &&
        op.attribute("call-id").as_int() >= last.attribute("call-id").as_int())
      last = op;
  }
  return last.attribute("rc-code").as_int() != ocf::kOk;
}

}  // namespace

std::set<std::string> living_nodes(const cib::Document& document) {
  std::set<std::string> names;
  for (const pugi::xml_node state : document.section("status").children("node_state"))
    if (lives(state) && !state.attribute("remote_node").as_bool())
      names.insert(state.attribute("uname").value());
  return names;
}

FencingPaths::FencingPaths(const cib::Document& document, LocalTime now)
    : registry_(cib::fencing::parse_registry(document.root(), "", now)), living_(living_nodes(document)) {
  for (const auto& [id, device] : registry_.devices) names_.push_back(id);
  if (registry_.has_rules)
    for (const auto& [node, id] : registry_.nodes)
      by_executor_[node] = cib::fencing::parse_registry(document.root(), node, now);
  for (const pugi::xml_node state : document.section("status").children("node_state")) {
    const std::string node = state.attribute("uname").value();
    if (has_armed_watchdog(state)) watchdogs_.insert(node);
    for (const pugi::xml_node history : state.child("lrm").child("lrm_resources").children()) {
      const std::string_view instance = history.attribute("id").value();
      const std::string id(cib::without_instance(instance));
      if (is_device(id) && cannot_start(history)) failed_on_[node].insert(id);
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
  for (const std::string& executor : executors) {
    std::set<std::string> unusable = failed;
    if (const auto there = failed_on_.find(executor); there != failed_on_.end())
      unusable.insert(there->second.begin(), there->second.end());
    const auto own = by_executor_.find(executor);
    if (cib::fencing::can_fence(own == by_executor_.end() ? registry_ : own->second, {}, node, executor,
                                unusable, found))
      return std::nullopt;
  }
  return found;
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
  if (const auto found = obstacles(node, peers_of(node))) {
    for (const auto& [obstacle, nodes] : *found)
      if (obstacle.kind == cib::fencing::Obstacle::Kind::kFailed)
        assumed.push_back(fmt::format("device {} still fails, as its last start did", obstacle.device));
    return assumed;
  }
  std::set<std::string> doubtful;
  for (const cib::fencing::Level& level : cib::fencing::levels_for(registry_, {}, node)) {
    for (const std::string& id : level.devices) {
      const auto device = registry_.devices.find(id);
      if (device == registry_.devices.end()) continue;
      const bool unlisted =
          !device->second.lists_hosts() && device->second.host_check != cib::fencing::HostCheck::kNone;
      if (unlisted ||
          std::ranges::any_of(failed_on_, [&](const auto& there) { return there.second.contains(id); }))
        doubtful.insert(id);
    }
  }
  if (!possible(node, doubtful))
    for (const std::string& id : doubtful)
      assumed.push_back(fmt::format(
          "device {} can fence, although it {}; crm fencing check tests that", id,
          registry_.devices.at(id).lists_hosts() ? "has failed on a node" : "has no pcmk_host_list"));
  return assumed;
}

}  // namespace systole::pengine
