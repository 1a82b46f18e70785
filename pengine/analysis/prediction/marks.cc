#include "pengine/analysis/prediction/marks.h"

#include <algorithm>

#include "cib/reading/resources.h"
#include "cib/tree/marks.h"
#include "pengine/analysis/prediction/primary_moves.h"

namespace systole::pengine {
namespace {

// The nodes on which the plan has that action of the resource.
std::set<std::string> planned_on(const Plan& plan, std::string_view task, const DrawnPrimary& drawn) {
  std::set<std::string> nodes;
  for (const Action& action : plan.graph.actions)
    if (action.task == task && drawn.primitives.contains(cib::configured_id(action.resource)))
      nodes.insert(action.node);
  return nodes;
}

// Before its promotion, a move is good only for the replica that ran when it was made.
bool ends_move(const Plan& plan, const DrawnPrimary& drawn, bool is_noted) {
  const auto includes_target = [&](const std::set<std::string>& nodes) {
    return std::ranges::find_first_of(nodes, drawn.places) != nodes.end();
  };
  const std::set<std::string> promotions = planned_on(plan, "promote", drawn);
  if (is_noted || drawn.promoted) return !promotions.empty();
  return !drawn.has_replica || includes_target(planned_on(plan, "stop", drawn)) ||
         (!promotions.empty() && !includes_target(promotions));
}

}  // namespace

UpdatedMarks updated_marks(const cib::Document& document, const Plan& plan, LocalTime now) {
  using cib::tree::Mark;
  UpdatedMarks change;
  std::vector<std::string> promoted;
  const bool promotes = std::ranges::contains(plan.graph.actions, "promote", &Action::task);
  const auto may_change = [&](pugi::xml_node move) {
    return cib::tree::has_mark(move) && (promotes || !cib::tree::has_mark(move, Mark::kPromoted));
  };
  for (const PrimaryMove& move : primary_moves(document, now, may_change)) {
    const bool is_noted = cib::tree::has_mark(move.constraint, Mark::kPromoted);
    if (std::ranges::any_of(move.drawn,
                            [&](const DrawnPrimary& each) { return ends_move(plan, each, is_noted); }))
      change.ended.emplace_back(move.constraint.attribute("id").value());
    else if (!is_noted && std::ranges::all_of(move.drawn, &DrawnPrimary::promoted))
      promoted.emplace_back(move.constraint.attribute("id").value());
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
