// LiveCluster: a running cluster as one member sees it, locked against other changes of its node list.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/crm/bootstrap/operation.h"

namespace systole::crm::bootstrap {

struct LiveCluster {
  Machine* contact;  // The member that was asked.
  ConfFile conf;
  std::string key;
  DaemonState daemon;
  CibSummary cib;

  bool is_member(const std::string& node) const;
  const CibNode* in_cib(const std::string& node) const;
};

// The cluster's lock is the lock of the member with the lowest node id.
Result<LiveCluster> open_cluster(Operation& op, Machine& contact);

struct NodelistChange {
  std::vector<Machine*> members;  // Those that take the new file.
  ConfFile conf;
  bool needed = false;  // False: all of them already run with it.
};

// Connects to all members except `subject`, the node that is added or removed, and applies `edit` to the
// corosync.conf of each. The results must be equal; the files need not be, so that a command that was killed
// halfway can be run again. If there is a change, the cluster must have quorum, and only `subject` and the
// nodes in `may_be_down` may be offline.
Result<NodelistChange> plan_change(Operation& op, const LiveCluster& cluster, const std::string& subject,
                                   const std::vector<std::string>& may_be_down,
                                   const std::function<Result<ConfFile>(const ConfFile&)>& edit);

// Says what the administrator must do about fencing next.
void advise_on_fencing(Operation& op, const CibSummary& cib, const std::string& node);

}  // namespace systole::crm::bootstrap
