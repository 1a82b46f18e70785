#include "cib/fencing/reach.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "cib/fencing/sbd_report.h"

namespace systole::cib::fencing {
namespace {

bool has_static_hosts(const Device& device) {
  return device.host_check == HostCheck::kStaticList ||
         (device.host_check == HostCheck::kDefault && device.lists_hosts());
}

// Whether the topology uses the device for `target` and for no other node.
bool topology_dedicates(const Registry& registry, const Device& device, const std::string& target) {
  const auto uses = [&](const std::string& node) {
    return std::ranges::any_of(registry.topology_of(node), [&](const Level& level) {
      return std::ranges::count(level.devices, device.id) != 0;
    });
  };
  return uses(target) && std::ranges::none_of(registry.nodes, [&](const auto& node) {
           return node.first != target && uses(node.first);
         });
}

}  // namespace

std::string fixed_outlet(const Device& device) {
  // If the agent takes the node in another argument, `port` may be a TCP port.
  const bool port_is_outlet =
      device.host_argument.empty() || device.host_argument == "port" || device.host_argument == "plug";
  for (const std::string name : {"plug", "port"}) {
    const auto found = device.parameters.find(name);
    if (found == device.parameters.end() || (name == "port" && !port_is_outlet)) continue;
    if (!found->second.empty() && found->second != "dynamic") return found->second;
  }
  return {};
}

std::string why_out_of_reach(const Registry& registry, const Lists& lists, const Device& device,
                             bool has_no_outlets, const std::string& target) {
  const std::string outlet = fixed_outlet(device), mapped = device.port_of(target);
  if (!outlet.empty() && mapped != target && mapped != outlet) {
    return fmt::format(
        "is set to outlet {}, but its pcmk_host_map gives outlet {} for {}: remove one of them", outlet,
        mapped, target);
  }
  if (device.host_check == HostCheck::kNone) return {};
  // Only a host list can say that the program sbd reads a slot on a remote node, which has no node id.
  if (device.type == kSbdAgent && !device.lists_hosts()) {
    const auto node = registry.nodes.find(target);
    if (node != registry.nodes.end() && raw(node->second) == 0) return "cannot fence a remote node";
  }

  const auto found = lists.find(device.id);
  const std::set<std::string> none;
  const std::set<std::string>& listed = found == lists.end() ? none : found->second;
  const bool one_machine = !outlet.empty() || has_no_outlets || listed.contains("");
  if (has_static_hosts(device) || (one_machine && device.lists_hosts())) {
    if (device.names_host(target)) return {};
    return fmt::format("does not have {} in its pcmk_host_list or pcmk_host_map", target);
  }
  if (one_machine) {
    if (outlet == target || topology_dedicates(registry, device, target)) return {};
    return "can fence only one machine, and its node is not configured: set pcmk_host_list";
  }
  // A device that has not listed any names is tried, and the power state is read back.
  if (device.host_check == HostCheck::kStatus || listed.empty()) return {};
  const auto is_target = [&](const std::string& name) {
    return equal_ignoring_case(name, mapped) || equal_ignoring_case(name, target);
  };
  if (listed.contains(mapped) || std::ranges::any_of(listed, is_target)) return {};
  return fmt::format("does not list {}: set pcmk_host_map if the device has another name for it", target);
}

}  // namespace systole::cib::fencing
