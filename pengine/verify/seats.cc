#include "pengine/verify/seats.h"

#include <optional>

namespace systole::pengine::engine::verifier {
namespace {

using SeatId = Id<struct SeatTag>;

class Seating {
 public:
  Seating(Timeline& timeline, std::vector<const Tenure*> held, std::size_t spare)
      : timeline_(timeline), held_(std::move(held)), takers_(held_.size() + spare), unused_(held_.size()) {
    std::ranges::stable_sort(held_, {}, &Tenure::resource);
  }

  // The short way, which nearly all take: the seat that the same instance gives up.
  SeatId own_seat(const Tenure& tenure) {
    const auto first = std::ranges::lower_bound(held_, tenure.resource, {}, &Tenure::resource);
    for (auto at = first; at != held_.end() && (*at)->resource == tenure.resource; ++at) {
      const SeatId seat(static_cast<std::size_t>(at - held_.begin()));
      if (takers_[seat] == nullptr && is_open_to(seat, tenure)) return seat;
    }
    return {};
  }

  // Where the limit is exceeded already, so many more have to have ended too. Those seats stay free.
  bool admit(const Tenure& tenure, std::size_t surplus) {
    std::size_t taken = 0;
    while (taken <= surplus && take_one(tenure)) ++taken;
    const bool admitted = taken > surplus;
    for (std::size_t extra = admitted ? surplus : taken; extra > 0; --extra)
      *std::ranges::find(takers_, &tenure) = nullptr;
    return admitted;
  }

  Tenure rival_of(const Tenure& tenure) {
    for (const SeatId seat : takers_.ids())
      if (!is_open_to(seat, tenure)) return *held_[seat.index()];
    const auto taker = std::ranges::find_if(takers_, [](const Tenure* other) { return other != nullptr; });
    return taker == takers_.end() ? Tenure() : **taker;
  }

 private:
  // A tenure never counts beside the one that it renews, or that it takes over by a live migration.
  bool is_open_to(SeatId seat, const Tenure& tenure) {
    if (seat.index() >= held_.size()) return true;
    const Tenure& holder = *held_[seat.index()];
    if (holder.resource == tenure.resource && (holder.node == tenure.node || holder.node == tenure.source))
      return true;
    return timeline_.ends_before(holder, tenure.begin);
  }

  bool take_one(const Tenure& tenure) {
    SeatId seat = own_seat(tenure);
    if (!seat && unused_ < takers_.size()) seat = SeatId(unused_++);
    if (!seat) return displace(tenure);
    takers_[seat] = &tenure;
    return true;
  }

  // Searches for a chain in which each taker moves on to another seat, and the last to a free one.
  bool displace(const Tenure& tenure) {
    Table<SeatId, std::optional<SeatId>> wanted_from(takers_.size());  // No seat: by `tenure` itself.
    const auto taker_of = [&](SeatId seat) { return seat ? takers_[seat] : &tenure; };
    std::vector<SeatId> open(1);
    for (std::size_t i = 0; i < open.size(); ++i)
      for (const SeatId seat : takers_.ids()) {
        if (wanted_from[seat] || !is_open_to(seat, *taker_of(open[i]))) continue;
        wanted_from[seat] = open[i];
        open.push_back(seat);
        if (takers_[seat] != nullptr) continue;
        for (SeatId to = seat; to;) {
          const SeatId from = wanted_from[to].value_or(SeatId());
          takers_[to] = taker_of(from);
          to = from;
        }
        return true;
      }
    return false;
  }

  Timeline& timeline_;
  std::vector<const Tenure*> held_;      // Their seats come first, and then the spare ones.
  Table<SeatId, const Tenure*> takers_;  // Null: none.
  std::size_t unused_;                   // The first spare seat that was never taken.
};

}  // namespace

std::vector<Excess> find_excess(Timeline& timeline, std::span<const Tenure> tenures, std::size_t limit) {
  if (tenures.size() <= limit) return {};
  std::vector<const Tenure*> held, begun;
  for (const Tenure& tenure : tenures) (tenure.begin ? begun : held).push_back(&tenure);
  const std::size_t surplus = held.size() - std::min(held.size(), limit);
  const std::size_t spare = limit + surplus - held.size();
  Seating seating(timeline, std::move(held), spare);
  if (begun.size() > 1)
    std::stable_partition(begun.begin(), begun.end(),
                          [&](const Tenure* tenure) { return static_cast<bool>(seating.own_seat(*tenure)); });
  std::vector<Excess> excess;
  for (const Tenure* tenure : begun)
    if (!seating.admit(*tenure, tenure->source ? 0 : surplus))
      excess.push_back({*tenure, seating.rival_of(*tenure)});
  return excess;
}

}  // namespace systole::pengine::engine::verifier
