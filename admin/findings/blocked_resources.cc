#include "admin/findings/blocked_resources.h"

#include "pengine/analysis/stop_failures.h"
#include "report/format/output.h"

namespace systole::cli {

std::vector<Finding> blocked_resource_findings(const cib::Document& document, WallTime now) {
  std::vector<Finding> findings;
  for (const pengine::BlockedStop& blocked : pengine::blocked_stops(document, local_time(now)))
    findings.push_back(
        {Finding::Grade::kWrong, "fencing", printable(blocked.cause), printable(blocked.remedy)});
  return findings;
}

}  // namespace systole::cli
