#include "web/api/actions.h"

#include <algorithm>

#include "admin/language/xml.h"
#include "admin/operations/operations.h"
#include "web/api/definition_actions.h"
#include "web/api/edits/merged_form.h"
#include "web/api/equivalent_command.h"

namespace systole::web {
namespace {

crm::Words resource_command(const char* verb, crm::Words ids) {
  ids.insert(ids.begin(), {"resource", verb});
  return ids;
}

Result<Action> read_meta(ActionRequest& request, const char* verb, const char* name, const char* value) {
  const crm::Words ids = request.selection();
  return request.action(crm::SetMeta{ids, name, value}, resource_command(verb, ids));
}

Result<Action> read_restart(ActionRequest& request) {
  const crm::Words ids = request.selection();
  return request.action(crm::Restart{ids}, resource_command("restart", ids));
}

Result<Action> read_move(ActionRequest& request, bool ban) {
  const std::string lifetime = request.members.word("lifetime"), id = request.required_resource(),
                    node = request.node();
  const auto parsed = crm::parse_lifetime(lifetime);
  const auto length = parsed ? std::optional(*parsed) : std::nullopt;
  const bool may_stop = !ban && request.members.flag("may_stop");
  auto action =
      ban ? request.action(crm::Ban{id, node, length}, {"resource", "ban", id, node, lifetime})
          : request.action(crm::Move{.resource = id, .node = node, .lifetime = length, .may_stop = may_stop},
                           {"resource", "move", id, node, lifetime, may_stop ? "--may-stop" : ""});
  if (action && !lifetime.empty() && !parsed) return fail(Errc::kInvalidConfig, "{}", parsed.error().message);
  return action;
}

Result<Action> read_clear(ActionRequest& request) {
  const std::string id = request.required_resource();
  return request.action(crm::ClearMoves{id}, {"resource", "clear", id});
}

// The resource may be a deleted one that still has a history.
Result<Action> read_cleanup(ActionRequest& request, bool refresh) {
  if (request.members.has("node")) request.members.require("resource");
  const cli::Cleanup what{
      .resource = request.members.word("resource"), .node = request.node(), .refresh = refresh};
  return request.action(what, {"resource", refresh ? "refresh" : "cleanup", what.resource, what.node});
}

Result<Action> read_standby(ActionRequest& request, bool on) {
  const std::string node = request.required_node();
  if (!on) return request.action(crm::Standby{{node}, crm::Standby::State::kOff}, {"node", "online", node});
  const bool reads_as_lifetime = node == "reboot" || node == "forever";
  return request.action(crm::Standby{{node}}, {"node", "standby", node, reads_as_lifetime ? "forever" : ""});
}

Result<Action> read_maintenance(ActionRequest& request) {
  request.members.require("on");
  const bool on = request.members.flag("on");
  const std::string resource = request.resource(), node = request.node();
  if (!resource.empty() && !node.empty())
    request.members.refuse("Give either \"resource\" or \"node\", not both");
  if (!resource.empty())
    return request.action(crm::SetMeta{{resource}, "maintenance", on ? "true" : "false"},
                          {"resource", "maintenance", resource, on ? "on" : "off"});
  if (!node.empty())
    return request.action(crm::NodeMaintenance{{node}, on}, {"node", on ? "maintenance" : "ready", node});
  return request.action(crm::ClusterMaintenance{on},
                        {"configure", "property", fmt::format("maintenance-mode={}", on)}, {.deep = true});
}

Result<Action> read_drain(ActionRequest& request, bool on) {
  const std::string server = request.members.required_word("server"), id = request.resource();
  return request.action(crm::Drain{server, id.empty() ? crm::Words() : crm::Words{id}, on},
                        {"lvs", on ? "drain" : "undrain", server, id});
}

Result<Action> read_fence(ActionRequest& request) {
  const std::string node = request.required_node();
  return request.action(crm::Fence{node}, {"node", "fence", node});
}

Result<Action> read_confirm_off(ActionRequest& request) {
  const std::string node = request.required_node();
  return request.action(crm::ConfirmOff{node}, {"-F", "node", "clearstate", node});
}

Result<Action> read_stop_waiting(ActionRequest& request) {
  auto action = request.action(crm::StopWaiting{}, {});
  if (action)
    action->command = [](const cib::Document&, const Json&) {
      return "corosync-cmapctl -s quorum.cancel_wait_for_all u8 1";
    };
  return action;
}

Result<Action> read_expect_votes(ActionRequest& request) {
  constexpr unsigned kMostVotes = 0xFFFF;
  const Json* given = request.members.any("votes");
  const bool valid = given != nullptr && given->is_number_unsigned() && *given >= 1 && *given <= kMostVotes;
  if (!valid)
    request.members.refuse(fmt::format("The member \"votes\" must be a number from 1 to {}", kMostVotes));
  const unsigned votes = valid ? given->get<unsigned>() : 0;
  auto action = request.action(crm::ExpectVotes{votes}, {});
  if (action)
    action->command = [votes](const cib::Document&, const Json&) {
      return fmt::format("corosync-quorumtool -e {}", votes);
    };
  return action;
}

Result<Action> read_start_without(ActionRequest& request) {
  const crm::Words nodes = request.members.required_words("nodes");
  const bool ignore_power = request.members.flag("ignore_power");
  crm::Words words{"-F", "cluster", "start-without", ignore_power ? "--ignore-power" : ""};
  words.insert(words.end(), nodes.begin(), nodes.end());
  return request.action(crm::StartWithout{nodes, ignore_power}, words);
}

// It takes no member: what a roll runs as root is on the nodes' own disks, and only root can change it.
template <typename Operation>
Result<Action> read_roll(ActionRequest& request, const char* option) {
  return request.action(Operation{}, {"cluster", "roll", option});
}

template <typename Operation>
Result<Action> read_dropped(ActionRequest& request, const char* verb) {
  const std::string id = request.members.required_word("change");
  return request.action(Operation{id}, {"history", verb, id});
}

Result<Action> read_delete(ActionRequest& request) {
  const bool of_resource = !request.members.has("object");
  const std::string id = of_resource ? request.required_resource() : request.members.word("object");
  if (!of_resource || !request.members.flag("stop"))
    return request.action(crm::Delete{{id}}, {"configure", "delete", id}, {.deep = true});
  auto action = request.action(crm::StopFirst{{id}}, {}, {.deep = true});
  if (action)
    action->command = [id](const cib::Document&, const Json&) {
      return command_line({"-w", "resource", "stop", id}) + " && " +
             command_line({"configure", "delete", id});
    };
  return action;
}

Result<Action> read_undo(ActionRequest& request) {
  const std::string version = request.members.word("version");
  return request.action(crm::Undo{version}, {"configure", "undo", version});
}

Action with_loss_of_data(Action action) {
  action.may_lose_data = true;
  action.command = [plain = std::move(action.command)](const cib::Document& before, const Json& difference) {
    std::string command = plain(before, difference);
    // Comments may come first.
    if (const auto line = ("\n" + command).find("\ncrm "); line != std::string::npos)
      command.insert(line + std::string_view("crm").size(), " --may-lose-data");
    return command;
  };
  return action;
}

using ActionReader = Result<Action> (*)(ActionRequest&);
constexpr std::pair<std::string_view, ActionReader> kActions[] = {
    {"start", [](ActionRequest& r) { return read_meta(r, "start", "target-role", "Started"); }},
    {"stop", [](ActionRequest& r) { return read_meta(r, "stop", "target-role", "Stopped"); }},
    {"promote", [](ActionRequest& r) { return read_meta(r, "promote", "target-role", "Promoted"); }},
    {"demote", [](ActionRequest& r) { return read_meta(r, "demote", "target-role", "Unpromoted"); }},
    {"manage", [](ActionRequest& r) { return read_meta(r, "manage", "is-managed", "true"); }},
    {"unmanage", [](ActionRequest& r) { return read_meta(r, "unmanage", "is-managed", "false"); }},
    {"restart", read_restart},
    {"move", [](ActionRequest& r) { return read_move(r, false); }},
    {"ban", [](ActionRequest& r) { return read_move(r, true); }},
    {"clear", read_clear},
    {"cleanup", [](ActionRequest& r) { return read_cleanup(r, false); }},
    {"refresh", [](ActionRequest& r) { return read_cleanup(r, true); }},
    {"standby", [](ActionRequest& r) { return read_standby(r, true); }},
    {"online", [](ActionRequest& r) { return read_standby(r, false); }},
    {"maintenance", read_maintenance},
    {"drain", [](ActionRequest& r) { return read_drain(r, true); }},
    {"undrain", [](ActionRequest& r) { return read_drain(r, false); }},
    {"fence", read_fence},
    {"create", read_create},
    {"edit", read_edit},
    {"delete", read_delete},
    {"text", read_text},
    {"undo", read_undo},
    {"confirm-off", read_confirm_off},
    {"stop-waiting", read_stop_waiting},
    {"expect-votes", read_expect_votes},
    {"start-without", read_start_without},
    {"resume-roll", [](ActionRequest& r) { return read_roll<crm::roll::Resume>(r, "--resume"); }},
    {"abandon-roll", [](ActionRequest& r) { return read_roll<crm::roll::Abandon>(r, "--abandon"); }},
    {"reapply", [](ActionRequest& r) { return read_dropped<crm::Reapply>(r, "reapply"); }},
    {"dismiss", [](ActionRequest& r) { return read_dropped<crm::Dismiss>(r, "dismiss"); }},
    {"group", read_group},
    {"members", read_members},
    {"clone", read_clone},
    {"location", read_location},
    {"colocation", read_colocation},
    {"order", read_order},
    {"levels", read_levels},
    {"properties", [](ActionRequest& r) { return read_values(r, crm::SetAttributes::Of::kCluster); }},
    {"defaults", [](ActionRequest& r) { return read_values(r, crm::SetAttributes::Of::kResourceDefaults); }},
    {"attributes", [](ActionRequest& r) { return read_values(r, crm::SetAttributes::Of::kNode); }},
};

}  // namespace

Result<Action> read_action(const Json& request, const cib::Document& live, crm::Workspace& workspace) {
  const auto merged = merged_form(request, live);
  if (!merged) return fail(merged.error());
  ActionRequest reader(*merged, live, workspace);
  const std::string name = reader.members.text("action");
  // Any action may lead to a promotion.
  const bool may_lose_data = reader.members.flag("may_lose_data");
  std::vector<std::string_view> names;
  for (const auto& [known, read] : kActions) {
    if (known == name) return may_lose_data ? read(reader).transform(with_loss_of_data) : read(reader);
    names.push_back(known);
  }
  return fail(Errc::kInvalidArgument, "The member \"action\" must be one of {}", fmt::join(names, ", "));
}

}  // namespace systole::web
