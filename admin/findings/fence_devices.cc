#include "admin/findings/fence_devices.h"

#include <fmt/ranges.h>

#include <array>
#include <ranges>

#include "base/shell_quoted.h"
#include "base/text.h"
#include "base/unix_time.h"
#include "cib/fencing/power_reading.h"
#include "cib/fencing/regular_check.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

// Their address is that of one machine's management controller.
bool is_bmc_agent(std::string_view type) {
  constexpr std::array<std::string_view, 9> kPrefixes{"ipmi",       "redfish",       "external/ipmi",
                                                      "fence_ipmi", "fence_redfish", "fence_idrac",
                                                      "fence_ilo",  "fence_imm",     "fence_amt"};
  return type != "fence_ilo_moonshot" &&
         std::ranges::any_of(kPrefixes, [&](std::string_view prefix) { return type.starts_with(prefix); });
}

bool is_pdu_agent(std::string_view type) {
  constexpr std::array<std::string_view, 15> kPrefixes{
      "pdu",           "apcmaster",        "baytech",
      "wti_",          "external/rackpdu", "external/ippower",
      "fence_apc",     "fence_cyberpower", "fence_eaton",
      "fence_emerson", "fence_ipdu",       "fence_netio",
      "fence_raritan", "fence_tripplite",  "fence_wti"};
  return std::ranges::any_of(kPrefixes, [&](std::string_view prefix) { return type.starts_with(prefix); });
}

std::string device_parameter(const cib::fencing::Device& device, std::initializer_list<const char*> names) {
  for (const char* name : names)
    if (const auto found = device.parameters.find(name); found != device.parameters.end())
      return found->second;
  return {};
}

// The address, and all that selects a machine behind it. Empty if the configuration does not tell.
std::vector<std::string> switched_machine(const cib::fencing::Device& device, const std::string& node) {
  const std::string address = lower_case(device_parameter(device, {"ip", "ipaddr"}));
  if (address.empty() || address.starts_with("lrm:") || device.unfences) return {};
  const std::string fixed = cib::fencing::fixed_outlet(device);
  const std::string outlet = !fixed.empty() || is_bmc_agent(device.type) ? fixed : device.port_of(node);
  return {address, outlet, device_parameter(device, {"ipport", "udpport"}),
          device_parameter(device, {"systems_uri", "systems-uri", "target", "switch"})};
}

}  // namespace

Findings device_failure_findings(const pengine::FencingPaths& paths, const cib::Document& document) {
  if (paths.failures().empty()) return {};
  std::map<std::string, std::vector<const pengine::DeviceFailure*>> failures;
  for (const pengine::DeviceFailure& failure : paths.failures()) failures[failure.device].push_back(&failure);
  std::map<std::string, std::set<std::string>> dependents;
  for (const pugi::xml_node node : document.section("nodes").children("node"))
    for (const pengine::DeviceFailure& doubt : paths.doubts(node.attribute("uname").value()))
      dependents[doubt.device].insert(node.attribute("uname").value());
  const std::set<std::string> members = pengine::living_nodes(document);
  Findings findings;
  for (const auto& [id, list] : failures) {
    std::set<std::string> failed_on, untried;
    for (const pengine::DeviceFailure* failure : list) failed_on.insert(failure->node);
    for (const std::string& member : members)
      if (!failed_on.contains(member) && cib::fencing::may_run(paths.registry(), id, member))
        untried.insert(member);
    const pengine::DeviceFailure& last = **std::ranges::max_element(list, {}, &pengine::DeviceFailure::time);
    std::string text = fmt::format("device {} has failed on {} ({}{}{}); the cluster will still try it", id,
                                   fmt::join(failed_on, ", "), last.operation,
                                   last.time > 0 ? " at " + ctime_text(last.time) : "",
                                   last.exit_reason.empty() ? "" : ": " + last.exit_reason);
    const bool needed = dependents.contains(id);
    if (needed) text += fmt::format(", and has no other way to fence {}", fmt::join(dependents.at(id), ", "));
    const bool by_check = std::ranges::any_of(list, &pengine::DeviceFailure::is_regular_check);
    Finding& finding = findings.emplace_back(
        Finding{needed || by_check || untried.empty() ? Finding::Grade::kWrong : Finding::Grade::kNote,
                "fencing",
                printable(text),
                "repair it or its parameters; crm fencing check tests it, and ends this if it works",
                Finding::Kind::kDeviceFailed,
                id,
                {{Fix::Kind::kEdit, id}, {Fix::Kind::kCleanup, id}}});
    if (last.time > 0) finding.since = from_epoch_seconds(last.time);
  }
  return findings;
}

Findings unchecked_device_findings(const pengine::FencingPaths& paths) {
  Findings findings;
  for (const auto& [id, device] : paths.registry().devices)
    if (const std::string why = cib::fencing::why_unchecked(device); !why.empty())
      findings.push_back({Finding::Grade::kNote, "fencing",
                          printable(fmt::format("device {} is unchecked, because {}", id, why)),
                          "test it now and then: crm fencing check --fire NODE"});
  return findings;
}

Findings early_query_findings(const pengine::FencingPaths& paths) {
  using cib::fencing::PowerReading;
  const cib::fencing::Registry& registry = paths.registry();
  const auto is_undecided = [&](const std::string& id) {
    const cib::fencing::Device& device = registry.devices.at(id);
    return !device.early_query && cib::fencing::power_reading(device) == PowerReading::kUnknown;
  };
  std::map<std::string, std::set<std::string>> undecided;  // By agent.
  for (const auto& [node, number] : registry.nodes) {
    std::vector<std::string> asked;
    for (const cib::fencing::Level& level : cib::fencing::levels_for(registry, {}, node)) {
      asked.insert(asked.end(), level.devices.begin(), level.devices.end());
      if (level.index != 0) break;
    }
    const bool could_be_asked = std::ranges::all_of(asked, [&](const std::string& id) {
      return registry.devices.contains(id) &&
             (is_undecided(id) || cib::fencing::allows_early_query(registry.devices.at(id)));
    });
    for (const std::string& id : asked)
      if (could_be_asked && is_undecided(id)) undecided[registry.devices.at(id).type].insert(id);
  }
  Findings findings;
  for (const auto& [agent, devices] : undecided) {
    findings.push_back(
        {Finding::Grade::kNote, "fencing",
         printable(
             fmt::format("a power loss is noticed only after the ring's timeout: the early power query does "
                         "not ask {}, because {} might read a paused machine as off",
                         fmt::join(devices, ", "), agent)),
         printable(
             fmt::format("if it does not: crm resource param {} set pcmk_early_query true; false ends this "
                         "note too",
                         devices.size() == 1 ? shell_quoted(*devices.begin()) : "DEVICE"))});
  }
  for (const auto& [id, device] : registry.devices) {
    if (!device.early_query.value_or(false) || cib::fencing::allows_early_query(device)) continue;
    findings.push_back(
        {Finding::Grade::kNote, "fencing",
         printable(
             fmt::format("pcmk_early_query has no effect for {}, whose state is not a node's power", id)),
         printable(fmt::format("crm resource param {} delete pcmk_early_query", shell_quoted(id))),
         Finding::Kind::kBadOption, id});
  }
  return findings;
}

Findings several_feed_findings(const pengine::FencingPaths& paths) {
  const cib::fencing::Registry& registry = paths.registry();
  Findings findings;
  for (const auto& [node, number] : registry.nodes) {
    if (!registry.topology_of(node).empty()) continue;
    std::map<std::vector<std::string>, std::string> feeds;  // With the device of each.
    for (const auto& [id, device] : registry.devices) {
      if (!is_pdu_agent(device.type) || !device.names_host(node)) continue;
      const std::vector<std::string> outlet = switched_machine(device, node);
      feeds.try_emplace(outlet.empty() ? std::vector{id} : outlet, id);
    }
    if (feeds.size() < 2) continue;
    const auto devices = std::views::values(feeds);
    findings.push_back(
        {Finding::Grade::kWrong, "fencing",
         printable(
             fmt::format("{} each switch an outlet of {}, and no topology says whether all must be off: the "
                         "node counts as fenced when one is, and may run on from another",
                         fmt::join(devices, " and "), node)),
         printable(fmt::format(
             "if each feeds it, add to fencing_topology: {0}: {1}. If one is enough, add: {0}: {2}", node,
             fmt::join(devices, ","), fmt::join(devices, " "))),
         Finding::Kind::kMiswired, node});
  }
  return findings;
}

Findings shared_machine_findings(const pengine::FencingPaths& paths) {
  const cib::fencing::Registry& registry = paths.registry();
  if (registry.devices.size() < 2) return {};
  std::map<std::vector<std::string>, std::pair<std::string, std::string>> users;  // A device and its node.
  Findings findings;
  for (const auto& [node, number] : registry.nodes) {
    std::set<std::vector<std::string>> own;
    for (const std::string& id : paths.devices_for(node)) {
      const cib::fencing::Device& device = registry.devices.at(id);
      const std::vector<std::string> machine = switched_machine(device, node);
      if (machine.empty() ||
          !cib::fencing::why_out_of_reach(registry, {}, device, is_bmc_agent(device.type), node).empty() ||
          !own.insert(machine).second)
        continue;
      const auto& [other, other_node] = users.try_emplace(machine, id, node).first->second;
      if (other == id) continue;
      findings.push_back(
          {Finding::Grade::kWrong,
           "fencing",
           printable(fmt::format(
               "{} for {} and {} for {} both switch {}{}, so one of them fences the wrong machine", other,
               other_node, id, node, machine[1].empty() ? "the machine at " : "outlet " + machine[1] + " of ",
               machine[0])),
           printable(fmt::format("correct the address or the outlet: crm configure edit {} {}",
                                 shell_quoted(other), shell_quoted(id))),
           Finding::Kind::kMiswired,
           node,
           {{Fix::Kind::kEdit, other}, {Fix::Kind::kEdit, id}}});
    }
  }
  return findings;
}

}  // namespace systole::cli
