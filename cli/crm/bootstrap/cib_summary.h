// What the bootstrap commands need to know of a CIB.
#pragma once

#include "base/time.h"
#include "cib/document.h"
#include "cli/crm/bootstrap/host.h"

namespace systole::crm::bootstrap {

CibSummary summarize_cib(const cib::Document& document, WallTime now);

}  // namespace systole::crm::bootstrap
