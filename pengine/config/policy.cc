// Cluster properties and defaults, under the names of all releases.
#include <fmt/format.h>

#include "base/mutation.h"
#include "cib/document/check.h"
#include "pengine/config/properties.h"
#include "pengine/engine.h"

namespace systole::pengine::engine {

RuleInput rule_input(const Cluster& c) {
  RuleInput in;
  in.now = c.now;
  in.next_change = const_cast<std::optional<WallTime>*>(&c.recheck_by);
  return in;
}

RuleInput rule_input(const Cluster& c, const Resource& r) {
  RuleInput in = rule_input(c);
  in.agent_class = &r.def->agent_class;
  in.provider = &r.def->provider;
  in.agent_type = &r.def->type;
  return in;
}

void unpack_config(Cluster& c) {
  const auto root = c.document->root();
  const auto configuration = root.child("configuration");
  const ClusterProperties p(root, c.now, &c.recheck_by);
  c.properties = p.all();
  parse_sets(configuration.child("rsc_defaults"), "meta_attributes", c.rsc_defaults);
  parse_sets(configuration.child("op_defaults"), "meta_attributes", c.op_defaults);

  Config& k = c.config;
  const auto ms = [&](std::string_view name) {
    return parse_interval_ms(p.text(name), p.duration(name).count());
  };
  k.have_quorum = is_true(root.attribute("have-quorum").value());
  c.dc_id = root.attribute("dc-uuid").value();
  c.cluster_name = p.text("cluster-name");
  k.fencing = p.flag("stonith-enabled");
  // With a watchdog a node can fence itself, whatever devices there are.
  k.have_stonith_resource = p.flag("have-watchdog");
  k.fencing_action = p.text("stonith-action");
  if (k.fencing_action == "poweroff") k.fencing_action = "off";
  if (k.fencing_action != "off") k.fencing_action = "reboot";
  k.fencing_timeout_ms = ms("stonith-timeout");
  k.cluster_delay_ms = ms("cluster-delay");
  k.priority_fencing_delay_ms = ms("priority-fencing-delay");
  k.node_pending_timeout_ms = ms("node-pending-timeout");
  k.startup_fencing = p.flag("startup-fencing");
  k.concurrent_fencing = p.flag("concurrent-fencing");
  k.fence_remote_without_quorum = p.flag("fence-remote-without-quorum");
  k.symmetric = p.flag("symmetric-cluster");
  k.stop_all = p.flag("stop-all-resources");
  k.stop_removed = p.flag("stop-orphan-resources");
  k.cancel_removed = p.flag("stop-orphan-actions");
  k.remove_after_stop = p.flag("remove-after-stop");
  k.maintenance = p.flag("maintenance-mode") && !mutation("maintenance-ignored");
  k.start_failure_fatal = p.flag("start-failure-is-fatal");
  k.startup_probes = p.flag("enable-startup-probes");
  k.shutdown_lock = p.flag("shutdown-lock");
  k.shutdown_lock_ms = ms("shutdown-lock-limit");
  k.batch_limit_text = p.text("batch-limit");
  k.migration_limit_text = p.text("migration-limit");
  k.batch_limit =
      static_cast<int>(std::clamp<std::int64_t>(parse_int(k.batch_limit_text).value_or(0), 0, INT32_MAX));
  k.migration_limit = static_cast<int>(
      std::clamp<std::int64_t>(parse_int(k.migration_limit_text).value_or(-1), -1, INT32_MAX));

  const std::string policy{p.text("no-quorum-policy")};
  using Q = Config::NoQuorum;
  if (policy == "ignore" || mutation("no-quorum-ignored"))
    k.no_quorum = Q::kIgnore;
  else if (policy == "freeze")
    k.no_quorum = Q::kFreeze;
  else if (policy == "demote")
    k.no_quorum = Q::kDemote;
  else if (policy == "fence" || policy == "suicide") {
    if (!k.fencing) {
      c.error(fmt::format("no-quorum-policy={} needs stonith-enabled=true; it acts as stop", policy));
      k.no_quorum = Q::kStop;
    } else {
      const bool panic = is_true(root.attribute("no-quorum-panic").value());
      k.no_quorum = panic || k.have_quorum ? Q::kFence : Q::kStop;
    }
  } else if (const auto problem = cib::check_option(cib::OptionScope::kCluster, "no-quorum-policy", policy)) {
    c.error(problem->message);
  }
  const std::string placement{p.text("placement-strategy")};
  using P = Config::Placement;
  k.placement = placement == "utilization" ? P::kUtilization
                : placement == "minimal"   ? P::kMinimal
                : placement == "balanced"  ? P::kBalanced
                                           : P::kDefault;
  k.health_strategy = p.text("node-health-strategy");
  k.health_base = parse_score(p.text("node-health-base"));
  const bool only_green = k.health_strategy == "only-green", migrate = k.health_strategy == "migrate-on-red";
  if (k.health_strategy == "none") {
    k.health_red = k.health_yellow = k.health_green = 0;
  } else if (only_green) {
    k.health_red = k.health_yellow = -kInfinity;
    k.health_green = 0;
  } else if (migrate) {
    k.health_red = -kInfinity;
    k.health_yellow = k.health_green = 0;
  } else {
    k.health_red = parse_score(p.text("node-health-red"));
    k.health_yellow = parse_score(p.text("node-health-yellow"));
    k.health_green = parse_score(p.text("node-health-green"));
  }
  if (!k.have_quorum && k.no_quorum != Q::kIgnore)
    c.warning("The cluster has no quorum: it starts no resource and fences no lost node");
}

}  // namespace systole::pengine::engine
