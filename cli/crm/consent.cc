#include "cli/crm/consent.h"

#include <algorithm>

#include "admin/changes/forecast.h"
#include "cli/crm/planned/roll_job.h"

namespace systole::crm {
namespace {

constexpr std::string_view kAllTheSame = "Do it all the same";

// The check needs the whole CIB. From a part of it, it would predict what is not so.
bool sees_only_part(Shell& shell, const cib::Document* live) {
  // The commands that have not read the CIB are for root, and their daemon may not be answering.
  return live != nullptr &&
         (!has_status(*live) || shell.cluster_info().value_or(cli::ClusterInfo()).partial_view);
}

bool keeps_data(Shell& shell, const Disruption& disruption, const Assessment& assessment) {
  const cli::Finding* loss = needless_loss(disruption, assessment);
  return loss == nullptr || shell.options().may_lose_data ||
         shell.error(
             fmt::format("Nothing was changed, because {} would lose data. To go on all the same, run crm "
                         "--may-lose-data ...",
                         loss->object));
}

}  // namespace

Assessment warn_of(Shell& shell, const Disruption& disruption, const cib::Document* live) {
  if (!shell.live()) return {};
  if (sees_only_part(shell, live)) return {.refusal = held_restart(*live, disruption)};
  Assessment assessment = live != nullptr ? assess(shell, *live, disruption) : assess(shell, disruption);
  for (const PowerReading& reading : assessment.power) shell.info(reading.text());
  Notes notes;
  for (const cli::Finding& finding : assessment.findings)
    notes.push_back({Note::Severity::kWarning, Note::Kind::kConsequence, finding.object, finding.sentence()});
  shell.report(notes);
  return assessment;
}

bool is_allowed(Shell& shell, const Disruption& disruption, const Assessment& assessment) {
  if (!assessment.abandoned.empty()) {
    const bool fences =
        cli::has_finding(assessment.findings, cli::Finding::Kind::kUnclean, assessment.abandoned.front());
    if (!(fences ? shell.options().may_fence : shell.options().may_run_twice))
      return shell.error(fmt::format(
          "Nothing is changed while {} is away. To go on all the same, run crm {} ...",
          cli::printable(join(assessment.abandoned, " and ")), fences ? "--may-fence" : "--may-run-twice"));
  }
  if (!keeps_data(shell, disruption, assessment)) return false;
  if (!assessment.refusal) return true;
  const std::string text = assessment.refusal->sentence();
  if (assessment.refusal->kind == cli::Finding::Kind::kPowerOn)
    return shell.error(
        text +
        ". Nothing was changed. If you have seen for yourself that the node is down, add --ignore-power");
  const bool restarts = std::ranges::any_of(
      disruption.orders, [](const Order& order) { return std::holds_alternative<Restart>(order); });
  if (restarts) return shell.overrides(text, "; crm -F restarts it all the same");
  return shell.error(
      text + ". Nothing was moved, because the start could not run. To move it all the same, add --may-stop");
}

bool consents_on_nodes(Shell& shell, const Disruption& disruption, NodeConsent how) {
  cli::Context context = shell.context();
  context.choice = {.user = context.choice.user};
  Shell cluster(context);
  const Assessment assessment = warn_of(cluster, disruption);
  if (!keeps_data(shell, disruption, assessment)) return false;
  bool harms = assessment.has_harm();
  // This node's daemon knows neither of these if it is stopped or cut off.
  if (how.costs_quorum && !cli::has_finding(assessment.findings, cli::Finding::Kind::kNoQuorum, "")) {
    shell.warn("The remaining nodes will lose quorum and apply no-quorum-policy");
    harms = true;
  }
  if (std::ranges::count(disruption.starting, "") > 0 && roll::job_while_away(context.paths)) {
    shell.warn(
        "A roll is updating this node, and starts the cluster here when that is done. See: crm cluster roll "
        "--status");
    harms = true;
  }
  return !harms || !how.asks || !shell.can_ask() || shell.confirm(kAllTheSame);
}

bool consents(Shell& shell, const Disruption& disruption, const cib::Document* live,
              std::string_view question) {
  const Assessment assessment = warn_of(shell, disruption, live);
  if (!is_allowed(shell, disruption, assessment)) return false;
  if (!shell.can_ask() || (question.empty() && !assessment.has_harm())) return true;
  return shell.confirm(question.empty() ? kAllTheSame : question) || shell.error("nothing was changed");
}

}  // namespace systole::crm
