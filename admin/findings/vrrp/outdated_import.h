// Virtual routers that the import of release 0.3.0 wrote. Their nodes do not listen before they take the
// addresses. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "cib/document.h"

namespace systole::cli {

Findings outdated_import_findings(const cib::Document& document);

}  // namespace systole::cli
