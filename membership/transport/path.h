// Path: what this node knows of one peer over one link, from the beats that both send: whether frames pass
// both ways, how long they take, how many are lost, how large they may be. Pure bookkeeping; time is passed
// in.
//
// A path is up while the peer's beats prove that it hears ours: a cut of either direction takes it down at
// both ends. It comes back after some proofs in a row, so that a flapping link does not flap the ring.
// One proof is enough from a peer that has restarted.
//
// Loss and latency describe the present. One outage is not loss, because the path's state tells of it;
// outages that follow each other are. Loss and high latency are over after PathTimes::calm_beats() without
// them.
#pragma once

#include <algorithm>
#include <optional>

#include "base/ports.h"
#include "base/time.h"
#include "membership/membership.h"
#include "membership/transport/link_wire.h"
#include "membership/transport/path_size.h"

namespace systole::membership {

struct PathTimes {
  Duration interval{};      // Between beats.
  Duration timeout{};       // Without proof: down.
  unsigned proofs = 2;      // In a row: up again.
  unsigned precision = 16;  // Beats over which latency is smoothed.

  // 45 s of beats. Where beats are rare, it takes twelve to tell that a link is good again.
  std::uint64_t calm_beats() const {
    return static_cast<std::uint64_t>(std::max<Duration::rep>(12, Seconds(45) / interval));
  }
};

class Path {
 public:
  Path(Endpoint to, PathSize path_size) : remote(std::move(to)), size(path_size) {}

  Endpoint remote;
  PathSize size;
  std::uint16_t lost_size = 0;  // Packets of this size have stopped passing, and the log does not say so yet.

  // Takes a beat of the peer's life `from`. True: the path came up.
  bool beat(Incarnation from, const Beat& beat, const Beat::Echo* echo, const PathTimes& times, Time now);
  // Other times are valid from now on, and the beats until now were sent at the old pace.
  void trust_until_now(Time now) { proven_at_ = std::max(proven_at_, now); }
  // True: the path went down.
  bool expire(const PathTimes& times, Time now);
  // A frame got no answer: others are better until a beat proves it well.
  void suspect(Time now) { suspect_since_ = now; }
  void heard(Time now) { heard_at_ = now; }

  bool up() const { return up_; }
  bool suspected() const { return suspect_since_.has_value(); }
  std::optional<Time> heard_at() const { return heard_at_; }  // Any authentic frame.
  Duration latency() const { return latency_; }               // Smoothed round trip; 0: not known.
  // The last one, whether or not it is short enough for a path that is up. It is the shorter of two,
  // because one may be late by a host's pause.
  Duration round_trip() const { return std::min(last_, before_last_); }
  double loss() const {
    return static_cast<double>(std::max(peer_.lost_here, peer_.lost_there)) / 64;
  }  // Of 64 beats.
  // When expire() will say so, unless a beat comes.
  Time expires(const PathTimes& times) const {
    return up_ ? proven_at_ + times.timeout + Duration(1) : Time::max();
  }
  unsigned ups() const { return ups_; }
  unsigned downs() const { return downs_; }
  Duration latency_min() const { return latency_min_; }  // Of all beats; 0: not known.
  Duration latency_max() const { return latency_max_; }
  std::uint64_t samples() const { return samples_; }
  // Counted by who sends and receives: what the ring says, and beats and probes.
  RingStatus::Link::Traffic ring_sent, ring_received, link_sent, link_received;
  Beat::Echo echo(NodeId peer, Time now) const;
  std::optional<Time> answered_at;  // Our last beat on request.
  std::optional<Time> refused_at;   // Its port was closed.

 private:
  void count_loss(std::uint64_t number, const PathTimes& times);

  bool up_ = false, was_down_ = false;
  unsigned proofs_ = 0;
  Time timed_;      // When the last of our beats was sent whose way and back we know.
  Time proven_at_;  // When the last of our beats that it has heard was sent.
  std::optional<Time> heard_at_, suspect_since_;
  Duration latency_{}, last_{}, before_last_{};
  std::uint64_t measured_ = 0, samples_ = 0;
  std::uint64_t much_faster_ = 0;  // Samples in a row below half of `latency_`.
  Duration latency_min_{}, latency_max_{};
  unsigned ups_ = 0, downs_ = 0;

  // The peer's beats. In another life it counts anew, and after a boot of its host so does its clock.
  struct Peer {
    Incarnation life{};
    std::uint64_t number = 0;
    std::uint64_t missing = 0;       // Bit i: number - i is lost.
    std::uint64_t outage_ended = 0;  // With the beat of this number; 0: there was none.
    std::uint64_t stamp = 0;
    Time beat_at;
    std::uint16_t lost_here = 0, lost_there = 0;
  };
  Peer peer_;
};

}  // namespace systole::membership
