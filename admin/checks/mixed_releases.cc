#include "admin/checks/mixed_releases.h"

#include "base/text.h"
#include "cib/document/member_release.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"

namespace systole::crm {
namespace {

bool is_new_parameter(std::string_view type, std::string_view name) {
  if (type == "IPaddr2") return is_one_of(name, "routed label");
  if (type == "PostgreSQL") return name == "environment";
  return type == "Process" && (name.starts_with("limit_") || is_one_of(name, "umask ambient_capabilities"));
}

}  // namespace

Notes parameters_too_new(const cib::Document& document) {
  std::string old;
  for (const pugi::xml_node state : cib::all_node_states(document))
    if (const auto release = cib::member_release(state); release && release->level < cib::kLevelOfRelease05)
      old = state.attribute("uname").value();
  if (old.empty()) return {};
  Notes notes;
  for (const pugi::xml_node primitive : cib::primitives_in(document.section("resources"))) {
    if (cib::agent_part(document, primitive, "provider") != "systole") continue;
    const std::string id = primitive.attribute("id").value(),
                      type = cib::agent_part(document, primitive, "type");
    for (const pugi::xml_node set : primitive.children("instance_attributes"))
      for (const pugi::xml_node pair : set.children("nvpair"))
        if (const std::string_view name = pair.attribute("name").value(); is_new_parameter(type, name))
          notes.push_back(
              {Note::Severity::kError, Note::Kind::kOption, id,
               fmt::format("{}: {} would ignore the parameter {}; upgrade that node first", id, old, name)});
  }
  return notes;
}

}  // namespace systole::crm
