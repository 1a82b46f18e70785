#include "cli/crm/commands/report_versions.h"

#include "admin/session/host.h"
#include "base/text.h"
#include "base/version.h"
#include "cli/crm/support/scratch.h"
#include "report/status/releases.h"

namespace systole::crm {
namespace {

std::string daemon_lines(Shell& shell) {
  const auto info = shell.session().and_then([](cli::Session* session) { return session->info(); });
  if (!info) return fmt::format("Daemon: not known ({})\n", info.error().message);
  std::string text = fmt::format("Daemon: Systole {}\n", info->release);
  const auto document = shell.fresh_document();
  if (!document) return text;
  const cli::Releases releases = cli::releases_of(*document, &*info);
  text += fmt::format("Members: {}\n", releases.members_text());
  if (!releases.outdated_daemon.empty()) text += fmt::format("Note: {}\n", releases.outdated_text());
  return text;
}

std::string system_name() {
  constexpr std::string_view kKey = "PRETTY_NAME=";
  for (std::string line : split(cli::read_file("/etc/os-release").value_or(""), "\n")) {
    if (!line.starts_with(kKey)) continue;
    std::erase(line, '"');
    return line.substr(kKey.size());
  }
  return "not known";
}

// Both package managers list everything, because they fail if one of several names is not installed.
std::string package_lines(const cli::Context& context) {
  constexpr std::string_view kInstalled = "installed ";
  std::string all = output_of(context, {"dpkg-query", "--show",
                                        "--showformat=${db:Status-Status} ${Package} ${Version}\\n"})
                        .value_or("");
  if (all.empty())
    all = output_of(context, {"rpm", "--query", "--all", "--queryformat=installed %{NAME} %{EVR}\\n"})
              .value_or("");
  if (all.empty()) return "  not known: neither dpkg-query nor rpm has answered\n";
  std::string text;
  for (const std::string& line : split(all, "\n")) {
    if (!line.starts_with(kInstalled)) continue;
    const std::string package = line.substr(kInstalled.size());
    for (const char* name : {"systole", "resource-agents", "fence-agents", "cluster-glue", "pacemaker",
                             "corosync", "libknet", "drbd", "dlm", "sbd", "booth", "pcs "})
      if (package.starts_with(name)) text += fmt::format("  {}\n", package);
  }
  return text;
}

}  // namespace

std::string versions_text(Shell& shell) {
  return fmt::format("Installed: Systole {}\n{}System: {}\nKernel: {}Packages:\n{}", SYSTOLE_VERSION,
                     daemon_lines(shell), system_name(),
                     output_of(shell.context(), {"uname", "-srvm"}).value_or("not known\n"),
                     package_lines(shell.context()));
}

}  // namespace systole::crm
