#include "controller/fencing/watchdog_policy.h"

#include <algorithm>

#include "cib/fencing/watchdog_timeout.h"
#include "controller/records/properties.h"
#include "membership/config/ambiguous_quorum.h"
#include "stonith/watchdog/fallback.h"

namespace systole::controller {
namespace {

const char* why_properties_rule_out_watchdog(const cib::ClusterProperties& properties) {
  if (!properties.flag("stonith-enabled")) return "fencing is disabled (stonith-enabled=false)";
  if (properties.flag("maintenance-mode")) return "the cluster is in maintenance mode";
  if (properties.text("no-quorum-policy") == "ignore")
    return "with no-quorum-policy=ignore a node without quorum has to keep running";
  return nullptr;
}

}  // namespace

Result<Milliseconds> watchdog_timeout(const cib::Document& document, LocalTime now,
                                      const membership::ClusterConfig& config,
                                      std::optional<Seconds> local_timeout) {
  const cib::ClusterProperties properties(document.root(), now);
  const Milliseconds timeout = cib::fencing::signed_watchdog_timeout(properties);
  if (timeout == Milliseconds::zero()) return fail(Errc::kUnsupported, "stonith-watchdog-timeout is not set");
  for (const char* why :
       {why_properties_rule_out_watchdog(properties), membership::why_quorum_is_ambiguous(config)}) {
    if (why != nullptr) return fail(Errc::kInvalidConfig, "{}", why);
  }
  if (timeout > Milliseconds::zero()) return std::min<Milliseconds>(timeout, std::chrono::hours(24));
  if (local_timeout) return 2 * *local_timeout;
  return fail(Errc::kInvalidConfig,
              "stonith-watchdog-timeout is negative and SBD_WATCHDOG_TIMEOUT is not set");
}

bool may_use_watchdog(const cib::fencing::Registry& registry, const std::string& node) {
  const auto is_watchdog = [](const auto& each) { return each.second.type == stonith::kWatchdogAgent; };
  const auto allows = [&](const auto& each) {
    return is_watchdog(each) && (!each.second.lists_hosts() || each.second.names_host(node));
  };
  return std::ranges::any_of(registry.devices, allows) ||
         (std::ranges::none_of(registry.devices, is_watchdog) &&
          std::ranges::none_of(registry.stopped, is_watchdog));
}

}  // namespace systole::controller
