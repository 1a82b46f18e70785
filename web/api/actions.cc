#include "web/api/actions.h"

#include <algorithm>

#include "admin/language/xml.h"
#include "admin/operations/operations.h"
#include "web/api/configuration_text.h"
#include "web/api/equivalent_command.h"
#include "web/api/resource_form.h"

namespace systole::web {
namespace {

// The members of one request, and the configuration that they refer to.
class ActionRequest {
 public:
  ActionRequest(const Json& request, const cib::Document& document)
      : members(request), live(document), configuration_(document.root()) {}

  // Each is empty if the member is not given.
  std::string resource() {
    std::string id = members.word("resource");
    if (!id.empty() && !configuration_.find_resource(id)) missing_ = configuration_.missing("resource", id);
    return id;
  }
  std::string node() {
    std::string name = members.word("node");
    if (!name.empty() && !configuration_.find_node(name)) missing_ = configuration_.missing("node", name);
    return configuration_.find_node(name) ? crm::object_id(configuration_.find_node(name)) : name;
  }
  std::string required_resource() { return members.require("resource"), resource(); }
  std::string required_node() { return members.require("node"), node(); }

  Result<void> finish() const {
    if (auto wellformed = members.finish(); !wellformed) return wellformed;
    if (!missing_.empty()) return fail(Errc::kInvalidConfig, "{}", missing_);
    return {};
  }

  // `words` are those of the equivalent command; empty ones are left out.
  Result<Action> action(crm::Operation operation, crm::Words words, crm::Scrutiny scrutiny = {}) const {
    if (auto good = finish(); !good) return fail(good.error());
    std::erase(words, "");
    return Action{std::move(operation),
                  [words](const cib::Document&, const Json&) { return command_line(words); }, scrutiny};
  }

  Members members;
  const cib::Document& live;

 private:
  crm::Configuration configuration_;
  std::string missing_;
};

// As `crm configure edit` with an editor that produces `edited`.
Result<Action> text_action(const cib::Document& live, const ConfigurationText& edited, bool force,
                           bool from_form) {
  auto edit = prepare_edit(live, edited);
  if (!edit) return fail(edit.error());
  if (from_form)
    for (crm::Object& object : edit->read.objects)
      object.line = 0;  // A form has no lines for messages to name.
  return Action{std::move(*edit),
                [force](const cib::Document& before, const Json& difference) {
                  return edit_command(before, difference, force);
                },
                {force, true}};
}

Result<Action> read_create(ActionRequest& request) {
  Members& members = request.members;
  const std::string id = members.required_word("resource"), agent = members.required_word("agent");
  const ResourceFields fields = ResourceFields::read(members);
  const bool force = members.flag("force");
  if (auto good = request.finish(); !good) return fail(good.error());
  const auto definition = created_definition(request.live, id, agent, fields);
  if (!definition) return fail(Errc::kInvalidConfig, "{}", definition.error().message);
  auto action = text_action(request.live, {*definition, {}}, force, true);
  if (action)
    action->command = [force](const cib::Document& before, const Json& difference) {
      return create_command(before, difference, force);
    };
  return action;
}

Result<Action> read_edit(ActionRequest& request) {
  Members& members = request.members;
  const std::string id = members.required_word("resource");
  members.require("base");
  const NamedValues base = members.values("base");
  const ResourceFields fields = ResourceFields::read(members);
  const bool force = members.flag("force");
  if (auto good = request.finish(); !good) return fail(good.error());
  const auto definition = edited_definition(request.live, id, fields);
  if (!definition)
    return fail(definition.error().code == Errc::kConflict ? Errc::kConflict : Errc::kInvalidConfig, "{}",
                definition.error().message);
  // A text deletes the objects of `base` that it lacks, but a form is about one resource only.
  NamedValues own;
  for (const crm::Object& object : crm::read_objects(*definition, false).objects)
    if (const auto print = base.find(crm::describe(object.node())); print != base.end()) own.insert(*print);
  return text_action(request.live, {*definition, own}, force, true);
}

Result<Action> read_text(ActionRequest& request) {
  Members& members = request.members;
  members.require("text");
  members.require("base");
  const ConfigurationText edited{members.text("text"), members.values("base")};
  const bool force = members.flag("force");
  if (auto good = request.finish(); !good) return fail(good.error());
  return text_action(request.live, edited, force, false);
}

Result<Action> read_role(ActionRequest& request, bool start) {
  const std::string id = request.required_resource();
  return request.action(crm::SetMeta{{id}, "target-role", start ? "Started" : "Stopped"},
                        {"resource", start ? "start" : "stop", id});
}

Result<Action> read_move(ActionRequest& request, bool ban) {
  const std::string lifetime = request.members.word("lifetime"), id = request.required_resource(),
                    node = request.node();
  const auto parsed = crm::parse_lifetime(lifetime);
  const auto length = parsed ? std::optional(*parsed) : std::nullopt;
  auto action = ban ? request.action(crm::Ban{id, node, length}, {"resource", "ban", id, node, lifetime})
                    : request.action(crm::Move{id, node, length}, {"resource", "move", id, node, lifetime});
  if (action && !lifetime.empty() && !parsed) return fail(Errc::kInvalidConfig, "{}", parsed.error().message);
  return action;
}

Result<Action> read_clear(ActionRequest& request) {
  const std::string id = request.required_resource();
  return request.action(crm::ClearMoves{id}, {"resource", "clear", id});
}

// The resource may be a deleted one that still has a history.
Result<Action> read_cleanup(ActionRequest& request) {
  if (request.members.has("node")) request.members.require("resource");
  const cli::Cleanup what{request.members.word("resource"), request.node()};
  return request.action(what, {"resource", "cleanup", what.resource, what.node});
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

Result<Action> read_delete(ActionRequest& request) {
  const std::string id = request.required_resource();
  return request.action(crm::Delete{{id}}, {"configure", "delete", id}, {.deep = true});
}

Result<Action> read_undo(ActionRequest& request) {
  const std::string version = request.members.word("version");
  return request.action(crm::Undo{version}, {"configure", "undo", version});
}

using ActionReader = Result<Action> (*)(ActionRequest&);
constexpr std::pair<std::string_view, ActionReader> kActions[] = {
    {"start", [](ActionRequest& r) { return read_role(r, true); }},
    {"stop", [](ActionRequest& r) { return read_role(r, false); }},
    {"move", [](ActionRequest& r) { return read_move(r, false); }},
    {"ban", [](ActionRequest& r) { return read_move(r, true); }},
    {"clear", read_clear},
    {"cleanup", read_cleanup},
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
};

}  // namespace

Result<Action> read_action(const Json& request, const cib::Document& live) {
  ActionRequest reader(request, live);
  const std::string name = reader.members.text("action");
  std::vector<std::string_view> names;
  for (const auto& [known, read] : kActions) {
    if (known == name) return read(reader);
    names.push_back(known);
  }
  return fail(Errc::kInvalidArgument, "The member \"action\" must be one of {}", fmt::join(names, ", "));
}

}  // namespace systole::web
