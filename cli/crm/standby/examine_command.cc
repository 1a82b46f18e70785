#include "cli/crm/standby/examine_command.h"

#include <fmt/ranges.h>

#include <ranges>

#include "admin/findings/standby/examination.h"
#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "cli/crm/support/command_options.h"
#include "pengine/analysis/standby/takeovers.h"
#include "report/format/output.h"

namespace systole::crm::standby {
namespace {

using pengine::Drift;

constexpr Seconds kExaminePatience{300};

// One resource on one of its standbys.
struct Row {
  std::string resource, node;
  std::vector<Drift> drifts = {};  // The gravest first.
  bool examined = true;

  bool is(Drift::Kind kind) const { return !drifts.empty() && drifts.front().kind == kind; }
  const char* verdict() const {
    if (!examined) return "not examined";
    if (drifts.empty()) return "ready";
    return is(Drift::Kind::kNotReady)  ? "not ready"
           : is(Drift::Kind::kDiffers) ? "differs"
                                       : "partly examined";
  }
};

const char* drift_word(Drift::Kind kind) {
  return kind == Drift::Kind::kNotReady  ? "not ready"
         : kind == Drift::Kind::kDiffers ? "differs"
                                         : "not examined";
}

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

// Why nothing is known of a standby. Empty if something is.
std::string why_unexamined(const pengine::Takeover& takeover, const pengine::Takeover::Standby& standby,
                           const cli::Examination& examination) {
  if (takeover.left_alone || standby.left_alone)
    return "the resource or the node is unmanaged or in maintenance";
  const auto failure =
      std::ranges::find(examination.failures, standby.node, &cli::Examination::Failure::node);
  if (failure != examination.failures.end()) return failure->why;
  if (!examination.memory.examined.contains(standby.node)) return "it is offline, or a remote or guest node";
  return "";
}

std::vector<Row> rows_of(const cib::Document& document, LocalTime now, const std::set<std::string>& chosen,
                         const cli::Examination& examination) {
  std::map<std::pair<std::string, std::string>, std::vector<Drift>> drifts;
  for (const Drift& drift : examination.memory.drifts) drifts[{drift.resource, drift.node}].push_back(drift);
  cib::rules::Resolver resolver(document.root(), now);
  std::vector<Row> rows;
  for (const pengine::Takeover& takeover : pengine::takeovers(document, now)) {
    if (!chosen.contains(takeover.id) || takeover.standbys.empty()) continue;
    const bool is_off = !cib::is_true(
        resolver.meta(cib::find_resource(document, takeover.id)).get("examine-standbys", "true"));
    for (const pengine::Takeover::Standby& standby : takeover.standbys) {
      const std::string why =
          is_off ? "examine-standbys is false" : why_unexamined(takeover, standby, examination);
      Row& row =
          rows.emplace_back(takeover.id, standby.node, drifts[{takeover.id, standby.node}], why.empty());
      if (!row.examined) row.drifts = {{.problem = why}};
      std::ranges::stable_sort(row.drifts, std::greater(), &Drift::kind);
    }
  }
  return rows;
}

std::string rows_text(const std::vector<Row>& rows) {
  if (rows.empty())
    return "There is nothing to examine: that takes a service which runs, and a node which could take it "
           "over.\n";
  std::string text;
  for (const Row& row : rows) {
    text += cli::printable(fmt::format("{} on {}: {}", row.resource, row.node, row.verdict())) + "\n";
    for (const Drift& drift : row.drifts) {
      const bool is_aside = drift.kind == Drift::Kind::kUnexamined && row.examined;
      text += fmt::format("  {}{}\n", is_aside ? "not examined: " : "", cli::printable(drift.problem));
      if (!drift.remedy.empty()) text += fmt::format("    Remedy: {}\n", cli::printable(drift.remedy));
    }
  }
  return text;
}

std::string rows_json(const std::vector<Row>& rows) {
  Words items;
  for (const Row& row : rows) {
    Words problems;
    for (const Drift& drift : row.drifts)
      problems.push_back(fmt::format(R"({{"kind":"{}","object":{},"text":{},"remedy":{}}})",
                                     drift_word(drift.kind), cli::json_string(drift.object),
                                     cli::json_string(drift.problem), cli::json_string(drift.remedy)));
    items.push_back(fmt::format(R"({{"resource":{},"node":{},"verdict":"{}","problems":[{}]}})",
                                cli::json_string(row.resource), cli::json_string(row.node), row.verdict(),
                                fmt::join(problems, ",")));
  }
  return fmt::format("{{\"standbys\":[{}]}}\n", fmt::join(items, ","));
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
  const std::vector<Row> rows = rows_of(*document, now, *chosen, *examination);
  shell.out(wants_json(*parsed) ? rows_json(rows) : rows_text(rows));
  const auto unready =
      std::ranges::count_if(rows, [](const Row& row) { return row.is(Drift::Kind::kNotReady); });
  return unready == 0 ||
         shell.error(fmt::format("{} standby{} not ready", unready, unready == 1 ? " is" : "s are"));
}

}  // namespace systole::crm::standby
