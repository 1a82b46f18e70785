#include "web/api/definition_actions.h"

#include "admin/edit/fit.h"
#include "admin/edit/redactor.h"
#include "admin/language/kinds.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "web/api/configuration_text.h"
#include "web/api/mask.h"
#include "web/api/resource_form.h"
#include "web/api/settings.h"

namespace systole::web {
namespace {

// As `crm configure edit` with an editor that produces `edited`.
Result<Action> text_action(ActionRequest& request, const TextEdit& edited) {
  auto edit = prepare_edit(request.live, edited, request.private_parameters());
  if (!edit) return fail(edit.error());
  // The text of a whole configuration may have been pasted from a backup.
  edit->keeps_agent_state = !edited.from_form && edited.base.size() > 1;
  return request.definition(std::move(*edit));
}

// Empty words are left out. A faulty statement is refused when the operation is prepared.
crm::PutObjects statement(crm::Words words, bool replaces = false) {
  std::erase(words, "");
  crm::PutObjects put{.how = replaces ? crm::Configuration::Put::kUpdate : crm::Configuration::Put::kCreate};
  if (auto object = crm::parse_object(words))
    put.read.objects.push_back(std::move(*object));
  else
    put.read.errors.push_back(object.error().message);
  return put;
}

// For a form that replaces something whole. The member "before" is what the form was filled from.
Result<Action> replacement(ActionRequest& request, crm::Operation operation, std::string_view what,
                           const Json& present) {
  const Json* before = request.members.any("before");
  const bool overwrites = read_winner(request.members) == Winner::kMine;
  if (before != nullptr && *before != present && !overwrites)
    return fail(Errc::kConflict, "Someone has changed {} since this form was opened. Nothing was changed",
                what);
  return request.definition(std::move(operation));
}

Result<Action> constraint_action(ActionRequest& request, const crm::Words& words) {
  const pugi::xml_node present =
      request.live.section("constraints").find_child_by_attribute("id", words[1].c_str());
  return replacement(request, statement(words, request.members.flag("replace")), words[1],
                     present ? constraint_fields(present) : Json());
}

std::string qualified(const std::string& id, const std::string& qualifier) {
  return qualifier.empty() ? id : id + ":" + qualifier;
}

std::string role_member(Members& members, const char* key) {
  return members.choice(key, {"Started", "Promoted", "Unpromoted"});
}

std::string score_word(Members& members) {
  members.require("score");
  const std::string score = members.text("score");
  const std::string size = lower_case(score.substr(score.starts_with('-') || score.starts_with('+') ? 1 : 0));
  if (size != "inf" && size != "infinity" && !number_from<unsigned>(size))
    members.refuse("The score must be a whole number, INFINITY or -INFINITY");
  return score + ":";
}

}  // namespace

Result<Action> read_create(ActionRequest& request) {
  Members& members = request.members;
  const std::string id = members.required_word("resource"), agent = members.required_word("agent");
  const std::string group = request.resource("group"),
                    clone = members.choice("clone", {"plain", "promotable"});
  if (!group.empty() && !clone.empty()) members.refuse("Give either \"group\" or \"clone\", not both");
  const ResourceFields fields = ResourceFields::read(members);
  members.flag("force");
  if (auto good = request.finish(); !good) return fail(good.error());
  const auto definition = created_definition(request.live, id, agent, fields);
  if (!definition) return fail(Errc::kInvalidConfig, "{}", definition.error().message);
  auto action = text_action(request, {.text = *definition, .from_form = true});
  if (action && !group.empty()) action->then = crm::SetMembers{group, {id}, true};
  if (action && !clone.empty())
    action->then = statement({"clone", id + "-clone", id, "meta", "interleave=true",
                              clone == "promotable" ? "promotable=true" : ""});
  return action;
}

Result<Action> read_edit(ActionRequest& request) {
  Members& members = request.members;
  const std::string id = members.required_word("resource");
  members.require("base");
  const NamedValues base = members.values("base", limits::kJsonValues);
  const ResourceFields fields = ResourceFields::read(members);
  const Winner winner = read_winner(members);
  members.flag("force");
  if (auto good = request.finish(); !good) return fail(good.error());
  const auto is_edited = [&](const auto& entry) {
    const crm::Kind* kind = cib::tree::kind_named(entry.first.substr(0, entry.first.find(':')));
    return kind != nullptr && kind->resource && entry.first == fmt::format("{}:{}", kind->keyword, id);
  };
  const auto opened = std::ranges::find_if(base, is_edited);
  if (opened == base.end())
    return fail(Errc::kConflict, "{} is not among the objects that you opened. Nothing was changed", id);
  const auto object = opened_object(opened->first, opened->second);
  if (!object) return fail(object.error());
  const auto definition = edited_definition(*object, fields);
  if (!definition) return fail(Errc::kInvalidConfig, "{}", definition.error().message);
  // A text deletes the objects of `base` that it lacks, but a form is about one resource only.
  return text_action(request, {*definition, {*opened}, winner, true});
}

Result<Action> read_text(ActionRequest& request) {
  Members& members = request.members;
  members.require("text");
  members.require("base");
  const TextEdit edited{members.text("text"), members.values("base", limits::kJsonValues),
                        read_winner(members)};
  members.flag("force");
  if (auto good = request.finish(); !good) return fail(good.error());
  return text_action(request, edited);
}

Result<Action> read_group(ActionRequest& request) {
  crm::Words words = request.required_resources("members");
  words.insert(words.begin(), {"group", request.members.required_word("id")});
  return request.definition(statement(words));
}

Result<Action> read_members(ActionRequest& request) {
  const std::string group = request.required_resource();
  return replacement(request, crm::SetMembers{group, request.required_resources("members")},
                     "the members of " + group,
                     member_ids(crm::Configuration(request.live.root()).find_resource(group)));
}

Result<Action> read_clone(ActionRequest& request) {
  const NamedValues meta = request.members.values("meta");
  crm::Words words{"clone", request.members.required_word("id"), request.required_resource(),
                   meta.empty() ? "" : "meta"};
  for (const auto& [name, value] : meta) {
    if (!is_plain_word(name)) request.members.refuse("The name of a meta attribute must be one word");
    words.push_back(fmt::format("{}={}", name, value));
  }
  return request.definition(statement(words));
}

Result<Action> read_location(ActionRequest& request) {
  Members& members = request.members;
  const std::string role = role_member(members, "role");
  return constraint_action(
      request, {"location", members.required_word("id"), request.required_resource(),
                role.empty() ? "" : "role=" + role, score_word(members), request.required_node()});
}

Result<Action> read_colocation(ActionRequest& request) {
  Members& members = request.members;
  const auto side = [&](const char* key, const char* role) {
    return qualified(request.required_resource(key), role_member(members, role));
  };
  return constraint_action(request, {"colocation", members.required_word("id"), score_word(members),
                                     side("resource", "role"), side("with", "with_role")});
}

// The cluster would repeat the first action for the second resource, which is not what a form with two fields
// means.
Result<Action> read_order(ActionRequest& request) {
  Members& members = request.members;
  const auto side = [&](const char* key, const char* action_key) {
    const std::string action = members.choice(action_key, {"start", "stop", "promote", "demote"});
    return qualified(request.required_resource(key), action.empty() ? "start" : action);
  };
  const std::string kind = members.choice("kind", {"Mandatory", "Optional", "Serialize"});
  return constraint_action(request,
                           {"order", members.required_word("id"), kind.empty() ? "Mandatory:" : kind + ":",
                            side("first", "first_action"), side("next", "next_action")});
}

Result<Action> read_levels(ActionRequest& request) {
  constexpr std::size_t kMostLevels = 9;
  request.members.require("levels");
  const std::string node = request.required_node();
  return replacement(request, crm::SetLevels{node, request.members.lists_of_words("levels", kMostLevels)},
                     "the fencing levels of " + node, levels_json(request.live, node));
}

Result<Action> read_values(ActionRequest& request, crm::SetAttributes::Of owner) {
  Members& members = request.members;
  members.require("values");
  crm::SetAttributes change{owner, owner == crm::SetAttributes::Of::kNode ? request.required_node() : "",
                            members.values("values")};
  NamedValues before = members.values("before"), present = shown_values(request.live, owner, change.node);
  const Winner winner = read_winner(members);
  crm::Words conflicts;
  for (const auto& [name, value] : NamedValues(change.values)) {
    if (is_edited_mask(value, present[name]))
      return fail(Errc::kInvalidConfig,
                  "The value of {} has a part of the mask ({}); type the whole password", name,
                  crm::kObscured);
    if (!members.has("before") || present[name] == before[name] || present[name] == value) continue;
    conflicts.push_back(fmt::format("{} was set to '{}' here and to '{}' meanwhile", name,
                                    crm::has_mask(present[name]) ? crm::kObscured : value, present[name]));
    if (winner == Winner::kTheirs) change.values.erase(name);
  }
  if (winner == Winner::kNobody && !conflicts.empty()) return fail(conflict_error(conflicts));
  return request.definition(std::move(change));
}

}  // namespace systole::web
