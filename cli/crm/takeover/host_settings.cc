#include "cli/crm/takeover/host_settings.h"

#include <algorithm>

#include "admin/session/environment_files.h"
#include "admin/session/host.h"
#include "admin/session/systemd.h"
#include "base/text.h"
#include "lrmd/host_settings.h"

namespace systole::crm::takeover {
namespace {

void check_variables(const PacemakerHost& host, Conversion& conversion) {
  using Fate = lrmd::VariableFate::Kind;
  for (const lrmd::VariableFate& fate : lrmd::variable_fates(host.variables, lrmd::HostRole::kMember)) {
    const bool lost = fate.kind == Fate::kLost;
    const char* verdict = lost ? "Lost" : fate.kind == Fate::kNeedless ? "Not needed" : "Carried over";
    (lost ? conversion.warnings : conversion.notes)
        .push_back(fmt::format("{}: {}: {}", verdict, fate.setting, fate.reason));
  }
  if (!host.hiding_drop_in.empty()) {
    for (const auto& [name, value] : host.of_pacemaker)
      conversion.warnings.push_back(fmt::format("Lost: {} in {}: delete {} to have that file read", name,
                                                cli::kPacemakerSettings, host.hiding_drop_in));
  } else if (host.of_pacemaker.size() > host.of_pacemaker.count("VALGRIND_OPTS")) {  // The packages set that.
    conversion.notes.push_back(
        fmt::format("Systole reads {}. Before you purge Pacemaker's packages, copy its settings "
                    "to " SYSTOLE_ENVIRONMENT_FILE,
                    cli::kPacemakerSettings));
  }
}

// `packages` make `unit` a name of ours.
void check_units(const std::string& unit, const char* packages, const Result<std::string>& report,
                 Conversion& conversion) {
  if (!report)
    return conversion.warnings.push_back(
        fmt::format("The drop-ins of {} were not checked: {}", unit, report.error().message));
  const std::vector<std::string> lines = split(*report, "\n");
  const auto blocks = [](const std::string& line) { return line.starts_with("blocks "); };
  const bool blocked = std::ranges::any_of(lines, blocks);
  for (const std::string& line : lines) {
    const std::string text = line.substr(line.find(' ') + 1);
    if (blocks(line))
      conversion.warnings.push_back(fmt::format("{} cannot become a name of Systole's unit: {}", unit, text));
    else if (blocked)
      conversion.warnings.push_back(
          fmt::format("Lost until {} can become a name of Systole's unit: {}", unit, text));
    else
      conversion.notes.push_back(fmt::format("Carried over once {} is installed: {}", packages, text));
  }
}

}  // namespace

Result<std::string> ask_package_step(const Paths& paths, const std::string& step,
                                     const std::string& subject) {
  std::vector<std::string> words{paths.tools + "/" + step, "check"};
  if (!subject.empty()) words.push_back(subject);
  const auto ran = cli::run_isolated(words, {"PATH=/usr/sbin:/usr/bin:/sbin:/bin"}, {}, Seconds(120));
  if (!ran) return fail(ran.error());
  if (ran->code != 0) return fail(Errc::kIo, "{} returned {}: {}", step, ran->code, ran->errors);
  return ran->output;
}

PacemakerHost read_pacemaker_host(const Paths& paths) {
  PacemakerHost host{cli::read_daemon_environment(),
                     cli::parse_environment(cli::read_file(cli::kPacemakerSettings).value_or("")),
                     cli::drop_in_without_pacemaker()};
  if (!cli::systemd_runs()) return host;
  host.unit_report = ask_package_step(paths, "systole-unit-alias", "pacemaker");
  host.corosync_report = ask_package_step(paths, "systole-unit-alias", "corosync");
  // The files override a drop-in's Environment=. The report names that line, so only the stack's variables
  // are added.
  const auto given =
      cli::run_systemd_tool("systemctl", {"show", "--value", "--property=Environment", "pacemaker.service"});
  for (const std::string& word : split(given.value_or("")))
    if (word.starts_with("PCMK_") || word.starts_with("SBD_"))
      host.variables.merge(cli::parse_environment(word));
  return host;
}

void check_host_settings(const PacemakerHost& host, Conversion& conversion) {
  const std::size_t before = conversion.notes.size() + conversion.warnings.size();
  check_variables(host, conversion);
  check_units("pacemaker.service", "systole-compat or systole-pacemaker", host.unit_report, conversion);
  check_units("corosync.service", "systole-compat", host.corosync_report, conversion);
  if (conversion.notes.size() + conversion.warnings.size() > before)
    conversion.notes.emplace_back(
        "Only this host's settings were read. Run this with --dry-run on every node");
}

}  // namespace systole::crm::takeover
