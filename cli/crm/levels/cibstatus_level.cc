// The cibstatus level: a copy of the status section to make up events in, for simulations.
#include <algorithm>

#include "admin/language/xml.h"
#include "admin/session/host.h"
#include "admin/state/running.h"
#include "cib/document/saved.h"
#include "cib/document/values.h"
#include "cli/crm/simulate.h"
#include "report/crm_simulate.h"

namespace systole::crm {
namespace {

Result<std::string> status_file(Shell& shell, const std::string& origin) {
  if (!origin.starts_with("shadow:")) return origin;
  return cli::shadow_path(shell.context().choice, shell.context().paths, origin.substr(7));
}

Result<EditedStatus*> status_in_use(Shell& shell) {
  if (!shell.edited_status()) {
    auto document = shell.fresh_document();
    if (!document) return fail(document.error());
    shell.edited_status().emplace(EditedStatus{std::move(*document), "live", {}});
  }
  return &*shell.edited_status();
}

// Into the CIB that the file holds, or with the whole CIB into a new file.
bool save_status(Shell& shell, const EditedStatus& status, const std::string& where) {
  const auto file = status_file(shell, where);
  if (!file) return shell.error(file.error());
  auto target =
      cli::file_exists(*file) ? cli::read_file(*file).and_then(cib::parse_saved) : status.cib.clone();
  if (!target) return shell.error(target.error());
  target->root().remove_child("status");
  target->root().append_copy(status.cib.section("status"));
  if (const auto quorum = status.cib.root().attribute("have-quorum"))
    set_attr(target->root(), "have-quorum", quorum.value());
  const auto written = cli::overwrite_file(*file, target->serialize(true));
  return written ? true : shell.error(written.error());
}

bool inject_event(Shell& shell, const Invocation& call, report::SimulationRequest request,
                  const std::function<void(cib::Document&)>& then = {}) {
  const auto status = status_in_use(shell);
  if (!status) return shell.error(status.error());
  request.clock = shell.context().now();
  request.quiet = true;
  auto report = systole::report::run_simulation((*status)->cib.clone(), request);
  if (!report) return shell.error(report.error());
  (*status)->cib = std::move(report->input);
  if (then) then((*status)->cib);
  (*status)->changes.push_back(fmt::format("{} {}", call.command.name, join(call.args, " ")));
  if (shell.one_shot())
    shell.warn("the change ends with this command; give it and `run` in one session, or use `crm whatif`");
  return true;
}

bool run_status_load(Shell& shell, const Invocation& call) {
  if (call.args.size() != 1) return shell.usage(call);
  if (call.args[0] == "live") {
    shell.edited_status().reset();
    return true;
  }
  auto document = status_file(shell, call.args[0])
                      .and_then([](const std::string& file) { return cli::read_file(file); })
                      .and_then(cib::parse_saved);
  if (!document) return shell.error(document.error());
  shell.edited_status().emplace(EditedStatus{std::move(*document), call.args[0], {}});
  return true;
}

bool run_status_save(Shell& shell, const Invocation& call) {
  if (call.args.size() > 1) return shell.usage(call);
  const auto status = status_in_use(shell);
  if (!status) return shell.error(status.error());
  const std::string where = call.args.empty() ? (*status)->origin : call.args[0];
  if (where == "live")
    return shell.error("the cluster's status cannot be written: name a file or shadow:NAME");
  return save_status(shell, **status, where);
}

bool run_status_origin(Shell& shell, const Invocation& call) {
  if (!call.args.empty()) return shell.usage(call);
  shell.out((shell.edited_status() ? shell.edited_status()->origin : "live") + '\n');
  return true;
}

bool run_status_show(Shell& shell, const Invocation& call) {
  if (!call.args.empty() && call.args != Words{"changed"}) return shell.usage(call);
  const auto status = status_in_use(shell);
  if (!status) return shell.error(status.error());
  if (call.args.empty()) shell.out(cib::to_xml((*status)->cib.section("status"), true));
  for (const auto& change : call.args.empty() ? Words{} : (*status)->changes) shell.out(change + '\n');
  return true;
}

bool run_status_node(Shell& shell, const Invocation& call) {
  if (call.args.size() != 2) return shell.usage(call);
  const auto status = status_in_use(shell);
  if (!status) return shell.error(status.error());
  const Configuration configuration((*status)->cib.root());
  const auto node = configuration.find_node(call.args[0]);
  if (!node) return shell.error(configuration.missing("node", call.args[0]));
  report::SimulationRequest request;
  const std::string& state = call.args[1];
  if (state != "online" && state != "offline" && state != "unclean") return shell.usage(call);
  auto& nodes = state == "online"    ? request.nodes_up
                : state == "offline" ? request.nodes_down
                                     : request.nodes_failed;
  nodes.push_back(object_id(node));
  return inject_event(shell, call, request);
}

bool run_status_quorum(Shell& shell, const Invocation& call) {
  if (call.args.size() != 1 || !cib::parse_boolean(call.args[0])) return shell.usage(call);
  report::SimulationRequest request;
  request.quorum = cib::is_true(call.args[0]) ? "1" : "0";
  return inject_event(shell, call, request);
}

bool run_status_ticket(Shell& shell, const Invocation& call) {
  report::SimulationRequest request;
  const std::pair<std::string_view, Words*> verbs[] = {{"grant", &request.tickets_granted},
                                                       {"revoke", &request.tickets_revoked},
                                                       {"activate", &request.tickets_activated},
                                                       {"standby", &request.tickets_standby}};
  for (const auto& [verb, tickets] : verbs) {
    if (call.args.size() != 2 || call.args[1] != verb) continue;
    tickets->push_back(call.args[0]);
    return inject_event(shell, call, request);
  }
  return shell.usage(call);
}

struct OpOutcome {
  std::optional<int> code;
  int op_status = 0;
  std::string node;
};

// Exit code, operation status and node, in any order.
std::optional<OpOutcome> parse_outcome(const Words& words, const Configuration& configuration) {
  const Words codes = {"success",   "generic",    "args",        "unimplemented", "perm",
                       "installed", "configured", "not_running", "master",        "failed_master"};
  const Words states = {"pending", "done", "cancelled", "timeout", "notsupported", "error"};  // From -1.
  OpOutcome outcome;
  for (const auto& word : words) {
    if (const auto code = std::ranges::find(codes, word); code != codes.end() && !outcome.code)
      outcome.code = static_cast<int>(code - codes.begin());
    else if (word.size() == 1 && word[0] >= '0' && word[0] <= '9' && !outcome.code)
      outcome.code = word[0] - '0';
    else if (const auto state = std::ranges::find(states, word); state != states.end())
      outcome.op_status = static_cast<int>(state - states.begin()) - 1;
    else if (const auto node = configuration.find_node(word))
      outcome.node = object_id(node);
    else
      return std::nullopt;
  }
  return outcome.code ? std::optional(outcome) : std::nullopt;
}

// "monitor_10000" of "monitor:10"; without seconds, the resource's first recurring monitor.
std::string operation_key(const std::string& word, pugi::xml_node primitive) {
  if (word.starts_with("monitor:")) return fmt::format("monitor_{}", parse_interval(word.substr(8)));
  if (word != "monitor") return (word == "probe" ? "monitor" : word) + "_0";
  for (const auto op : primitive.child("operations").children("op"))
    if (const auto interval = parse_interval(attr(op, "interval")); attr(op, "name") == word && interval > 0)
      return fmt::format("monitor_{}", interval);
  return "monitor_0";
}

void set_op_status(const cib::Document& document, const std::string& key, const OpOutcome& outcome) {
  const auto state = document.section("status").find_child_by_attribute("uname", outcome.node.c_str());
  walk(state, [&](pugi::xml_node op) {
    if (attr(op, "operation_key") != key || op.attribute("rc-code").as_int() != outcome.code) return;
    const std::string magic(attr(op, "transition-magic"));
    set_attr(op, "op-status", std::to_string(outcome.op_status));
    set_attr(op, "transition-magic",
             std::to_string(outcome.op_status) + magic.substr(std::min(magic.find(':'), magic.size())));
  });
}

bool run_status_op(Shell& shell, const Invocation& call) {
  if (call.args.size() < 3) return shell.usage(call);
  const auto status = status_in_use(shell);
  if (!status) return shell.error(status.error());
  const Configuration configuration((*status)->cib.root());
  const std::string& id = call.args[1];
  const auto primitive = configuration.find_resource(id);
  if (name_of(primitive) != "primitive") return shell.error(configuration.missing("primitive", id));
  auto outcome = parse_outcome({call.args.begin() + 2, call.args.end()}, configuration);
  if (!outcome) return shell.usage(call);
  if (outcome->node.empty()) {
    const auto places =
        places_of(pengine::cluster_status((*status)->cib, local_time(shell.context().now())), id);
    if (places.size() != 1)
      return shell.error(fmt::format("{} does not run on exactly one node: name the node", id));
    outcome->node = places.front().node;
  }
  const std::string key = fmt::format("{}_{}", id, operation_key(call.args[0], primitive));
  report::SimulationRequest request;
  request.inject = {fmt::format("{}@{}={}", key, outcome->node, *outcome->code)};
  return inject_event(shell, call, request,
                      [&](cib::Document& document) { set_op_status(document, key, *outcome); });
}

bool run_status_schedule(Shell& shell, const Invocation& call) {
  const auto status = status_in_use(shell);
  if (!status) return shell.error(status.error());
  return simulate_document(shell, call, (*status)->cib.clone(), call.command.name == "simulate");
}

constexpr Command kStatusCommands[] = {
    {.name = "load",
     .usage = "{<file> | shadow:<name> | live}",
     .brief = "take the status from there",
     .help = "`load live` drops all changes.",
     .run = run_status_load,
     .args = {Arg::kFile}},
    {.name = "save",
     .usage = "[<file> | shadow:<name>]",
     .brief = "write the status",
     .help = "Replaces the status of the CIB in the file; a new file gets the whole CIB. Without an "
             "argument, writes to where it was loaded from.",
     .run = run_status_save,
     .args = {Arg::kFile}},
    {.name = "origin",
     .usage = "",
     .brief = "where the status was loaded from",
     .help = "",
     .run = run_status_origin},
    {.name = "show",
     .usage = "[changed]",
     .brief = "the status as XML, or the changes",
     .help = "",
     .run = run_status_show},
    {.name = "node",
     .usage = "<node> {online | offline | unclean}",
     .brief = "a node joins, leaves or is lost",
     .help = "",
     .run = run_status_node,
     .args = {Arg::kNode, Arg::kNone}},
    {.name = "op",
     .usage = "<operation>[:<seconds>] <primitive> <exit code> [<status>] [<node>]",
     .brief = "an operation ends",
     .help = "Exit codes: 0 to 9, or success, generic, args, unimplemented, perm, installed, configured, "
             "not_running, "
             "master, failed_master. Status: done, pending, cancelled, timeout, notsupported, error.\n\n"
             "  op monitor WebIP not_running\n  op stop WebIP 1 timeout node1",
     .run = run_status_op,
     .args = {Arg::kNone, Arg::kPrimitive}},
    {.name = "quorum",
     .usage = "{true | false}",
     .brief = "quorum is gained or lost",
     .help = "",
     .run = run_status_quorum},
    {.name = "ticket",
     .usage = "<ticket> {grant | revoke | activate | standby}",
     .brief = "a ticket changes",
     .help = "",
     .run = run_status_ticket},
    {.name = "run",
     .usage = "[scores] [utilization] [v]",
     .brief = "show what the cluster would do",
     .help = "",
     .run = run_status_schedule},
    {.name = "simulate",
     .usage = "[scores] [utilization] [v]",
     .brief = "the same, and the state after it",
     .help = "",
     .run = run_status_schedule},
};

constexpr Level kStatusLevel = {.name = "cibstatus",
                                .brief = "make up events, and see what the cluster would do",
                                .help =
                                    "Changes a copy of the status, never the cluster. `run` and `simulate` "
                                    "use it with the configuration that "
                                    "it came with, `configure simulate` with the working copy. `crm whatif` "
                                    "does the same in one command.",
                                .commands = kStatusCommands,
                                .minor = true};

}  // namespace

const Level& cibstatus_level() { return kStatusLevel; }

}  // namespace systole::crm
