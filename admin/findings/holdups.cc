#include "admin/findings/holdups.h"

#include "pengine/analysis/holdups.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

const char* holdup_name(pengine::Holdup::Kind kind) {
  using enum pengine::Holdup::Kind;
  return kind == kUnsafeAction       ? "unsafe-action"
         : kind == kCycle            ? "cycle"
         : kind == kNoProgress       ? "no-progress"
         : kind == kFencingAbandoned ? "fencing-abandoned"
                                     : "";
}

}  // namespace

std::vector<Finding> holdup_findings(const cib::Document& document) {
  const pengine::HoldupReport report = pengine::read_holdups(document);
  std::vector<Finding> findings;
  findings.reserve(report.holdups.size());
  for (const pengine::Holdup& holdup : report.holdups)
    findings.push_back({Finding::Grade::kWrong, "plans", printable(pengine::holdup_cause(holdup)),
                        printable(pengine::holdup_remedy(holdup, report)), Finding::Kind::kWorkUndone,
                        holdup_name(holdup.kind)});
  return findings;
}

}  // namespace systole::cli
