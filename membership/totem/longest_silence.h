// LongestSilence: the longest silence of a member that the ring has outlasted in the last week. Pure: time is
// passed in.
#pragma once

#include <deque>

#include "base/ids.h"
#include "base/time.h"

namespace systole::membership {

class LongestSilence {
 public:
  static constexpr Duration kKept = std::chrono::hours(7 * 24);
  struct Entry {
    NodeId node{};
    Duration length{};
    Time ended;
  };

  // Lengths are rounded down, which limits the number of entries.
  void note(NodeId node, Duration length, Time now) {
    length -= length % kStep;
    while (!entries_.empty() && entries_.back().length <= length) entries_.pop_back();
    entries_.push_back({node, length, now});
  }

  // Its length is zero if there was none.
  Entry at(Time now) const {
    for (const Entry& entry : entries_)
      if (now - entry.ended < kKept) return entry;
    return {};
  }

 private:
  static constexpr Duration kStep = Milliseconds(100);
  std::deque<Entry> entries_;  // Each is shorter and later than the one before.
};

}  // namespace systole::membership
