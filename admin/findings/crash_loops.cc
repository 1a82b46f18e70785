#include "admin/findings/crash_loops.h"

#include "report/format/output.h"

namespace systole::cli {
namespace {

constexpr Seconds kCalmDaemon{50};  // After running so long, its crash loop is over.
constexpr const char* kCrashLoopRemedy =
    "find the cause in its log (journalctl -u systole); the crashes count until they are 10 minutes old, or "
    "until "
    "crm cluster restart on that node";

}  // namespace

std::vector<Finding> crash_loop_findings(const cib::Document& document, WallTime now) {
  std::vector<Finding> findings;
  for (const pugi::xml_node state : document.section("status").children()) {
    if (state.attribute("crash-loop-until").as_llong() <= epoch_seconds(now)) continue;
    const std::string node = state.attribute("uname").value();
    // An incarnation is the time of the daemon's start, or later if the clock was set back.
    const WallTime started{Milliseconds(state.attribute("incarnation").as_llong())};
    if (now - started >= kCalmDaemon) {
      findings.push_back(
          {.grade = Finding::Grade::kNote,
           .area = "nodes",
           .text =
               fmt::format("the daemon of {} was in a crash loop, and another crash will get the node fenced",
                           printable(node)),
           .remedy = kCrashLoopRemedy,
           .kind = Finding::Kind::kCrashLoop,
           .object = node});
      continue;
    }
    findings.push_back(
        {.grade = Finding::Grade::kWrong,
         .area = "nodes",
         .text = fmt::format("the daemon of {} is in a crash loop, and the node has not been fenced for it",
                             printable(node)),
         .remedy = kCrashLoopRemedy,
         .kind = Finding::Kind::kCrashLoop,
         .object = node});
  }
  return findings;
}

}  // namespace systole::cli
