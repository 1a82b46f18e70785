#include "cli/crm/commit.h"

#include "admin/changes/forecast.h"
#include "admin/changes/patch.h"
#include "admin/changes/primaries.h"
#include "admin/operations/disruption/expectation.h"
#include "cli/crm/consent.h"
#include "pengine/analysis/replication_status.h"
#include "report/format/output.h"

namespace systole::crm {

Words remarks_on_switchovers(Shell& shell, const Change& change) {
  const WallTime now = shell.context().now();
  if (!has_status(change.copy.base) ||
      pengine::replicated_databases(change.copy.base, local_time(now)).empty())
    return {};
  const auto info = shell.cluster_info();
  if (!info || info->partial_view) return {};
  const cib::Document after = expect_orders(change.copy.mine.clone(), change.orders, *info, now).document;
  std::vector<ForecastStep> steps = forecast(change.copy.base, after, now);
  std::erase_if(steps, [](const ForecastStep& step) { return !step.caused; });
  return switchover_remarks(after, steps, now);
}

bool commit_copy(Shell& shell, WorkingCopy& copy, bool force, bool deep, const Disruption& besides) {
  bool has_consent = false;
  if (copy.remark.empty()) copy.remark = shell.last_command;
  const auto done = commit(shell, copy, {force, deep}, [&](const Notes& notes, const WorkingCopy& merged) {
    const bool approved = shell.report(notes, &copy) || (gravest(notes) == Note::Severity::kError &&
                                                         shell.ask("There are errors. Commit all the same"));
    Disruption disruption = besides;
    disruption.changed = &merged.mine;
    has_consent = approved && (has_consent || consents(shell, disruption, &merged.base));
    return has_consent;
  });
  return done ? *done : shell.error(done.error());
}

bool commit_change(Shell& shell, Change& change) {
  const Disruption disruption = Disruption::of(change);
  if (change.copy.changed()) return commit_copy(shell, change.copy, shell.options().force, false, disruption);
  const Fence* fence = change.order<Fence>();
  // A cleanup is a remedy, and often runs unattended.
  if (change.orders.empty() || change.order<cli::Cleanup>() != nullptr) return true;
  return consents(
      shell, disruption, &change.copy.base,
      fence == nullptr ? "" : fmt::format("Fencing {} powers it off at once. Do it", fence->node));
}

bool rehearse_commit(Shell& shell, const WorkingCopy& copy, bool force, bool deep) {
  Notes notes;
  const auto merged = rebased(shell, copy, notes);
  if (!merged) return shell.error(merged.error());
  if (notes.empty()) notes = review(shell, merged->base, merged->mine, {force, deep});
  const bool good = shell.report(notes, &copy);
  if (gravest(notes) == Note::Severity::kRefusal) return false;
  const Disruption disruption{.changed = &merged->mine};
  const bool is_refused = !is_allowed(shell, disruption, warn_of(shell, disruption, &merged->base));
  show_preview(shell, *merged);
  const auto allowed = would_accept(**shell.session(), merged->base, merged->mine);
  return allowed ? shell.report(*allowed) && good && !is_refused : shell.error(allowed.error());
}

void show_preview(Shell& shell, const WorkingCopy& copy) {
  const auto info = shell.cluster_info();
  shell.out(preview_text(copy.base, copy.mine, shell.context().now(), info && info->partial_view,
                         shell.private_parameters(copy)));
}

}  // namespace systole::crm
