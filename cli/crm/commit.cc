#include "cli/crm/commit.h"

#include "admin/changes/forecast.h"
#include "admin/changes/patch.h"

namespace systole::crm {

bool commit_copy(Shell& shell, WorkingCopy& copy, bool force, bool deep) {
  const auto done = commit(shell, copy, {force, deep}, [&](const Notes& notes) {
    return shell.report(notes, &copy) ||
           (gravest(notes) == Note::Severity::kError && shell.ask("There are errors. Commit all the same"));
  });
  return done ? *done : shell.error(done.error());
}

bool rehearse_commit(Shell& shell, const WorkingCopy& copy, bool force, bool deep) {
  Notes notes;
  const auto merged = rebased(shell, copy, notes);
  if (!merged) return shell.error(merged.error());
  if (notes.empty()) notes = review(shell, merged->base, merged->mine, {force, deep});
  const bool good = shell.report(notes, &copy);
  if (gravest(notes) == Note::Severity::kRefusal) return false;
  show_preview(shell, *merged);
  const auto allowed = would_accept(**shell.session(), merged->base, merged->mine);
  return allowed ? good : shell.error(allowed.error());
}

void show_preview(Shell& shell, const WorkingCopy& copy) {
  const auto info = shell.cluster_info();
  shell.out(preview_text(copy.base, copy.mine, shell.context().now(), info && info->partial_view));
}

}  // namespace systole::crm
