#include "admin/findings/planned_work.h"

#include "admin/findings/causes/causes.h"
#include "base/local_time.h"
#include "cib/reading/drill.h"
#include "report/format/output.h"
#include "report/status/roll_words.h"

namespace systole::cli {
namespace {

std::string drill_text(const cib::drill::Hold& drill) {
  if (!drill.report) return "a drill is under way that was begun on " + drill.node;
  const std::string& victim = drill.report->node;
  switch (drill.report->failure) {
    case cib::drill::Failure::kKill:
      return fmt::format("a drill is under way that kills {} on {}", drill.report->resource, victim);
    case cib::drill::Failure::kFence:
      return "a drill is under way that fences " + victim;
    case cib::drill::Failure::kCut:
      break;
  }
  return fmt::format("a drill is under way that cuts {} off", victim);
}

}  // namespace

Findings planned_work_findings(const cib::Document& document, WallTime now) {
  Findings findings;
  if (const auto roll = roll_progress(document, now))
    findings.push_back({roll->needs_person ? Finding::Grade::kWrong : Finding::Grade::kNote, "roll",
                        (roll->needs_person ? "the roll needs you: " : "a roll is under way: ") + roll->text,
                        roll->needs_person ? roll->remedy : kFollowRoll, Finding::Kind::kRoll});
  if (const auto record = cib::roll::read(document); record && !record->halted.empty())
    findings.back().fixes = {{Fix::Kind::kResumeRoll}, {Fix::Kind::kAbandonRoll}};
  if (const auto drill = cib::drill::read(document); drill && drill->until > epoch_seconds(now))
    findings.push_back({Finding::Grade::kNote, "drill", printable(drill_text(*drill)),
                        "wait until it has ended", Finding::Kind::kDrill, drill->node});
  return findings;
}

std::optional<cib::roll::Record> proceeding_roll(const cib::Document& document, WallTime now) {
  const auto progress = roll_progress(document, now);
  return progress && !progress->needs_person ? cib::roll::read(document) : std::nullopt;
}

void excuse_by_roll(Finding& finding) {
  if (finding.grade != Finding::Grade::kWrong) return;
  finding.grade = Finding::Grade::kNote;
  finding.remedy = fmt::format("wait for the roll; {}", kFollowRoll);
  finding.follows = kRollIdentity;
}

}  // namespace systole::cli
