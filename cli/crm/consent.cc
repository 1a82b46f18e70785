#include "cli/crm/consent.h"

#include <algorithm>

#include "admin/changes/forecast.h"

namespace systole::crm {
namespace {

constexpr std::string_view kAllTheSame = "Do it all the same";

// The check needs the whole CIB. From a part of it, it would predict what is not so.
bool sees_only_part(Shell& shell, const cib::Document* live) {
  // Without `live`, the daemon may not be answering. Its users are root then, or are fencing a node.
  return live != nullptr &&
         (!has_status(*live) || shell.cluster_info().value_or(cli::ClusterInfo()).partial_view);
}

}  // namespace

Assessment warn_of(Shell& shell, const Disruption& disruption, const cib::Document* live) {
  if (!shell.live() || sees_only_part(shell, live)) return {};
  Assessment assessment = live != nullptr ? assess(shell, *live, disruption) : assess(shell, disruption);
  for (const PowerReading& reading : assessment.power) shell.info(reading.text());
  Notes notes;
  for (const cli::Finding& finding : assessment.findings)
    notes.push_back({Note::Severity::kWarning, Note::Kind::kConsequence, finding.object, finding.sentence()});
  shell.report(notes);
  return assessment;
}

bool is_allowed(Shell& shell, const Disruption& disruption, const Assessment& assessment) {
  if (!assessment.refusal) return true;
  const std::string text = assessment.refusal->sentence();
  if (assessment.refusal->kind == cli::Finding::Kind::kPowerOn)
    return shell.error(
        text +
        ". Nothing was changed. If you have seen for yourself that the node is down, add --ignore-power");
  const bool restarts = std::ranges::any_of(
      disruption.orders, [](const Order& order) { return std::holds_alternative<AfterStop>(order); });
  if (restarts) return shell.overrides(text, "; crm -F restarts it all the same");
  return shell.error(
      text + ". Nothing was moved, because the start could not run. To move it all the same, add --may-stop");
}

bool consents_on_nodes(Shell& shell, const Disruption& disruption, bool asks) {
  cli::Context context = shell.context();
  context.choice = {.user = context.choice.user};
  Shell cluster(context);
  const bool harms = warn_of(cluster, disruption).has_harm();
  return !harms || !asks || !shell.can_ask() || shell.confirm(kAllTheSame);
}

bool consents(Shell& shell, const Disruption& disruption, const cib::Document* live,
              std::string_view question) {
  const Assessment assessment = warn_of(shell, disruption, live);
  if (!is_allowed(shell, disruption, assessment)) return false;
  if (!shell.can_ask() || (question.empty() && !assessment.has_harm())) return true;
  return shell.confirm(question.empty() ? kAllTheSame : question) || shell.error("nothing was changed");
}

}  // namespace systole::crm
