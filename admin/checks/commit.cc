#include "admin/checks/commit.h"

#include "admin/changes/forecast.h"
#include "admin/changes/patch.h"
#include "admin/checks/validation.h"
#include "admin/edit/agent_state.h"
#include "admin/edit/merge.h"
#include "admin/findings/services.h"
#include "admin/state/votes.h"

namespace systole::crm {
namespace {

void add_consequences(Workspace& workspace, const cib::Document& live, const cib::Document& changed,
                      Notes& notes) {
  if (!workspace.live()) return;
  const auto info = workspace.cluster_info();
  if (!has_status(live) || (info && info->partial_view)) {
    std::erase_if(notes, [](const Note& note) {
      return note.kind == Note::Kind::kConsequence ||
             (note.kind == Note::Kind::kScheduler && note.severity == Note::Severity::kWarning);
    });
    return;
  }
  for (const cli::Finding& finding :
       cli::side_effect_findings(live, changed, local_time(workspace.context().now()),
                                 info ? cli::votes_of(*info) : pengine::Votes()))
    notes.push_back({Note::Severity::kWarning, Note::Kind::kConsequence, finding.object, finding.text});
}

}  // namespace

Notes review(Workspace& workspace, const cib::Document& live, const cib::Document& changed,
             Scrutiny scrutiny) {
  Notes notes = judge(workspace, &live, changed, scrutiny.deep);
  if (gravest(notes) == Note::Severity::kRefusal) return notes;
  if (!scrutiny.force) append(notes, validate_changes(workspace, live, changed));
  add_consequences(workspace, live, changed, notes);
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
                    const std::function<bool(const Notes&)>& approve) {
  constexpr int kMostTries = 50;
  for (int tries = 0; tries < kMostTries; ++tries) {
    Notes notes;
    auto merged = rebased(workspace, copy, notes);
    if (!merged) return fail(merged.error());
    // Reviewed once: a merge with what came meanwhile is judged by the cluster itself.
    if (tries == 0 && notes.empty()) notes = review(workspace, merged->base, merged->mine, scrutiny);
    if (!approve(notes) || gravest(notes) == Note::Severity::kRefusal) return false;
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
