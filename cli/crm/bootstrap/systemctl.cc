#include "cli/crm/bootstrap/systemctl.h"

#include "admin/session/host.h"
#include "cli/tool/output.h"

namespace systole::crm::bootstrap {
namespace {

constexpr Duration kSystemctlLimit = Seconds(120);

Result<std::string> run_systemd_tool(const std::string& tool, std::vector<std::string> arguments) {
  const std::string shown = fmt::format("{} {}", tool, fmt::join(arguments, " "));
  arguments.insert(arguments.begin(),
                   (cli::is_executable("/usr/bin/" + tool) ? "/usr/bin/" : "/bin/") + tool);
  auto ran = cli::run_isolated(arguments, {"PATH=/usr/sbin:/usr/bin:/sbin:/bin"}, {}, kSystemctlLimit);
  if (!ran) return fail(ran.error());
  std::string& text = ran->code == 0 ? ran->output : ran->errors;
  while (text.ends_with('\n')) text.pop_back();
  if (ran->code != 0)
    return fail(Errc::kIo, "`{}` failed: {}", cli::printable(shown), cli::printable_lines(text));
  return cli::printable_lines(text);
}

Result<void> run_systemctl(std::vector<std::string> arguments) {
  return run_systemd_tool("systemctl", std::move(arguments)).map([](const std::string&) {});
}

}  // namespace

bool systemd_runs() { return cli::file_exists("/run/systemd/system"); }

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
  if (!systemd_runs()) return UnitState{};
  return run_systemd_tool(
             "systemctl",
             {"show", "--all",
              "--property=LoadState,ActiveState,SubState,UnitFileState,Job,WantedBy,RequiredBy", "--", name})
      .map(parse_unit_state);
}

Result<void> control_service(ServiceAction action) {
  switch (action) {
    case ServiceAction::kStart:
      // Clears the start limit. It fails for a unit that is not loaded, which has none.
      (void)run_systemctl({"reset-failed", kUnit});
      return run_systemctl({"start", "--no-block", kUnit});
    case ServiceAction::kStop:
      return run_systemctl({"stop", "--no-block", kUnit});
    case ServiceAction::kEnable:
      return run_systemctl({"enable", kUnit});
    case ServiceAction::kDisable:
      return run_systemctl({"disable", kUnit});
  }
  return fail(Errc::kInvalidArgument, "Unknown service action");
}

Result<std::string> service_log_tail() {
  return run_systemd_tool("journalctl", {"--unit", kUnit, "--lines=8", "--output=cat", "--no-pager"});
}

}  // namespace systole::crm::bootstrap
