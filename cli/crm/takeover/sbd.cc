#include "cli/crm/takeover/sbd.h"

#include "admin/findings/host/sbd_disk.h"
#include "admin/session/environment_files.h"
#include "admin/session/systemd.h"
#include "cib/fencing/watchdog_timeout.h"
#include "lrmd/watchdog_settings.h"
#include "membership/config/ambiguous_quorum.h"
#include "report/status/cluster_view.h"

namespace systole::crm::takeover {
namespace {

using cli::kSbdSettings, cli::sbd_setting;

void check_sbd_disk(const SbdHost& host, membership::Provider provider, Moment moment,
                    const std::string& device, Conversion& conversion) {
  const std::string harm = fmt::format(
      "without sbd the fencing device {} reports success although the node keeps running", device);
  const bool runs_with_systole = host.running && !host.apart;
  if (provider != membership::Provider::kCorosync && !(moment == Moment::kAfterSwitch && runs_with_systole))
    conversion.doublings.push_back(fmt::format("sbd stops with Corosync, and {}. {}", harm, kKeepCorosync));
  else if (!runs_with_systole)
    conversion.doublings.push_back(fmt::format(
        "sbd {}, and {}. On all nodes, run: systemctl add-requires systole.service sbd.service",
        host.running ? "is not required by systole.service" : "is not running on this node", harm));
  conversion.notes.emplace_back("Only this node's sbd was checked. Run this with --dry-run on every node");
}

void check_sbd_settings(const SbdHost& host, Conversion& conversion) {
  for (const char* name : {"SBD_PACEMAKER", "SBD_SYNC_RESOURCE_STARTUP"}) {
    if (!cli::is_true(sbd_setting(host.settings, name, "yes"))) continue;
    conversion.errors.push_back(
        fmt::format("sbd cannot watch Systole. Set {}=no in {} on all nodes", name, kSbdSettings));
  }
}

// Empty if Systole will arm it.
std::string why_watchdog_stays_off(const SbdHost& host, const membership::ClusterConfig& config,
                                   const cib::Document& document) {
  const lrmd::WatchdogSettings settings = lrmd::watchdog_settings(cli::parse_environment(host.settings));
  if (settings.device.empty()) return settings.missing;
  const Milliseconds wait =
      cib::fencing::signed_watchdog_timeout(cib::ClusterProperties(document.root(), {}));
  if (wait < Seconds(0) && !settings.timeout) return "it is negative, and SBD_WATCHDOG_TIMEOUT is not set";
  if (wait > Seconds(0) && wait <= settings.timeout.value_or(lrmd::WatchdogSettings::kDefaultTimeout))
    return "it is not longer than SBD_WATCHDOG_TIMEOUT";
  if (cli::property(document, "no-quorum-policy") == "ignore") return "no-quorum-policy is ignore";
  const char* ambiguous = membership::why_quorum_is_ambiguous(config);
  return ambiguous == nullptr ? "" : ambiguous;
}

void check_sbd_watchdog(const SbdHost& host, const membership::ClusterConfig& config, Moment moment,
                        Conversion& conversion) {
  const cib::Document& document = conversion.document;
  if (const std::string why = why_watchdog_stays_off(host, config, document); !why.empty()) {
    const bool has_device = !document.section("resources")
                                 .select_nodes(".//*[@class='stonith' and @type!='fence_watchdog']")
                                 .empty();
    (has_device ? conversion.warnings : conversion.errors)
        .push_back(fmt::format("stonith-watchdog-timeout will have no effect{}: {}",
                               has_device ? "" : ", so no node can be fenced", why));
  } else if (host.running) {
    (moment == Moment::kBeforeSwitch ? conversion.warnings : conversion.errors)
        .emplace_back(
            "sbd holds the watchdog, which Systole needs for fencing. Once Pacemaker has stopped on all "
            "nodes, run on each: systemctl disable sbd; systemctl kill --kill-who=main sbd");
  }
}

}  // namespace

SbdHost read_sbd_host() {
  return {cli::read_sbd_settings(), cli::sbd_runs(), cli::runs_apart_from_systole("sbd.service")};
}

void check_sbd(const SbdHost& host, const membership::ClusterConfig& config, Moment moment,
               Conversion& conversion) {
  const std::string device = cli::sbd_fencing_device(conversion.document);
  if (!device.empty()) check_sbd_disk(host, config.provider, moment, device, conversion);
  const bool watchdog = cib::fencing::asks_for_watchdog(conversion.document) &&
                        cli::is_true(cli::property(conversion.document, "stonith-enabled", "true"));
  if (watchdog) check_sbd_watchdog(host, config, moment, conversion);
  const bool sbd_goes_on = host.running && (!watchdog || !sbd_setting(host.settings, "SBD_DEVICE").empty());
  if (device.empty() && !sbd_goes_on) return;
  check_sbd_settings(host, conversion);
  for (const cli::Finding& each : cli::lone_sbd_disk_findings(host.settings))
    conversion.warnings.push_back(fmt::format("{}. Remedy: {}", each.text, each.remedy));
}

}  // namespace systole::crm::takeover
