// The options of health checks (base/monitor_options.h) that a configuration has. Pure.
#pragma once

#include <vector>

#include "base/monitor_options.h"
#include "cib/document.h"

namespace systole::crm {

using ChecksByResource = std::map<std::string, HealthCheckOptions>;

// As the scheduler reads them: from the primitive and its template, and from nothing around it.
ChecksByResource checks_in(const cib::Document& document);

// An option that is set where nothing reads it.
struct MisplacedCheckOption {
  std::string owner;  // The id of a resource, or the name of a section.
  std::string name;
};
std::vector<MisplacedCheckOption> misplaced_check_options(const cib::Document& document);

}  // namespace systole::crm
