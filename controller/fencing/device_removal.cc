#include "controller/fencing/device_removal.h"

#include <algorithm>

#include "cib/fencing/reach.h"
#include "cib/fencing/watchdog_timeout.h"
#include "controller/records/properties.h"

namespace systole::controller {
namespace {

// A device that finds its nodes by asking its agent counts for all of them.
bool has_fencing_device(const cib::fencing::Registry& registry, const std::string& node) {
  return std::ranges::any_of(registry.devices, [&](const auto& entry) {
    const cib::fencing::Device& device = entry.second;
    return device.defect.empty() && device.type != cib::fencing::kWatchdogAgent &&
           cib::fencing::why_out_of_reach(registry, {}, device, false, node).empty();
  });
}

}  // namespace

// Of more than two nodes, a majority remains that can fence. One node has nobody to fence.
Result<void> can_fence_without_device(const cib::Document& document, LocalTime now,
                                      const membership::ClusterConfig& next) {
  const cib::ClusterProperties properties(document.root(), now);
  if (next.nodes.size() != 2 || !properties.flag("stonith-enabled")) return {};
  const bool watchdog = cib::fencing::signed_watchdog_timeout(properties) != Milliseconds::zero();
  for (std::size_t i = 0; i < 2; ++i) {
    const std::string &target = next.nodes[i].name, &other = next.nodes[1 - i].name;
    if (has_fencing_device(cib::fencing::parse_registry(document.root(), other, now), target)) continue;
    return fail(
        Errc::kInvalidConfig,
        "without the quorum device, {} could not be fenced: no fencing device is configured for it{}. "
        "Add a fencing device first, or replace the quorum device instead of removing it",
        target, watchdog ? ", and watchdog fencing of two nodes needs a quorum device" : "");
  }
  if (next.quorum.two_node || next.nodes[0].votes != next.nodes[1].votes ||
      properties.text("no-quorum-policy") == "ignore")
    return {};
  return fail(Errc::kInvalidConfig,
              "without the quorum device, neither node would have the quorum to fence the other: add  "
              "two_node: 1  to the quorum section of corosync.conf on both nodes");
}

}  // namespace systole::controller
