#include "report/crm_simulate.h"

#include "base/text.h"
#include "base/unix_time.h"
#include "cib/document/values.h"
#include "report/explain_text.h"
#include "report/simulation_lines.h"
#include "report/status_text.h"

namespace systole::report {

using namespace pengine;

namespace {

// UTC, as "2015-08-12 02:53:40Z" (civil-from-days after Hinnant).
std::string utc_text(WallTime t) {
  const auto days = std::chrono::floor<std::chrono::days>(t);
  const std::chrono::year_month_day date(days);
  const std::chrono::hh_mm_ss time(std::chrono::floor<Seconds>(t - days));
  return fmt::format("{:04}-{:02}-{:02} {:02}:{:02}:{:02}Z", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                     time.hours().count(), time.minutes().count(), time.seconds().count());
}

class Report {
 public:
  Report(cib::Document document, const SimulationRequest& request)
      : request_(request), result_{std::move(document)} {
    result_.now = simulated_moment(result_.input, request);
  }

  Result<SimulationReport> go() {
    date_line();
    if (!modifies() && decides()) {
      result_.made = schedule_with_status(result_.input, options());
    } else if (!request_.quiet) {
      result_.made.before = cluster_status(result_.input, result_.now);
    }
    if (!request_.quiet) {
      maintenance_line();
      status("Current cluster status:", result_.made.before, result_.input, true);
    }
    if (modifies()) {
      if (auto modified = modify(); !modified) return std::unexpected(modified.error());
      if (decides()) result_.made = schedule_with_status(result_.input, options());
    }
    if (decides()) decided();
    if (auto explained = explanations(); !explained) return std::unexpected(explained.error());
    if (executes()) {
      if (auto executed = execute(); !executed) return std::unexpected(executed.error());
    }
    return std::move(result_);
  }

 private:
  void say(const std::string& line) { result_.text += line + "\n"; }
  void gap() {
    if (!result_.text.empty()) say("");
  }
  void list(const char* title, const std::vector<ReportLine>& lines) {
    gap();
    say(title);
    for (const ReportLine& line : lines) say("  * " + line.text);
  }
  void date_line() {
    if (request_.quiet) return;
    if (request_.now)
      say("Setting effective cluster time: " + utc_text(result_.now));
    else if (execution_date(result_.input))
      say("Using the original execution date of: " + utc_text(result_.now));
  }

  void maintenance_line() {
    const auto mode = result_.input.root().select_node(
        "configuration/crm_config/cluster_property_set/nvpair[@name='maintenance-mode']");
    if (!cib::is_true(mode.node().attribute("value").value())) return;
    say("\n              *** Resource management is DISABLED ***");
    say("  The cluster will not attempt to start, stop or recover services\n");
  }

  void status(const char* title, const ClusterStatus& now, const cib::Document& document, bool counts) {
    if (counts && now.disabled + now.blocked > 0) {
      say(fmt::format(
          "{} of {} resource instances DISABLED and {} BLOCKED from further action due to failure\n",
          now.disabled, now.instances, now.blocked));
    }
    say(title);
    result_.text += status_text(now);
    if (request_.more) result_.text += request_.more(document);
  }

  bool modifies() const {
    const auto& r = request_;
    return r.quorum || r.watchdog || !r.nodes_up.empty() || !r.nodes_down.empty() ||
           !r.nodes_failed.empty() || !r.tickets_granted.empty() || !r.tickets_revoked.empty() ||
           !r.tickets_standby.empty() || !r.tickets_activated.empty() || !r.inject.empty();
  }
  bool executes() const { return request_.execute || !request_.fail.empty(); }
  bool decides() const {
    const auto& r = request_;
    return r.run || executes() || r.save_graph || r.show_scores || r.show_utilization || r.explain_actions ||
           r.verify;
  }

  Result<void> modify();
  void change_nodes();
  void change_tickets();
  Options options() const;
  void decided();
  void verification();
  Result<void> explanations();
  Result<void> execute();

  const SimulationRequest& request_;
  SimulationReport result_;
};

Result<void> Report::modify() {
  cib::Document& d = result_.input;
  std::vector<ReportLine>& said = result_.changes;
  if (request_.quorum) {
    said.push_back({"Setting quorum: " + *request_.quorum, "", {{"quorum", *request_.quorum}}, {}});
    inject_quorum(d, cib::is_true(*request_.quorum));
  }
  if (request_.watchdog) {
    said.push_back({"Setting watchdog: " + *request_.watchdog, "", {{"watchdog", *request_.watchdog}}, {}});
    inject_watchdog(d, cib::is_true(*request_.watchdog));
  }
  change_nodes();
  change_tickets();
  for (const std::string& text : request_.inject) {
    auto op = parse_injected_op(text);
    if (!op) return std::unexpected(op.error());
    const auto injected = inject_op(d, *op, result_.now);
    if (!injected) return std::unexpected(injected.error());
    said.push_back(
        {fmt::format("Injecting {} into the configuration", text), "inject_spec", {{"spec", text}}, {}});
    for (const SimulatedStep& step : *injected) said.push_back(step_line(step));
  }
  if (!request_.quiet) list("Performing Requested Modifications:", said);
  date_line();
  return {};
}

void Report::change_nodes() {
  const auto change = [&](const std::vector<std::string>& nodes, const char* text, const char* action,
                          bool up, bool clean) {
    for (const std::string& node : nodes) {
      result_.changes.push_back(
          {fmt::format(fmt::runtime(text), node), "modify_node", {{"action", action}, {"node", node}}, {}});
      inject_node(result_.input, node, up, clean);
    }
  };
  change(request_.nodes_up, "Bringing node {} online", "Online", true, true);
  change(request_.nodes_down, "Taking node {} offline", "Offline", false, true);
  change(request_.nodes_failed, "Failing node {}", "Failing", false, false);
}

void Report::change_tickets() {
  const auto change = [&](const std::vector<std::string>& tickets, const char* text, const char* action,
                          const char* attribute, const char* value) {
    for (const std::string& ticket : tickets) {
      result_.changes.push_back({fmt::format(fmt::runtime(text), ticket),
                                 "modify_ticket",
                                 {{"action", action}, {"ticket", ticket}},
                                 {}});
      inject_ticket(result_.input, ticket, attribute, value);
    }
  };
  change(request_.tickets_granted, "Granting ticket {}", "Granting", "granted", "true");
  change(request_.tickets_revoked, "Revoking ticket {}", "Revoking", "granted", "false");
  change(request_.tickets_standby, "Making ticket {} standby", "Standby", "standby", "true");
  change(request_.tickets_activated, "Activating ticket {}", "Activating", "standby", "false");
}

Options Report::options() const {
  Options options;
  options.now = result_.now;
  options.scores = request_.show_scores || request_.show_utilization;
  options.reasons = request_.explain_actions;
  options.verify_constraints = request_.verify;
  options.attributes = executes() || request_.save_graph || request_.explain_actions;
  return options;
}

void Report::decided() {
  const bool scores = request_.show_scores, utilization = request_.show_utilization;
  result_.scores = score_lines(result_.made, scores, utilization);
  result_.decisions = decision_lines(result_.made.plan);
  if (request_.quiet) {
    for (const ReportLine& line : result_.scores) say(line.text);
    return;
  }
  if (scores || utilization)
    list(!utilization ? "Assignment Scores:"
         : scores     ? "Assignment Scores and Utilization Information:"
                      : "Utilization Information:",
         result_.scores);
  list("Transition Summary:", result_.decisions);
  verification();
}

void Report::verification() {
  std::vector<ReportLine> lines;
  for (const Violation& violation : result_.made.plan.violations) lines.push_back({violation.text});
  if (lines.empty() && request_.verify) lines.push_back({"No violations"});
  if (!lines.empty()) list("Plan Verification:", lines);
}

Result<void> Report::explanations() {
  for (const std::string& id : request_.explain) {
    const auto explanation = explain(result_.input, result_.now, id);
    if (!explanation) return std::unexpected(explanation.error());
    gap();
    result_.text += explanation_text(*explanation);
  }
  if (!request_.explain_actions) return {};
  gap();
  say("What is to be done, and what it waits for:");
  result_.text += actions_text(explain_actions(result_.input, result_.made.plan));
  return {};
}

Result<void> Report::execute() {
  SimulatedFaults faults;
  faults.keep_traces = true;
  for (const std::string& text : request_.fail) {
    auto op = parse_injected_op(text);
    if (!op) return std::unexpected(op.error());
    faults.operations.push_back(std::move(*op));
  }
  // Its results are the newest of all, whatever moment the document was saved at.
  Simulation done =
      simulate(result_.input, result_.made.plan, std::max<WallTime>(result_.now, request_.clock), faults);
  for (const SimulatedStep& step : done.steps) result_.steps.push_back(step_line(step));
  if (!request_.quiet) {
    list("Executing Cluster Transition:", result_.steps);
    if (!done.complete && done.failed == 0) say("Transition failed: not every action could be executed");
    date_line();
    gap();
    status("Revised Cluster Status:", cluster_status(done.after, result_.now, Pending::kLeftOut), done.after,
           false);
  }
  result_.output = std::move(done.after);
  return {};
}

}  // namespace

std::optional<WallTime> execution_date(const cib::Document& document) {
  const std::string_view text = document.root().attribute("execution-date").value();
  const auto seconds = number_from<std::int64_t>(text);
  if (!seconds) return std::nullopt;
  return from_epoch_seconds(*seconds);
}

LocalTime simulated_moment(const cib::Document& document, const SimulationRequest& request) {
  const WallTime now = request.now ? *request.now : execution_date(document).value_or(request.clock);
  return request.zone ? request.zone(now) : LocalTime(now);
}

Result<SimulationReport> run_simulation(cib::Document document, const SimulationRequest& request) {
  return Report(std::move(document), request).go();
}

}  // namespace systole::report
