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

struct MajorityMark {
  struct Place {
    RingId view;
    std::uint64_t epoch = 0;
    auto operator<=>(const Place&) const = default;
  };

  // The last view that had a majority of the votes, and the configuration's epoch there. Zero: none is known.
  RingId view;
  std::uint64_t epoch = 0;
  // Over Corosync a node votes even without a daemon, so a minority of the daemons can be such a view, and it
  // may lack acknowledged changes. Then this is where the CIB last was before such views.
  std::optional<Place> backing = {};

  // The CIB has every change that a majority of the daemons acknowledged up to here.
  Place backed() const { return backing.value_or(Place{view, epoch}); }

  // "sequence.representative.epoch", followed by the same of `backing`. Release 0.2.0 reads the first three.
  std::string text() const;
  std::string backing_text() const;  // With a leading dot; empty if there is none.
  static std::optional<MajorityMark> parse(std::string_view text);

  std::strong_ordering operator<=>(const MajorityMark& other) const;
  bool operator==(const MajorityMark& other) const = default;
};

}  // namespace systole::cib
