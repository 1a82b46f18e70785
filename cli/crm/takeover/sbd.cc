#include "cli/crm/takeover/sbd.h"

#include "admin/session/host.h"
#include "admin/session/systemd.h"
#include "base/directories.h"
#include "base/text.h"
#include "report/status/cluster_view.h"

namespace systole::crm::takeover {
namespace {

constexpr const char* kSbdSettings = SYSTOLE_ENVIRONMENT_DIRECTORY "/sbd";

std::string sbd_setting(const SbdHost& host, const std::string& name, std::string value) {
  for (const std::string& line : split(host.settings, "\n"))
    if (const std::string_view text = trimmed(line); text.starts_with(name + "="))
      value = text.substr(name.size() + 1);
  std::erase_if(value, [](char c) { return c == '"' || c == '\''; });
  return value;
}

void check_sbd_disk(const SbdHost& host, membership::Provider provider, const std::string& device,
                    Conversion& conversion) {
  const std::string harm = fmt::format("{} would report a node without sbd as fenced while it runs", device);
  if (provider != membership::Provider::kCorosync)
    conversion.errors.push_back(fmt::format("sbd stops with Corosync, and {}. {}", harm, kKeepCorosync));
  else if (!host.running || host.apart)
    conversion.errors.push_back(fmt::format(
        "sbd {}, and {}. On all nodes, run: systemctl add-requires systole.service sbd.service",
        host.running ? "is not required by systole.service" : "is not running on this node", harm));
  conversion.notes.emplace_back("Only this node's sbd was checked. Run this with --dry-run on every node");
  for (const char* name : {"SBD_PACEMAKER", "SBD_SYNC_RESOURCE_STARTUP"}) {
    if (!cli::is_true(sbd_setting(host, name, "yes"))) continue;
    conversion.errors.push_back(
        fmt::format("sbd cannot watch Systole. Set {}=no in {} on all nodes", name, kSbdSettings));
  }
}

void check_sbd_watchdog(const SbdHost& host, Moment moment, Conversion& conversion) {
  if (!sbd_setting(host, "SBD_DEVICE", "").empty()) {
    conversion.warnings.emplace_back(
        "stonith-watchdog-timeout will have no effect, because sbd has a disk and keeps the watchdog. Only "
        "the fencing devices can fence a node");
  } else if (sbd_setting(host, "SBD_WATCHDOG_DEV", "").empty()) {
    conversion.warnings.push_back(fmt::format(
        "{} names no SBD_WATCHDOG_DEV, and Systole has no default. Name the watchdog on all nodes",
        kSbdSettings));
  } else if (host.running) {
    (moment == Moment::kBeforeSwitch ? conversion.warnings : conversion.errors)
        .emplace_back(
            "sbd holds the watchdog, which Systole needs for fencing. Once Pacemaker has stopped on all "
            "nodes, run on each: systemctl disable sbd; systemctl kill --kill-who=main sbd");
  }
}

}  // namespace

SbdHost read_sbd_host() {
  return {cli::read_file(kSbdSettings).value_or(""),
          cli::systemd_runs() && cli::run_systemd_tool("systemctl", {"is-active", "sbd"}).has_value(),
          cli::runs_apart_from_systole("sbd.service")};
}

void check_sbd(const SbdHost& host, membership::Provider provider, Moment moment, Conversion& conversion) {
  const pugi::xml_node device =
      conversion.document.section("resources")
          .select_node(".//*[@class='stonith' and (@type='fence_sbd' or @type='external/sbd')]")
          .node();
  if (device) check_sbd_disk(host, provider, device.attribute("id").value(), conversion);
  if (uses_watchdog(conversion.document)) check_sbd_watchdog(host, moment, conversion);
}

}  // namespace systole::crm::takeover
