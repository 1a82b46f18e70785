// What this member has seen of fencing: which incarnations are confirmed down, and how often fencing a node
// has failed. Every member keeps it, because any may become DC before the CIB says it. Pure.
#pragma once

#include <algorithm>
#include <map>
#include <string>

#include "base/ids.h"

namespace systole::controller {

class FencingRecords {
 public:
  // By node name. A copy, because confirming an entry may change the records.
  std::map<std::string, NodeLife> confirmed_down() const { return down_; }

  void succeeded(const std::string& target, NodeLife life) {
    failures_.erase(target);
    down_[target] = life;
  }
  unsigned failed(const std::string& target) {
    return ++failures_[target];
  }  // Returns the failures in a row.

  // A member is not down, whatever was confirmed. One that has just joined begins without failures. Both
  // predicates take a node's name.
  void note_view(const auto& is_member, const auto& has_joined) {
    std::erase_if(down_, [&](const auto& entry) { return is_member(entry.first); });
    std::erase_if(failures_, [&](const auto& entry) { return has_joined(entry.first); });
  }
  // Another partition has had quorum, and fenced nodes may have rejoined that one.
  void superseded() { down_.clear(); }

 private:
  std::map<std::string, NodeLife> down_;
  std::map<std::string, unsigned> failures_;
};

// Fencing tokens for starts: a resource's later start has the greater token, whichever partition orders it.
// Pure.
//
// From the most significant part on: the last view with quorum (a majority's next one has a greater sequence
// than any that a minority came from); the views since; the fencings since (of two nodes that each have
// quorum, the winner has fenced, but a node that joins does not know of that); a count.
class ActivationTokens {
 public:
  // This incarnation is in a view with quorum and an agreed CIB.
  void note_quorate_view(std::uint64_t sequence) {
    if (sequence != quorate_sequence_) fencings_ = 0;
    quorate_sequence_ = sequence;
  }
  void note_fencing() { ++fencings_; }

  // `last_majority`: the last view with quorum that the CIB knows, which this incarnation may have missed.
  std::uint64_t next(std::uint64_t view_sequence, std::uint64_t last_majority) {
    constexpr std::uint64_t kMostSteps = 0xfff;
    const std::uint64_t quorate = std::max(quorate_sequence_, last_majority);
    const std::uint64_t step = std::min((view_sequence - quorate) * 16 + fencings_, kMostSteps);
    return quorate << 36U | step << 24U | (++count_ & kCountMask);
  }

  static constexpr std::uint64_t kCountMask = 0xffffff;

 private:
  std::uint64_t quorate_sequence_ = 0, fencings_ = 0, count_ = 0;
};

}  // namespace systole::controller
