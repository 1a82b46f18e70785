// What `crm lvs` waits for: that a drained server is idle, and that the directors have read their file.
#include <thread>

#include "admin/state/directors.h"
#include "admin/state/drain_progress.h"
#include "cli/crm/lvs/lvs.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

constexpr Seconds kDrainPoll{1};
constexpr Seconds kProgressInterval{10};

Result<DrainProgress> drain_progress(Shell& shell, const Drain& drain, const balancer::Endpoint& server) {
  const auto survey = survey_directors(shell, drain.directors);
  if (!survey) return fail(survey.error());
  DrainProgress progress;
  bool drained = false;
  for (const DirectorResource& director : survey->directors) {
    if (!director.drains(server)) continue;
    drained = true;
    progress.add(survey->reports.at(director.id), server, director.evicts(server));
  }
  if (!drained) return fail(Errc::kConflict, "{} is no longer drained", drain.server);
  if (progress.answered && !progress.found && progress.unknown.empty())
    return fail(Errc::kNotFound,
                "No running director has the real server {0}; `crm lvs undrain {0}` takes the drain back",
                drain.server);
  return progress;
}

std::string progress_text(const DrainProgress& progress) {
  if (!progress.unknown.empty())
    return fmt::format("its connections are not known ({})", fmt::join(progress.unknown, "; "));
  if (!progress.pending.empty())
    return fmt::format("the director on {} has not applied the drain", fmt::join(progress.pending, ", "));
  return fmt::format("it has {} connection{} and {} persistent client{}", progress.connections,
                     progress.connections == 1 ? "" : "s", progress.persistent_clients,
                     progress.persistent_clients == 1 ? "" : "s");
}

}  // namespace

bool wait_until_drained(Shell& shell, const Drain& drain, std::optional<Milliseconds> timeout) {
  const balancer::Endpoint server = *balancer::parse_endpoint(drain.server);
  const Time began = std::chrono::steady_clock::now();
  Time next_line = began + 2 * kDrainPoll;
  // A connection that is opening or closing is not counted, so the server must be idle twice in a row.
  for (bool was_idle = false;; std::this_thread::sleep_for(kDrainPoll)) {
    const auto progress = drain_progress(shell, drain, server);
    if (!progress) return shell.error(progress.error());
    if (std::exchange(was_idle, progress->idle()) && was_idle) break;
    if (was_idle) continue;
    const Time now = std::chrono::steady_clock::now();
    if (timeout && now - began >= *timeout) {
      return shell.error(
          fmt::format("{} is not idle after {} s, and stays drained: {}{}", drain.server,
                      *timeout / Seconds(1), progress_text(*progress),
                      progress->persistent_clients > 0 ? "; --now sends persistent clients elsewhere" : ""));
    }
    if (now < next_line) continue;
    shell.info(fmt::format("Waiting for {}: {}", drain.server, progress_text(*progress)));
    shell.context().console->flush();
    next_line = now + kProgressInterval;
  }
  shell.info(drain.server + " is idle");
  return true;
}

bool confirm_reload(Shell& shell, const Words& ids) {
  if (!shell.live()) return true;
  if (!shell.settle(true)) return false;
  const auto survey = survey_directors(shell, ids);
  if (!survey) return shell.error(survey.error());
  bool confirmed = true;
  for (const DirectorResource& director : survey->directors) {
    if (director.parameter("configfile").empty()) continue;
    const DirectorReports& reports = survey->reports.at(director.id);
    if (reports.empty()) shell.info(director.id + " is not running; it will read its file when it starts");
    for (const auto& [node, status] : reports) {
      const auto text = [&](const char* name) { return cli::printable(status->value(name, std::string())); };
      if (!status)
        confirmed = shell.error(
            fmt::format("{} on {} could not be asked: {}", director.id, node, status.error().message));
      else if (!text("refused").empty())
        confirmed = shell.error(
            fmt::format("{} on {} keeps its previous configuration: {}", director.id, node, text("refused")));
      else if (text("revision") != director.parameter("revision"))
        confirmed =
            shell.error(fmt::format("{} on {} has not reloaded; is it unmanaged?", director.id, node));
      else
        shell.info(fmt::format("{} on {} has reloaded", director.id, node));
    }
  }
  return confirmed;
}

}  // namespace systole::crm
