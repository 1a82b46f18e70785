// ConfWatch: finds nodes that run with another corosync.conf, and keeps an outdated file from excluding
// nodes.
//
// Members announce their config_version in each view. While there is a sign that the files of two nodes
// differ, each answers the other's heartbeats with its nodelist, once a second. The node with the lower
// config_version then takes the other's nodes into its running configuration. Its file stays as it is.
#pragma once

#include <map>

#include "membership/config/nodelist.h"
#include "membership/node/ring_host.h"

namespace systole::membership {

class ConfWatch {
 public:
  explicit ConfWatch(const RingContext& context) : context_(context) {}

  void view_installed();
  void reloaded();                                     // All members have one file now.
  bool take_message(NodeId sender, ByteView message);  // False: it is of another kind.
  // Whether `peer`, whose heartbeat has come, is to be sent this node's nodelist now.
  bool should_tell(NodeId peer);
  // The configuration to run with from now on, if `theirs` lists nodes that this node should admit.
  std::optional<ClusterConfig> take_nodelist(NodeId sender, const Nodelist& theirs);
  void add_to(RingStatus& status) const;

 private:
  struct Heard {
    RingStatus::OtherConf conf;
    Time at;
  };
  std::map<NodeId, RingStatus::OtherConf> others() const;
  void log_version(NodeId sender, std::uint64_t theirs);
  bool is_safe(const ClusterConfig& next) const;
  bool absent_may_have_quorum(NodeId sender) const;

  const RingContext& context_;
  std::map<NodeId, std::uint64_t> announced_;  // Other versions than this node's, in this view.
  std::map<NodeId, Heard> heard_;              // Nodelists that differ from this node's.
  std::map<NodeId, std::uint64_t> logged_;     // Other versions, as the log has reported them.
  std::map<NodeId, Time> told_at_;
  std::uint64_t taken_version_ = 0;  // Of the last nodelist that was taken.
};

}  // namespace systole::membership
