// The arbitrator in `crm cluster init`, `join` and `remove`: its section of corosync.conf, its service, and
// the certificates that the nodes need for it.
#pragma once

#include <map>
#include <string>

#include "cli/crm/bootstrap/operation.h"

namespace systole::crm::bootstrap {

using Certificates = std::map<std::string, std::string>;  // By file name. Empty: the arbitrator needs none.

// Starts the arbitrator of `conf` over ssh, and has it sign a certificate for the cluster. That is not
// undone, because it may serve other clusters.
Result<Certificates> enrol_at_arbitrator(Operation& op, const ConfFile& conf);
Result<Certificates> read_certificates(Machine& member);
// Checks that the machine reaches the arbitrator of `conf`, and gives it the certificates.
Result<void> prepare_for_arbitrator(Operation& op, Machine& machine, const ConfFile& conf,
                                    const Certificates& certificates);

// On the running cluster of the local host. The first also replaces a quorum device.
Result<void> set_arbitrator(Operation& op, const ArbitratorChoice& choice);
Result<void> remove_quorum_device(Operation& op);

}  // namespace systole::crm::bootstrap
