#include "web/api/edits/merged_form.h"

#include <algorithm>

#include "admin/edit/merge.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "web/api/edits/merged_edit.h"
#include "web/api/resource_form.h"
#include "web/api/settings.h"

namespace systole::web {
namespace {

// A list of names as the members of a group, or named values as the pairs of a set.
pugi::xml_node form_tree(pugi::xml_document& trees, const Json& form) {
  pugi::xml_node tree = trees.append_child("group");
  for (const auto& [name, value] : form.items()) {
    pugi::xml_node part = crm::add_child(tree, form.is_array() ? "member" : "nvpair",
                                         form.is_array() ? value.get<std::string>() : name);
    if (form.is_array()) continue;
    crm::set_attr(part, "name", name);
    crm::set_attr(part, "value", value.get<std::string>());
  }
  return tree;
}

// Where there is a conflict, the winner's value holds.
Result<Json> merged_values(const Json& before, const Json& mine, const Json& present, Winner winner) {
  pugi::xml_document trees;
  const bool is_mine = winner == Winner::kMine;
  const pugi::xml_node result = form_tree(trees, is_mine ? mine : present);
  crm::Words conflicts;
  for (crm::Conflict& each :
       crm::merge_configuration(form_tree(trees, before), form_tree(trees, is_mine ? present : mine), result))
    conflicts.push_back(std::move(each.what));
  if (winner == Winner::kNobody && !conflicts.empty()) return fail(conflict_error(conflicts));
  Json merged = mine.is_array() ? Json::array() : Json::object();
  for (const pugi::xml_node part : result.children())
    if (mine.is_array())
      merged.push_back(crm::attr(part, "id"));
    else
      merged[std::string(crm::attr(part, "name"))] = crm::attr(part, "value");
  return merged;
}

bool has_texts(const Json& form, Json::value_t type) {
  return form.type() == type && form.size() <= limits::kListItems &&
         std::ranges::all_of(form, &Json::is_string);
}

}  // namespace

// What is malformed is left for the action to refuse.
Result<Json> merged_form(Json request, const cib::Document& live) {
  Members members(request);
  const std::string action = members.text("action");
  const bool of_group = action == "members";
  if (!members.has("before") || !(of_group || is_one_of(action, "location colocation order"))) return request;
  const Winner winner = read_winner(members);
  const crm::Configuration configuration(live.root());
  const pugi::xml_node object = configuration.find(members.text(of_group ? "resource" : "id"));
  if (!object) return request;
  const Json present = of_group ? Json(member_ids(object)) : constraint_fields(object);
  Json mine = of_group ? request.value("members", Json()) : request;
  if (!of_group)
    for (const char* other : {"action", "before", "replace", "conflicts", "force", "may_lose_data"})
      mine.erase(other);
  const auto type = of_group ? Json::value_t::array : Json::value_t::object;
  if (!has_texts(request["before"], type) || !has_texts(mine, type) || !has_texts(present, type))
    return request;

  const auto merged = merged_values(request["before"], mine, present, winner);
  if (!merged) return merged;
  if (of_group) {
    request["members"] = *merged;
  } else {
    for (const auto& [name, value] : mine.items()) request.erase(name);
    request.update(*merged);
  }
  request["before"] = present;
  if (winner != Winner::kNobody) request.erase("conflicts");
  return request;
}

}  // namespace systole::web
