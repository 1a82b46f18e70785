#include "admin/checks/commit.h"

#include "admin/changes/forecast.h"
#include "admin/changes/patch.h"
#include "admin/checks/address_labels.h"
#include "admin/checks/health_checks.h"
#include "admin/checks/remote_nodes.h"
#include "admin/checks/validation.h"
#include "admin/edit/agent_state.h"
#include "admin/edit/merge.h"
#include "admin/language/xml.h"

namespace systole::crm {
namespace {

// From a part of the CIB, the scheduler would predict what is not so.
void drop_blind_predictions(Workspace& workspace, const cib::Document& live, Notes& notes) {
  const auto is_prediction = [](const Note& note) {
    return note.kind == Note::Kind::kConsequence ||
           (note.kind == Note::Kind::kScheduler && note.severity == Note::Severity::kWarning);
  };
  if (workspace.live() && std::ranges::any_of(notes, is_prediction) &&
      (!has_status(live) || workspace.cluster_info().value_or(cli::ClusterInfo()).partial_view))
    std::erase_if(notes, is_prediction);
}

}  // namespace

Notes review(Workspace& workspace, const cib::Document& live, const cib::Document& changed,
             Scrutiny scrutiny) {
  Notes notes = judge(workspace, &live, changed, scrutiny.deep);
  if (gravest(notes) == Note::Severity::kRefusal) return notes;
  if (!scrutiny.force) append(notes, validate_changes(workspace, live, changed));
  if (!scrutiny.force) append(notes, try_health_checks(workspace, live, changed));
  // Other agents may take long to validate, or need what only their start provides.
  if (workspace.live() && !same_tree(live.section("resources"), changed.section("resources"))) {
    append(notes, validate_new_resources(workspace, live, changed, "ocf:systole:Process"));
    if (!refuses(notes)) append(notes, validate_new_labels(workspace, live, changed));
  }
  drop_blind_predictions(workspace, live, notes);
  append(notes, try_new_remote_nodes(workspace, live, changed));
  append(notes, new_port_collisions(live, changed, local_time(workspace.context().now())));
  // The entries that an agent deletes are added again.
  if (const Notes lost = check_record_kept(Configuration(live.root()), Configuration(changed.root()));
      !lost.empty() && !cli::run_by_agent())
    append(notes, lost);
  if (scrutiny.force)
    for (Note& note : notes) note.severity = std::min(note.severity, Note::Severity::kWarning);
  return notes;
}

Result<WorkingCopy> rebased(Workspace& workspace, const WorkingCopy& copy, Notes& notes) {
  auto live = workspace.fresh_document();
  if (!live) return fail(live.error());
  WorkingCopy merged = WorkingCopy::of(std::move(*live));
  merged.remark = copy.remark;
  const auto refuse = [&](std::string text) {
    notes.push_back({Note::Severity::kRefusal, Note::Kind::kConflict, "", std::move(text)});
  };
  auto conflicts = merge_configuration(copy.base.section("configuration"), copy.mine.section("configuration"),
                                       merged.mine.section("configuration"));
  // The merge does not see an agent that has confirmed the value that was there.
  for (const AgentsPart& each :
       newly_agents(Configuration(merged.base.root()), Configuration(copy.base.root()),
                    Configuration(copy.mine.root())))
    conflicts.push_back({each.part.description(), "it was changed here, and written by an agent meanwhile"});
  for (const auto& conflict : conflicts)
    refuse(fmt::format("conflict in {}: {}", conflict.object, conflict.what));
  if (!conflicts.empty())
    refuse(
        "somebody else has changed the same objects; nothing was committed. `refresh` (of a shadow `cib "
        "reset`) drops your changes");
  if (const auto schema = attr(copy.mine.root(), "validate-with");
      schema != attr(copy.base.root(), "validate-with"))
    set_attr(merged.mine.root(), "validate-with", schema);
  return merged;
}

Result<bool> commit(Workspace& workspace, WorkingCopy& copy, Scrutiny scrutiny,
                    const std::function<bool(const Notes&, const WorkingCopy& merged)>& approve) {
  constexpr int kMostTries = 50;
  for (int tries = 0; tries < kMostTries; ++tries) {
    Notes notes;
    auto merged = rebased(workspace, copy, notes);
    if (!merged) return fail(merged.error());
    // Reviewed once: a merge with what came meanwhile is judged by the cluster itself.
    if (tries == 0 && notes.empty()) notes = review(workspace, merged->base, merged->mine, scrutiny);
    if (!approve(notes, *merged) || gravest(notes) == Note::Severity::kRefusal) return false;
    cib::Op op = next_version_patch(merged->base, merged->mine);
    op.client = copy.remark;
    const auto done = op.xml.empty() ? Result<std::string>() : (*workspace.session())->cib(std::move(op));
    if (!done && (done.error().code == Errc::kOld || done.error().code == Errc::kConflict)) continue;
    if (!done) return fail(done.error());
    copy = WorkingCopy::of(std::move(merged->mine));
    return true;
  }
  return fail(Errc::kConflict, "the configuration changes faster than this commit can follow; try again");
}

}  // namespace systole::crm
