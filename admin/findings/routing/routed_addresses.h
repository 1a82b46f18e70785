// Whether each node can announce the routed addresses, by the attributes of ocf:systole:bgp. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::cli {

// Nothing unless an IPaddr2 has routed=true.
Findings routed_address_findings(const cib::Document& document, const pengine::ClusterStatus& status);

// For work that has to wait until the sessions of a node that has just returned are known.
Findings unknown_session_objections(const cib::Document& document, LocalTime now);

}  // namespace systole::cli
