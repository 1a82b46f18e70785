#include "admin/findings/host/sbd_disk.h"

#include "admin/session/host.h"
#include "admin/session/systemd.h"
#include "base/text.h"
#include "lrmd/sbd_settings.h"
#include "report/format/output.h"

namespace systole::cli {

std::string read_sbd_settings() {
  return read_file(kSbdSettings).value_or("") + "\n" + read_file(SYSTOLE_ENVIRONMENT_FILE).value_or("");
}

std::string sbd_setting(const std::string& settings, const std::string& name, std::string value) {
  const auto variables = parse_environment(settings);
  if (const auto found = variables.find(name); found != variables.end()) value = found->second;
  return value;
}

bool sbd_runs() { return systemd_runs() && run_systemd_tool("systemctl", {"is-active", "sbd"}).has_value(); }

std::string sbd_fencing_device(const cib::Document& document) {
  return document.section("resources")
      .select_node(".//*[@class='stonith' and (@type='fence_sbd' or @type='external/sbd')]")
      .node()
      .attribute("id")
      .value();
}

Findings lone_sbd_disk_findings(const std::string& settings) {
  const std::vector<std::string> disks = split(sbd_setting(settings, "SBD_DEVICE"), "; \t");
  if (disks.size() != 1 || !sbd_setting(settings, lrmd::kOwnSbdDisks).empty()) return {};
  return {{Finding::Grade::kNote, "fencing",
           fmt::format("sbd's only disk, {}, is a single point of failure: sbd cannot watch Systole, so it "
                       "resets every node that loses the disk, even while the cluster is healthy",
                       printable(disks.front())),
           fmt::format("let Systole read the disk (see the guide \"Watchdog and shared-disk fencing\"), or "
                       "name three disks on separate storage in SBD_DEVICE in {}",
                       kSbdSettings)}};
}

Findings sbd_findings(const cib::Document& document) {
  Findings findings = lone_sbd_disk_findings(read_sbd_settings());
  if (!findings.empty() && sbd_fencing_device(document).empty() && !sbd_runs()) findings.clear();
  return findings;
}

}  // namespace systole::cli
