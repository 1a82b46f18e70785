// The files that the configuration uses, and that belong to a package which systole-compat replaces.
#pragma once

#include <string>
#include <vector>

#include "base/paths.h"
#include "cli/crm/takeover/conversion.h"

namespace systole::crm::takeover {

struct UsedFile {
  enum class As { kAlertAgent, kAgent, kParameter };
  As as;
  std::string user;  // The id of the alert or the resource.
  std::string path;
};

// Agents and units on this host, and the values of parameters that are paths. An agent is left out if one of
// Systole's takes its place.
std::vector<UsedFile> used_files(const cib::Document& document, const Paths& paths);

// `report` is what `systole-keep-files check` has printed.
void check_removed_files(const std::vector<UsedFile>& used, const Result<std::string>& report,
                         Conversion& conversion);

}  // namespace systole::crm::takeover
