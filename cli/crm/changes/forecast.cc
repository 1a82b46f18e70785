#include "cli/crm/changes/forecast.h"

#include <set>

#include "cli/crm/changes/difference.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

// A decision's text is padded to the widest of its plan, so it cannot be compared between plans.
std::string decision_key(const pengine::Decision& d) {
  return fmt::format("{} {} {} {} {} {} {}", d.action, d.resource, d.from, d.to, d.role, d.next_role,
                     d.blocked);
}

}  // namespace

std::vector<ForecastStep> forecast(const cib::Document& before, const cib::Document& after, WallTime now) {
  const pengine::Options options{.now = local_time(now), .attributes = false};
  std::vector<ForecastStep> steps;
  for (pengine::Decision& decision : pengine::schedule(after, options).decisions)
    steps.push_back({std::move(decision)});
  if (steps.empty()) return steps;
  std::set<std::string> anyway;
  for (const pengine::Decision& decision : pengine::schedule(before, options).decisions)
    anyway.insert(decision_key(decision));
  for (ForecastStep& step : steps) step.caused = !anyway.contains(decision_key(step.decision));
  return steps;
}

bool has_status(const cib::Document& document) { return !document.section("status").empty(); }

std::string preview_text(const cib::Document& before, const cib::Document& after, WallTime now) {
  const auto changes = object_changes(before, after);
  std::string text =
      "Changes:\n" + (changes.empty() ? "  none in any definition\n" : difference_text(changes));
  text += "\nTransition Summary:\n";
  if (!has_status(after))
    return cli::printable_lines(text + "  * unknown: the status section is not readable\n");
  const auto steps = forecast(before, after, now);
  for (const ForecastStep& step : steps)
    text += fmt::format("  * {}{}\n", step.decision.text, step.caused ? "" : "  [also without this change]");
  if (steps.empty()) text += "  * nothing would change\n";
  return cli::printable_lines(text);
}

}  // namespace systole::crm
