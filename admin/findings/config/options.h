// `crm cluster health`: what the configuration asks for and the cluster does not do. Pure.
#pragma once

#include <vector>

#include "admin/findings/health.h"
#include "cib/document.h"

namespace systole::cli {

// Of the area "config"; none when all is well.
std::vector<Finding> option_findings(const cib::Document& document);

}  // namespace systole::cli
