// The cluster level: setting up nodes, their daemons, and how the membership is.
#include "admin/findings/finding_json.h"
#include "admin/findings/health.h"
#include "admin/findings/standby/examination.h"
#include "admin/session/host.h"
#include "base/text.h"
#include "cli/crm/bootstrap/commands.h"
#include "cli/crm/bootstrap/keys/key_rotation.h"
#include "cli/crm/bootstrap/systemctl.h"
#include "cli/crm/commands/node_files.h"
#include "cli/crm/commands/start_without.h"
#include "cli/crm/commands/test_alert.h"
#include "cli/crm/consent.h"
#include "cli/crm/planned/planned.h"
#include "cli/crm/shell.h"
#include "cli/crm/standby/examine_command.h"
#include "cli/crm/support/command_options.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "pengine/analysis/cluster_status.h"
#include "report/status/releases.h"
#include "report/status/ring_view.h"

namespace systole::crm {
namespace {

constexpr Duration kStartupTimeout = Seconds(60);
constexpr Duration kPatienceForOthers =
    Seconds(20);  // Or as long as a member may be silent, if that is longer.
constexpr Duration kExitTimeout = Seconds(10);

// A start that follows at once would find the unit still active, and do nothing.
void wait_for_unit_to_end() {
  constexpr Duration kStep = Milliseconds(100);
  for (Duration waited{}; waited < kExitTimeout; waited += kStep) {
    if (const auto unit = bootstrap::query_unit(bootstrap::kUnit); !unit || !unit->active) return;
    cli::sleep_for(kStep);
  }
}

// Asked of the daemon itself: it moves its resources away and leaves in order.
bool run_stop(Shell& shell, const Invocation& call) {
  if (!call.args.empty()) return bootstrap::run_bootstrap(shell, call);
  auto session = shell.context().cluster();
  if (!session) return shell.error(session.error());
  auto info = (*session)->info();
  if (!info && info.error().code == Errc::kUnavailable) {
    // systemd may be about to restart a daemon that has failed.
    if (const auto unit = bootstrap::query_unit(bootstrap::kUnit); unit && unit->active && unit->failed)
      return bootstrap::run_bootstrap(shell, call);
    shell.info("the cluster is not running on this node");
    return true;
  }
  if (!info) return shell.error(info.error());
  if (!consents_on_nodes(shell, {.leaving = {info->local_node}})) return shell.error("nothing was changed");
  if (auto done = (*session)->shutdown(info->local_node); !done) return shell.error(done.error());
  wait_for_unit_to_end();
  shell.info("cluster stopped on this node");
  return true;
}

// A daemon that has just started can be alone for some seconds, although the other nodes are running.
bool has_joined_others(cli::Session& session, const cli::ClusterInfo& info, WallTime now) {
  const auto members = std::ranges::count_if(info.nodes, &cli::ClusterInfo::Node::member);
  if (!info.quorate || (members < 2 && info.nodes.size() > 1)) return false;
  const auto document = session.document();
  return document && std::ranges::none_of(pengine::cluster_status(*document, local_time(now)).nodes,
                                          [&](const pengine::NodeStatus& node) {
                                            return node.name == info.local_node &&
                                                   (!node.online || node.pending);
                                          });
}

// The first node of a cold start succeeds with a warning, because a script may start the next one only then.
// A node that has left services running is no such node: the others would fence it when the maintenance ends.
bool run_wait_for_startup(Shell& shell, const Invocation& call) {
  Duration most = kStartupTimeout;
  if (call.args.size() > 1) return shell.usage(call);
  if (!call.args.empty()) {
    const auto given = cli::parse_interval(call.args.front());
    if (!given)
      return shell.error(
          fmt::format("'{}' is not a duration (examples: 60, 90s, 2min)", cli::printable(call.args.front())));
    most = *given;
  }
  const WallTime end = shell.context().now() + most;
  std::optional<WallTime> started;
  for (;;) {
    auto session = shell.context().cluster();
    if (!session) return shell.error(session.error());
    const auto info = (*session)->info(true);
    if (!info && info.error().code != Errc::kUnavailable) return shell.error(info.error());
    const WallTime now = shell.context().now();
    if (info && info->synced && info->state != "S_STARTING") {
      if (has_joined_others(**session, *info, now)) return true;
      if (!started) started = now;
      const auto patience = std::max<Duration>(kPatienceForOthers, Milliseconds(info->silence_limit_ms));
      // A node that has quorum by itself manages what it has left.
      const bool must_join = info->has_services && !info->quorate;
      if (must_join && now >= end)
        return shell.error(
            "this node has left services running, and has not joined other nodes that have quorum. Do not "
            "end "
            "the maintenance until it has. See: crm status");
      if (!must_join && (now >= end || now - *started >= patience)) {
        shell.warn("this node has started, but has not joined other nodes that have quorum. See: crm status");
        return true;
      }
    } else if (now >= end) {
      return shell.error(info ? fmt::format("this node is still in the state {}", info->state)
                              : info.error().message);
    }
    cli::sleep_for(Milliseconds(200));
  }
}

bool run_status(Shell& shell, const Invocation& call) {
  if (!call.args.empty()) return shell.usage(call);
  auto session = shell.context().cluster();
  if (!session) return shell.error(session.error());
  auto info = (*session)->info(true);
  if (!info) return shell.error(info.error());
  shell.out(fmt::format("Node {} of cluster {}\n  State:     {}{}\n  DC:        {}\n",
                        cli::printable(info->local_node), cli::printable(info->cluster_name), info->state,
                        info->shutting_down ? ", shutting down" : "", info->dc.empty() ? "NONE" : info->dc));
  if (const auto document = (*session)->document()) {
    const cli::Releases releases = cli::releases_of(*document, &*info);
    if (!releases.members.empty()) shell.out(fmt::format("  Releases:  {}\n", releases.members_text()));
    if (!releases.outdated_daemon.empty())
      shell.out(fmt::format("  Note:      {}\n", releases.outdated_text()));
  }
  if (const auto current = cli::check_ring_is_current(*info); !current) return shell.error(current.error());
  shell.out("\n" + cli::ring_text({std::move(*info), shell.context().now()}));
  return true;
}

bool run_health(Shell& shell, const Invocation& call) {
  const auto parsed = command_options(
      call, {{"skip", 0, kWithValue, "CHECKS"}, {"ignore", 0, kWithValue, "KINDS"}, kOutputAs});
  if (!parsed) return shell.error(parsed.error());
  const auto lacks_value = [](const auto& option) { return option.second.empty(); };
  if (!parsed->operands.empty() || std::ranges::any_of(parsed->given, lacks_value)) return shell.usage(call);
  const bool json = wants_json(*parsed);
  Words skipped = split(join(parsed->values("skip"), ","), ",");
  const Words ignored = split(join(parsed->values("ignore"), ","), ",");
  const auto makes = [&](const char* check) { return std::erase(skipped, check) == 0; };
  const bool of_host = makes("host");
  const cli::HealthChecks checks{.host = of_host,
                                 .secrets = makes("secrets"),
                                 .shared = makes("others") && of_host,
                                 .cluster = makes("cluster"),
                                 .most_work = makes("failover") ? cli::HealthChecks::kWorkOfCommand : 0};
  if (!skipped.empty())
    return shell.error(
        fmt::format("'{}' cannot be skipped: the choices are failover, host, others, cluster and secrets",
                    cli::printable(skipped.front())));
  for (const std::string& name : ignored)
    if (!cli::Finding::kind_named(name))
      return shell.error(fmt::format(
          "--ignore: '{}' is not a kind of finding; --output-as=json shows the kinds", cli::printable(name)));
  auto session = shell.context().cluster();
  if (!session) return shell.error(session.error());
  if (checks.cluster && checks.most_work > 0) cli::refresh_examination(**session);
  auto info = (*session)->info(true);
  if (!info) {
    if (info.error().code != Errc::kUnavailable) return shell.error(info.error());
    return shell.error(info.error().message + " (crm cluster start starts it)");
  }
  auto document = (*session)->document();
  if (!document) return shell.error(document.error());

  auto findings = cli::gather_health(shell.context(), **session, std::move(*info), *document, checks);
  for (cli::Finding& each : findings)
    if (each.grade == cli::Finding::Grade::kWrong && std::ranges::count(ignored, each.kind_name()) > 0)
      each.grade = cli::Finding::Grade::kNote;
  shell.out(json ? cli::json_line({{"findings", cli::findings_json(findings)}}) : cli::health_text(findings));
  const auto wrong = std::count_if(findings.begin(), findings.end(),
                                   [](const auto& f) { return f.grade == cli::Finding::Grade::kWrong; });
  if (wrong == 0) return true;
  return shell.error(fmt::format("{} thing{} wrong", wrong, wrong == 1 ? " is" : "s are"));
}

bool run_reload(Shell& shell, const Invocation& call) {
  if (!call.args.empty()) return shell.usage(call);
  auto session = shell.context().cluster();
  if (!session) return shell.error(session.error());
  const auto warnings = (*session)->reload_ring();
  if (!warnings) return shell.error(warnings.error());
  for (const std::string& warning : *warnings) shell.warn("corosync.conf: " + warning);
  shell.info("all members have reloaded corosync.conf");
  // Which nodes are configured is what the new file says.
  if (const auto info = (*session)->info()) {
    if (const std::string missed = cli::reload_missed(*info); !missed.empty()) shell.warn(missed);
  }
  return true;
}

bool run_rotate_key(Shell& shell, const Invocation& call) {
  const auto parsed = command_options(call, {{"remote"}, {"withdraw", 0, kWithValue, "NODE"}});
  if (!parsed) return shell.error(parsed.error());
  if (!parsed->operands.empty()) return shell.usage(call);
  if (parsed->has("remote") || parsed->has("withdraw"))
    return bootstrap::run_remote_key_rotation(shell, parsed->values("withdraw"));
  auto session = shell.context().cluster();
  if (!session) return shell.error(session.error());
  if (auto done = (*session)->rotate_key(); !done) return shell.error(done.error());
  shell.info("the cluster has a new key, and every node has stored it");
  if (const auto document = (*session)->document();
      document && !bootstrap::keyed_nodes(*document, shell.context().now()).empty())
    shell.info(
        "the keys of remote nodes are unchanged; to change them, run: crm cluster rotate-key --remote");
  return true;
}

constexpr Command kCommands[] = {
    {.name = "init",
     .usage = "[-y] [-q] [-n NAME] [-N NODE]... [-i IF]... [-M] [-I] [--provider corosync] [--token MS] "
              "[-s DEVICE]... [-S] [-w WATCHDOG] [--qnetd-hostname HOST] [qdevice | sbd]",
     .brief = "create a cluster on this node",
     .help = "Checks this host, writes corosync.conf and the cluster key, and starts and enables "
             "systole.service.\n"
             "It can be run again. A failure undoes its changes.\n\n"
             "  -n, --name NAME         the cluster's name (default: hacluster)\n"
             "  -N, --node NODE         also join this host, over ssh as root; may be repeated\n"
             "  -i, --interface IF      the interface or address of a link; once for each link\n"
             "  -M, --multi-heartbeats  use a second interface for a second link\n"
             "  -I, --ipv6              use IPv6 addresses\n"
             "  -u, --unicast           use unicast (the default)\n"
             "  --provider corosync     run over Corosync, as shared file systems need (default: ring)\n"
             "  --token MS              totem.token (default: by the platform; longer in a cloud)\n"
             "  -y, --yes               do not ask\n"
             "  -q, --quiet             print only warnings and errors\n\n"
             "Without a power switch, nodes are fenced through shared disks or by their watchdogs. With the\n"
             "stage sbd, the running cluster is set up for that.\n\n"
             "  -s, --sbd-device DEVICE  a shared disk, up to three; it is formatted if it is blank\n"
             "  -S, --enable-sbd         the watchdog alone; needs three nodes, or two and an arbitrator\n"
             "  -w, --watchdog WATCHDOG  its device, or its driver (default: /dev/watchdog)\n\n"
             "An arbitrator is set up over ssh as root, on a host with the package systole-qnetd. With the\n"
             "stage qdevice, the running cluster gets one, or its quorum device is replaced. Options\n"
             "that are not given then keep their values, except for the port of another host.\n\n"
             "  --qnetd-hostname HOST           the arbitrator's host\n"
             "  --qdevice-port PORT             its TCP port (default: 5403)\n"
             "  --qdevice-algo ALGORITHM        ffsplit (default) or lms\n"
             "  --qdevice-tie-breaker NODE      lowest (default), highest, or a node id\n"
             "  --qdevice-tls TLS               on (default), off or required\n"
             "  --qdevice-heuristics COMMAND    with its absolute path; separate several by ;\n"
             "  --qdevice-heuristics-mode MODE  sync (default), on or off\n\n"
             "  crm cluster init -y -n web -N node2\n"
             "  crm cluster init qdevice -y --qnetd-hostname qnetd",
     .run = bootstrap::run_bootstrap},
    {.name = "join",
     .usage = "[-y] [-q] -c HOST [-i IF]... [-w WATCHDOG]",
     .brief = "add this node to a cluster",
     .help = "Needs ssh as root from this host to all nodes of the cluster. Checks names, clocks, ports and "
             "services\n"
             "first. It can be run again. A failure undoes its changes on all nodes.\n\n"
             "  -c, --cluster-node HOST  a running node of the cluster\n"
             "  -i, --interface IF       the interface or address of a link; once for each link\n"
             "  -w, --watchdog WATCHDOG  this node's device or driver, if it differs from that of HOST\n"
             "  -y, --yes                do not ask\n"
             "  -q, --quiet              print only warnings and errors\n\n"
             "  crm cluster join -y -c node1",
     .run = bootstrap::run_bootstrap},
    {.name = "add-remote",
     .usage = "[-y] [-q] [-n NAME] HOST",
     .brief = "make a host a remote node",
     .help = "Needs the package systole-remote on the host, and ssh as root from this node to it and to all "
             "members.\n"
             "Hands out the keys, starts systole-remote there, and adds the connection resource unless it "
             "exists.\n"
             "It can be run again. A failure before the resource is added undoes the changes.\n\n"
             "  -n, --name NAME  the node's name (default: its host name)\n"
             "  -y, --yes        do not ask\n"
             "  -q, --quiet      print only warnings and errors\n\n"
             "  crm cluster add-remote -y far1",
     .run = bootstrap::run_bootstrap},
    {.name = "remove",
     .usage = "[-y] [-q] [-F] [-c] NODE... | --qdevice",
     .brief = "take nodes out of the cluster",
     .help = "Stops and disables each node, deletes it from corosync.conf and the CIB, and keeps its files "
             "under\n"
             "names that contain \"saved-\". Needs ssh as root to all nodes.\n\n"
             "  -c, --cluster-node NODE  the node's name or ring address\n"
             "  --qdevice                remove the quorum device instead, while all nodes are members\n"
             "  -F, --force              allow this node, or a node that is down and cannot be reached\n"
             "  -y, --yes                do not ask\n"
             "  -q, --quiet              print only warnings and errors",
     .run = bootstrap::run_bootstrap,
     .args = {Arg::kNode}},
    {.name = "start",
     .usage = "[--all | NODE...]",
     .brief = "start the cluster on this node, or on others",
     .help = "Starts systole.service; on other nodes over ssh as root. Without systemd, start the program "
             "systoled.",
     .run = bootstrap::run_bootstrap,
     .args = {Arg::kNode}},
    {.name = "stop",
     .usage = "[--all | NODE...]",
     .brief = "stop the cluster on this node, or on others",
     .help = "Resources move to other nodes first; the command returns when the nodes have left.",
     .run = run_stop,
     .args = {Arg::kNode}},
    {.name = "restart",
     .usage = "[--all | NODE...]",
     .brief = "stop and start",
     .help = "Stops all of the nodes, then starts them.",
     .run = bootstrap::run_bootstrap,
     .args = {Arg::kNode}},
    {.name = "enable",
     .usage = "[--all | NODE...]",
     .brief = "start the cluster at boot",
     .help = "systemctl enable systole",
     .run = bootstrap::run_bootstrap,
     .args = {Arg::kNode}},
    {.name = "disable",
     .usage = "[--all | NODE...]",
     .brief = "do not start the cluster at boot",
     .help = "systemctl disable systole",
     .run = bootstrap::run_bootstrap,
     .args = {Arg::kNode}},
    {.name = "start-without",
     .usage = "[--dry-run] [--ignore-power] NODE...",
     .brief = "start the services although these nodes stay off",
     .help = "Confirms that the missing nodes are off, and gives the present ones quorum. It shows what will "
             "start, and asks.\n"
             "If one of these nodes is running, services can run twice and destroy their data. So it asks "
             "their fencing devices, and refuses if one says that its node is on. "
             "--ignore-power overrides that, for a host that has halted and still has power.\n\n"
             "  crm cluster start-without node2",
     .run = run_start_without,
     .args = {Arg::kNode},
     .minor = true},
    {.name = "roll",
     .usage = "[--run COMMAND] [--reboot] [OPTION...] [NODE...] | --status | --follow | --resume | --abandon",
     .brief = "patch or restart one node after the other",
     .help = "Empties each node, stops the cluster there, runs the command, reboots, and waits until all is "
             "in sync again.\n"
             "It halts before a step that would leave a service down, and when something fails.\n"
             "Needs systemd, and ssh as root to begin.\n\n"
             "  --run COMMAND       for /bin/sh, as root, on each node\n"
             "  --reboot            reboot each node after the command\n"
             "  --prove TIME        how long services must run on updated nodes before the next one leaves\n"
             "                      (default: their monitor interval, at most 1min; 0: no wait)\n"
             "  --dry-run           print the order and the interruptions\n"
             "  --check             only check that the nodes could leave now\n"
             "  --may-stop RSC,...  these may be down while a node is away\n"
             "  --ignore KIND,...   accept these kinds of findings of health\n"
             "  --lose-quorum       go on although the nodes that stay would lose quorum\n"
             "  --timeout TIME      for each step (default: 1h)\n"
             "  --no-wait           do not follow the roll\n"
             "  --resume            go on after a halt; takes a corrected --run, and the options that accept "
             "more\n"
             "  --output-as=json    with --dry-run, --check or --status\n\n"
             "  crm cluster roll --run 'apt-get update && apt-get -y -o Dpkg::Options::=--force-confold "
             "upgrade' --reboot",
     .run = run_roll,
     .args = {Arg::kNode},
     .minor = true},
    {.name = "drill",
     .usage = "[OPTION...] {all | kill RESOURCE | fence NODE | cut NODE}",
     .brief = "cause a failure, and compare the recovery with its prediction",
     .help = "The failures are real. It asks first, and refuses one that would not be survived.\n"
             "Exit code 1 if a failure is refused, or the recovery differs from the prediction.\n\n"
             "  --dry-run           only print the predictions\n"
             "  --may-stop RSC,...  these need not survive\n"
             "  --ignore KIND,...   accept these kinds of findings of health\n"
             "  --timeout TIME      for each recovery, and for a node's return (default: 15min)\n"
             "  --output-as=json\n\n"
             "  crm cluster drill fence node2",
     .run = run_drill,
     .minor = true},
    {.name = "wait_for_startup",
     .usage = "[TIME]",
     .brief = "wait until this node has joined",
     .help =
         "Waits at most TIME (60s). A node that finds no other nodes with quorum within 20s, as in a cold\n"
         "start, counts as started, with a warning. It fails if it has left services running.",
     .run = run_wait_for_startup},
    {.name = "reload",
     .usage = "",
     .brief = "reload corosync.conf on all members",
     .help =
         "Nodes and links are added and removed, timers changed, while the cluster runs. The file must be "
         "the same\n"
         "on all members. If one is not ready, nothing changes. A node is stopped before it is removed.",
     .run = run_reload},
    {.name = "rotate-key",
     .usage = "[--remote] [--withdraw NODE]...",
     .brief = "a new cluster key on all nodes",
     .help =
         "All configured nodes must be in the ring. Both keys are valid until every node has the new one.\n\n"
         "  --remote         instead, change the keys of all remote nodes, guests and replicas. Needs ssh "
         "as\n"
         "                   root to the members, the remote nodes and the guests\n"
         "  --withdraw NODE  the same, but if NODE is stopped, it gets no new key and need not be reachable",
     .run = run_rotate_key},
    {.name = "status", .usage = "", .brief = "membership, quorum, links", .help = "", .run = run_status},
    {.name = "health",
     .usage = "[--output-as=text|json] [--skip=CHECK,...] [--ignore=KIND,...]",
     .brief = "what is wrong, and what to do about it",
     .help =
         "Checks the ring, nodes, quorum, links, rejected frames, fencing, resources, single failures, "
         "and the clock, disk,\ncorosync.conf and key of each member's host.\nExit code 1 if something is "
         "wrong; notes do not count.\n\n"
         "  --skip=failover  do not try single failures, and take the standbys as they were last examined\n"
         "  --skip=secrets   do not compare the members' secrets, nor the keys of remote nodes\n"
         "  --skip=others    leave out what the other members have found on their hosts\n"
         "  --skip=host      the same, and do not check this host's disk, files and programs, nor secrets\n"
         "  --skip=cluster   do not check resources, fencing and the configuration\n"
         "  --ignore=KIND    findings of this kind, such as fencing-disabled, are only notes",
     .run = run_health},
    {.name = "examine",
     .usage = "[--output-as=text|json] [RESOURCE...]",
     .brief = "whether the other nodes could take the services over",
     .help = "Each node looks for the agents, users, programs and files of the services that it could take "
             "over,\n"
             "and runs validate-all. Configuration files are compared with those where the service runs.\n"
             "Exit code 1 if a node is not ready.",
     .run = standby::run_examine},
    {.name = "test-alert",
     .usage = "[--all] [ALERT]",
     .brief = "send a test alert",
     .help = "The daemon calls the agent of this alert, or of every alert, for each recipient.\n"
             "Exit code 1 if an agent fails.\n\n"
             "  --all  send from every node, not only from this one",
     .run = run_test_alert},
    {.name = "copy",
     .usage = "PATH [NODE...]",
     .brief = "copy a file or directory to the other nodes",
     .help = "Over ssh as root, to the same path, with mode, owner and group. Nothing is deleted.\n"
             "A named link is copied by its content, and links inside a directory stay links.\n"
             "The limits are 1 MiB for a file, and 64 MiB and 10000 entries for a directory.",
     .run = run_cluster_copy,
     .args = {Arg::kFile, Arg::kNode},
     .minor = true},
    {.name = "diff",
     .usage = "PATH [--checksum] [NODE...]",
     .brief = "compare a file or directory between nodes",
     .help = "Compares content, links, mode, owner and group, over ssh as root. Exit code 1 if they differ.\n"
             "One node is compared with this one, several with the first. Checksums are SHA-256.",
     .run = run_cluster_diff,
     .args = {Arg::kFile, Arg::kNode},
     .minor = true},
    {.name = "serve",
     .usage = "",
     .brief = "internal: what init, join and the others run over ssh",
     .help = "",
     .run = bootstrap::run_serve},
};

constexpr Level kLevel = {
    .name = "cluster",
    .brief = "set up, start and stop nodes; the membership",
    .help = "Creating a cluster; adding, removing, starting and stopping nodes; the state of the membership.",
    .commands = kCommands};

}  // namespace

const Level& cluster_level() { return kLevel; }

}  // namespace systole::crm
