#include "cib/fencing/power_reading.h"

#include <algorithm>
#include <array>

#include "cib/document/values.h"

namespace systole::cib::fencing {
namespace {

// docs/reference/fencer.md, "Which devices are asked", says what is known of each.
constexpr auto kTrueReaders = std::to_array<std::string_view>(
    {"ipmi", "pdu", "redfish", "fence_test", "fence_ipmilan", "fence_ipmilanplus", "fence_idrac",
     "fence_ilo3", "fence_ilo4", "fence_ilo5", "fence_imm", "fence_redfish", "fence_apc_snmp", "fence_aws",
     "fence_azure_arm", "fence_gce", "fence_pve"});

// Agents that do not switch power, whatever actions their metadata lists.
constexpr auto kNotPowerAgents = std::to_array<std::string_view>(
    {"fence_brocade", "fence_cisco_mds", "fence_dummy", "fence_heuristics_ping", "fence_ifmib", "fence_kdump",
     "fence_legacy", "fence_mpath", "fence_sanbox2", "fence_sanlock", "fence_sbd", "fence_scsi",
     "fence_watchdog"});

// libvirt keeps the definition of a guest that has migrated away, and shows that guest as shut off.
constexpr auto kLibvirtAgents = std::to_array<std::string_view>({"fence_virsh", "fence_virt", "fence_xvm"});

}  // namespace

PowerReading power_reading(const Device& device) {
  const auto is_among = [&](const auto& agents) { return std::ranges::count(agents, device.type) != 0; };
  // The status action of cluster-glue's plugins reports on the device, not on a node.
  const bool reports_on_node = device.type.starts_with("fence_") || is_among(kTrueReaders);
  // A renamed status action might do anything, and it would run against healthy nodes.
  const auto status = device.action_names.find("status");
  const bool renamed = status != device.action_names.end() && status->second != "status";
  if (!reports_on_node || is_among(kNotPowerAgents) || device.unfences || renamed)
    return PowerReading::kNotOfThePower;
  const auto missing = device.parameters.find("missing_as_off");
  if (is_among(kLibvirtAgents) || (missing != device.parameters.end() && !is_false(missing->second)))
    return PowerReading::kLosesGuests;
  return is_among(kTrueReaders) ? PowerReading::kTrue : PowerReading::kUnknown;
}

bool allows_early_query(const Device& device) {
  const PowerReading reading = power_reading(device);
  return reading != PowerReading::kNotOfThePower &&
         device.early_query.value_or(reading == PowerReading::kTrue);
}

}  // namespace systole::cib::fencing
