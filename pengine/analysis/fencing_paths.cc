#include "pengine/analysis/fencing_paths.h"

#include <algorithm>

#include "cib/document/topology.h"
#include "cib/document/values.h"

#include "base/text.h"
#include "pengine/analysis/watchdogs.h"

namespace systole::pengine {
namespace {

std::string pair_of(pugi::xml_node owner, const char* sets, const char* name) {
  for (const pugi::xml_node set : owner.children(sets))
    for (const pugi::xml_node pair : set.children("nvpair"))
      if (std::string_view(pair.attribute("name").value()) == name) return pair.attribute("value").value();
  return "";
}

}  // namespace

FencingPaths::FencingPaths(const cib::Document& document) {
  const pugi::xml_node resources = document.section("resources");
  resources.find_node([&](pugi::xml_node n) {
    if (std::string_view(n.name()) != "primitive") return false;
    const pugi::xml_node from =
        n.attribute("template")
            ? resources.find_child_by_attribute("template", "id", n.attribute("template").value())
            : n;
    if (std::string_view(from.attribute("class").value()) != "stonith") return false;
    const auto parameter = [&](const char* name) {
      const std::string own = pair_of(n, "instance_attributes", name);
      return own.empty() ? pair_of(from, "instance_attributes", name) : own;
    };
    Device d;
    d.id = n.attribute("id").value();
    d.disabled = pair_of(n, "meta_attributes", "target-role") == "Stopped";
    for (std::string& host : split(parameter("pcmk_host_list"), " ,;\t\n")) d.hosts.insert(std::move(host));
    for (const std::string& entry : split(parameter("pcmk_host_map"), " ;\t\n"))
      d.hosts.insert(entry.substr(0, entry.find_first_of(":=")));
    const std::string check = parameter("pcmk_host_check");
    d.any = check == "none" || (check != "static-list" && d.hosts.empty());
    if (!d.disabled) names_.push_back(d.id);
    devices_.push_back(std::move(d));
    return false;
  });
  for (const pugi::xml_node state : document.section("status").children("node_state"))
    if (has_armed_watchdog(state)) watchdogs_.insert(state.attribute("uname").value());
  const auto levels = cib::read_fencing_levels(document.section("fencing-topology"));
  for (const pugi::xml_node node : document.section("nodes").children("node")) {
    const std::string name = node.attribute("uname").value();
    const auto attribute = [&](const std::string& key) {
      return pair_of(node, "instance_attributes", key.c_str());
    };
    for (const cib::FencingLevel& level : cib::levels_of(levels, name, attribute))
      levels_.push_back({name, {level.index, level.devices}});
  }
}

bool FencingPaths::Device::reaches(const std::string& node) const {
  return any || std::ranges::any_of(hosts, [&](const auto& host) { return equal_ignoring_case(host, node); });
}

bool FencingPaths::is_device(const std::string& id) const {
  return std::any_of(devices_.begin(), devices_.end(), [&](const Device& d) { return d.id == id; });
}

std::vector<FencingPath> FencingPaths::paths(const std::string& node) const {
  std::vector<FencingPath> out;
  bool has_topology = false;
  for (const auto& [name, path] : levels_) {
    if (name != node) continue;
    has_topology = true;
    const auto is_for_others = [&node, &ids = path.devices](const Device& d) {
      return !d.reaches(node) && std::ranges::count(ids, d.id) != 0;
    };
    if (std::ranges::none_of(devices_, is_for_others)) out.push_back(path);
  }
  if (has_topology) return out;
  for (const Device& d : devices_)
    if (!d.disabled && d.reaches(node)) out.push_back({0, {d.id}});
  return out;
}

bool FencingPaths::usable(const std::string& id, const std::set<std::string>& failed) const {
  return !failed.contains(id) && std::any_of(devices_.begin(), devices_.end(),
                                             [&](const Device& d) { return d.id == id && !d.disabled; });
}

bool FencingPaths::possible(const std::string& node, const std::set<std::string>& failed) const {
  if (watchdogs_.contains(node)) return true;
  const auto all = paths(node);
  return std::any_of(all.begin(), all.end(), [&](const FencingPath& path) {
    return !path.devices.empty() && std::all_of(path.devices.begin(), path.devices.end(),
                                                [&](const std::string& id) { return usable(id, failed); });
  });
}

}  // namespace systole::pengine
