#include "cli/crm/import/import_output.h"

#include <fmt/ranges.h>

#include "admin/checks/judge.h"
#include "report/format/json_line.h"

namespace systole::crm {
namespace {

using ReportKind = importers::Report::Kind;

ReportKind report_kind(const Note& note) {
  return note.severity == Note::Severity::kInfo      ? ReportKind::kNote
         : note.severity == Note::Severity::kWarning ? ReportKind::kWarning
                                                     : ReportKind::kError;
}

const char* untried_reason(CheckedImport::Untried untried) {
  return untried == CheckedImport::Untried::kErrors ? "correct the errors first"
                                                    : "no node is known; name them with --nodes";
}

bool all_services_start(const CheckedImport& checked) {
  const auto* failovers = std::get_if<Failovers>(&checked.failovers);
  return failovers != nullptr && failovers->never_start.empty() &&
         std::ranges::all_of(failovers->losses, &NodeLoss::settles);
}

class ImportMessages {
 public:
  void add(ReportKind kind, std::string_view place, std::string_view message) {
    const char* label = kind == ReportKind::kError     ? "ERROR"
                        : kind == ReportKind::kWarning ? "WARNING"
                                                       : "INFO";
    text_ += fmt::format("{}: {}: {}\n", label, place, message);
  }

  void add_check(const CheckedImport& checked) {
    for (const Note& note : abridged(checked.all_notes())) tell(report_kind(note), note.text);
    for (const UncheckedAgent& agent : checked.unchecked_agents)
      warn(fmt::format("not checked: {}: {}", fmt::join(agent.resources, ", "), agent.reason));
    if (const auto* failovers = std::get_if<Failovers>(&checked.failovers)) {
      add_failovers(*failovers);
    } else {
      warn(fmt::format("the loss of a node was not simulated: {}",
                       untried_reason(std::get<CheckedImport::Untried>(checked.failovers))));
    }
  }

  // The last line, which a person is sure to see.
  void add_verdict(const importers::Imported& imported, const CheckedImport& checked) {
    if (checked.load() == CheckedImport::Load::kRefused) {
      tell(ReportKind::kError,
           "`crm configure load` would refuse this text; do not stop the old cluster yet");
    } else if (imported.has_errors() || refuses(checked.of_agents)) {
      tell(ReportKind::kError, "this text would load, but not work; do not stop the old cluster yet");
    } else if (checked.load() == CheckedImport::Load::kNeedsAgents) {
      warn(
          "`crm configure load` would refuse this text on this host, where agents are not installed; install "
          "them on every node and import again there, before you stop the old cluster");
    } else if (!checked.unchecked_agents.empty() || !checked.of_agents.empty()) {
      warn("the text would load on this host, but not all agents could be asked");
    } else if (!all_services_start(checked)) {
      warn("the text would load on this host, but the simulation has not shown that every service starts");
    } else {
      const auto lost =
          std::ranges::count_if(std::get<Failovers>(checked.failovers).losses,
                                [](const NodeLoss& loss) { return !loss.not_recovered.empty(); });
      tell(ReportKind::kNote,
           lost == 0 ? "the text would load on this host"
                     : "the text would load on this host; see above for what the loss of a node would cost");
    }
  }

  const std::string& text() const { return text_; }

 private:
  void tell(ReportKind kind, std::string_view message) { add(kind, "check", message); }
  void warn(std::string_view message) { tell(ReportKind::kWarning, message); }

  void add_idle(std::string_view when, std::string_view verb, const std::vector<IdleService>& services) {
    constexpr std::size_t kMostExplained = 5;
    std::vector<std::string_view> others;
    for (std::size_t i = 0; i < services.size(); ++i) {
      if (i < kMostExplained) {
        warn(fmt::format("{}, {} does not {}: {}", when, services[i].id, verb, services[i].cause));
      } else {
        others.push_back(services[i].id);
      }
    }
    if (!others.empty())
      warn(fmt::format("{}, these do not {} either: {}", when, verb, fmt::join(others, ", ")));
  }

  void add_failovers(const Failovers& failovers) {
    add_idle("with all nodes up", "start", failovers.never_start);
    for (const NodeLoss& loss : failovers.losses) {
      const std::string when = fmt::format("if {} is lost", loss.node);
      if (loss.needs_operator)
        warn(fmt::format("{}, recovery waits for `stonith_admin --confirm {}`", when, loss.node));
      if (!loss.settles) warn(when + ", the cluster does not come to rest");
      add_idle(when, "recover", loss.not_recovered);
      if (loss.not_recovered.empty() && loss.settles) {
        tell(ReportKind::kNote, fmt::format("{}, every service that ran runs again{}", when,
                                            loss.needs_operator ? " after that" : ""));
      }
    }
    for (const std::string& assumed : failovers.assumptions) tell(ReportKind::kNote, "assumed: " + assumed);
  }

  std::string text_;
};

const char* kind_name(ReportKind kind) {
  return kind == ReportKind::kError ? "error" : kind == ReportKind::kWarning ? "warning" : "note";
}

cli::OrderedJson failovers_json(const Failovers& failovers) {
  const auto idle_json = [](const IdleService& service) {
    return cli::OrderedJson{{"service", service.id}, {"cause", service.cause}};
  };
  const auto loss_json = [&](const NodeLoss& loss) {
    return cli::OrderedJson{{"node", loss.node},
                            {"not_recovered", cli::json_array(loss.not_recovered, idle_json)},
                            {"needs_operator", loss.needs_operator},
                            {"settles", loss.settles}};
  };
  return {{"never_start", cli::json_array(failovers.never_start, idle_json)},
          {"losses", cli::json_array(failovers.losses, loss_json)},
          {"assumptions", failovers.assumptions}};
}

cli::OrderedJson check_json(const CheckedImport& checked) {
  const auto note_json = [](const Note& note) {
    return cli::OrderedJson{
        {"kind", kind_name(report_kind(note))}, {"object", note.object}, {"message", note.text}};
  };
  const auto agent_json = [](const UncheckedAgent& agent) {
    return cli::OrderedJson{{"agent", agent.name},
                            {"installed", agent.installed},
                            {"reason", agent.reason},
                            {"resources", agent.resources}};
  };
  const auto* failovers = std::get_if<Failovers>(&checked.failovers);
  const auto* untried = std::get_if<CheckedImport::Untried>(&checked.failovers);
  return {{"load", checked.load() == CheckedImport::Load::kAccepted  ? "accepted"
                   : checked.load() == CheckedImport::Load::kRefused ? "refused"
                                                                     : "needs-agents"},
          {"problems", cli::json_array(checked.all_notes(), note_json)},
          {"unchecked_agents", cli::json_array(checked.unchecked_agents, agent_json)},
          {"failovers", failovers != nullptr ? failovers_json(*failovers) : cli::OrderedJson()},
          {"not_simulated",
           untried != nullptr ? cli::OrderedJson(untried_reason(*untried)) : cli::OrderedJson()}};
}

}  // namespace

std::string import_messages(const importers::Imported& imported,
                            const std::optional<CheckedImport>& checked) {
  ImportMessages messages;
  for (const importers::Report& report : imported.reports)
    messages.add(report.kind, report.place, report.message);
  if (checked) {
    messages.add_check(*checked);
    messages.add_verdict(imported, *checked);
  }
  return messages.text();
}

std::string import_json(const importers::Imported& imported, const std::optional<CheckedImport>& checked) {
  const auto report_json = [](const importers::Report& report) {
    return cli::OrderedJson{
        {"kind", kind_name(report.kind)}, {"place", report.place}, {"message", report.message}};
  };
  return cli::json_line({{"configuration", imported.configuration},
                         {"corosync_conf", imported.corosync_conf},
                         {"reports", cli::json_array(imported.reports, report_json)},
                         {"check", checked ? check_json(*checked) : cli::OrderedJson()}});
}

}  // namespace systole::crm
