// The node level.
#include <algorithm>

#include "admin/language/attributes.h"
#include "admin/language/xml.h"
#include "admin/session/node_names.h"
#include "admin/state/running.h"
#include "base/shell_quoted.h"
#include "base/text.h"
#include "cib/document/nearest.h"
#include "cib/reading/nodes.h"
#include "cli/crm/commands/attribute_commands.h"
#include "cli/crm/consent.h"
#include "cli/crm/shell.h"

namespace systole::crm {
namespace {

// The node named, or this one.
std::optional<std::string> node_argument(Shell& shell, const Invocation& call) {
  auto session = shell.session();
  if (!session) return shell.error(session.error()), std::nullopt;
  std::string name;
  if (!call.args.empty()) {
    name = call.args[0];
  } else {
    auto local = (*session)->local_node();
    if (!local) return shell.error(local.error()), std::nullopt;
    name = *local;
  }
  auto document = (*session)->document();
  if (!document) return shell.error(document.error()), std::nullopt;
  const Configuration configuration(document->root());
  if (const auto node = configuration.find_node(name)) return object_id(node);
  Words names;
  for (const auto node : configuration.section("nodes").children("node")) names.push_back(object_id(node));
  shell.error(fmt::format("node {} does not exist in the cluster{}", name, cib::did_you_mean(name, names)));
  return std::nullopt;
}

// The nodes named, all with --all, or this one.
std::optional<Words> node_arguments(Shell& shell, const Invocation& call) {
  Words nodes;
  if (call.args == Words{"--all"}) {
    const auto document = shell.fresh_document();
    if (!document) return shell.error(document.error()), std::nullopt;
    for (const auto& state : node_states(*document)) nodes.push_back(state.name);
    return nodes;
  }
  for (std::size_t i = 0; i < std::max<std::size_t>(1, call.args.size()); ++i) {
    auto node =
        node_argument(shell, {call.command, call.args.empty() ? Words{} : Words{call.args[i]}, call.raw});
    if (!node) return std::nullopt;
    nodes.push_back(std::move(*node));
  }
  return nodes;
}

std::string describe_node(const pengine::NodeStatus& state, pugi::xml_node node) {
  std::string text =
      fmt::format("{}({}): {}", state.name, state.id, node.attribute("type").as_string("member"));
  if (state.lost && state.unclean) text += "(UNCLEAN)";
  if (!state.reachable) text += "(offline)";
  text += '\n';
  for (const auto set : elements(node))
    for (const auto pair : elements(set))
      if (name_of(pair) == "nvpair")
        text += fmt::format("\t{}: {}\n", attr(pair, "name"), attr(pair, "value"));
  return text;
}

bool run_show(Shell& shell, const Invocation& call) {
  auto document = shell.fresh_document();
  if (!document) return shell.error(document.error());
  bool any = call.args.empty();
  const Configuration configuration(document->root());
  for (const auto& state : node_states(*document)) {
    if (!call.args.empty() && !equal_ignoring_case(call.args[0], state.name)) continue;
    any = true;
    shell.out(describe_node(state, configuration.find_node(state.name)));
  }
  return any ? true : shell.error(fmt::format("node {} does not exist in the cluster", call.args[0]));
}

bool run_status(Shell& shell, const Invocation& call) {
  auto document = shell.fresh_document();
  if (!document) return shell.error(document.error());
  for (const auto state : cib::all_node_states(*document)) {
    if (!call.args.empty() && !equal_ignoring_case(attr(state, "uname"), call.args[0])) continue;
    std::string line = "<node_state";
    for (const auto& a : state.attributes()) line += fmt::format(" {}=\"{}\"", a.name(), a.value());
    shell.out(line + "/>\n");
  }
  return true;
}

bool run_server(Shell& shell, const Invocation& call) {
  const auto nodes =
      node_arguments(shell, {call.command, call.args.empty() ? Words{"--all"} : call.args, call.raw});
  if (nodes) shell.out(join(*nodes, "\n") + '\n');
  return nodes.has_value();
}

bool run_standby(Shell& shell, const Invocation& call) {
  Invocation rest{call.command, call.args, call.raw};
  bool until_reboot = false;
  if (!rest.args.empty() && (rest.args.back() == "reboot" || rest.args.back() == "forever")) {
    until_reboot = rest.args.back() == "reboot";
    rest.args.pop_back();
  }
  const auto nodes = node_arguments(shell, rest);
  return nodes &&
         shell.perform(Standby{*nodes, until_reboot ? Standby::State::kUntilReboot : Standby::State::kOn}) &&
         shell.settle();
}

bool run_online(Shell& shell, const Invocation& call) {
  const auto nodes = node_arguments(shell, call);
  return nodes && shell.perform(Standby{*nodes, Standby::State::kOff}) && shell.settle();
}

bool run_maintenance(Shell& shell, const Invocation& call) {
  const auto nodes = node_arguments(shell, call);
  return nodes && shell.perform(NodeMaintenance{*nodes, true}) && shell.settle();
}

bool run_ready(Shell& shell, const Invocation& call) {
  const auto nodes = node_arguments(shell, call);
  return nodes && shell.perform(NodeMaintenance{*nodes, false}) && shell.settle();
}

bool run_attribute(Shell& shell, const Invocation& call) {
  return node_attribute_command(shell, call, "instance_attributes");
}
bool run_utilization(Shell& shell, const Invocation& call) {
  return node_attribute_command(shell, call, "utilization");
}

bool run_status_attr(Shell& shell, const Invocation& call) {
  Words a = call.args;
  const bool set = a.size() == 4 && a[1] == "set",
             other = a.size() == 3 && (a[1] == "delete" || a[1] == "show");
  if (!set && !other) return shell.usage(call);
  auto session = shell.session();
  if (!session) return shell.error(session.error());
  a[0] = cli::node_name(**session, a[0]);
  if (set || a[1] == "delete") {
    auto done = set ? (*session)->set_attribute(a[0], a[2], a[3]) : (*session)->delete_attribute(a[0], a[2]);
    return done ? shell.settle() : shell.error(done.error());
  }
  auto values = (*session)->attributes(a[2], a[0]);
  if (!values) return shell.error(values.error());
  if (values->empty()) return shell.error(fmt::format("{}: {} is not set", a[0], a[2]));
  for (const auto& value : *values)
    shell.out(fmt::format("scope=status  name={} value={}\n", value.name, value.value));
  return true;
}

bool run_fence(Shell& shell, const Invocation& call) {
  if (call.args.size() != 1) return shell.usage(call);
  const auto node = node_argument(shell, call);
  if (!node) return false;
  return shell.perform(Fence{*node});
}

bool run_clearstate(Shell& shell, const Invocation& call) {
  if (call.args.size() != 1) return shell.usage(call);
  const auto node = node_argument(shell, call);
  if (!node) return false;
  const auto document = shell.fresh_document();
  if (!document) return shell.error(document.error());
  if (!consents(shell, {.orders = {ConfirmOff{*node}}}, &*document,
                fmt::format("Is {} really off? Resources will be started elsewhere. Continue", *node)))
    return false;
  if (!shell.options().force && !shell.can_ask())
    return shell.error(
        fmt::format("make sure that {} is off, then: crm -F node clearstate {}", *node, shell_quoted(*node)));
  auto done = (*shell.session())->confirm_off(*node);
  return done ? shell.settle() : shell.error(done.error());
}

bool run_delete(Shell& shell, const Invocation& call) {
  if (call.args.size() != 1) return shell.usage(call);
  const auto node = node_argument(shell, call);
  if (!node) return false;
  auto document = shell.fresh_document();
  if (!document) return shell.error(document.error());
  bool remote = false;
  for (const auto& state : node_states(*document)) {
    if (state.name != *node) continue;
    remote = state.kind != pengine::NodeStatus::Kind::kMember;
    if (state.reachable && !shell.overrides(fmt::format("node {} is online", *node),
                                            remote ? ": stop and delete its resource first"
                                                   : ": stop the cluster there first (crm cluster stop)"))
      return false;
    if (state.lost &&
        !shell.overrides(
            fmt::format("node {} was lost and not fenced: its resources may still run there, and would be "
                        "started elsewhere",
                        *node),
            fmt::format(". Make sure that it is off, then: crm -F node clearstate {}", *node)))
      return false;
  }
  const bool done = shell.change([&](Configuration& configuration) -> Result<void> {
    // Not by its name alone: a resource may have the same.
    const auto element = configuration.find_node(*node);
    if (!element) return fail(Errc::kNotFound, "node {} does not exist in the cluster", *node);
    element.parent().remove_child(element);
    return {};
  });
  if (!done) return false;
  cib::Op op;
  op.kind = cib::Op::Kind::kDelete;
  op.section = "status";
  op.xml = fmt::format("<node_state uname=\"{}\"/>", *node);
  if (auto erased = (*shell.session())->cib(std::move(op)); !erased && erased.error().code != Errc::kNotFound)
    return shell.error(erased.error());
  shell.info(fmt::format("node {} deleted{}", *node, remote ? "" : "; take it out of corosync.conf too"));
  return true;
}

constexpr Command kCommands[] = {
    {.name = "show",
     .usage = "[<node>]",
     .brief = "nodes with their attributes",
     .help = "",
     .run = run_show,
     .args = {Arg::kNode, Arg::kNone},
     .other_names = "list"},
    {.name = "status",
     .usage = "[<node>]",
     .brief = "states of nodes as in the CIB",
     .help = "",
     .run = run_status,
     .args = {Arg::kNode, Arg::kNone}},
    {.name = "server",
     .usage = "[<node>...]",
     .brief = "the names by which nodes are reached",
     .help = "",
     .run = run_server,
     .args = {Arg::kNode},
     .minor = true},
    {.name = "standby",
     .usage = "[--all | <node>...] [reboot|forever]",
     .brief = "move everything off a node",
     .help = "Resources leave the node; it stays a member and votes. With `reboot` only until it "
             "restarts.\n\n  standby node1",
     .run = run_standby,
     .args = {Arg::kNode, Arg::kNone}},
    {.name = "online",
     .usage = "[--all | <node>...]",
     .brief = "let a node run resources again",
     .help = "Ends standby.",
     .run = run_online,
     .args = {Arg::kNode, Arg::kNone}},
    {.name = "maintenance",
     .usage = "[<node>]",
     .brief = "stop managing a node's resources",
     .help = "They keep running and are not monitored, until `ready`.",
     .run = run_maintenance,
     .args = {Arg::kNode, Arg::kNone}},
    {.name = "ready",
     .usage = "[<node>]",
     .brief = "end a node's maintenance",
     .help = "",
     .run = run_ready,
     .args = {Arg::kNode, Arg::kNone}},
    {.name = "attribute",
     .usage = "<node> {set <name> <value> | delete <name> | show <name>}",
     .brief = "permanent attributes",
     .help = "  attribute node1 set rack r7\n\nLocation rules can test them.",
     .run = run_attribute,
     .args = {Arg::kNode, Arg::kAction, Arg::kNone}},
    {.name = "utilization",
     .usage = "<node> {set <name> <value> | delete <name> | show <name>}",
     .brief = "a node's capacity",
     .help = "  utilization node1 set memory 65536",
     .run = run_utilization,
     .args = {Arg::kNode, Arg::kAction, Arg::kNone}},
    {.name = "status-attr",
     .usage = "<node> {set <name> <value> | delete <name> | show <name>}",
     .brief = "attributes that last until the node restarts",
     .help = "",
     .run = run_status_attr,
     .args = {Arg::kNode, Arg::kAction, Arg::kNone}},
    {.name = "fence",
     .usage = "<node>",
     .brief = "power a node off and on",
     .help = "Through the cluster's fencing devices.",
     .run = run_fence,
     .args = {Arg::kNode, Arg::kNone}},
    {.name = "clearstate",
     .usage = "<node>",
     .brief = "tell the cluster that a node is off",
     .help = "Use it when fencing has failed and you have verified that the node is off. If it is not, data "
             "may be lost.",
     .run = run_clearstate,
     .args = {Arg::kNode, Arg::kNone}},
    {.name = "delete",
     .usage = "<node>",
     .brief = "remove a node from the CIB",
     .help = "The node must be stopped.",
     .run = run_delete,
     .args = {Arg::kNode, Arg::kNone}},
};

constexpr Level kLevel = {.name = "node",
                          .brief = "standby, online, attributes of nodes",
                          .help = "Nodes. Without a name, commands mean the node on which they are given.",
                          .commands = kCommands};

}  // namespace

const Level& node_level() { return kLevel; }

}  // namespace systole::crm
