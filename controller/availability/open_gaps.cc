#include "controller/availability/open_gaps.h"

#include <algorithm>

#include "pengine/analysis/service_review.h"

namespace systole::controller::availability {
namespace {

enum class GapKind : std::uint8_t { kAskedFor, kEnding, kLasting };

// The review lists no resource that is stopped by its target-role. A bundle is listed by what it holds.
GapKind kind_of_gap(const std::string& resource, const std::vector<pengine::Outage>& outages) {
  using enum pengine::Outage::State;
  const auto outage = std::ranges::find_if(
      outages, [&](const pengine::Outage& each) { return each.id == resource || each.group == resource; });
  if (outage == outages.end() || outage->state == kOnPurpose || outage->state == kUnmanaged)
    return GapKind::kAskedFor;
  if (outage->state == kDependent && std::ranges::count(outages, outage->root, &pengine::Outage::id) == 0)
    return GapKind::kAskedFor;
  return outage->excused ? GapKind::kEnding : GapKind::kLasting;
}

}  // namespace

void OpenGaps::add(const std::string& resource, std::int64_t at) {
  gaps_.try_emplace(resource, Gap{at, at + kFirstLookMs});
}

bool OpenGaps::is_due(std::int64_t now) const {
  return std::ranges::any_of(gaps_, [now](const auto& each) { return each.second.next_look <= now; });
}

std::vector<OpenGaps::Lasting> OpenGaps::review(const cib::Document& document, LocalTime local_now,
                                                std::int64_t now,
                                                const std::function<bool(const std::string&)>& is_promoted) {
  pengine::Memory memory;
  for (const auto& [resource, gap] : gaps_)
    memory.down[resource] = {epoch_seconds(local_now) - (now - gap.since) / 1000};
  const std::vector<pengine::Outage> outages =
      pengine::review_services(document, local_now, {}, memory).outages;
  std::vector<Lasting> lasting;
  for (auto entry = gaps_.begin(); entry != gaps_.end();) {
    auto& [resource, gap] = *entry;
    GapKind kind = now - gap.since < kWritesWithinMs ? GapKind::kEnding : GapKind::kLasting;
    if (!is_promoted(resource)) kind = kind_of_gap(resource, outages);
    if (kind == GapKind::kLasting) lasting.push_back({resource, gap.since});
    gap.next_look = now + kLookAgainMs;
    entry = kind == GapKind::kEnding ? std::next(entry) : gaps_.erase(entry);
  }
  std::ranges::stable_sort(lasting, {}, &Lasting::since);
  return lasting;
}

}  // namespace systole::controller::availability
