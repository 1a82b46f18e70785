#include "controller/availability/drill_causes.h"

#include <algorithm>
#include <string>
#include <utility>

namespace systole::controller::availability {
namespace {

// A drill that was itself killed leaves no result. Its failure is looked for during this time.
constexpr std::int64_t kUnfinishedDrillMs = 300'000;
// A loss is dated to the node's last sign of life, which can precede the drill's announcement.
constexpr std::int64_t kBackdatedLossMs = 10'000;
// The writer moves an entry by a millisecond if its series has one at that time.
constexpr std::int64_t kSameMomentMs = 2;

const Record::Series& events_named(const Record& record, std::string_view name) {
  static const Record::Series kNone;
  const auto series = record.events().find(std::string(name));
  return series == record.events().end() ? kNone : series->second;
}

}  // namespace

DrillCauses::DrillCauses(const Record& record) {
  const Record::Series& series = events_named(record, kDrillSeries);
  for (std::size_t i = 0; i < series.size(); ++i) {
    auto began = cluster_event_of(*series[i]);
    if (!began || began->kind() != ClusterEvent::DRILL_BEGAN) continue;
    Effect effect{std::move(*began), series[i]->at, series[i]->at + kUnfinishedDrillMs};
    if (const Entry* next = i + 1 < series.size() ? series[i + 1] : nullptr)
      effect.to = next->cause == series[i]->cause ? std::min(effect.to, next->at) : next->at;
    if (effect.began.resource().empty())
      add_loss(record, std::move(effect), i > 0 ? series[i - 1]->at : 0);
    else
      add_kill(record, std::move(effect));
  }
}

void DrillCauses::add_kill(const Record& record, Effect effect) {
  const Record::Series& failures = events_named(record, effect.began.resource());
  const auto first = std::ranges::find_if(failures, [&](const Entry* each) {
    return each->at >= effect.from && each->node == effect.began.node();
  });
  if (first != failures.end() && (*first)->at <= effect.to)
    effects_.push_back({std::move(effect.began), (*first)->at - kSameMomentMs, (*first)->at + kSameMomentMs});
}

void DrillCauses::add_loss(const Record& record, Effect effect, std::int64_t earliest) {
  for (const Entry* each : events_named(record, node_series(effect.began.node())))
    if (each->at > effect.from && each->cause == causes::kNodeJoined)
      effect.to = std::min(effect.to, each->at);
  effect.from = std::max(earliest, effect.from - kBackdatedLossMs);
  effects_.push_back(std::move(effect));
}

const ClusterEvent* DrillCauses::of(const Entry& entry) const {
  const bool lost = entry.cause == causes::kNodeLost;
  if (!lost && entry.cause != causes::kFailure) return nullptr;
  // A resource that is displaced by the loss of another node has that node in its detail.
  const std::string& node = lost && !entry.is_event() ? entry.detail : entry.node;
  const auto found = std::ranges::find_if(effects_, [&](const Effect& each) {
    return entry.at >= each.from && entry.at <= each.to && lost == each.began.resource().empty() &&
           node == each.began.node();
  });
  return found == effects_.end() ? nullptr : &found->began;
}

}  // namespace systole::controller::availability
