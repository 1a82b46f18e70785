// Findings about systole.service on this host: how it will start next time, and whether its daemon has
// missed an update.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "admin/findings/finding.h"

namespace systole::cli {

struct DaemonUnit {
  bool starts_at_boot = true;
  // It requires sbd.service only because that was enabled for Pacemaker's or Corosync's name.
  bool inherits_sbd = false;
  bool stops_sbd =
      false;  // sbd.service runs with it and is a part of corosync.service, which is its own name.
  std::set<std::string> replaced_files = {};  // The daemon runs their old code. Only root can find them.
};

// Nothing if systemd does not run the daemon, or does not answer.
std::optional<DaemonUnit> read_daemon_unit();
// The programs and libraries in the text of /proc/PID/maps that have been deleted or replaced.
std::set<std::string> replaced_files_in(std::string_view maps);
// `known`: what health has found so far.
Findings daemon_unit_findings(const DaemonUnit& unit, const Findings& known);

}  // namespace systole::cli
