#include "cli/crm/status/locate.h"

#include <nlohmann/json.hpp>
#include <ranges>

#include "admin/state/running.h"
#include "cib/reading/resources.h"
#include "cli/crm/shell.h"
#include "cli/crm/support/command_options.h"
#include "report/status/status.h"

namespace systole::crm {
namespace {

using PlacesJson = nlohmann::ordered_json;

std::string places_text(const pengine::ClusterStatus& status, const std::string& id) {
  const auto places = places_of(status, id);
  if (places.empty()) return fmt::format("resource {} is NOT running\n", id);
  std::string text;
  for (const auto& place : places) {
    const std::string note = place.note.empty() ? "" : fmt::format("({})", place.note);
    text += fmt::format("resource {} is running on: {} {}{}\n", id, place.node,
                        place.promoted ? "Promoted" : "", note);
  }
  return text;
}

// An instance that is active on several nodes is listed for each.
void list_instance(const pengine::ResourceStatus& instance, PlacesJson& list) {
  const auto add = [&](PlacesJson node, pengine::InstanceVerdict verdict) {
    list.push_back({{"resource", instance.name()},
                    {"node", std::move(node)},
                    {"state", pengine::condition_name(verdict.condition)},
                    {"is_primary", verdict.primary}});
  };
  for (const auto& [node, verdict] : std::views::zip(instance.nodes, instance.verdicts)) add(node, verdict);
  if (!instance.active() && !instance.orphaned) add(nullptr, instance.verdict());
}

// The instances of a bundle are its replicas. A replica has the id of the primitive in it.
void list_instances(const std::vector<pengine::ResourceStatus>& resources, std::string_view id, bool within,
                    PlacesJson& list) {
  for (const pengine::ResourceStatus& each : resources) {
    const bool wanted = within || (!each.is_replica() && cib::without_instance(each.id) == id);
    if (wanted && each.kind == pengine::ResourceStatus::Kind::kPrimitive)
      list_instance(each, list);
    else
      list_instances(each.children, id, wanted, list);
  }
}

std::string places_json(const pengine::ClusterStatus& status, const Words& ids) {
  PlacesJson resources = PlacesJson::array();
  for (const std::string& id : ids) {
    PlacesJson nodes = PlacesJson::array(), instances = PlacesJson::array();
    for (const Place& place : places_of(status, id)) nodes.push_back(place.node);
    list_instances(status.resources, id, false, instances);
    resources.push_back({{"id", id}, {"nodes", std::move(nodes)}, {"instances", std::move(instances)}});
  }
  return PlacesJson{{"resources", std::move(resources)}}.dump(2, ' ', false,
                                                              PlacesJson::error_handler_t::replace) +
         "\n";
}

bool show_places(Shell& shell, const cli::Parsed& parsed) {
  const auto document = shell.fresh_document();
  if (!document) return shell.error(document.error());
  const Configuration configuration(document->root());
  const auto status = pengine::cluster_status(*document, local_time(shell.context().now()));
  Words ids = without_tags(configuration, parsed.operands);
  if (parsed.operands.empty())
    for (const auto resource : configuration.resources()) ids.push_back(object_id(resource));
  for (const std::string& id : ids) {
    if (!configuration.find_resource(id)) return shell.error(configuration.missing("resource", id));
    if (!wants_json(parsed)) shell.out(places_text(status, id));
  }
  if (wants_json(parsed)) shell.out(places_json(status, ids));
  return true;
}

bool show_resource_list(Shell& shell) {
  const auto document = shell.fresh_document();
  if (!document) return shell.error(document.error());
  const cli::StatusOptions options{
      .inactive = true, .header = false, .nodes = false, .failures = false, .fence_history = 0};
  shell.out(cli::render_status({.document = &*document, .now = shell.context().now()}, options));
  return true;
}

}  // namespace

bool run_locate(Shell& shell, const Invocation& call) {
  const auto parsed = command_options(call, {kOutputAs});
  return parsed ? show_places(shell, *parsed) : shell.error(parsed.error());
}

bool run_resource_status(Shell& shell, const Invocation& call) {
  const auto parsed = command_options(call, {kOutputAs});
  if (!parsed) return shell.error(parsed.error());
  return parsed->operands.empty() && !wants_json(*parsed) ? show_resource_list(shell)
                                                          : show_places(shell, *parsed);
}

}  // namespace systole::crm
