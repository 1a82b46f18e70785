// What the DC itself keeps in the configuration: dc-version and its companions in cib-bootstrap-options, and
// an entry for every configured node. Pure.
#pragma once

#include <optional>

#include "cib/document.h"
#include "cib/ops/ops.h"
#include "membership/config/config.h"

namespace systole::controller {

extern const char* const kDcVersion;  // What dc-version says
inline constexpr const char* kNodeFeatureSet = "3.16.2";  // The crm_feature_set that this daemon announces.

// Adds what is missing or different of crm_feature_set, dc-version, cluster-infrastructure, cluster-name,
// have-watchdog. Nothing when all is there. have-watchdog=true is kept while stonith-watchdog-timeout is set.
std::optional<cib::Op> property_update(const cib::Document& document, const membership::ClusterConfig& config,
                                       bool have_watchdog);
// Sets have-watchdog. Nothing when it has that value, or property_update() has not added it yet.
std::optional<cib::Op> have_watchdog_update(const cib::Document& document, bool have_watchdog);
// Adds configured nodes that are not in the nodes section, and renames those that have another name there.
std::optional<cib::Op> node_entries(const cib::Document& document, const membership::ClusterConfig& config);
// kInvalidConfig where corosync.conf has no name for a node that the document calls otherwise than by its
// address, as Pacemaker does: under the new name neither fencing devices nor constraints would know it.
Result<void> check_names(const cib::Document& document, const membership::ClusterConfig& config);

}  // namespace systole::controller
