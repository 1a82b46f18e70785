#include "cli/crm/standby/examine_command.h"

#include <algorithm>

#include "admin/findings/standby/verdicts.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "cli/crm/support/command_options.h"
#include "report/format/output.h"

namespace systole::crm::standby {
namespace {

using pengine::Drift;

constexpr Seconds kExaminePatience{300};

Result<std::set<std::string>> chosen_primitives(const cib::Document& document, const Words& ids) {
  std::set<std::string> chosen;
  const auto add = [&](pugi::xml_node resource) {
    for (const pugi::xml_node each : cib::primitives_in(resource))
      chosen.insert(each.attribute("id").value());
  };
  if (ids.empty()) std::ranges::for_each(document.section("resources").children(), add);
  for (const std::string& id : ids) {
    const pugi::xml_node resource = cib::find_resource(document, id);
    if (!resource) return fail(Errc::kNotFound, "{}", Configuration(document.root()).missing("resource", id));
    add(resource);
  }
  return chosen;
}

std::string rows_text(const std::vector<cli::StandbyVerdict>& rows) {
  if (rows.empty())
    return "There is nothing to examine: that takes a service which runs, and a node which could take it "
           "over.\n";
  std::string text;
  for (const cli::StandbyVerdict& row : rows) {
    text += cli::printable(fmt::format("{} on {}: {}", row.resource, row.node, row.word())) + "\n";
    for (const Drift& drift : row.drifts) {
      const bool is_aside = drift.kind == Drift::Kind::kUnexamined && row.examined;
      text += fmt::format("  {}{}\n", is_aside ? "not examined: " : "", cli::printable(drift.problem));
      if (!drift.remedy.empty()) text += fmt::format("    Remedy: {}\n", cli::printable(drift.remedy));
    }
  }
  return text;
}

}  // namespace

bool run_examine(Shell& shell, const Invocation& call) {
  const auto parsed = command_options(call, {kOutputAs});
  if (!parsed) return shell.error(parsed.error());
  auto session = shell.context().cluster();
  if (!session) return shell.error(session.error());
  const auto document = (*session)->document();
  if (!document) return shell.error(document.error());
  const LocalTime now = local_time(shell.context().now());
  if (!cib::ClusterProperties(document->root(), now).flag("examine-standbys"))
    return shell.error("the examination is switched off by the property examine-standbys");
  const auto chosen = chosen_primitives(*document, parsed->operands);
  if (!chosen) return shell.error(chosen.error());
  if (shell.context().console->terminal())
    shell.context().console->err(fmt::format("Examining the standbys of {} resources...\n", chosen->size()));
  const auto examination = cli::examine(**session, {chosen->begin(), chosen->end()}, kExaminePatience);
  if (!examination) return shell.error(examination.error());
  const auto rows = cli::standby_verdicts(*document, now, *chosen, *examination);
  shell.out(wants_json(*parsed) ? cli::json_line({{"standbys", cli::standbys_json(rows)}}) : rows_text(rows));
  const auto unready =
      std::ranges::count_if(rows, [](const auto& row) { return row.is(Drift::Kind::kNotReady); });
  return unready == 0 ||
         shell.error(fmt::format("{} standby{} not ready", unready, unready == 1 ? " is" : "s are"));
}

}  // namespace systole::crm::standby
