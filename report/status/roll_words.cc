#include "report/status/roll_words.h"

#include <fmt/ranges.h>

#include "base/local_time.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

const char* activity_of(const cib::roll::Record& record) {
  using enum cib::roll::Phase;
  switch (record.phase) {
    case kChecking:
      return "is next";
    case kEmptying:
      return "is being emptied";
    case kAway:
      if (!record.halted.empty()) return record.holds_standby ? "is back, and stays in standby" : "is back";
      if (record.reboots) return record.runs_command ? "runs the command and reboots" : "reboots";
      return record.runs_command ? "runs the command" : "restarts the cluster";
    case kFailed:
      return "stays in standby";
    case kSyncing:
      break;
  }
  return "is back";
}

}  // namespace

std::string phase_text(const cib::roll::Record& record) {
  return fmt::format("{} ({} of {}) {}", printable(record.node()), record.turn + 1, record.nodes.size(),
                     activity_of(record));
}

std::string outcome_text(const cib::roll::Outcome& outcome) {
  const cib::roll::Record record = outcome.last.value_or(cib::roll::Record{.nodes = {""}});
  const std::string when = ctime_text(static_cast<std::int64_t>(outcome.ended));
  if (outcome.complete)
    return printable(fmt::format("The last one is complete. It took {}, and ended on {}.",
                                 fmt::join(record.nodes, ", "), when));
  std::string text = fmt::format("The last one was abandoned on {}, in the turn of {}.", when, record.node());
  if (!record.halted.empty()) text += fmt::format(" It had halted, because {}.", record.halted);
  const auto turn = record.nodes.begin() + record.turn;
  if (record.turn > 0)
    text += fmt::format(" It had finished {}.", fmt::join(record.nodes.begin(), turn, ", "));
  if (turn + 1 != record.nodes.end())
    text += fmt::format(" It did not reach {}.", fmt::join(turn + 1, record.nodes.end(), ", "));
  return printable(text);
}

std::optional<RollProgress> roll_progress(const cib::Document& document, WallTime now) {
  if (!cib::roll::property(document)) return std::nullopt;
  const auto record = cib::roll::read(document);
  if (!record)
    return RollProgress{"its record is damaged, or was written by a later release", true,
                        "run crm cluster roll --status on a node with the newest release, or else crm "
                        "cluster roll --abandon"};
  if (!record->halted.empty())
    return RollProgress{
        fmt::format("halted, because {}; {}", printable(record->halted), phase_text(*record)), true,
        fmt::format(
            "correct the cause, then: crm cluster roll --resume{}. To give up: crm cluster roll --abandon",
            record->runs_command ? ", with --run COMMAND to correct or take back the update" : "")};
  std::string text = phase_text(*record);
  if (const auto report = cib::roll::read_report(document, record->node());
      report && report->id == record->id && report->phase == record->phase && !report->waits_for.empty())
    text += "; waiting, because " + printable(report->waits_for);
  // The node itself halts the roll when the time is up, if it can.
  constexpr std::uint64_t kGrace = 30;
  if (!record->overdue(static_cast<std::uint64_t>(epoch_seconds(now)) - kGrace)) return RollProgress{text};
  return RollProgress{
      "overdue: " + text, true,
      fmt::format("on {}, see: journalctl -u systole-roll. To give up: crm cluster roll --abandon",
                  printable(record->node()))};
}

}  // namespace systole::cli
