// MajorityMark: how far a CIB went with a majority. It decides which CIB wins a merge, and is kept in
// cib/@update-quorum. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/ids.h"

namespace systole::cib {

// How many of the daemons were in a view with quorum. Over Corosync a node votes even without a daemon, so
// they can be a minority, which may lack acknowledged changes. Nobody counts them on Systole's own ring.
enum class Daemons : std::uint8_t { kUncounted, kEnough, kFew };

struct MajorityMark {
  struct Place {
    RingId view;
    std::uint64_t epoch = 0;
    auto operator<=>(const Place&) const = default;
  };

  // The last view that had a majority of the votes, and the configuration's epoch there. Zero: none is known.
  RingId view;
  std::uint64_t epoch = 0;
  Daemons daemons = Daemons::kUncounted;
  Place backing = {};  // With kFew: where the CIB last was with enough daemons.

  Place backed() const { return daemons == Daemons::kFew ? backing : Place{view, epoch}; }

  // "sequence.representative.epoch", followed by ".enough" or by the same numbers of `backing`.
  std::string text() const;
  std::string backing_text() const;  // What follows the epoch.
  static std::optional<MajorityMark> parse(std::string_view text);

  std::strong_ordering operator<=>(const MajorityMark& other) const;
  bool operator==(const MajorityMark& other) const = default;
};

}  // namespace systole::cib
