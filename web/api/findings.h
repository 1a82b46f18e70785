// Findings for the console: the worst first, each with the actions that remedy it. Pure.
#pragma once

#include "admin/findings/finding.h"
#include "web/api/json.h"
#include "web/api/mask.h"

namespace systole::web {

Json console_findings(cli::Findings findings, Mask& mask);

}  // namespace systole::web
