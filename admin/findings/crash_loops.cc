#include "admin/findings/crash_loops.h"

#include "report/format/output.h"

namespace systole::cli {

std::vector<Finding> crash_loop_findings(const cib::Document& document, WallTime now) {
  std::vector<Finding> findings;
  for (const pugi::xml_node state : document.section("status").children()) {
    if (state.attribute("crash-loop-until").as_llong() <= epoch_seconds(now)) continue;
    const std::string node = state.attribute("uname").value();
    findings.push_back(
        {.grade = Finding::Grade::kWrong,
         .area = "nodes",
         .text = fmt::format("the daemon of {} is in a crash loop, and the node has not been fenced for it",
                             printable(node)),
         .remedy = "find the cause in its log (journalctl -u systole); this ends when the crashes are 10 "
                   "minutes old, or with crm cluster restart on that node",
         .kind = Finding::Kind::kCrashLoop,
         .object = node});
  }
  return findings;
}

}  // namespace systole::cli
