#include "pengine/analysis/prediction/marks.h"

#include <algorithm>

#include "cib/reading/resources.h"
#include "cib/tree/elements.h"
#include "cib/tree/marks.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::pengine {
namespace {

// The clone or bundle whose primary the constraint draws to a node, if it has one. A bundle's other
// preference places only its containers.
pugi::xml_node resource_of_primary_move(const cib::Document& document, pugi::xml_node constraint) {
  using cib::tree::attr;
  if (!attr(constraint, "id").starts_with("cli-prefer-") || !cib::tree::has_mark(constraint)) return {};
  const pugi::xml_node resource = cib::find_resource(document, attr(constraint, "rsc"));
  const bool is_handover = cib::tree::name_of(resource) == "bundle" && attr(constraint, "role") == "Promoted";
  return cib::is_clone(resource) || is_handover ? resource : pugi::xml_node();
}

// The move may name a bundle's replica by its host. A primary that has failed or is lost still counts.
bool is_promoted_by(pugi::xml_node move, const ClusterStatus& status) {
  using cib::tree::attr;
  const pugi::xml_node test = move.child("rule").find_child_by_attribute("attribute", "#uname");
  const std::string_view target = test.empty() ? attr(move, "node") : attr(test, "value");
  const auto moved = std::ranges::find(status.resources, attr(move, "rsc"), &ResourceStatus::id);
  if (moved == status.resources.end()) return false;
  const auto is_target = [&](const std::string& name) {
    const auto node = std::ranges::find(status.nodes, name, &NodeStatus::name);
    return name == target || (moved->kind == ResourceStatus::Kind::kBundle && node != status.nodes.end() &&
                              node->host == target);
  };
  return std::ranges::any_of(moved->primitives(), [&](const ResourceStatus* instance) {
    return instance->role == Role::kPromoted && std::ranges::any_of(instance->nodes, is_target);
  });
}

bool plans_promotion(const Plan& plan, pugi::xml_node resource) {
  const std::vector<pugi::xml_node> primitives = cib::primitives_in(resource);
  return std::ranges::any_of(plan.graph.actions, [&](const Action& action) {
    return action.task == "promote" && std::ranges::any_of(primitives, [&](pugi::xml_node primitive) {
             return cib::tree::attr(primitive, "id") == cib::without_instance(action.resource);
           });
  });
}

}  // namespace

UpdatedMarks updated_marks(const cib::Document& document, const Plan& plan, LocalTime now) {
  using cib::tree::Mark;
  UpdatedMarks change;
  std::vector<std::string> promoted;
  std::optional<ClusterStatus> status;
  for (const pugi::xml_node move : document.section("constraints").children("rsc_location")) {
    const pugi::xml_node resource = resource_of_primary_move(document, move);
    if (resource.empty()) continue;
    const bool is_noted = cib::tree::has_mark(move, Mark::kPromoted);
    if (!is_noted && !status) status = cluster_status(document, now, Pending::kLeftOut);
    if (!is_noted && !is_promoted_by(move, *status)) continue;
    if (plans_promotion(plan, resource))
      change.ended.emplace_back(move.attribute("id").value());
    else if (!is_noted)
      promoted.emplace_back(move.attribute("id").value());
  }
  if (change.ended.empty() && promoted.empty() &&
      !cib::tree::has_stale_marks(document.section("configuration")))
    return change;

  const cib::Document& changed = change.document.emplace(document.clone());
  pugi::xml_node constraints = changed.section("constraints");
  cib::tree::remove_stale_marks(changed.section("configuration"));
  for (const std::string& id : change.ended)
    constraints.remove_child(constraints.find_child_by_attribute("id", id.c_str()));
  for (const std::string& id : promoted)
    cib::tree::add_mark(constraints.find_child_by_attribute("id", id.c_str()), Mark::kPromoted);
  return change;
}

// Each step deletes a move or a stale mark, or notes a promotion in a mark that lacks it. So this ends.
AdmittedPlan admitted_plan(const cib::Document& document, const Options& options) {
  for (AdmittedPlan admitted;;) {
    const cib::Document& present = admitted.document ? *admitted.document : document;
    admitted.plan = schedule(present, options);
    UpdatedMarks marks = updated_marks(present, admitted.plan, options.now.value());
    if (!marks.document) return admitted;
    admitted.document = std::move(marks.document);
  }
}

}  // namespace systole::pengine
