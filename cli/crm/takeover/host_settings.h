// What becomes of the settings that Pacemaker has outside its CIB: variables and units.
#pragma once

#include <string>

#include "base/paths.h"
#include "cli/crm/takeover/conversion.h"
#include "lrmd/environment.h"

namespace systole::crm::takeover {

struct PacemakerHost {
  lrmd::Environment variables = {};     // As the daemon will have them.
  lrmd::Environment of_pacemaker = {};  // Those in Pacemaker's file.
  std::string hiding_drop_in = {};      // It keeps the daemon from reading that file. Empty: there is none.
  // What `systole-unit-alias check` has printed; empty without systemd.
  Result<std::string> unit_report = std::string();
  Result<std::string> corosync_report = std::string();  // The same for corosync.service.
};

// What a script of packaging/steps/ prints for the argument `check`.
Result<std::string> ask_package_step(const Paths& paths, const std::string& step,
                                     const std::string& subject = {});

PacemakerHost read_pacemaker_host(const Paths& paths);

// Adds a note for each setting that is carried over, and a warning for each that is lost.
void check_host_settings(const PacemakerHost& host, Conversion& conversion);

}  // namespace systole::crm::takeover
