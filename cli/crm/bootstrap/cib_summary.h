// What the bootstrap commands need to know of a CIB.
#pragma once

#include <optional>
#include "base/time.h"
#include "cib/document.h"
#include "cib/ops/ops.h"
#include "cli/crm/bootstrap/host.h"

namespace systole::crm::bootstrap {

CibSummary summarize_cib(const cib::Document& document, WallTime now);

// As Host::remote_node().
Result<RemoteNodeState> remote_node_in(const cib::Document& document, const std::string& name, WallTime now);
std::string connection_resource(const std::string& name, const std::string& server);  // As XML.

// Gives resources a stickiness of 1, so that a node that returns moves nothing without a reason. Nothing if
// the cluster has resources or their defaults already.
std::optional<cib::Op> first_defaults_op(const cib::Document& document);

}  // namespace systole::crm::bootstrap
