#include "admin/changes/primaries.h"

#include <algorithm>
#include <set>

#include "pengine/analysis/cluster_status.h"
#include "report/status/cluster_view.h"

namespace systole::crm {

std::vector<std::string> awaiting_promotion_scores(const cib::Document& document, WallTime now) {
  const auto planned =
      pengine::schedule_with_status(document, {.now = local_time(now), .reasons = true, .attributes = false});
  std::set<std::string> starting, promoted;
  for (const pengine::InstancePlacement& placement : planned.plan.reasons->placements) {
    if (!placement.promotable || placement.promoted_max == 0) continue;
    if (placement.next_role == "Promoted") promoted.insert(placement.configured);
    const auto* top = cli::find_status(planned.before.resources, placement.ancestors.back());
    if (placement.from.empty() && !placement.to.empty() && (top == nullptr || !top->kept_unpromoted))
      starting.insert(placement.configured);
  }
  std::vector<std::string> ids;
  std::ranges::set_difference(starting, promoted, std::back_inserter(ids));
  return ids;
}

}  // namespace systole::crm
