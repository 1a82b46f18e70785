// crm cluster rotate-key --remote, and --withdraw: a new shared key for remote nodes in a running cluster.
// docs/design/remote-nodes.md explains the steps.
#pragma once

#include "cib/document.h"
#include "cli/crm/bootstrap/operation.h"

namespace systole::ipc {
class Response;
}

namespace systole::crm::bootstrap {

// A remote node, a guest or a replica, as the CIB has it.
struct KeyedNode {
  std::string name;
  std::string address;  // Empty: it is a replica, which gets its key from its host.
  bool online = false;
  bool stopped = false;  // By its target role.
};
std::vector<KeyedNode> keyed_nodes(const cib::Document& document, WallTime now);

// What the rotation asks of the daemon on this host.
struct KeyedCluster {
  std::function<Result<std::vector<KeyedNode>>()> nodes;
  std::function<Result<ipc::Response>(bool renew)> keys;  // cli::ask_for_remote_keys()
};

// Afterwards no earlier key is valid. Every node gets a new one, except those in `withdrawn` that are
// stopped. Nothing is undone: the cluster is safe after each step, and the next run completes the work.
Result<void> rotate_remote_key(Operation& op, const KeyedCluster& cluster,
                               const std::vector<std::string>& withdrawn);

}  // namespace systole::crm::bootstrap
