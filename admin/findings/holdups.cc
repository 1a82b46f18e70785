#include "admin/findings/holdups.h"

#include "pengine/analysis/holdups.h"
#include "report/format/output.h"
#include "report/status/restart_words.h"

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
  for (const RestartProgress& each : restart_progress(document)) {
    findings.push_back({each.has_halted() ? Finding::Grade::kWrong : Finding::Grade::kNote, "restart",
                        each.text, each.has_halted() ? each.remedy : "crm status shows its progress",
                        Finding::Kind::kRestart, each.resource});
    if (each.has_halted())
      findings.back().fixes = {{Fix::Kind::kExplain, each.resource}, {Fix::Kind::kCleanup, each.resource}};
  }
  return findings;
}

}  // namespace systole::cli
