// Cluster properties and defaults.
#include <fmt/format.h>

#include "base/mutation.h"
#include "cib/document/check.h"
#include "cib/document/values.h"
#include "cib/rules/properties.h"
#include "pengine/config/reader.h"

namespace systole::pengine::engine {
namespace {

Milliseconds duration_property(const cib::ClusterProperties& properties, std::string_view name) {
  return Milliseconds(parse_interval_ms(properties.text(name), properties.duration(name).count()));
}

int limit_property(const cib::ClusterProperties& properties, std::string_view name, int none) {
  return static_cast<int>(
      std::clamp<std::int64_t>(parse_int(properties.text(name)).value_or(none), none, INT32_MAX));
}

FencingPolicy fencing_policy(const cib::ClusterProperties& properties) {
  const std::string_view action = properties.text("stonith-action");
  return {.enabled = properties.flag("stonith-enabled"),
          .has_device = properties.flag("have-watchdog"),
          .at_startup = properties.flag("startup-fencing"),
          .concurrent = properties.flag("concurrent-fencing"),
          .remote_without_quorum = properties.flag("fence-remote-without-quorum"),
          .action = action == "off" || action == "poweroff" ? "off" : "reboot",
          .timeout = duration_property(properties, "stonith-timeout"),
          .priority_delay = duration_property(properties, "priority-fencing-delay"),
          .pending_timeout = duration_property(properties, "node-pending-timeout")};
}

NoQuorum no_quorum_policy(Reading& reading, std::string_view name) {
  const Policy& policy = reading.config.policy;
  if (name == "ignore" || mutation("no-quorum-ignored")) return NoQuorum::kIgnore;
  if (name == "freeze") return NoQuorum::kFreeze;
  if (name == "demote") return NoQuorum::kDemote;
  if (name != "fence" && name != "suicide") {
    if (const auto problem = cib::check_option(cib::OptionScope::kCluster, "no-quorum-policy", name))
      reading.error(problem->message);
  } else if (!policy.fencing.enabled) {
    reading.error(fmt::format("no-quorum-policy={} needs stonith-enabled=true; it acts as stop", name));
  } else if (policy.quorate || cib::is_true(reading.cib.attribute("no-quorum-panic").value())) {
    return NoQuorum::kFence;
  }
  return NoQuorum::kStop;
}

Strategy strategy_from(std::string_view name) {
  if (name == "utilization") return Strategy::kUtilization;
  if (name == "minimal") return Strategy::kMinimal;
  return name == "balanced" ? Strategy::kBalanced : Strategy::kDefault;
}

}  // namespace

void read_policy(Reading& reading) {
  const cib::ClusterProperties properties(reading.cib, reading.config.now, &reading.config.recheck_by);
  Policy& policy = reading.config.policy;
  policy.properties = properties.all();
  policy.fencing = fencing_policy(properties);
  policy.quorate = cib::is_true(reading.cib.attribute("have-quorum").value());
  policy.no_quorum = no_quorum_policy(reading, properties.text("no-quorum-policy"));
  policy.strategy = strategy_from(properties.text("placement-strategy"));
  policy.health_strategy = properties.text("node-health-strategy");
  policy.symmetric = properties.flag("symmetric-cluster");
  policy.maintenance = properties.flag("maintenance-mode") && !mutation("maintenance-ignored");
  policy.stop_all = properties.flag("stop-all-resources");
  policy.avoid_sick_nodes = properties.flag("sick-node-remedy");
  policy.stop_removed = properties.flag("stop-orphan-resources");
  policy.cancel_removed = properties.flag("stop-orphan-actions");
  policy.remove_after_stop = properties.flag("remove-after-stop");
  policy.start_failure_fatal = properties.flag("start-failure-is-fatal");
  policy.probes = properties.flag("enable-startup-probes");
  policy.shutdown_lock = properties.flag("shutdown-lock");
  policy.shutdown_lock_limit = duration_property(properties, "shutdown-lock-limit");
  policy.cluster_delay = duration_property(properties, "cluster-delay");
  policy.batch_limit = limit_property(properties, "batch-limit", 0);
  policy.migration_limit = limit_property(properties, "migration-limit", -1);
  if (!policy.quorate && policy.no_quorum != NoQuorum::kIgnore)
    reading.warning("The cluster has no quorum: it starts no resource and fences no lost node");
  reading.resource_defaults = reading.sets(reading.configuration.child("rsc_defaults"), "meta_attributes");
  reading.config.op_defaults = reading.sets(reading.configuration.child("op_defaults"), "meta_attributes");
}

}  // namespace systole::pengine::engine
