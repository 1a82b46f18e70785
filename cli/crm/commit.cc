#include "cli/crm/commit.h"

#include "admin/changes/forecast.h"
#include "admin/changes/patch.h"
#include "admin/changes/primaries.h"
#include "admin/findings/services.h"
#include "admin/operations/expectation.h"
#include "admin/state/votes.h"
#include "pengine/analysis/replication_status.h"
#include "report/format/output.h"

namespace systole::crm {

bool consents(Shell& shell, const WorkingCopy& copy, const std::vector<Order>& orders) {
  const auto is_attribute = [](const Order& order) {
    return std::holds_alternative<TransientAttribute>(order);
  };
  if (!shell.can_ask() || shell.options().force || !shell.live() ||
      (!copy.changed() && std::ranges::none_of(orders, is_attribute)))
    return true;
  Notes conflicts;
  const auto merged = rebased(shell, copy, conflicts);
  const auto info = shell.cluster_info();
  if (!merged || !info || info->partial_view || !has_status(merged->base)) return true;
  const WallTime now = shell.context().now();
  const cib::Document after = expect_orders(merged->mine.clone(), orders, *info, now).document;
  Words harms;
  for (const cli::Finding& finding :
       cli::side_effect_findings(merged->base, after, local_time(now), cli::votes_of(*info)))
    harms.push_back(finding.object + " would be down");
  const auto fenced_anyway = pengine::schedule(merged->base, {.now = local_time(now)}).fence;
  for (const std::string& node : pengine::schedule(after, {.now = local_time(now)}).fence)
    if (std::ranges::count(fenced_anyway, node) == 0) harms.push_back(node + " would be fenced");
  constexpr std::size_t kMostNamed = 5;
  if (const std::size_t all = harms.size(); all > kMostNamed) {
    harms.resize(kMostNamed);
    harms.push_back(fmt::format("and {} more", all - kMostNamed));
  }
  return harms.empty() || shell.confirm(cli::printable(join(harms, ", ")) + ". Make the change") ||
         shell.error("nothing was changed");
}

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

bool commit_copy(Shell& shell, WorkingCopy& copy, bool force, bool deep) {
  bool has_consent = false;
  const auto done = commit(shell, copy, {force, deep}, [&](const Notes& notes) {
    const bool approved = shell.report(notes, &copy) || (gravest(notes) == Note::Severity::kError &&
                                                         shell.ask("There are errors. Commit all the same"));
    has_consent = approved && (has_consent || consents(shell, copy));
    return has_consent;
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
