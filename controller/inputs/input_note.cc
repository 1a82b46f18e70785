#include "controller/inputs/input_note.h"

#include <algorithm>
#include <map>

#include "cib/document/configuration_index.h"
#include "cib/reading/resources.h"
#include "controller/inputs/exported_xml.h"
#include "controller/records/properties.h"

namespace systole::controller {
namespace {

std::size_t series_of(const pengine::Plan& plan) {
  const auto has = [&](pengine::Problem::Severity severity) {
    return std::ranges::count(plan.problems, severity, &pengine::Problem::severity) > 0;
  };
  if (has(pengine::Problem::Severity::kError)) return kErrorSeries;
  return has(pengine::Problem::Severity::kWarning) || !plan.fence.empty() ? 1 : 0;
}

// "db:0" is an instance of db; a bundle's parts are named "BUNDLE-podman-0" and the like.
pugi::xml_node definition_of(const std::map<std::string_view, pugi::xml_node>& resources,
                             std::string_view name) {
  if (const auto found = resources.find(name); found != resources.end()) return found->second;
  if (const auto found = resources.find(cib::without_instance(name)); found != resources.end())
    return found->second;
  for (std::size_t dash = name.rfind('-'); dash != std::string_view::npos; dash = name.rfind('-')) {
    name = name.substr(0, dash);
    const auto found = resources.find(name);
    if (found != resources.end() && std::string_view(found->second.name()) == "bundle") return found->second;
  }
  return {};
}

void add_enclosing_resources(InputNote& note, const cib::Document& input) {
  if (note.decisions.empty()) return;
  std::map<std::string_view, pugi::xml_node> resources;
  for (const pugi::xml_node resource : cib::ConfigurationIndex(input.section("configuration")).resources())
    resources.emplace(resource.attribute("id").value(), resource);
  for (InputNote::Decision& decision : note.decisions) {
    if (decision.resources.empty()) continue;
    for (pugi::xml_node at = definition_of(resources, decision.resources[0]); at.attribute("id");
         at = at.parent())
      if (decision.resources[0] != at.attribute("id").value())
        decision.resources.emplace_back(at.attribute("id").value());
  }
}

}  // namespace

InputNote note_of(const pengine::Plan& plan, int transition, std::string cause, const cib::Document& document,
                  LocalTime now) {
  InputNote note{.series = series_of(plan), .transition = transition, .cause = std::move(cause)};
  const cib::ClusterProperties properties(document.root(), now);
  for (std::size_t i = 0; i < kInputSeries.size(); ++i)
    note.limits[i] =
        parse_number(properties.text(fmt::format("{}-series-max", kInputSeries[i]))).value_or(-1);
  for (const pengine::Decision& decision : plan.decisions) {
    InputNote::Decision& noted = note.decisions.emplace_back();
    noted.text = decision.text;
    if (decision.fence_action.empty() && !decision.resource.empty()) noted.resources = {decision.resource};
  }
  return note;
}

PreparedInput prepare_input(InputNote note, const cib::Document& input, LocalTime at) {
  if (note.limits[note.series] == 0) return {std::move(note), at, {}};
  add_enclosing_resources(note, input);
  return {std::move(note), at, scheduler_input_xml(input, at)};
}

}  // namespace systole::controller
