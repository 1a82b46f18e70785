// What `crm cluster health` finds: a list of what was looked at, what is wrong, and what to do about it.
// Pure: what the daemon and the host say in, findings out.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "admin/findings/finding.h"
#include "admin/findings/finding_text.h"
#include "admin/session/context.h"
#include "admin/session/session.h"
#include "cib/document.h"
#include "cib/identity/notice.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::cli {

struct HealthInput {
  ClusterInfo info;  // With the ring.
  const cib::Document* document = nullptr;
  const pengine::ClusterStatus* status = nullptr;  // Of the document, if the caller has it already.
  std::vector<FenceEvent> fencing;
  std::optional<JournalVersion> last_change;
  std::vector<DroppedChange> dropped;
  std::vector<cib::Notice> notices = {};
  Findings outages;  // By outage_findings().
  WallTime now{};
  bool of_cluster = true;  // False: resources, fencing and the configuration are left out.
  bool of_host = true;     // False: this host's disk and files are left out.
                           // Of this host; nothing: it could not be told.
  std::optional<bool> clock_synchronised;
  struct Disk {
    std::string path;
    std::uint64_t free = 0, size = 0;  // Bytes.
    std::uint64_t file_system = 0;     // The same for directories on one file system.
  };
  std::optional<Disk> disk;          // That the state is on.
  std::vector<Disk> other_disks{};   // Of the other directories that the daemon writes in.
  std::optional<FilesOnDisk> files;  // Nothing: they could not be looked at.
};

// By area; each area has at least one finding.
std::vector<Finding> check_health(const HealthInput& input);
struct HealthChecks {
  bool host = true;     // This host's disk, files and programs.
  bool secrets = true;  // On every member, with `host`.
  bool shared = true;   // What the members' daemons have found on their hosts.
  bool cluster = true;
  // Single failures are tried up to this SurveyOptions::most_work. 0: none are.
  std::size_t most_work = kWorkOfCommand;

  // These take about 2 s and 0.1 s.
  static constexpr std::size_t kWorkOfCommand = 60'000, kWorkOfScrape = 3'500;
};
// The same of a running cluster, with what takes longer. `info` is with the ring.
Findings gather_health(const Context& context, Session& session, ClusterInfo info,
                       const cib::Document& document, HealthChecks checks);

}  // namespace systole::cli
