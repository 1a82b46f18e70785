#include "cli/crm/simulate.h"

#include <algorithm>

#include "admin/language/xml.h"
#include "admin/state/running.h"
#include "pengine/scheduler.h"
#include "report/crm_simulate.h"

namespace systole::crm {
namespace {

std::string scores_text(const pengine::Plan& plan) {
  std::string text;
  for (const auto& score : plan.scores)
    text += fmt::format("{}: {} allocation score on {}: {}\n", score.function, score.resource, score.node,
                        pengine::score_text(score.value));
  return text;
}

const char* severity_name(pengine::Problem::Severity severity) {
  return severity == pengine::Problem::Severity::kError ? "error" : "warning";
}

}  // namespace

bool simulate_document(Shell& shell, const Invocation& call, cib::Document document, bool execute) {
  report::SimulationRequest request;
  for (const auto& word : call.args) {
    const bool verbose = !word.empty() && word.find_first_not_of('v') == std::string::npos;
    if (!verbose && word != "scores" && word != "utilization" && word != "actions" && word != "nograph")
      return shell.usage(call);
    request.show_scores |= word == "scores";
    request.show_utilization |= word == "utilization";
    request.explain_actions |= verbose;
  }
  request.clock = shell.context().now();
  request.zone = local_time;
  request.run = true;
  request.execute = execute;
  const auto report = systole::report::run_simulation(std::move(document), request);
  if (!report) return shell.error(report.error());
  shell.out(report->text);
  return true;
}

bool run_simulate(Shell& shell, const Invocation& call) {
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  auto document = (*copy)->mine.clone();
  if (const auto& edited = shell.edited_status()) {
    shell.info(fmt::format("the status is that of cibstatus ({}), not the cluster's", edited->origin));
    document.root().remove_child("status");
    document.root().append_copy(edited->cib.section("status"));
    set_attr(document.root(), "have-quorum", attr(edited->cib.root(), "have-quorum"));
  }
  const auto brief = [](const std::string& word) {
    return word == "scores" || word == "nograph" || word == "actions";
  };
  if (!std::ranges::all_of(call.args, brief))
    return simulate_document(shell, call, std::move(document), false);
  const bool scores = std::ranges::find(call.args, "scores") != call.args.end();
  pengine::Options options;
  options.now = local_time(shell.context().now());
  options.scores = scores;
  const auto plan = pengine::schedule(document, options);
  std::string text;
  for (const auto& problem : plan.problems)
    if (problem.severity != pengine::Problem::Severity::kNotice)
      text += fmt::format("{}: {}\n", severity_name(problem.severity), problem.message);
  if (scores) text += "Assignment Scores:\n" + scores_text(plan) + '\n';
  text += "Transition Summary:\n";
  for (const auto& decision : plan.decisions) text += fmt::format("  * {}\n", decision.text);
  if (plan.decisions.empty()) text += "  * nothing would change\n";
  shell.out(text);
  return true;
}

bool run_scores(Shell& shell, const Invocation&) {
  auto session = shell.session();
  if (!session) return shell.error(session.error());
  auto document = (*session)->document();
  if (!document) return shell.error(document.error());
  pengine::Options options;
  options.now = local_time(shell.context().now());
  options.scores = true;
  shell.out(scores_text(pengine::schedule(*document, options)));
  return true;
}

}  // namespace systole::crm
