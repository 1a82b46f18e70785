#include "admin/operations/definitions.h"

#include <algorithm>

#include "admin/language/xml.h"

namespace systole::crm {
namespace {

// What a definition takes away without naming it.
void warn_of_side_effects(const Object& object, const Configuration& configuration, const IdIndex& ids,
                          Words& warnings) {
  const auto node = object.node();
  if (object.kind->attribute_set && node.child("rule")) {
    const auto old = ids.holder(attr(node, "id"));
    if (old.child("nvpair") && !old.child("rule"))
      warnings.push_back(fmt::format(
          "the rule now applies to everything in {}; to avoid that, give the set an id of its own",
          attr(node, "id")));
  }
  if (object.kind->keyword != "fencing_topology") return;
  std::set<std::string> lost;
  for (const auto level : configuration.section("fencing-topology").children("fencing-level"))
    for (const char* target : {"target", "target-pattern", "target-attribute"})
      if (level.attribute(target) && !node.find_child_by_attribute(target, level.attribute(target).value()))
        lost.emplace(attr(level, target));
  for (const auto& target : lost)
    warnings.push_back(
        fmt::format("fencing_topology replaces all levels, and has none for {} any more", target));
}

}  // namespace

// A type alone is one of heartbeat's or, where it has none of that name, of whoever has.
void Definitions::find_provider(pugi::xml_node primitive) {
  const std::string type(attr(primitive, "type"));
  const auto& agent = workspace_.agent("ocf", "heartbeat", type);
  if (agent || agent.error().code != Errc::kNotFound) return;
  const auto [entry, first_time] = providers_.emplace(type, "heartbeat");
  if (const auto session = workspace_.session(); session && first_time)
    for (const auto& provider : (*session)->agent_providers("ocf").value_or(Words{})) {
      const Words types = (*session)->agent_types("ocf", provider).value_or(Words{});
      if (entry->second == "heartbeat" && std::ranges::find(types, type) != types.end())
        entry->second = provider;
    }
  set_attr(primitive, "provider", entry->second);
}

const ConfiguredNodes& Definitions::configured_nodes() {
  if (configured_) return *configured_;
  configured_.emplace();
  // A shadow is a copy of the cluster's configuration; a file may be any cluster's.
  const auto choice = workspace_.cluster_choice();
  if (!choice.file.empty()) return *configured_;
  const auto info =
      workspace_.context().open(choice).and_then([](const auto& session) { return session->info(); });
  if (!info || info->nodes.empty()) return *configured_;
  configured_->emplace();
  for (const auto& node : info->nodes) (*configured_)->emplace(node.name, std::to_string(node.id));
  return *configured_;
}

Result<bool> Definitions::fit(const Object& object, const Configuration& configuration, const IdIndex& ids,
                              const std::string& where) {
  constexpr std::size_t kMostWarnings = 50;
  Words warnings = object.warnings;
  bool wanted = true;
  if (object.kind->keyword == "node" &&
      !fit_node(object.node(), configuration, configured_nodes(), warnings)) {
    wanted = from_ != From::kFile;
    if (!wanted) warnings.back() += "; it is left out";
  }
  const auto old = ids.holder(attr(object.node(), "id"));
  const bool same_agent =
      attr(old, "provider") == "heartbeat" && attr(old, "type") == attr(object.node(), "type");
  if (object.provider_assumed && !same_agent) find_provider(object.node());
  const auto fitted = wanted ? fit_object(object, configuration, ids, warnings) : Result<void>{};
  warn_of_side_effects(object, configuration, ids, warnings);
  for (const auto& warning : warnings) {
    if (++warned_ <= kMostWarnings)
      notes_.push_back({Note::Severity::kWarning, Note::Kind::kDefinition, "",
                        where.empty() ? warning : fmt::format("{}: {}", where, warning)});
    if (warned_ == kMostWarnings + 1)
      notes_.push_back({Note::Severity::kWarning, Note::Kind::kDefinition, "",
                        "further warnings about this text are not shown"});
  }
  if (!fitted) return fail(fitted.error());
  return wanted;
}

void note_origin(WorkingCopy& copy, const Object& object, const std::string& where) {
  if (where.empty()) return;
  copy.origins[object_id(object.node())] = where;
  if (object.kind->keyword != "property") return;
  for (const auto pair : object.node().children("nvpair")) copy.origins.emplace(attr(pair, "name"), where);
}

}  // namespace systole::crm
