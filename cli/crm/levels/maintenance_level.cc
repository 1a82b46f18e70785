// The maintenance level: the cluster leaves resources alone, and their agents are run by hand.
#include <algorithm>

#include "admin/language/xml.h"
#include "admin/state/running.h"
#include "cli/crm/support/tools.h"
#include "report/status/cluster_view.h"

namespace systole::crm {
namespace {

bool run_maintenance_switch(Shell& shell, const Invocation& call) {
  if (call.args.size() > 1) return shell.usage(call);
  if (!call.args.empty()) {
    const Command& command = *find_command(resource_level(), "maintenance").command;
    return command.run(shell, {command, {call.args[0], std::string(call.command.name)}, call.raw});
  }
  return shell.perform(ClusterMaintenance{call.command.name == "on"}) && shell.settle();
}

// Starting it here would make it run twice, and any other action would not reach it.
Result<void> check_place(Shell& shell, const cib::Document& document, const pengine::ClusterStatus& status,
                         const std::string& id) {
  const auto here = shell.session().and_then([](cli::Session* session) { return session->local_node(); });
  if (!here) return fail(here.error());
  const auto places = places_of(status, id);
  for (auto parent = Configuration(document.root()).find_resource(id); parent; parent = parent.parent())
    if (name_of(parent) == "clone" || name_of(parent) == "master") return {};
  if (places.empty() || std::ranges::find(places, *here, &Place::node) != places.end()) return {};
  return fail(Errc::kInvalidArgument, "{} was last seen running on {}", id, places.front().node);
}

bool run_maintenance_action(Shell& shell, const Invocation& call) {
  if (call.args.size() == 3 && call.args[2] == "ssh")
    return shell.error("`action ... ssh` is not offered: run the command on the resource's node");
  if (call.args.size() != 2) return shell.usage(call);
  const std::string &id = call.args[0], &action = call.args[1];
  const Words actions = {"start", "stop", "monitor", "promote", "demote", "validate-all"};
  if (std::ranges::find(actions, action) == actions.end())
    return shell.error(
        fmt::format("the action {} is not offered: use one of {}", action, join(actions, ", ")));
  const auto document = shell.fresh_document();
  if (!document) return shell.error(document.error());
  const Configuration configuration(document->root());
  if (name_of(configuration.find_resource(id)) != "primitive")
    return shell.error(configuration.missing("primitive", id));
  if (action != "monitor" && action != "validate-all") {
    const auto status = pengine::cluster_status(*document, local_time(shell.context().now()));
    const auto* state = cli::find_status(status.resources, id);
    if ((state == nullptr || (state->managed && !state->maintenance)) &&
        !shell.overrides(fmt::format("the cluster manages {}", id),
                         fmt::format(": run `crm maintenance on {}` first", id)))
      return false;
    if (const auto placed = check_place(shell, *document, status, id);
        !placed && !shell.overrides(placed.error().message, ": run the command there, or use `crm -F`"))
      return false;
  }
  const std::string option = action == "validate-all" ? "--validate"
                             : action == "monitor"    ? "--force-check"
                                                      : "--force-" + action;
  return run_tool(shell, "crm_resource", {option, "--force", "--resource", id});
}

constexpr Command kMaintenanceCommands[] = {
    {.name = "on",
     .usage = "[<rsc>]",
     .brief = "leave all resources alone, or one",
     .help = "Sets the property maintenance-mode, or the resource's meta attribute maintenance. For one "
             "node: `node maintenance`.",
     .run = run_maintenance_switch,
     .args = {Arg::kResource}},
    {.name = "off",
     .usage = "[<rsc>]",
     .brief = "take care of them again",
     .help = "",
     .run = run_maintenance_switch,
     .args = {Arg::kResource}},
    {.name = "action",
     .usage = "<primitive> {start | stop | monitor | promote | demote | validate-all}",
     .brief = "run the agent on this node",
     .help = "The cluster is not told. An action that changes the resource needs it in maintenance.\n\n  "
             "action WebSite stop",
     .run = run_maintenance_action,
     .args = {Arg::kPrimitive, Arg::kNone}},
};

constexpr Level kMaintenanceLevel = {
    .name = "maintenance",
    .brief = "leave resources alone, and run their agents by hand",
    .help = "In maintenance the cluster neither starts, stops nor monitors resources.",
    .commands = kMaintenanceCommands};

}  // namespace

const Level& maintenance_level() { return kMaintenanceLevel; }

}  // namespace systole::crm
