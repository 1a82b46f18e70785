#include "admin/checks/metadata.h"

#include "admin/edit/unique_values.h"
#include "admin/language/attributes.h"
#include "admin/language/xml.h"
#include "admin/session/host.h"
#include "cib/document/check.h"
#include "cib/document/nearest.h"

namespace systole::crm {
namespace {

using std::string_view;

// A configuration with its elements by id.
struct Indexed {
  Configuration configuration;
  IdIndex ids{configuration.node()};
};

// Empty where op_defaults have several: which one applies depends on their rules and scores.
std::string default_timeout(const Configuration& configuration) {
  std::set<string_view> values;
  bool unconditional = false;
  for (const auto set : elements(configuration.section("op_defaults")))
    if (const auto pair = find_nvpair(set, "timeout")) {
      values.insert(attr(pair, "value"));
      unconditional |= !set.child("rule");
    }
  if (!unconditional) values.insert(kAdviceApplies);
  return values.size() == 1 ? std::string(*values.begin()) : std::string();
}

// The element that names a resource's agent: its template, or itself. Null for a template that is missing.
pugi::xml_node definition_of(const IdIndex& ids, pugi::xml_node resource) {
  return resource.attribute("template") ? ids.holder(attr(resource, "template")) : resource;
}

// The sets that give a resource its parameters: its own, those it refers to, its template's.
std::vector<pugi::xml_node> parameter_sets(const IdIndex& ids, pugi::xml_node resource) {
  std::vector<pugi::xml_node> sets;
  const auto add_sets_of = [&](pugi::xml_node owner) {
    for (const auto set : owner.children("instance_attributes"))
      sets.push_back(set.attribute("id-ref") ? ids.holder(attr(set, "id-ref")) : set);
  };
  add_sets_of(resource);
  if (resource.attribute("template")) add_sets_of(definition_of(ids, resource));
  return sets;
}

// The installed agent that `definition` probably means: one with a similar name, or of another provider.
std::string suggest_agent(Workspace& workspace, pugi::xml_node definition) {
  const auto session = workspace.session();
  if (!session) return {};
  const std::string agent_class(attr(definition, "class")), provider(attr(definition, "provider")),
      type(attr(definition, "type"));
  const auto types_of = [&](const std::string& of) {
    return (*session)->agent_types(agent_class, of).value_or(Words{});
  };
  const auto hint = [&](const std::string& of, const std::string& name) {
    return fmt::format("; did you mean {}?", Agent{agent_class, of, name}.name());
  };
  if (const auto nearest = cib::nearest_name(type, types_of(provider)); !nearest.empty())
    return hint(provider, nearest);
  if (agent_class != "ocf") return {};
  for (const auto& other : (*session)->agent_providers(agent_class).value_or(Words{})) {
    const Words types = types_of(other);
    if (other != provider && std::find(types.begin(), types.end(), type) != types.end())
      return hint(other, type);
  }
  return {};
}

const Result<Agent>& agent_of(Workspace& workspace, pugi::xml_node definition) {
  return workspace.agent(std::string(attr(definition, "class")), std::string(attr(definition, "provider")),
                         std::string(attr(definition, "type")));
}

// Warns only of `changed` primitives, and asks no agent of a type that none of them has. Only OCF agents
// count: fencing plugins mark user names and passwords as unique, which devices rightly share.
void judge_uniqueness(Workspace& workspace, const Indexed& where, const std::vector<pugi::xml_node>& changed,
                      const std::vector<pugi::xml_node>& unchanged, Notes& notes) {
  std::set<string_view> types;
  for (const auto object : changed) types.insert(attr(definition_of(where.ids, object), "type"));
  UniqueValues values;
  const auto add = [&](pugi::xml_node object) {
    const auto definition = definition_of(where.ids, object);
    if (name_of(object) != "primitive" || attr(definition, "class") != "ocf" ||
        !types.contains(attr(definition, "type")))
      return Words{};
    const auto& agent = agent_of(workspace, definition);
    return agent ? values.add(object, parameter_sets(where.ids, object), *agent) : Words{};
  };
  for (const auto object : unchanged) add(object);
  for (const auto object : changed)
    Checked{{}, add(object)}.add_to(notes, Note::Kind::kAgent, object_id(object));
}

Checked judge_resource(Workspace& workspace, const Indexed& where, pugi::xml_node resource,
                       bool suggest = true) {
  const auto definition = definition_of(where.ids, resource);
  // Other checks tell of a missing template, and of a class that is not implemented.
  if (!definition || !cib::is_implemented_class(attr(definition, "class"))) return {};
  const auto& agent = agent_of(workspace, definition);
  if (agent)
    return check_resource(resource, parameter_sets(where.ids, resource), *agent,
                          default_timeout(where.configuration));
  const std::string message = fmt::format("{}: {}", attr(resource, "id"), agent.error().message);
  if (agent.error().code != Errc::kNotFound) return {.warnings = {message}};
  return {.errors = {message + (suggest ? suggest_agent(workspace, definition) : "")}};
}

// A warning, because the agent may be installed later. Another check tells of a relative path.
Checked judge_alert(pugi::xml_node alert) {
  const std::string path(attr(alert, "path"));
  if (!path.starts_with('/') || (cli::is_regular_file(path) && cli::is_executable(path))) return {};
  return {.warnings = {fmt::format("{}: alert agent {} {} on this node; install it on every node",
                                   attr(alert, "id"), path,
                                   cli::file_exists(path) ? "is not executable" : "does not exist")}};
}

// Its clone decides whether a primitive is promoted or notified.
bool same_clone_options(pugi::xml_node old, pugi::xml_node now) {
  const auto clone_of = [](pugi::xml_node resource) {
    return name_of(resource.parent()) == "group" ? resource.parent().parent() : resource.parent();
  };
  return name_of(clone_of(old)) == name_of(clone_of(now)) &&
         same_tree(clone_of(old).child("meta_attributes"), clone_of(now).child("meta_attributes"));
}

}  // namespace

Notes check_metadata(Workspace& workspace, const Configuration& before, const Configuration& after) {
  constexpr std::size_t kMostSuggestions = 25;  // Each lists the installed agents.
  const Indexed was{before}, is{after};
  const bool same_default = default_timeout(before) == default_timeout(after);
  Notes notes;
  std::size_t errors = 0;
  std::vector<pugi::xml_node> changed, unchanged;
  for (const auto object : after.objects()) {
    const bool alert = name_of(object) == "alert";
    if (!alert && name_of(object) != "primitive" && name_of(object) != "template") continue;
    const auto old = was.ids.holder(attr(object, "id"));
    const bool same = old && same_tree(old, object), suggest = errors < kMostSuggestions;
    (same ? unchanged : changed).push_back(object);
    if (same && (alert || (same_default && same_clone_options(old, object)))) continue;
    Checked now = alert ? judge_alert(object) : judge_resource(workspace, is, object, suggest);
    if (!alert && name_of(old) == name_of(object)) {
      const Checked earlier = judge_resource(workspace, was, old, suggest);
      for (const std::string& text : earlier.errors)
        if (std::erase(now.errors, text) > 0 && !same) now.warnings.push_back(text);
      if (same)
        for (const std::string& text : earlier.warnings) std::erase(now.warnings, text);
    }
    errors += now.errors.size();
    now.add_to(notes, Note::Kind::kAgent, object_id(object));
  }
  judge_uniqueness(workspace, is, changed, unchanged, notes);
  return notes;
}

Notes parameter_warnings(Workspace& workspace, const Configuration& configuration, pugi::xml_node resource) {
  Notes notes;
  if (name_of(resource) == "primitive")
    Checked{{}, judge_resource(workspace, {configuration}, resource).errors}.add_to(notes, Note::Kind::kAgent,
                                                                                    object_id(resource));
  return notes;
}

}  // namespace systole::crm
