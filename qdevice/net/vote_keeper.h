// VoteKeeper: what a node makes of its arbitrator's words. Pure: views, votes and beats in; what to tell the
// ring and the arbitrator out. A vote counts for the ring it was given for, and while the arbitrator has
// answered a beat sent less than `lease` ago.
#pragma once

#include <optional>

#include "base/ids.h"
#include "base/time.h"

namespace systole::qdevice {

class VoteKeeper {
 public:
  explicit VoteKeeper(Duration lease) : lease_(lease) {}

  void view(Time now, const RingId& ring);
  void connected(Time now);  // And greeted: beats and reports go now.
  void reported(Time now);   // The view, on this connection: it knows what counts here.
  // Until `back_by`, a view that has no word yet waits for the next connection.
  void disconnected(Time now, Time back_by = Time::min());
  // It answers no beats: a view that has no word yet need not wait for one.
  void unheard(Time now);
  void refused(Time now);  // The arbitrator does not count on this node: what it voted is over.
  void vote(Time now, const RingId& ring, bool casts);
  void answered(Time now, Time beat_sent);  // A beat.
  // What the ring counts for the view now.
  void counted(bool device_casts);

  bool waits() const { return !said_ && ring_.sequence != 0; }  // The ring, for a word on the view.
  // When the lease or the wait for a connection ends, if that matters.
  std::optional<Time> deadline() const;
  bool counts() const { return counts_; }
  void advance(Time now);

  struct Out {
    std::optional<bool> say;  // To the ring, of `ring`; yes: until `until`.
    bool refuses = false;     // No, in the arbitrator's own words.
    Time until;
    std::optional<RingId> confirm;  // To the arbitrator: the vote for this ring counts no more.
    bool report = false;            // To the arbitrator: the view.
    RingId ring;
  };
  Out take();

 private:
  void say(bool casts);
  void settle(Time now);

  Duration lease_;
  RingId ring_;
  bool connected_ = false;
  Time lease_end_, back_by_ = Time::min();
  std::optional<Time> reported_;  // On this connection. Beats sent before renew nothing.
  std::optional<bool> vote_;      // The arbitrator's for this ring.
  bool counts_us_ = true;         // It does not refuse this node, as it may others of the ring.
  std::optional<bool> said_;      // To the ring.
  bool counts_ = false;           // The ring counts the vote, or will.
  bool in_flight_ = false;        // A yes is on its way through the ring.
  bool asked_back_ = false;       // The arbitrator waits for our confirmation.
  Out out_;
};

}  // namespace systole::qdevice
