#include "cli/crm/planned/roll_progress.h"

#include <fmt/format.h>

#include <utility>

#include "admin/findings/finding_json.h"
#include "admin/session/host.h"
#include "base/local_time.h"
#include "cli/crm/planned/roll_job.h"
#include "cli/crm/planned/roll_outcome.h"
#include "report/format/output.h"
#include "report/status/roll_words.h"

namespace systole::crm {
namespace {

using cib::roll::Record;

std::string no_roll_text(const std::optional<cib::roll::Outcome>& outcome) {
  return "No roll is under way." + (outcome ? " " + cli::outcome_text(*outcome) : "");
}

// On the node that is away, no daemon can be asked.
cli::RollProgress progress_while_away(const Record& record, WallTime now) {
  constexpr std::uint64_t kGrace = 30;
  if (record.overdue(static_cast<std::uint64_t>(epoch_seconds(now)) - kGrace))
    return {"the cluster has not come back on this node", true,
            fmt::format("see {}, and: journalctl -u systole-roll -u systole", cib::roll::kCommandLog)};
  return {cli::phase_text(record) +
          "; the roll has stopped the cluster on this node, and will start it again"};
}

bool show(Shell& shell, bool json, const cli::RollProgress& progress, const std::optional<Record>& record) {
  cli::OrderedJson object{{"under_way", true},
                          {"text", progress.text},
                          {"needs_person", progress.needs_person},
                          {"remedy", progress.remedy}};
  if (record)
    object.update({{"nodes", record->nodes},
                   {"node", record->node()},
                   {"phase", cib::roll::name_of(record->phase)},
                   {"halted", record->halted}});
  shell.out(json ? cli::json_line(object)
                 : progress.text + (progress.needs_person ? "\nRemedy: " + progress.remedy : "") + "\n");
  return !progress.needs_person;
}

cli::OrderedJson outcome_json(const std::optional<cib::roll::Outcome>& outcome) {
  if (!outcome || !outcome->last) return {};
  const Record& last = *outcome->last;
  const Words finished(last.nodes.begin(),
                       outcome->complete ? last.nodes.end() : last.nodes.begin() + last.turn);
  return {{"result", outcome->complete ? "complete" : "abandoned"},
          {"ended", outcome->ended},
          {"nodes", last.nodes},
          {"finished", finished},
          {"halted", last.halted}};
}

}  // namespace

bool show_roll(Shell& shell, bool json) {
  const cli::Context& context = shell.context();
  const auto document = shell.fresh_document();
  if (!document) {
    const auto record = roll::job_while_away(context.paths).value_or(roll::Job()).last;
    return record ? show(shell, json, progress_while_away(*record, context.now()), record)
                  : shell.error(document.error());
  }
  if (const auto progress = cli::roll_progress(*document, context.now()))
    return show(shell, json, *progress, cib::roll::read(*document));
  const auto outcome = roll::last_outcome(context.paths, *document);
  shell.out(json ? cli::json_line({{"under_way", false}, {"last", outcome_json(outcome)}})
                 : no_roll_text(outcome) + "\n");
  return true;
}

bool follow_roll(Shell& shell, std::optional<Record> known) {
  cli::Context& context = shell.context();
  for (std::string told;; cli::sleep_for(Milliseconds(250))) {
    Workspace workspace(context);
    const auto info = workspace.cluster_info();
    const auto document = workspace.fresh_document();
    std::optional<cli::RollProgress> progress;
    if (const auto job = roll::job_while_away(context.paths);
        job && job->last && (!document || !info || !info->synced)) {
      known = job->last;
      progress = progress_while_away(*job->last, context.now());
    } else if (!document && !known) {
      return shell.error(document.error());
    } else if (known && (!document || !info || !info->synced)) {
      progress = progress_while_away(*known, context.now());
      if (!progress->needs_person) continue;
    } else {
      const auto record = cib::roll::read(*document);
      progress = cli::roll_progress(*document, context.now());
      if (known && (!progress || (record && record->id != known->id))) {
        if (!roll::is_complete(*document, *known)) return shell.error("the roll was abandoned");
        shell.info("the roll is complete");
        return true;
      }
      if (!progress) return shell.error(no_roll_text(roll::last_outcome(context.paths, *document)));
      known = record;
    }
    if (progress->needs_person)
      return shell.error(fmt::format("the roll needs you: {}\nRemedy: {}", progress->text, progress->remedy));
    if (std::exchange(told, progress->text) != progress->text) shell.info(progress->text);
    context.console->flush();
  }
}

}  // namespace systole::crm
