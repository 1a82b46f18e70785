// Changes of the running ring's configuration and key.
//
//     propose ──▶ proposal ──▶ every member prepares ──▶ each reports ──▶ all are ready: all change
//
// All of these are messages in total order, so all members change at the same place. A view change, or a
// member that is not ready, ends it with nothing changed.
//
// A file that removes several nodes takes one such change for each. After all but the last, the members
// propose the file again.
//
// A new key is accepted as soon as it is proposed, and used once all have it. A member that missed that place
// still has the new key, and uses it when it sees that another member does.
#pragma once

#include <optional>
#include <set>

#include "base/timer.h"
#include "membership/node/conf_watch.h"
#include "membership/node/elections.h"
#include "membership/transport/links.h"

namespace systole::membership {

class Reconfiguration {
 public:
  // `next_key`: of a rotation that was under way when the daemon last ended; empty: none.
  Reconfiguration(const RingContext& context, Links& links, Elections& elections,
                  const Membership::Handler& handler, Bytes key, Bytes next_key)
      : context_(context),
        links_(links),
        elections_(elections),
        handler_(handler),
        confs_(context),
        key_(std::move(key)),
        next_key_(std::move(next_key)),
        change_timer_(*context.ports.timers),
        key_timer_(*context.ports.timers) {}

  Result<void> propose(RingChange::Kind kind, Bytes payload);
  void prepared(std::uint64_t id, Result<void> ready, std::shared_ptr<const ClusterConfig> config);
  void take_message(NodeId sender, ByteView message);
  void take_frame(NodeId sender, ByteView frame);  // Of any type.

  void view_changes();
  void view_installed() { confs_.view_installed(); }
  void votes_changed();
  void follow_key_in_use();
  void add_to(RingStatus& status) const;
  void stop();

 private:
  struct Change {
    RingChange what;
    std::vector<RingChange> duplicates;  // Proposed by this node meanwhile.
    std::set<NodeId> waiting_for;
    std::shared_ptr<const ClusterConfig> config;
    std::shared_ptr<Links::Prepared> links;
    bool awaits_ties = false;  // This node is ready once the tie breaker is suspended.
    bool is_step = false;      // `config` is only a step towards the file.
  };

  void on_proposal(NodeId sender, RingChange change);
  void on_prepared(NodeId sender, std::uint64_t id, const std::string& problem);
  void take_nodelist(NodeId sender, const Nodelist& theirs);
  Result<void> prepare_configuration(std::shared_ptr<const ClusterConfig> config);
  bool hears_others() const;
  void report_ready(const Result<void>& ready);
  void make_change();
  void propose_next_step();
  Change end_change();
  void conclude(const Result<void>& outcome);
  void adopt_key();

  const RingContext& context_;
  Links& links_;
  Elections& elections_;
  const Membership::Handler& handler_;
  ConfWatch confs_;
  std::optional<Change> change_;    // Under way.
  Bytes key_, next_key_, old_key_;  // The last two are accepted, but not used to send.
  Timer change_timer_, key_timer_;
};

}  // namespace systole::membership
