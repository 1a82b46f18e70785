#include "cli/crm/bootstrap/systemctl.h"

#include "admin/session/host.h"
#include "admin/session/systemd.h"

namespace systole::crm::bootstrap {
namespace {

using cli::run_systemd_tool;

Result<void> run_systemctl(std::vector<std::string> arguments) {
  return run_systemd_tool("systemctl", std::move(arguments)).transform([](const std::string&) {});
}

}  // namespace

UnitState parse_unit_state(std::string_view properties) {
  const std::string lines = fmt::format("\n{}\n", properties);
  const auto has = [&](std::string_view line) {
    return lines.find(fmt::format("\n{}\n", line)) != std::string::npos;
  };
  const bool job_queued = !has("Job=") && !has("Job=0");
  UnitState unit;
  unit.installed = has("LoadState=loaded");
  // Init scripts and fstab entries have generated units, which start at boot if another unit pulls them in.
  const bool pulled_in = !has("WantedBy=") || !has("RequiredBy=");
  unit.enabled = has("UnitFileState=enabled") || (has("UnitFileState=generated") && pulled_in);
  unit.active = job_queued || !(has("ActiveState=inactive") || has("ActiveState=failed"));
  unit.failed = (has("ActiveState=failed") && !job_queued) || has("SubState=auto-restart");
  return unit;
}

Result<UnitState> query_unit(const std::string& name) {
  if (!cli::systemd_runs()) return UnitState{};
  return run_systemd_tool(
             "systemctl",
             {"show", "--all",
              "--property=Id,LoadState,ActiveState,SubState,UnitFileState,Job,WantedBy,RequiredBy", "--",
              name})
      .transform([&](const std::string& properties) {
        // Pacemaker's names may be links to our own units, for scripts that know only those names.
        const auto is_alias_of = [&](std::string_view own) {
          return name != own && ("\n" + properties).contains(fmt::format("\nId={}\n", own));
        };
        return is_alias_of(kUnit) || is_alias_of(kRemoteUnit) ? UnitState{} : parse_unit_state(properties);
      });
}

Result<void> control_service(const char* unit, ServiceAction action) {
  switch (action) {
    case ServiceAction::kStart:
      // Clears the start limit. It fails for a unit that is not loaded, which has none.
      (void)run_systemctl({"reset-failed", unit});
      return run_systemctl({"start", "--no-block", unit});
    case ServiceAction::kStop:
      return run_systemctl({"stop", "--no-block", unit});
    case ServiceAction::kEnable:
      return run_systemctl({"enable", unit});
    case ServiceAction::kDisable:
      return run_systemctl({"disable", unit});
  }
  return fail(Errc::kInvalidArgument, "Unknown service action");
}

Result<void> control_corosync(CorosyncAction action) {
  switch (action) {
    case CorosyncAction::kNothing:
      return {};
    case CorosyncAction::kStart:
      return run_systemctl({"start", kCorosyncUnit});
    case CorosyncAction::kStop:
      return run_systemctl({"stop", kCorosyncUnit});
    case CorosyncAction::kEnable:
      return run_systemctl({"enable", kCorosyncUnit});
    case CorosyncAction::kDisable:
      return run_systemctl({"disable", kCorosyncUnit});
    case CorosyncAction::kRequire:
      return run_systemctl({"add-requires", kUnit, kCorosyncUnit});
    case CorosyncAction::kRelease:
      return cli::remove_file(kCorosyncRequirement).and_then([] { return run_systemctl({"daemon-reload"}); });
  }
  return fail(Errc::kInvalidArgument, "Unknown service action");
}

Result<std::string> service_log_tail() {
  return run_systemd_tool("journalctl", {"--unit", kUnit, "--lines=8", "--output=cat", "--no-pager"});
}

}  // namespace systole::crm::bootstrap
