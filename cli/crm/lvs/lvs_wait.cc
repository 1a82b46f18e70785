// What `crm lvs` waits for: that a server is idle or serves again, and that the directors have read their
// file.
#include <functional>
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
  bool drained = false, configured = false;  // A server that was removed disappears when it is idle.
  for (const DirectorResource& director : survey->directors) {
    if (!director.drains(server)) continue;
    drained = true;
    configured |= director.may_have(server);
    progress.add(survey->reports.at(director.id), server, director.evicts(server));
  }
  if (!drained) return fail(Errc::kConflict, "{} is no longer drained", drain.server);
  if (configured && progress.answered && !progress.found && progress.unknown.empty())
    return fail(Errc::kNotFound,
                "No running director has the real server {0}; `crm lvs undrain {0}` takes the drain back",
                drain.server);
  return progress;
}

Result<std::string> return_obstacles(Shell& shell, const Drain& drain, const balancer::Endpoint& server,
                                     ReturnWatch& watch) {
  const auto survey = survey_directors(shell, drain.directors);
  if (!survey) return fail(survey.error());
  Words obstacles;
  bool found = false;
  for (const DirectorResource& director : survey->directors) {
    const DirectorReports& reports = survey->reports.at(director.id);
    if (!reports_server(reports, server) && !director.may_have(server)) continue;
    if (director.drains(server)) return fail(Errc::kConflict, "{} was drained again", drain.server);
    found |= reports_server(reports, server);
    std::ranges::copy(watch.obstacles(reports), std::back_inserter(obstacles));
  }
  if (!found && obstacles.empty())
    return fail(Errc::kNotFound, "No running director has the real server {}", drain.server);
  return cli::printable(fmt::format("{}", fmt::join(obstacles, "; ")));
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

const char* drain_advice(const DrainProgress& progress, bool now) {
  if (progress.persistent_clients > 0) return "; --now sends persistent clients elsewhere";
  if (progress.has_udp_flows)
    return now ? "; UDP flows stay while no other server can take them"
               : "; a UDP flow lasts as long as its client sends, and --now moves it to another server";
  if (progress.connections == 0) return "";
  return "; the director also counts broken connections until tcp_timeout, so compare `ss -tn` on the server";
}

// Asks `obstacle` until it has had none twice in a row: a connection that is opening or closing is not
// counted. Returns the last obstacle if the time runs out.
Result<std::string> wait_for_server(Shell& shell, const std::string& server,
                                    std::optional<Milliseconds> timeout,
                                    const std::function<Result<std::string>()>& obstacle) {
  const Time began = std::chrono::steady_clock::now();
  Time next_line = began + 2 * kDrainPoll;
  for (bool was_clear = false;; std::this_thread::sleep_for(kDrainPoll)) {
    auto found = obstacle();
    if (!found || (std::exchange(was_clear, found->empty()) && was_clear)) return found;
    if (was_clear) continue;
    const Time now = std::chrono::steady_clock::now();
    if (timeout && now - began >= *timeout) return found;
    if (now < next_line) continue;
    shell.info(fmt::format("Waiting for {}: {}", server, *found));
    shell.context().console->flush();
    next_line = now + kProgressInterval;
  }
}

// A director of release 0.3.0 reports no digest.
void warn_of_different_copies(Shell& shell, const DirectorResource& director,
                              const DirectorReports& reports) {
  std::map<std::string, Words> nodes;  // By digest.
  for (const auto& [node, status] : reports)
    if (const auto digest = status->value("digest", std::string()); !digest.empty())
      nodes[digest].push_back(node);
  if (nodes.size() < 2) return;
  Words sides;
  for (const auto& [digest, same] : nodes) sides.push_back(fmt::format("{}", fmt::join(same, ", ")));
  std::ranges::sort(sides);
  shell.warn(fmt::format(
      "{} is not the same on {}, so {} may change at a failover; unless you intend that, copy "
      "the right file and reload again",
      cli::printable(director.parameter("configfile")), fmt::join(sides, " as on "), director.id));
}

}  // namespace

bool wait_until_drained(Shell& shell, const Drain& drain, std::optional<Milliseconds> timeout) {
  const balancer::Endpoint server = *balancer::parse_endpoint(drain.server);
  const char* advice = "";
  const auto left = wait_for_server(shell, drain.server, timeout, [&] {
    return drain_progress(shell, drain, server).transform([&](const DrainProgress& progress) {
      advice = drain_advice(progress, drain.now);
      return progress.idle() ? "" : progress_text(progress);
    });
  });
  if (!left) return shell.error(left.error());
  if (!left->empty()) {
    return shell.error(fmt::format("{} is not idle after {} s, and stays drained: {}{}", drain.server,
                                   timeout.value_or(Seconds(0)) / Seconds(1), *left, advice));
  }
  shell.info(drain.server + " is idle");
  return true;
}

bool wait_until_serving(Shell& shell, const Drain& drain, std::optional<Milliseconds> timeout) {
  const balancer::Endpoint server = *balancer::parse_endpoint(drain.server);
  ReturnWatch watch(server);
  const auto left = wait_for_server(shell, drain.server, timeout,
                                    [&] { return return_obstacles(shell, drain, server, watch); });
  if (!left) return shell.error(left.error());
  if (!left->empty()) {
    return shell.error(fmt::format("{} is not back in service after {} s: {}", drain.server,
                                   timeout.value_or(Seconds(0)) / Seconds(1), *left));
  }
  shell.info(drain.server + " is back in service");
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
    if (confirmed) warn_of_different_copies(shell, director, reports);
  }
  return confirmed;
}

}  // namespace systole::crm
