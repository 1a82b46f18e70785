#include "admin/findings/releases.h"

#include <fmt/ranges.h>
#include <cstring>

#include "base/previous_release.h"
#include "report/format/output.h"

namespace systole::cli {

// An upgrade passes through these states and checks the health at each step, so they are only notes.
Findings release_findings(const Releases& releases) {
  Findings findings;
  const auto add = [&findings](Finding::Grade grade, std::string text, std::string remedy) {
    findings.push_back({grade, "release", std::move(text), std::move(remedy)});
  };
  if (releases.mixed())
    add(Finding::Grade::kNote, "the members run different releases: " + releases.members_text(),
        "finish the upgrade or the downgrade, one node after the other");
  for (const auto& [release, nodes] : releases.remotes)
    add(Finding::Grade::kNote,
        printable(fmt::format("systole-remote on {} has release {}, unlike the members",
                              fmt::join(nodes, ", "), release)),
        "install the members' release there, and restart systole-remote");
  if (!releases.outdated_daemon.empty() &&
      strverscmp(releases.outdated_daemon.c_str(), kPreviousRelease) < 0) {
    add(Finding::Grade::kWrong, releases.outdated_text() + ", and the two cannot be in one cluster",
        kHowToUpgrade);
    findings.back().kind = Finding::Kind::kOutdatedDaemon;
  } else if (!releases.outdated_daemon.empty()) {
    add(Finding::Grade::kNote, releases.outdated_text(),
        "restart it, which moves this node's resources: crm cluster restart");
    findings.back().kind = Finding::Kind::kOutdatedDaemon;
  }
  if (findings.empty() && !releases.members.empty())
    add(Finding::Grade::kGood, "Systole " + releases.members_text(), "");
  return findings;
}

}  // namespace systole::cli
