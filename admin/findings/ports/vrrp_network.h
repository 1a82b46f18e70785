// keepalived replaces a holder that is cut off from its network, because the advertisements cross it. An
// imported cluster does so only if that network is the ring's one way. These findings are on the other cases.
#pragma once

#include <functional>

#include "admin/findings/finding.h"
#include "admin/findings/ports/host_networks.h"
#include "base/local_time.h"
#include "cib/document.h"
#include "report/status/cluster_info.h"

namespace systole::cli {

// Whether it has the agents that the import of keepalived's files writes.
bool replaces_vrrp(const cib::Document& document);

struct VrrpProbes {
  std::vector<HostNetwork> networks;
  std::function<std::optional<bool>(const HostNetwork& own, const Address&)> answers;
  std::function<Result<cib::Document>()> fresh_document;
};

// As this host sees it. `info` is with the ring.
Findings vrrp_network_findings(const cib::Document& document, LocalTime now, const ClusterInfo& info,
                               const VrrpProbes& probes);

}  // namespace systole::cli
