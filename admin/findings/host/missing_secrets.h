// Findings of `crm cluster health` about secret parameters that a member lacks.
#pragma once

#include <vector>

#include "admin/findings/health.h"

namespace systole::cli {

// Has every member check each parameter that is a secret in `document`. One that is missing, damaged or
// different on a member is wrong, or only a note if the resource is banned from that member. None if there
// are no secrets.
std::vector<Finding> secret_findings(Session& session, const cib::Document& document);

}  // namespace systole::cli
