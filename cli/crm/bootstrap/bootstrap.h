// The bootstrap commands. Run them through Operation::run(), which undoes their changes if they fail. Each
// can be repeated: it makes only the changes that are still missing.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/crm/bootstrap/addresses.h"
#include "cli/crm/bootstrap/operation.h"
#include "cli/crm/bootstrap/sbd/setup.h"

namespace systole::crm::bootstrap {

struct InitRequest {
  std::string name;  // Empty: that of the existing cluster, or "hacluster".
  LinkChoice links;
  std::vector<std::string> others;  // Hosts to join.
  std::optional<membership::Provider> provider = {};  // Empty: that of the existing cluster, or the ring.
  std::optional<Milliseconds> token = {};  // Empty: that of the existing cluster, or by the platform.
  std::optional<ArbitratorChoice> arbitrator = {};
  std::optional<SbdChoice> sbd = {};
};
Result<void> init_cluster(Operation& op, const InitRequest& request);

// Joins the local host to the cluster of the host `contact`. `watchdog`: as in copy_sbd().
Result<void> join_cluster(Operation& op, const std::string& contact,
                          const std::vector<std::string>& interfaces, const std::string& watchdog);
// The part of init_cluster() and join_cluster() that adds one machine, which has passed check_new_node().
Result<void> add_node(Operation& op, Machine& machine, Machine& contact,
                      const std::vector<std::string>& interfaces, const std::string& watchdog);

// Makes the host `server` a remote node. `name`: empty for its host name.
Result<void> add_remote(Operation& op, const std::string& server, const std::string& name);

// `nodes` are node names or ring addresses.
Result<void> remove_nodes(Operation& op, const std::vector<std::string>& nodes);

struct NodeSelection {  // Neither: the local node.
  bool all = false;
  std::vector<std::string> nodes;
};
// These three are not undone: a second start or stop could only disturb the resources again.
Result<void> start_nodes(Operation& op, const NodeSelection& selection);
Result<void> stop_nodes(Operation& op, const NodeSelection& selection);
Result<void> restart_nodes(Operation& op, const NodeSelection& selection);
Result<void> enable_nodes(Operation& op, const NodeSelection& selection, bool enabled);

}  // namespace systole::crm::bootstrap
