// `crm cluster drill`: chooses the failures, asks, takes them in turn, and prints what came of each.
#include "admin/findings/outage.h"
#include "admin/session/fence_requests.h"
#include "admin/session/host.h"
#include "cli/crm/planned/drill_run.h"
#include "cli/crm/planned/planned.h"
#include "report/format/json_line.h"

namespace systole::crm {
namespace {

// The services of the recovery, or of the return.
struct Rows {
  std::vector<drill::Comparison> all = {};
  bool measured = false;

  static Rows of(const std::vector<drill::Forecast>& forecasts) {
    Rows rows;
    for (const drill::Forecast& each : forecasts)
      if (each.interrupted || (each.may_pause && !each.also.empty())) rows.all.push_back({each});
    return rows;
  }
};

struct Entry {
  drill::Trial trial;
  Result<drill::Prediction> prediction;
  std::optional<drill::Outcome> outcome = {};

  const char* verdict() const {
    if (!prediction) return prediction.error().code == Errc::kUnsupported ? "skipped" : "refused";
    return !outcome ? "not run" : outcome->agrees() ? "as predicted" : "not as predicted";
  }
  Rows recovery() const {
    return outcome ? Rows{outcome->services, true}
                   : Rows::of(prediction.value_or(drill::Prediction()).services);
  }
  Rows back() const {
    return outcome && outcome->back ? Rows{*outcome->back, true}
                                    : Rows::of(prediction.value_or(drill::Prediction()).back);
  }
};

std::string seconds_text(Milliseconds span) {
  return cli::tenths_text(static_cast<std::uint64_t>(span.count()));
}

std::string predicted_text(const drill::Forecast& forecast) {
  const std::string others = join(forecast.also, " or ");
  if (forecast.nodes.empty()) return "stops";
  if (!forecast.interrupted) return others.empty() ? "no outage" : "may move to " + others;
  return fmt::format("on {}{} within about {}", join(forecast.nodes, ", "),
                     others.empty() ? "" : " or " + others, seconds_text(forecast.outage));
}

std::string measured_text(const drill::Comparison& row) {
  if (!row.was_down) return "no outage";
  if (row.is_down) return "still down after " + seconds_text(row.outage);
  return (row.node.empty() ? "back" : "on " + row.node) + " after " + seconds_text(row.outage);
}

std::string rows_text(const Rows& rows) {
  std::string text;
  for (const drill::Comparison& row : rows.all)
    text += fmt::format("  {:<16} predicted: {}{}{}\n", row.forecast.service, predicted_text(row.forecast),
                        rows.measured ? "; measured: " + measured_text(row) : "",
                        row.disagreement.empty() ? "" : "; WRONG: " + row.disagreement);
  return text;
}

std::string entry_text(const Entry& entry) {
  std::string text = entry.trial.text();
  if (!entry.prediction)
    return cli::printable(
               fmt::format("{}: {}, because {}", text, entry.verdict(), entry.prediction.error().message)) +
           "\n";
  const std::string recovery = rows_text(entry.recovery()), back = rows_text(entry.back());
  text += entry.outcome                      ? fmt::format(": {}\n", entry.verdict())
          : recovery.empty() && back.empty() ? ": no outage is predicted\n"
                                             : "\n";
  text += recovery;
  if (!back.empty())
    text += (entry.trial.kind == drill::Trial::Kind::kKill
                 ? "  After the cleanup:\n"
                 : fmt::format("  When {} is back:\n", entry.trial.target)) +
            back;
  for (const std::string& fault : entry.outcome.value_or(drill::Outcome()).faults)
    text += "  WRONG: " + fault + "\n";
  return cli::printable_lines(text);
}

cli::OrderedJson rows_json(const Rows& rows) {
  return cli::json_array(rows.all, [&](const drill::Comparison& row) {
    cli::OrderedJson json{{"service", row.forecast.service},
                          {"predicted",
                           {{"interrupted", row.forecast.interrupted},
                            {"nodes", row.forecast.nodes},
                            {"other_nodes", row.forecast.also},
                            {"outage_ms", row.forecast.outage.count()}}}};
    if (rows.measured)
      json.update({{"measured",
                    {{"interrupted", row.was_down},
                     {"still_down", row.is_down},
                     {"node", row.node},
                     {"outage_ms", row.outage.count()}}},
                   {"disagreement", row.disagreement}});
    return json;
  });
}

cli::OrderedJson entry_json(const Entry& entry) {
  return {{"failure", name_of(entry.trial.kind)},
          {"target", entry.trial.target},
          {"verdict", entry.verdict()},
          {"reason", entry.prediction ? "" : entry.prediction.error().message},
          {"services", rows_json(entry.recovery())},
          {"return", rows_json(entry.back())},
          {"faults", entry.outcome.value_or(drill::Outcome()).faults}};
}

class Drill {
 public:
  Drill(Shell& shell, const PlannedArguments& arguments) : shell_(shell), arguments_(arguments) {}

  bool run(const std::optional<drill::Trial>& chosen) {
    const auto seen = ready(
        Seconds(10), [](const cli::Finding& each) { return each.kind == cli::Finding::Kind::kBusy; },
        "the cluster is not ready for a drill");
    if (!seen) return false;
    for (const drill::Trial& trial : chosen ? std::vector{*chosen} : drill::all_trials(*seen, now()))
      entries_.push_back({trial, predict(trial, *seen)});
    if (chosen && chosen->kind == drill::Trial::Kind::kCut) demand_proven_wiring(entries_.front());
    const bool dry_run = arguments_.parsed.has("dry-run"),
               any = std::ranges::any_of(entries_,
                                         [](const Entry& each) { return each.prediction.has_value(); });
    if (!arguments_.json || (!dry_run && shell_.ask_line && !shell_.options().force))
      for (const Entry& entry : entries_) shell_.out(entry_text(entry));
    if (!chosen)
      progress(fmt::format("{0} itself is not fenced or cut off. For that, run the drill on another node.",
                           seen->info.local_node));
    const bool good =
        any ? dry_run || (consented() && take_turns()) : shell_.error("no failure can be tried");
    if (arguments_.json) shell_.out(cli::json_line({{"failures", cli::json_array(entries_, entry_json)}}));
    const auto is_refused = [](const Entry& each) {
      return !each.prediction && each.prediction.error().code != Errc::kUnsupported;
    };
    return good && (std::ranges::none_of(entries_, is_refused) ||
                    shell_.error("a failure was refused, because it would not be survived"));
  }

 private:
  LocalTime now() const { return local_time(shell_.context().now()); }
  void progress(const std::string& text) const {
    shell_.context().console->flush();
    shell_.context().console->err(cli::printable(text) + "\n");
  }
  Result<drill::Prediction> predict(const drill::Trial& trial, const cli::Readiness& seen) {
    const auto fencing = cli::forecast_fencing(**shell_.session());
    if (!fencing) return fail(fencing.error());
    action_ = fencing->action();
    auto prediction = drill::predict(trial, seen, *fencing, now());
    if (!prediction) return prediction;
    Assessment assessed = assess(shell_, seen.document, drill::disruption_of(trial));
    return drill::check_is_survived(*prediction, std::move(assessed.findings), seen.document,
                                    arguments_.tolerance)
        .transform([&] { return std::move(*prediction); });
  }
  void demand_proven_wiring(Entry& entry) {
    if (!entry.prediction) return;
    const auto proven = (*shell_.session())->fence_history().and_then([&](const auto& history) {
      return drill::check_wiring_is_proven(entry.trial.target, history);
    });
    if (!proven) entry.prediction = fail(proven.error());
  }
  std::optional<cli::Readiness> ready(Duration limit,
                                      const std::function<bool(const cli::Finding&)>& is_awaited,
                                      const std::string& otherwise) {
    auto seen = await_readiness(shell_, arguments_.tolerance, limit, is_awaited);
    if (!seen)
      shell_.error(seen.error());
    else if (!seen->objections.empty())
      refuse_for(shell_, otherwise, seen->objections);
    return seen && seen->objections.empty() ? std::optional(std::move(*seen)) : std::nullopt;
  }
  bool consented() {
    if (cli::user_name() != "root") return shell_.error("only root can run a drill");
    const bool stays_off = action_ == "off" && entries_.back().trial.kind != drill::Trial::Kind::kKill;
    return shell_.confirm(fmt::format("These failures are real, and interrupt services.{} Cause them",
                                      stays_off ? " A fenced node stays off until you switch it on." : "")) ||
           shell_.error("no failure was caused. Without a terminal, consent with: crm -F cluster drill ...");
  }

  // The cluster must be as whole as it was, and each prediction is made anew from there.
  bool take_turns() {
    for (Entry& entry : entries_) {
      if (!entry.prediction) continue;
      const auto seen = ready(
          arguments_.limit, [](const cli::Finding& each) { return each.kind != cli::Finding::Kind::kRoll; },
          "the cluster has not become healthy again");
      if (!seen) return false;
      entry.prediction = predict(entry.trial, *seen);
      if (entry.trial.kind == drill::Trial::Kind::kCut) demand_proven_wiring(entry);
      if (entry.prediction) {
        progress("Now: " + entry.trial.text());
        entry.outcome = drill::run_trial(shell_, entry.trial, *entry.prediction, *seen, arguments_);
      }
      if (!arguments_.json) shell_.out(entry_text(entry));
      if (entry.outcome && !entry.outcome->agrees())
        return shell_.error("the drill ends here; see: crm cluster health");
      if (entry.outcome && entry.outcome->lacks_node)
        return shell_.error(entry.trial.target + " has not come back, so its return was not tested");
    }
    return true;
  }

  Shell& shell_;
  const PlannedArguments& arguments_;
  std::vector<Entry> entries_;
  std::string action_;  // stonith-action
};

}  // namespace

bool run_drill(Shell& shell, const Invocation& call) {
  const auto arguments = planned_arguments(shell, call, {{"dry-run"}}, std::chrono::minutes(15));
  if (!arguments) return shell.error(arguments.error());
  const Words& words = arguments->parsed.operands;
  const auto kind = words.size() == 2 ? cib::drill::failure_named(words[0]) : std::nullopt;
  if (!kind && words != Words{"all"}) return shell.usage(call);
  return Drill(shell, *arguments).run(kind ? std::optional(drill::Trial{*kind, words[1]}) : std::nullopt);
}

}  // namespace systole::crm
