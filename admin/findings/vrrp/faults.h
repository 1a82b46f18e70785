// Nodes that vrrp-track or vrrp-notify holds back, and the outages that this explains. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/service_review.h"

namespace systole::cli {

// Wrong for a node in FAULT and for a stopped tracker, and a note for a node whose priority is lowered.
Findings vrrp_fault_findings(const cib::Document& document, const pengine::ClusterStatus& status);

// For work that has to wait until no node is listening.
Findings listening_objections(const cib::Document& document, LocalTime now);

// An outage that ends with a node's listening becomes a note, and one that a repair would end follows the
// fault. `findings` has one entry for each of `outages`.
void trace_outages_to_vrrp(const cib::Document& document, const pengine::ClusterStatus& status,
                           const std::vector<pengine::Outage>& outages, Findings& findings);

}  // namespace systole::cli
