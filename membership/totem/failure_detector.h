// Detects two failures that the token timeout would find late or never. Pure: time is passed in.
#pragma once

#include <algorithm>
#include <map>
#include <optional>

#include "base/check.h"
#include "base/time.h"
#include "membership/wire.h"

namespace systole::membership {

// Probes peers that are suspected to be down. A process that is paused or slow is silent too, but its port is
// open. So a peer fails only if it answers no probe, and its port was closed on every link or a power device
// reported it down.
class FailureDetector {
 public:
  struct Failure {
    NodeId node;
    bool reported_down;
  };

  void port_closed(NodeId node, bool on_every_link, Time now) {
    Suspect& suspect = suspects_.try_emplace(node, Suspect{now}).first->second;
    if (on_every_link) ++suspect.refusals;
  }
  void reported_down(NodeId node, Time now) { suspects_[node] = {now, 0, 0, true}; }
  void clear(NodeId node) { suspects_.erase(node); }
  template <class Predicate>
  void clear_if(Predicate predicate) {
    std::erase_if(suspects_, [&](const auto& entry) { return predicate(entry.first); });
  }

  // Calls `probe(node)` for each probe that is due, and stops at the first failure.
  template <class Probe>
  std::optional<Failure> advance(Time now, Probe probe) {
    for (auto at = suspects_.begin(); at != suspects_.end();) {
      const NodeId node = at->first;
      Suspect& suspect = at->second;
      check(suspect.probes <= kProbes, "a suspect is judged after its last probe");
      if (suspect.next > now) {
        ++at;
      } else if (suspect.probes < kProbes) {
        ++suspect.probes;
        suspect.next = now + kProbeInterval;
        probe(node);
        ++at;
      } else {
        const Suspect judged = suspect;
        at = suspects_.erase(at);
        if (judged.reported_down || judged.refusals >= kRefusals) return Failure{node, judged.reported_down};
      }
    }
    return std::nullopt;
  }

  Time deadline() const {
    Time next = Time::max();
    for (const auto& [node, suspect] : suspects_) next = std::min(next, suspect.next);
    return next;
  }

 private:
  static constexpr Duration kProbeInterval = Milliseconds(5);
  static constexpr unsigned kProbes = 4, kRefusals = 2;

  struct Suspect {
    Time next;
    unsigned probes = 0, refusals = 0;
    bool reported_down = false;
  };
  std::map<NodeId, Suspect> suspects_;
};

// Notices a member that passes the token on but receives no packets: the token's aru stays where it is.
class ProgressWatch {
 public:
  ProgressWatch() = default;
  explicit ProgressWatch(Time now) : since_(now) {}

  // Once per visit. True if Token::aru_by has held the ring back for `rotations` and for `patience`.
  bool stalled(const Token& token, Time now, unsigned rotations, Duration patience) {
    if (token.aru == token.seq || token.aru_by == NodeId{} || token.aru != aru_) {
      *this = ProgressWatch(now);
      aru_ = token.aru;
      return false;
    }
    return ++rotations_ >= rotations && now - since_ >= patience;
  }

 private:
  std::uint64_t aru_ = 0;
  unsigned rotations_ = 0;
  Time since_;
};

}  // namespace systole::membership
