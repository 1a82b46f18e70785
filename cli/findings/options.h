// `crm cluster health`: what the configuration asks for and the cluster does not do. Pure.
#pragma once

#include <vector>

#include "cib/document.h"
#include "cli/findings/health.h"

namespace systole::cli {

// Of the area "config"; none when all is well.
std::vector<Finding> option_findings(const cib::Document& document);

}  // namespace systole::cli
