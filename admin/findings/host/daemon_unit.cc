#include "admin/findings/host/daemon_unit.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "admin/session/host.h"
#include "admin/session/systemd.h"
#include "base/text.h"
#include "report/format/output.h"

namespace systole::cli {

std::optional<DaemonUnit> read_daemon_unit() {
  if (!systemd_runs()) return std::nullopt;
  const auto shown = run_systemd_tool(
      "systemctl", {"show", "--property=MainPID,UnitFileState,Requires,ConsistsOf", "systole.service"});
  const std::vector<std::string> lines = split(shown.value_or(""), "\n");
  const auto property = [&lines](const std::string& name) {
    const auto line =
        std::ranges::find_if(lines, [&](const std::string& each) { return each.starts_with(name + "="); });
    return line == lines.end() ? std::string() : line->substr(name.size() + 1);
  };
  const unsigned pid = number_from<unsigned>(property("MainPID")).value_or(0);
  if (pid == 0) return std::nullopt;
  const auto has_sbd = [&](const char* name) {
    return std::ranges::count(split(property(name)), "sbd.service") > 0;
  };
  const bool wants_sbd = file_exists("/etc/systemd/system/systole.service.requires/sbd.service");
  return DaemonUnit{
      .starts_at_boot = property("UnitFileState") == "enabled",
      .inherits_sbd = has_sbd("Requires") && !wants_sbd,
      .stops_sbd = has_sbd("ConsistsOf") && wants_sbd,
      .replaced_files = replaced_files_in(read_file(fmt::format("/proc/{}/maps", pid)).value_or(""))};
}

std::set<std::string> replaced_files_in(std::string_view maps) {
  std::set<std::string> files;
  for (const std::string& line : split(maps, "\n")) {
    // Addresses, permissions, offset, device, inode and path. Code that was made in memory has no file.
    const std::vector<std::string> fields = split(line);
    if (fields.size() == 7 && fields[6] == "(deleted)" && fields[1].find('x') != std::string::npos &&
        !fields[5].starts_with("/memfd:") && !fields[5].starts_with("/dev/"))
      files.insert(fields[5]);
  }
  return files;
}

Findings daemon_unit_findings(const DaemonUnit& unit, const Findings& known) {
  using enum Finding::Kind;
  Findings findings;
  const auto note = [&findings](Finding::Kind kind, const char* object, std::string text,
                                const char* remedy) {
    findings.push_back({Finding::Grade::kNote, "daemon", std::move(text), remedy, kind, object});
  };
  // systemctl is-enabled succeeds for every alias, so pcs shows pacemaker and corosync as enabled anyway.
  if (!unit.starts_at_boot)
    note(kOther, "boot", "the cluster will not start on this node at boot",
         "unless that is intended: systemctl enable systole");
  if (unit.inherits_sbd)
    note(kOther, "sbd.service",
         "sbd.service was enabled for Pacemaker, and with Pacemaker's settings it can keep this node from "
         "starting again, or reset it",
         "systemctl disable sbd; or set SBD_PACEMAKER=no and SBD_SYNC_RESOURCE_STARTUP=no, and run: "
         "systemctl add-requires systole.service sbd.service");
  if (unit.stops_sbd)
    findings.push_back({Finding::Grade::kWrong, "daemon",
                        "sbd.service stops whenever this node's daemon does, because corosync.service is a "
                        "name of systole.service. "
                        "The node could then be taken for fenced while its services run",
                        "run systole-unit-alias add again, which gives that name up", kOther, "sbd.service"});
  if (!unit.replaced_files.empty() && !has_finding(known, kOutdatedDaemon, ""))
    note(kOutdatedDaemon, "files",
         printable(fmt::format("this node's daemon still runs the code of replaced files: {}",
                               fmt::join(unit.replaced_files, ", "))),
         "restart it, which moves this node's resources: crm cluster restart; or all nodes in turn: crm "
         "cluster roll");
  return findings;
}

}  // namespace systole::cli
