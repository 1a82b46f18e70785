#include "admin/findings/holdups.h"

#include "pengine/analysis/holdups.h"
#include "report/format/output.h"

namespace systole::cli {

std::vector<Finding> holdup_findings(const cib::Document& document) {
  const pengine::HoldupReport report = pengine::read_holdups(document);
  std::vector<Finding> findings;
  findings.reserve(report.holdups.size());
  for (const pengine::Holdup& holdup : report.holdups)
    findings.push_back({Finding::Grade::kWrong, "plans", printable(pengine::holdup_cause(holdup)),
                        printable(pengine::holdup_remedy(holdup, report))});
  return findings;
}

}  // namespace systole::cli
