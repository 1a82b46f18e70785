// The table of options. An option counts as implemented only if the running cluster acts on it.
#include "cib/document/options.h"

namespace systole::cib {
namespace option_table {
namespace {

using enum OptionType;

constexpr Option aliased(Option option, std::string_view newer, std::string_view older) {
  option.newer_name = newer;
  option.older_name = older;
  return option;
}

constexpr Option formerly(std::string_view older, Option option) { return aliased(option, "", older); }

constexpr Option recorded(std::string_view name, std::string_view description) {
  return {.name = name, .description = description, .support = OptionSupport::kSetByCluster};
}

constexpr Option missing(Option option, std::string_view harmless = {}) {
  option.support = OptionSupport::kNotImplemented;
  option.harmless_value = harmless;
  return option;
}

constexpr std::string_view kFixedJoin = "a joining node has 20 s to report its resources";

constexpr Option kClusterOptions[] = {
    {"add-advised-monitors", kBoolean, "true",
     "Whether `crm configure primitive` and the console give a new resource its agent's monitors"},
    {"batch-limit", kInteger, "0", "Most actions that run at once in the cluster; 0: no limit"},
    formerly("transition_idle_timeout",
             {"cluster-delay", kDuration, "60s", "How long the DC waits for a result beyond its timeout"}),
    {"cluster-name", kText, "", "Name of the cluster; taken from corosync.conf if not set"},
    {"cluster-recheck-interval", kDuration, "15min", "Longest time between two scheduler runs; 0: no limit"},
    {"concurrent-fencing", kBoolean, "true", "Whether several nodes may be fenced at once"},
    {"dc-deadtime", kDuration, "20s",
     "How long a starting cluster waits for absent nodes before it fences them. Also how long a node "
     "without quorum waits before it acts as DC"},
    {"enable-acl", kBoolean, "false", "Whether ACLs restrict users other than root and hacluster"},
    {"enable-startup-probes", kBoolean, "true", "Whether resources are probed on a node that joins"},
    {"examine-standbys", kBoolean, "true",
     "Whether each node is examined for the services that it could take over"},
    aliased(
        {"fence-reaction", kChoice, "stop",
         "What a node does on learning of its own fencing: stop its resources and leave, or reboot at once",
         "stop panic"},
        "fencing-reaction", ""),
    {"fence-remote-without-quorum", kBoolean, "false",
     "Whether a partition without quorum may fence remote nodes"},
    {"maintenance-mode", kBoolean, "false",
     "Whether the cluster neither starts, stops nor monitors resources"},
    {"migration-limit", kInteger, "-1", "Most live migrations at once on a node; -1: no limit"},
    formerly("no_quorum_policy",
             {"no-quorum-policy", kChoice, "stop",
              "What a partition without quorum does; with suicide or fence it fences its own nodes",
              "stop freeze demote ignore suicide fence"}),
    {"node-action-limit", kInteger, "0", "Most actions that run at once on a node; 0: two for each core"},
    {"node-health-base", kScore, "0", "Health score that each node starts with (strategy progressive)"},
    {"node-health-green", kScore, "0", "Score of a green health attribute (progressive, custom)"},
    {"node-health-red", kScore, "-INFINITY", "Score of a red health attribute (progressive, custom)"},
    formerly("node_health_strategy",
             {"node-health-strategy", kChoice, "none", "How the nodes' #health attributes affect placement",
              "none migrate-on-red only-green progressive custom"}),
    {"node-health-yellow", kScore, "0", "Score of a yellow health attribute (progressive, custom)"},
    {"pe-error-series-max", kInteger, "-1",
     "Scheduler inputs with errors that each node keeps; -1: no limit"},
    {"pe-input-series-max", kInteger, "4000", "Other scheduler inputs that each node keeps; -1: no limit"},
    {"pe-warn-series-max", kInteger, "5000",
     "Inputs with warnings or fencing that each node keeps; -1: no limit"},
    {"placement-strategy", kChoice, "default", "How utilization affects placement",
     "default utilization balanced minimal"},
    {"priority-fencing-delay", kDuration, "0", "Delay before the node with the highest priority is fenced"},
    {"remove-after-stop", kBoolean, "false", "Whether a resource's history is deleted when it has stopped"},
    {"shutdown-escalation", kDuration, "20min",
     "How long a node that shuts down waits for the DC before it stops its resources itself"},
    {"shutdown-lock", kBoolean, "false", "Whether resources wait for a node that was shut down cleanly"},
    {"shutdown-lock-limit", kDuration, "0",
     "How long resources wait for their node under shutdown-lock; 0: no limit"},
    {"sick-node-remedy", kBoolean, "true",
     "Whether changes are acknowledged without a sick node's disk, and new services avoid that node"},
    {"start-failure-is-fatal", kBoolean, "true", "Whether one failed start bans a resource from the node"},
    formerly("startup_fencing",
             {"startup-fencing", kBoolean, "true", "Whether nodes that are absent at startup are fenced"}),
    aliased({"stonith-action", kChoice, "reboot", "How a node is fenced", "reboot off poweroff"},
            "fencing-action", "stonith_action"),
    {"stonith-early-query", kBoolean, "true",
     "Whether a silent node's power devices are asked before it counts as lost"},
    aliased({"stonith-enabled", kBoolean, "true", "Whether failed nodes are fenced"}, "fencing-enabled",
            "stonith_enabled"),
    {"stonith-head-start", kTimeout, "auto",
     "How long the second of two nodes waits so that the first can fence it; auto: 5 s, or more for slow "
     "devices; turns: until the first node's devices have timed out",
     "auto turns"},
    aliased({"stonith-max-attempts", kScore, "INFINITY",
             "Failed attempts to fence a node after which the cluster tries again only at the next change or "
             "recheck"},
            "fencing-max-attempts", ""),
    aliased({"stonith-timeout", kDuration, "60s", "How long each fencing device may take"}, "fencing-timeout",
            ""),
    aliased({"stonith-watchdog-timeout", kDuration, "0",
             "Shortest time after which a lost node counts as reset by its watchdog; 0: no watchdog fencing; "
             "-1: twice SBD_WATCHDOG_TIMEOUT",
             "-1"},
            "fencing-watchdog-timeout", ""),
    {"stop-all-resources", kBoolean, "false", "Whether all resources are stopped"},
    aliased({"stop-orphan-actions", kBoolean, "true", "Whether deleted recurring operations are cancelled"},
            "cancel-removed-actions", "stop_orphan_actions"),
    aliased({"stop-orphan-resources", kBoolean, "true", "Whether deleted resources are stopped"},
            "stop-removed-resources", "stop_orphan_resources"),
    formerly("symmetric_cluster", {"symmetric-cluster", kBoolean, "true",
                                   "Whether a resource may run on a node that no constraint names"}),
    formerly("crmd-transition-delay",
             {"transition-delay", kDuration, "0s",
              "How long the DC waits after a change before it plans, also after a failure"}),

    recorded("cluster-infrastructure", "The membership layer"),
    recorded("dc-version", "Version of the DC"),
    {.name = "have-watchdog",
     .type = kBoolean,
     .default_value = "false",
     .description = "Whether a node has armed its watchdog for fencing",
     .support = OptionSupport::kSetByCluster},
    recorded("last-lrm-refresh", "Time of the last cleanup, written by some tools"),

    missing({"cluster-ipc-limit", kCount, "500", "the limit for slow clients is fixed"}),
    missing({"default-action-timeout", kDuration, "", "set timeout in op_defaults"}),
    missing({"default-resource-stickiness", kScore, "", "set resource-stickiness in rsc_defaults"}, "0"),
    missing({"election-timeout", kDuration, "2min", "the DC is the member with the lowest node id"}),
    missing({"expected-quorum-votes", kCount, "",
             "votes are configured in corosync.conf; this counts only if that file has no nodelist"}),
    missing({"is-managed-default", kBoolean, "", "set is-managed in rsc_defaults"}, "true"),
    missing(
        formerly("crmd-finalization-timeout", {"join-finalization-timeout", kDuration, "30min", kFixedJoin})),
    missing(
        formerly("crmd-integration-timeout", {"join-integration-timeout", kDuration, "3min", kFixedJoin})),
    missing({"load-threshold", kText, "80%", "actions are not throttled by load; set node-action-limit"}),
    missing({"node-pending-timeout", kDuration, "0", kFixedJoin}, "0"),
};

constexpr Option kResourceOptions[] = {
    {"allow-migrate", kBoolean, "false", "Whether it is moved by live migration"},
    {"allow-unhealthy-nodes", kBoolean, "false",
     "Whether it may run on a node whose health score bans others"},
    {"clone-max", kCount, "", "Instances of a clone; by default the number of nodes"},
    {"clone-min", kCount, "0", "Instances that must run before what is ordered after the clone starts"},
    {"clone-node-max", kCount, "1", "Instances of a clone on one node"},
    {"collocated", kBoolean, "true", "Whether the members of a group run on one node"},
    {"container", kText, "",
     "The resource that this one runs inside, which is recovered when this one fails"},
    {"container-attribute-target", kText, "", "host: a bundle's instances use the attributes of their host"},
    {"critical", kBoolean, "true",
     "Whether the resource that it is colocated with moves, so that this one can keep running"},
    {"examine-files", kText, "",
     "Further files and directories that its standbys must have alike; a path after ! is left out instead"},
    {"examine-standbys", kBoolean, "true", "Whether the nodes that could take it over are examined"},
    {"failure-timeout", kDuration, "0", "Time after which failures are forgotten; 0: never", "default"},
    {"globally-unique", kBoolean, "",
     "Whether the instances of a clone differ; by default true if clone-node-max is above 1"},
    {"health-check", kText, "",
     "URL of a check that its start and its monitors must pass, such as http://127.0.0.1:8080/health"},
    {"health-check-after", kText, "",
     "A resource that starts later, and that its health check needs; only its monitors then run the check"},
    {"health-check-expect", kText, "", "A regular expression that the answer to its health check must match"},
    {"health-check-failures", kCount, "3", "Failed health checks in a row after which it has failed"},
    {"health-check-host", kText, "", "The Host header and TLS server name of its HTTP check"},
    {"health-check-password", kText, "", "Password of the user in the URL of its health check"},
    {"health-check-request", kText, "", "The SQL query of its database check, or what its TCP check sends"},
    {"health-check-role", kChoice, "", "The only role in which its health check is run", "Promoted"},
    {"health-check-secret", kText, "", "The shared secret of its RADIUS check"},
    {"health-check-status", kText, "200-299", "Status codes with which its HTTP or SIP check passes"},
    {"health-check-strict", kBoolean, "false",
     "Whether its health check also fails if the server is busy, is loading or refuses the login"},
    {"health-check-timeout", kTimeout, "5s", "Time after which one health check has failed"},
    {"interleave", kBoolean, "false", "Whether an instance waits only for the other clone's on its own node"},
    {"is-managed", kBoolean, "true", "Whether the cluster starts and stops it", "default"},
    {"maintenance", kBoolean, "false", "Whether the cluster neither starts, stops nor monitors it"},
    {"migration-threshold", kScore, "INFINITY", "Failures after which it is banned from a node", "default"},
    {"monitor-on-crash", kBoolean, "true",
     "Whether the end of its process, unit or address is noticed at once"},
    {"multiple-active", kChoice, "stop_start", "What is done when it is found active on several nodes",
     "stop_start stop_only stop_unexpected block"},
    {"notify", kBoolean, "false", "Whether the instances of a clone are notified of each other's actions"},
    {"ordered", kBoolean, "",
     "Whether members start in sequence; by default true in groups, false in clones"},
    {"priority", kScore, "0", "Resources with a higher one are placed first"},
    {"promotable", kBoolean, "false", "Whether the instances of a clone can be promoted"},
    formerly("master-max", {"promoted-max", kCount, "1", "Promoted instances of a clone"}),
    formerly("master-node-max", {"promoted-node-max", kCount, "1", "Promoted instances on one node"}),
    {"provides", kChoice, "", "Whether a fencing device unfences nodes", "unfencing"},
    {"remote-addr", kText, "", "Address or host name of its guest node; by default the node's name"},
    {"remote-allow-migrate", kBoolean, "true", "Whether the connection to its guest node may migrate"},
    {"remote-connect-timeout", kDuration, "60s", "How long its guest node may take to accept the connection"},
    {"remote-node", kText, "", "Name of the guest node that runs inside it"},
    {"remote-port", kCount, "3121", "TCP port of systole-remote in its guest node"},
    {"remote-rights", kChoice, "services",
     "What its remote node, guest or replicas may write: the values of their services, or only their own "
     "transient attributes",
     "services own"},
    {"requires", kChoice, "", "What it needs in order to start; the default depends on class and fencing",
     "nothing quorum fencing unfencing"},
    {"resource-stickiness", kScore, "", "Preference for its current node; by default 1 in clones, else 0",
     "default"},
    {"rollout", kBoolean, "",
     "Whether a change restarts the instances of a clone one at a time; by default true with a health check "
     "or a Process"},
    {"rollout-wait", kDuration, "30s", "How long a new instance must work before a rollout stops the next"},
    {"target-role", kChoiceAnyCase, "Started", "The role that the cluster keeps it in",
     "Started Stopped Promoted Unpromoted Master Slave default"},

    missing({"restart-type", kChoice, "ignore", "use a mandatory order constraint", "ignore restart"},
            "ignore"),
};

constexpr Option kOperationOptions[] = {
    {"enabled", kBoolean, "true", "Whether a recurring operation is run"},
    {"interval", kDuration, "0", "Time between two runs; 0: it does not recur"},
    {"interval-origin", kText, "", "A date and time from which the intervals are counted"},
    {"on-fail", kChoiceAnyCase, "",
     "What follows a failure. The default is restart; for a stop it is fence, or block if fencing is "
     "disabled",
     "ignore block stop demote restart standby fence restart-container migrate nothing"},
    {"role", kChoiceAnyCase, "", "The role in which a recurring operation is run",
     "Started Stopped Promoted Unpromoted Master Slave"},
    {"start-delay", kDuration, "0", "Wait before the first run"},
    {"timeout", kDuration, "20s",
     "Time after which it has failed; longer if the agent advises that, and for a start that waits for a "
     "health check"},

    missing({"record-pending", kBoolean, "true", "pending operations are always recorded"}, "true"),
    missing({"requires", kChoice, "", "set the resource's meta attribute requires",
             "nothing quorum fencing unfencing"}),
};

constexpr Option kFencingOptions[] = {
    {"pcmk_host_list", kText, "", "Nodes that the device can fence, separated by blanks or commas"},
    {"pcmk_host_map", kHostMap, "", "The port or outlet of each node"},
    {"pcmk_host_check", kChoice, "",
     "How the nodes that it can fence are found; the default depends on the host list and the agent",
     "static-list dynamic-list status none"},
    {"pcmk_host_argument", kText, "",
     "The agent's parameter that names the node, or none; by default port or plug"},
    {"pcmk_delay_base", kDelays, "0s", "Fixed delay before fencing"},
    {"pcmk_delay_max", kDuration, "0s", "Upper limit of a random delay before fencing"},
    {"pcmk_action_limit", kInteger, "1", "Most actions at once on the device; -1: no limit"},
    {"pcmk_early_query", kBoolean, "",
     "Whether the early power query may ask the device; by default only if its agent is known to read no "
     "paused machine as off"},
    {"pcmk_reboot_action", kText, "reboot", "The agent's action for a reboot"},
    {"pcmk_reboot_timeout", kTimeout, "", "How long a reboot may take; by default stonith-timeout"},
    {"pcmk_reboot_retries", kCount, "2", "Retries of a failed reboot"},
    {"pcmk_off_action", kText, "off", "The agent's action for powering off"},
    {"pcmk_off_timeout", kTimeout, "", "How long powering off may take; by default stonith-timeout"},
    {"pcmk_off_retries", kCount, "2", "Retries of a failed power-off"},
    {"pcmk_on_action", kText, "on", "The agent's action for powering on and unfencing"},
    {"pcmk_on_timeout", kTimeout, "", "How long powering on may take"},
    {"pcmk_on_retries", kCount, "2",
     "Retries of a failed unfencing. If it is set, it also limits the retries of the power-on in a reboot, "
     "which is otherwise repeated for two minutes"},
    {"pcmk_list_action", kText, "list", "The agent's action for listing nodes"},
    {"pcmk_list_timeout", kTimeout, "20s", "How long listing may take"},
    {"pcmk_list_retries", kCount, "2", "Retries of a failed listing"},
    {"pcmk_monitor_action", kText, "monitor", "The agent's action for checking the device"},
    {"pcmk_monitor_timeout", kTimeout, "",
     "How long that check may take; by default the operation's timeout"},
    {"pcmk_monitor_retries", kCount, "2",
     "Retries of a failed check, also when the device starts. Unless it is set, there are none for a device "
     "that has already failed"},
    {"pcmk_status_action", kText, "status", "The agent's action for asking about one node"},
    {"pcmk_status_timeout", kTimeout, "", "How long the status action may take"},
    {"pcmk_status_retries", kCount, "2", "Retries of the status action with pcmk_host_check=status"},
};

constexpr Option kNodeOptions[] = {
    {"maintenance", kBoolean, "false", "Whether the cluster leaves the node's resources alone"},
    {"standby", kBoolean, "false", "Whether the node runs no resources"},

    missing({"resource-discovery-enabled", kBoolean, "true", "cluster nodes are always probed"}, "true"),
};

constexpr Option kAlertOptions[] = {
    {"enabled", kBoolean, "true", "Whether the agent is called"},
    {"select-health", kChoice, "false",
     "Whether the agent is called when a finding of health begins and ends; `only`: for no other event",
     "false true only"},
    {"silent-until", kText, "", "Date and time (ISO 8601) before which the agent is not called"},
    {"timeout", kTimeout, "30s", "Time after which the agent is killed"},
    {"timestamp-format", kText, "%H:%M:%S.%06N", "Format of CRM_alert_timestamp, as for date(1)"},
};

}  // namespace
}  // namespace option_table

std::span<const Option> options_of(OptionScope scope) {
  switch (scope) {
    case OptionScope::kCluster:
      return option_table::kClusterOptions;
    case OptionScope::kResource:
      return option_table::kResourceOptions;
    case OptionScope::kOperation:
      return option_table::kOperationOptions;
    case OptionScope::kFencing:
      return option_table::kFencingOptions;
    case OptionScope::kAlert:
      return option_table::kAlertOptions;
    case OptionScope::kNode:
      break;
  }
  return option_table::kNodeOptions;
}

}  // namespace systole::cib
