#include "web/api/actions.h"

#include <algorithm>

#include "admin/language/xml.h"
#include "cli/crm/commands/move.h"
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
    return name;
  }
  std::string required_resource() { return members.require("resource"), resource(); }
  std::string required_node() { return members.require("node"), node(); }

  Result<void> finish() const {
    if (auto wellformed = members.finish(); !wellformed) return wellformed;
    if (!missing_.empty()) return fail(Errc::kInvalidConfig, "{}", missing_);
    return {};
  }

  // The action that runs `crm WORDS`; empty words are left out.
  Result<Action> command(crm::Words words) const {
    if (auto good = finish(); !good) return fail(good.error());
    std::erase(words, "");
    return Action{[words](crm::Shell& shell) { return shell.run_once(words) == 0; },
                  [words](const cib::Document&, const Json&) { return command_line(words); }};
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
  auto prepared = prepare_edit(live, edited);
  if (!prepared) return fail(prepared.error());
  const auto edit = std::make_shared<TextEdit>(std::move(*prepared));
  if (from_form)
    for (crm::Object& object : edit->read.objects)
      object.line = 0;  // A form has no lines for messages to name.
  const auto run = [edit, force](crm::Shell& shell) {
    return crm::put_read_objects(shell, edit->read, crm::Configuration::Put::kReplace, &edit->replaced,
                                 crm::Definitions::From::kEditor) &&
           shell.commit(force);
  };
  return Action{run, [force](const cib::Document& before, const Json& difference) {
                  return edit_command(before, difference, force);
                }};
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

Result<Action> read_move(ActionRequest& request, const char* verb) {
  const std::string lifetime = request.members.word("lifetime");
  auto action = request.command({"resource", verb, request.required_resource(), request.node(), lifetime});
  // The shell would take any other word for a node or for `force`.
  if (const auto length = crm::parse_lifetime(lifetime); action && !lifetime.empty() && !length)
    return fail(Errc::kInvalidConfig, "{}", length.error().message);
  return action;
}

// The resource may be a deleted one that still has a history.
Result<Action> read_cleanup(ActionRequest& request) {
  if (request.members.has("node")) request.members.require("resource");
  return request.command({"resource", "cleanup", request.members.word("resource"), request.node()});
}

Result<Action> read_standby(ActionRequest& request) {
  const std::string node = request.required_node();
  const bool reads_as_lifetime = node == "reboot" || node == "forever";
  return request.command({"node", "standby", node, reads_as_lifetime ? "forever" : ""});
}

Result<Action> read_maintenance(ActionRequest& request) {
  request.members.require("on");
  const bool on = request.members.flag("on");
  const std::string resource = request.resource(), node = request.node();
  if (!resource.empty() && !node.empty())
    request.members.refuse("Give either \"resource\" or \"node\", not both");
  if (!resource.empty()) return request.command({"resource", "maintenance", resource, on ? "on" : "off"});
  if (!node.empty()) return request.command({"node", on ? "maintenance" : "ready", node});
  return request.command({"configure", "property", fmt::format("maintenance-mode={}", on)});
}

Result<Action> read_drain(ActionRequest& request, const char* verb) {
  return request.command({"lvs", verb, request.members.required_word("server"), request.resource()});
}

using ActionReader = Result<Action> (*)(ActionRequest&);

constexpr std::pair<std::string_view, ActionReader> kActions[] = {
    {"start",
     [](ActionRequest& r) {
       return r.command({"resource", "start", r.required_resource()});
     }},
    {"stop",
     [](ActionRequest& r) {
       return r.command({"resource", "stop", r.required_resource()});
     }},
    {"move", [](ActionRequest& r) { return read_move(r, "move"); }},
    {"ban", [](ActionRequest& r) { return read_move(r, "ban"); }},
    {"clear",
     [](ActionRequest& r) {
       return r.command({"resource", "clear", r.required_resource()});
     }},
    {"cleanup", read_cleanup},
    {"standby", read_standby},
    {"online",
     [](ActionRequest& r) {
       return r.command({"node", "online", r.required_node()});
     }},
    {"maintenance", read_maintenance},
    {"drain", [](ActionRequest& r) { return read_drain(r, "drain"); }},
    {"undrain", [](ActionRequest& r) { return read_drain(r, "undrain"); }},
    {"fence",
     [](ActionRequest& r) {
       return r.command({"node", "fence", r.required_node()});
     }},
    {"create", read_create},
    {"edit", read_edit},
    {"delete",
     [](ActionRequest& r) {
       return r.command({"configure", "delete", r.required_resource()});
     }},
    {"text", read_text},
    {"undo",
     [](ActionRequest& r) {
       return r.command({"configure", "undo", r.members.word("version")});
     }},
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
