#include "admin/operations/roll/roll_retreat.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "admin/operations/operations.h"
#include "admin/operations/roll/roll_proof.h"
#include "pengine/analysis/whatif.h"
#include "pengine/placement/corrections.h"
#include "report/format/output.h"

namespace systole::crm::roll {
namespace {

using Services = std::vector<pengine::Service>;

constexpr std::string_view kRetreatPrefix = "systole-roll-back-";
// It outweighs the usual stickiness and preferences, but not a move or any other INFINITY.
constexpr const char* kRetreatScore = "500000";

std::set<std::string> failing_services(const cib::Document& document, const Setback& setback, LocalTime now) {
  const pengine::ClusterStatus status = pengine::cluster_status(document, now);
  std::set<std::string> ids;
  for (const Failure& failure : failures_of(document, status))
    if (std::ranges::contains(setback.failures, failure.key) &&
        std::ranges::contains(setback.updated, failure.member))
      ids.insert(failure.resource);
  for (const pengine::ResourceStatus& resource : status.resources)
    for (const pengine::ResourceStatus* each : resource.primitives())
      if (each->verdict().condition == pengine::Condition::kFailed && !each->agent.starts_with("stonith:"))
        ids.insert(each->id);
  return ids;
}

// A preference for what is tied to a role could promote a replica later, as soon as that has a score.
bool may_retreat(const pengine::engine::Configuration& config, const std::string& id) {
  using pengine::Role;
  using Kind = pengine::engine::Resource::Kind;
  const pengine::engine::ResourceId resource = config.find_resource(id);
  if (!resource) return false;
  if (const Kind top = config[config[resource].top].kind; top != Kind::kPrimitive && top != Kind::kGroup)
    return false;
  const auto circles = pengine::engine::circles_of(config);
  return std::ranges::none_of(config.colocations, [&](const pengine::engine::Colocation& each) {
    return circles[each.primary] == circles[resource] &&
           (each.primary_role != Role::kUnknown || each.dependent_role != Role::kUnknown);
  });
}

Services outcome_of(cib::Document document, LocalTime now) {
  pengine::Situation situation{std::move(document)};
  pengine::settle(situation, now);
  return pengine::services_of(situation.document, now);
}

// Also if it fails its check there. Empty if it runs nowhere.
std::string node_of(const Services& services, const std::string& id) {
  const pengine::Service* service = pengine::find_service(services, id);
  return service == nullptr || service->occupied.empty() ? "" : service->occupied.front();
}

// Where the cluster would run it if the updated nodes were closed to it.
std::string refuge_of(const cib::Document& document, const std::string& id, const Setback& setback,
                      LocalTime now) {
  cib::Document banned = document.clone();
  for (const std::string& node : setback.updated) add_spare_ban(id, node, Configuration(banned.root()));
  return node_of(outcome_of(std::move(banned), now), id);
}

bool harms_another(const Services& before, const Services& after) {
  return std::ranges::any_of(before, [&](const pengine::Service& was) {
    const pengine::Service* is = pengine::find_service(after, was.id);
    return is == nullptr || is->nodes.size() < was.nodes.size() || is->promoted != was.promoted;
  });
}

}  // namespace

std::string add_retreats(cib::Document& document, const Setback& setback, LocalTime now) {
  std::string told;
  for (const std::string& id : failing_services(document, setback, now)) {
    const std::string name = fmt::format("{}{}", kRetreatPrefix, id);
    if (Configuration(document.root()).find(name) ||
        !may_retreat(pengine::engine::read_cluster(document, now).config, id))
      continue;
    const Services before = outcome_of(document.clone(), now);
    if (!std::ranges::contains(setback.updated, node_of(before, id))) continue;
    const std::string refuge = refuge_of(document, id, setback, now);
    if (refuge.empty() || std::ranges::contains(setback.updated, refuge)) continue;

    pugi::xml_node constraints = Configuration(document.root()).make_section("constraints");
    const pugi::xml_node preference = add_child(constraints, "rsc_location", name);
    set_attr(preference, "rsc", id);
    set_attr(preference, "node", refuge);
    set_attr(preference, "score", kRetreatScore);
    const Services after = outcome_of(document.clone(), now);
    if (node_of(after, id) != refuge || harms_another(before, after))
      constraints.remove_child(preference);
    else
      told += cli::printable(fmt::format(", {} {} goes back to {}", told.empty() ? "so" : "and", id, refuge));
  }
  return told;
}

void end_retreats(Configuration configuration, const std::optional<cib::roll::Record>& record) {
  for (const pugi::xml_node constraint : elements(configuration.section("constraints"))) {
    const bool is_over = !record || (record->phase == cib::roll::Phase::kEmptying &&
                                     attr(constraint, "node") == record->node());
    if (is_over && attr(constraint, "id").starts_with(kRetreatPrefix))
      constraint.parent().remove_child(constraint);
  }
}

}  // namespace systole::crm::roll
