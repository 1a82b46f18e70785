// How long services are down when a node is lost, by the daemon's forecast. Pure.
#pragma once

#include <optional>

#include "admin/findings/health.h"
#include "ipc/systole.pb.h"

namespace systole::cli {

std::string tenths_text(std::uint64_t milliseconds);  // "3.6 s"

// From the moment that the node hangs or is cut off until recovery starts, in milliseconds.
struct ExpectedOutage {
  std::uint64_t least = 0, most = 0;
  bool complete = false;  // False: the devices' time is not measured yet, and comes on top.
};
// Nothing if the node is lost already or would not be fenced, or if the daemon gives no forecast.
std::optional<ExpectedOutage> expected_outage(const ipc::FenceCheck& check,
                                              const ipc::FenceCheck::Target& target);
// "9.1 s until recovery starts: 3.6 s to notice, ...". Empty where there is no expected outage.
std::string outage_text(const ipc::FenceCheck& check, const ipc::FenceCheck::Target& target);
// Why no recovery would start if this member were lost. Empty if one would, or if the daemon does not say.
std::string why_no_recovery(const ipc::FenceCheck& check, const ipc::FenceCheck::Target& target);
// What every expected outage leaves out.
inline constexpr const char* kOutageExcludes = "starting the resources comes on top";

// A note if the target's devices are, or may be, slower than the head start.
std::optional<Finding> slow_device_finding(const ipc::FenceCheck::Target& target, const std::string& area);
// For `crm cluster health`: the expected outage for each node, and slow devices.
std::vector<Finding> outage_findings(const ipc::FenceCheck& check);

}  // namespace systole::cli
