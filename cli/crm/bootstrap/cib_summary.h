// What the bootstrap commands need to know of a CIB.
#pragma once

#include "base/time.h"
#include "cib/document.h"
#include "cli/crm/bootstrap/host.h"

namespace systole::crm::bootstrap {

CibSummary summarize_cib(const cib::Document& document, WallTime now);

// As Host::remote_node().
Result<RemoteNodeState> remote_node_in(const cib::Document& document, const std::string& name, WallTime now);
std::string connection_resource(const std::string& name, const std::string& server);  // As XML.

}  // namespace systole::crm::bootstrap
