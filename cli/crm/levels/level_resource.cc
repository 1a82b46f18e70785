// The resource level: what is done to resources that are configured already.
#include <algorithm>

#include "admin/checks/metadata.h"
#include "admin/language/attributes.h"
#include "admin/language/xml.h"
#include "admin/session/document_session.h"
#include "admin/state/running.h"
#include "base/text.h"
#include "cib/document/fail_counts.h"
#include "cib/document/values.h"
#include "cli/crm/commands/attribute_commands.h"
#include "cli/crm/commands/move.h"
#include "cli/crm/commands/operations.h"
#include "cli/crm/commit.h"
#include "cli/crm/planned/restart.h"
#include "cli/crm/resource/resource_logs.h"
#include "cli/crm/resource/resource_reload.h"
#include "cli/crm/shell.h"
#include "cli/crm/simulate.h"
#include "cli/crm/status/locate.h"
#include "cli/crm/support/tools.h"
#include "cli/fencing/secrets.h"
#include "report/status/cluster_view.h"

namespace systole::crm {
namespace {

bool set_meta(Shell& shell, const Words& ids, const char* name, const char* value) {
  return shell.perform(SetMeta{ids, name, value, shell.options().clear_children});
}

template <const char* kName, const char* kValue>
bool run_set_meta(Shell& shell, const Invocation& call) {
  if (call.args.empty()) return shell.usage(call);
  return set_meta(shell, call.args, kName, kValue) && shell.settle();
}

constexpr char kTargetRole[] = "target-role", kIsManaged[] = "is-managed";
constexpr char kStarted[] = "Started", kStopped[] = "Stopped", kPromoted[] = "Promoted",
               kUnpromoted[] = "Unpromoted";
constexpr char kTrue[] = "true", kFalse[] = "false";

bool run_maintenance(Shell& shell, const Invocation& call) {
  if (call.args.empty() || call.args.size() > 2) return shell.usage(call);
  const std::string state = call.args.size() == 2 ? lower_case(call.args[1]) : "on";
  if (!cib::parse_boolean(state).has_value()) return shell.usage(call);
  return set_meta(shell, {call.args[0]}, "maintenance", cib::is_true(state) ? "true" : "false") &&
         shell.settle();
}

bool clean(Shell& shell, const Invocation& call, bool refresh) {
  Words args = call.args;
  auto document = shell.fresh_document();
  if (!document) return shell.error(document.error());
  // crmsh's `force` changes nothing, because only what is named is cleaned anyway. Alone, it may be a
  // resource.
  if (!args.empty() && args.back() == "force" &&
      (args.size() > 1 || !Configuration(document->root()).find_resource("force")))
    args.pop_back();
  if (args.size() > 2) return shell.usage(call);
  cli::Cleanup what;
  if (!args.empty()) what.resource = args[0];
  if (args.size() > 1) what.node = args[1];
  what.refresh = refresh;
  const auto nodes = node_states(*document);
  auto change = prepare(shell, std::move(*document), what);
  if (!change) return shell.error(change.error());
  if (!shell.carry_out(*change)) return false;
  for (const auto& node : nodes)
    if (node.reachable && (what.node.empty() || equal_ignoring_case(what.node, node.name)))
      shell.out(fmt::format("Cleaned up {} on {}\n", what.resource.empty() ? "all resources" : what.resource,
                            node.name));
  return shell.settle();
}

bool run_cleanup(Shell& shell, const Invocation& call) { return clean(shell, call, false); }
bool run_refresh(Shell& shell, const Invocation& call) { return clean(shell, call, true); }

bool run_param(Shell& shell, const Invocation& call) {
  return resource_attribute_command(shell, call, "instance_attributes");
}
bool run_meta(Shell& shell, const Invocation& call) {
  return resource_attribute_command(shell, call, "meta_attributes");
}
bool run_utilization(Shell& shell, const Invocation& call) {
  return resource_attribute_command(shell, call, "utilization");
}

bool run_failcount(Shell& shell, const Invocation& call) {
  // RSC {show|set|delete} NODE [VALUE [OPERATION [INTERVAL]]]
  Words a = call.args;
  const bool known =
      a.size() >= 3 && (a[1] == "show" || a[1] == "delete" ||
                        (a[1] == "set" && a.size() >= 4 && a.size() <= 6 && !parse_score(a[3]).empty() &&
                         (a.size() < 6 || parse_interval(a[5]) >= 0)));
  if (!known) return shell.usage(call);
  auto document = shell.fresh_document();
  if (!document) return shell.error(document.error());
  if (!Configuration(document->root()).find_resource(a[0]))
    return shell.error(Configuration(document->root()).missing("resource", a[0]));
  if (!Configuration(document->root()).find_node(a[2]))
    return shell.error(Configuration(document->root()).missing("node", a[2]));
  a[2] = object_id(Configuration(document->root()).find_node(a[2]));
  if (a[1] == "show") {
    const int count = fail_count(*document, a[0], a[2]);
    shell.out(fmt::format("scope=status  name=fail-count-{} value={}\n", a[0], pengine::score_text(count)));
    return true;
  }
  if (a[1] == "delete") {
    auto done = (*shell.session())->cleanup({.resource = a[0], .node = a[2]});
    return done ? shell.settle() : shell.error(done.error());
  }
  // The cluster counts by operation ("fail-count-web#monitor_10000"), and the sum is what matters.
  std::string name = cib::kFailCount + a[0];
  if (a.size() > 4) name += fmt::format("#{}_{}", a[4], a.size() == 6 ? parse_interval(a[5]) : 0);
  for (const auto& counted : cli::transient_attributes(*document, "", a[2]))
    if (counted.name.starts_with(name + '#'))
      if (auto done = (*shell.session())->delete_attribute(a[2], counted.name); !done)
        return shell.error(done.error());
  if (a.size() == 4) name += "#monitor_0";  // The scheduler ignores a count that names no operation.
  auto done = (*shell.session())->set_attribute(a[2], name, parse_score(a[3]));
  return done ? shell.settle() : shell.error(done.error());
}

bool run_constraints(Shell& shell, const Invocation& call) {
  if (call.args.size() != 1) return shell.usage(call);
  return run_tool(shell, "crm_resource", {"--stack", "--resource", call.args[0]});
}

bool run_operations(Shell& shell, const Invocation& call) {
  if (call.args.size() > 2) return shell.usage(call);
  Words args = {"--list-operations", "--with-failures"};
  if (!call.args.empty()) args.insert(args.end(), {"--resource", call.args[0]});
  if (call.args.size() == 2) args.insert(args.end(), {"--node", call.args[1]});
  return run_tool(shell, "crm_resource", std::move(args));
}

bool run_secret(Shell& shell, const Invocation& call) {
  const Words& a = call.args;
  if (a.size() != 3 && (a.size() != 4 || a[1] != "set")) return shell.usage(call);
  const auto session = shell.session();
  if (!session) return shell.error(session.error());
  cli::Secrets secrets(shell.context().paths, **session,
                       [&shell](const std::string& text) { shell.warn(text); });
  const auto text = secrets.run(*shell.context().console, a[1], {a[0], a[2]},
                                a.size() == 4 ? std::optional(a[3]) : std::nullopt);
  if (!text) return shell.error(text.error());
  shell.out(*text);
  if (a[1] == "set") {
    const auto document = (*session)->document();
    if (!document) return shell.error(document.error());
    const Configuration configuration(document->root());
    shell.report(parameter_warnings(shell, configuration, configuration.find_resource(a[0])));
  }
  return a[1] == "show" || a[1] == "check" || shell.settle();
}

constexpr Command kCommands[] = {
    {.name = "status",
     .usage = "[<rsc>...] [--output-as=text|json]",
     .brief = "all resources, or where one runs",
     .help = "The JSON is that of `locate`.\n\n  status\n  status WebIP",
     .run = run_resource_status,
     .args = {Arg::kResource},
     .other_names = "list,show"},
    {.name = "start",
     .usage = "<rsc> [<rsc>...]",
     .brief = "let the cluster start it",
     .help = "Sets target-role=Started. The cluster starts it where it may run; with -w the command waits "
             "until then.",
     .run = run_set_meta<kTargetRole, kStarted>,
     .args = {Arg::kResource}},
    {.name = "stop",
     .usage = "<rsc> [<rsc>...]",
     .brief = "let the cluster stop it",
     .help = "Sets target-role=Stopped: it stays stopped until `start`.",
     .run = run_set_meta<kTargetRole, kStopped>,
     .args = {Arg::kResource}},
    {.name = "restart",
     .usage = "<rsc> [<rsc>...] | <clone> --rolling",
     .brief = "have the cluster stop and start it",
     .help =
         "What depends on it is stopped and started too. The command only watches, and succeeds when the "
         "resource works again. While a lost node is not fenced, this needs -F.\n\n"
         "--rolling restarts one instance of a clone at a time. The next one stops when the last has worked "
         "for 30 s, or for the clone's rollout-wait. If one fails, the others are left alone.\n\n"
         "For a clone of ocf:systole:PostgreSQL, --rolling restarts one replica after the other, and "
         "then switches over, which empties unlogged tables. It shows its plan first, and stops nothing if "
         "a server's settings are wrong or a replica could not take over.\n\n"
         "  restart db-clone --rolling",
     .run = run_restart,
     .args = {Arg::kResource}},
    {.name = "promote",
     .usage = "<clone>",
     .brief = "let instances be promoted",
     .help = "Sets target-role=Promoted on a promotable clone.",
     .run = run_set_meta<kTargetRole, kPromoted>,
     .args = {Arg::kResource}},
    {.name = "demote",
     .usage = "<clone>",
     .brief = "demote all instances",
     .help = "Sets target-role=Unpromoted on a promotable clone.",
     .run = run_set_meta<kTargetRole, kUnpromoted>,
     .args = {Arg::kResource}},
    {.name = "move",
     .usage = "<rsc> [<node>] [<lifetime>] [force] [--may-stop]",
     .brief = "move it to another node",
     .help =
         "Makes a location constraint: with a node one that prefers it (cli-prefer-RSC), without one that "
         "keeps the resource\n"
         "off the node where it runs now. It stays until `clear`, or for the lifetime (PT1H, 30min, 2h).\n"
         "It is refused if the resource would stop and its start would wait for a fencing, unless you give "
         "--may-stop.\n"
         "A move of a primary, or of what is colocated with one, is refused unless the replica there can be "
         "promoted now.\n\n"
         "  move WebIP node2\n  clear WebIP",
     .run = run_move,
     .args = {Arg::kResource, Arg::kNode, Arg::kNone},
     .other_names = "migrate"},
    {.name = "ban",
     .usage = "<rsc> [<node>] [<lifetime>] [force]",
     .brief = "keep it off a node",
     .help = "Makes the location constraint cli-ban-RSC-on-NODE; `clear` removes it.",
     .run = run_ban,
     .args = {Arg::kResource, Arg::kNode, Arg::kNone}},
    {.name = "clear",
     .usage = "<rsc> [<node>]",
     .brief = "remove the constraints of move and ban",
     .help = "A clone and what is in it count as one. Those of its group or its group's members stay, and "
             "are named.",
     .run = run_clear,
     .args = {Arg::kResource, Arg::kNode, Arg::kNone},
     .other_names = "unmove,unmigrate,unban"},
    {.name = "cleanup",
     .usage = "[<rsc>] [<node>]",
     .brief = "forget failures",
     .help = "Clears failed operations and fail counts, of one resource or all; the cluster probes again and "
             "recovers.",
     .run = run_cleanup,
     .args = {Arg::kResource, Arg::kNode, Arg::kNone}},
    {.name = "refresh",
     .usage = "[<rsc>] [<node>]",
     .brief = "clear all history and probe again",
     .help = "Like cleanup, and also where nothing failed.",
     .run = run_refresh,
     .args = {Arg::kResource, Arg::kNode, Arg::kNone},
     .other_names = "reprobe"},
    {.name = "locate",
     .usage = "[<rsc>...] [--output-as=text|json]",
     .brief = "where it runs",
     .help = "The JSON also says of each instance whether it works.\n\n  locate WebIP --output-as=json",
     .run = run_locate,
     .args = {Arg::kResource}},
    {.name = "logs",
     .usage = "<rsc> [-n <count>] [--since <time>] [--until <time>] [--output-as=text|json]",
     .brief = "its log lines from all nodes",
     .help =
         "Shows the cluster's lines about it and the output of its agent, program or unit, in the order of "
         "time. It shows the last 100 lines, or with -n up to 2000, and names the nodes that it could not "
         "ask.\n\n"
         "  logs app\n  logs app -n 500 --since \"2h ago\"",
     .run = run_resource_logs,
     .args = {Arg::kResource, Arg::kNone},
     .minor = true},
    {.name = "reload",
     .usage = "<rsc> [<node>]",
     .brief = "make it read its files again, and check it",
     .help =
         "Sends a Process its reload_signal, or reloads a unit, an init script or an agent that has the "
         "action reload. Then it runs the monitor and the health check. A clone reloads one instance at a "
         "time, and stops at the first failure. A failed reload causes no recovery.\n\n"
         "  reload proxy-clone\n  reload proxy node2",
     .run = run_resource_reload,
     .args = {Arg::kResource, Arg::kNode, Arg::kNone}},
    {.name = "manage",
     .usage = "<rsc>...",
     .brief = "let the cluster manage it again",
     .help = "Sets is-managed=true.",
     .run = run_set_meta<kIsManaged, kTrue>,
     .args = {Arg::kResource}},
    {.name = "unmanage",
     .usage = "<rsc>...",
     .brief = "stop managing it",
     .help = "Sets is-managed=false: it is monitored, but not started or stopped.",
     .run = run_set_meta<kIsManaged, kFalse>,
     .args = {Arg::kResource}},
    {.name = "maintenance",
     .usage = "<rsc> [on|off]",
     .brief = "stop managing and monitoring it",
     .help = "Sets the meta attribute maintenance.",
     .run = run_maintenance,
     .args = {Arg::kResource, Arg::kOnOff, Arg::kNone}},
    {.name = "param",
     .usage = "<rsc> {set <name> <value> | delete <name> | show <name>}",
     .brief = "parameters of the agent",
     .help = "  param WebIP set ip 192.0.2.11\n  param WebIP show ip",
     .run = run_param,
     .args = {Arg::kResource, Arg::kAction, Arg::kParameter, Arg::kNone}},
    {.name = "secret",
     .usage = "<rsc> {set <name> [<value>] | {stash|unstash|delete|show|check} <name>}",
     .brief = "parameters that stay out of the CIB",
     .help = "The value is kept in a file on every member, and the CIB has lrm:// instead. Without a value, "
             "set reads\n"
             "standard input. stash moves a value out of the CIB, unstash moves it back, check compares the "
             "members' files.\n"
             "  secret ipmi1 set password < file\n  secret ipmi1 check password",
     .run = run_secret,
     .args = {Arg::kPrimitive, Arg::kAction, Arg::kParameter, Arg::kNone}},
    {.name = "meta",
     .usage = "<rsc> {set <name> <value> | delete <name> | show <name>}",
     .brief = "meta attributes",
     .help = "  meta WebIP set priority 10",
     .run = run_meta,
     .args = {Arg::kResource, Arg::kAction, Arg::kMetaAttribute, Arg::kNone}},
    {.name = "utilization",
     .usage = "<rsc> {set <name> <value> | delete <name> | show <name>}",
     .brief = "the capacity that it uses",
     .help = "  utilization db set memory 4096",
     .run = run_utilization,
     .args = {Arg::kResource, Arg::kAction, Arg::kNone}},
    {.name = "failcount",
     .usage = "<rsc> {show <node> | delete <node> | set <node> <value> [<operation> [<interval>]]}",
     .brief = "how often it failed on a node",
     .help = "  failcount WebIP show node1",
     .run = run_failcount,
     .args = {Arg::kResource, Arg::kAction, Arg::kNode, Arg::kNone}},
    {.name = "constraints",
     .usage = "<rsc>",
     .brief = "the locations and colocations that affect it",
     .help = "",
     .run = run_constraints,
     .args = {Arg::kResource},
     .minor = true},
    {.name = "operations",
     .usage = "[<rsc> [<node>]]",
     .brief = "the operations that are active, and failures that led to a stop",
     .help = "",
     .run = run_operations,
     .args = {Arg::kResource, Arg::kNode},
     .minor = true},
    {.name = "trace",
     .usage = "<primitive> [<operation> [<interval>]] [<directory>]",
     .brief = "let its agent log each command",
     .help = "Sets trace_ra=1 on the operation, or on all. OCF agents that use ocf-shellfuncs or come from "
             "`systole agent new` then write one file for each run, which may hold passwords. The parameters "
             "of start change, so tracing it restarts the "
             "resource.\n\n"
             "  trace WebFS monitor\n  trace WebFS probe /var/log/trace",
     .run = run_trace,
     .args = {Arg::kPrimitive, Arg::kNone},
     .minor = true},
    {.name = "untrace",
     .usage = "<primitive> [<operation> [<interval>]]",
     .brief = "stop tracing",
     .help = "",
     .run = run_untrace,
     .args = {Arg::kPrimitive, Arg::kNone},
     .minor = true},
    {.name = "scores",
     .usage = "",
     .brief = "the scores of all resources on all nodes",
     .help = "",
     .run = run_scores},
};

constexpr Level kLevel = {.name = "resource",
                          .brief = "start, stop, move, clean up resources",
                          .help =
                              "Commands on configured resources. They take effect at once; with `crm -w` "
                              "they wait until the\ncluster is idle again.",
                          .commands = kCommands};

}  // namespace

const Level& resource_level() { return kLevel; }

}  // namespace systole::crm
