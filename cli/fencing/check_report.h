// What `crm fencing check` makes of the devices' answers. Pure.
#pragma once

#include "admin/findings/health.h"
#include "ipc/systole.pb.h"

namespace systole::cli {

// A finding's area is the node that it is about, or "cluster".
// With `document`, also what health says of these devices, and what only the configuration shows.
std::vector<Finding> check_findings(const ipc::FenceCheck& check, const cib::Document* document = nullptr,
                                    LocalTime now = {});
std::string check_text(const ipc::FenceCheck& given, const std::vector<Finding>& findings);
std::string check_json(const ipc::FenceCheck& given, const std::vector<Finding>& findings);
bool any_wrong(const std::vector<Finding>& findings);

}  // namespace systole::cli
