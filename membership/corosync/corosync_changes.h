// Following Corosync when it has read corosync.conf again: this node reads the file too (Handler::prepare),
// and takes over the nodes that Corosync uses now. Each node does so by itself, at about the same time: what
// is ordered does not depend on it.
#pragma once

#include <memory>
#include <set>

#include "base/log.h"
#include "membership/config/config.h"
#include "membership/membership.h"

namespace systole::membership {

std::set<NodeId> node_ids(const ClusterConfig& config);

// Whether a running node may take over `next`. `in_use`: the nodes that Corosync knows; empty: not known.
// Errors: kInvalidConfig.
Result<void> may_follow(const ClusterConfig& now, const ClusterConfig& next, const std::set<NodeId>& in_use,
                        const View& view, NodeId self);

class CorosyncChanges {
 public:
  CorosyncChanges(Logger log, NodeId self) : log_(std::move(log)), self_(self) {}

  // Somebody here has asked for the next change, and is told how it ends; or it does not come.
  void asked_here() { asked_ = true; }
  void asked_in_vain() { asked_ = false; }
  void begin(const Membership::Handler& handler);
  // The answer to Handler::prepare; `current` becomes `next` where `ready`.
  void end(std::uint64_t id, const Result<void>& ready, const ClusterConfig* next, ClusterConfig& current,
           const Membership::Handler& handler);

 private:
  Logger log_;
  NodeId self_;
  RingChange change_;
  bool asked_ = false, under_way_ = false, again_ = false;
};

}  // namespace systole::membership
