#include "cli/crm/planned/drill_run.h"

#include "admin/findings/planned_work.h"
#include "admin/session/fence_requests.h"
#include "admin/session/host.h"
#include "admin/session/rest.h"
#include "admin/state/failures.h"
#include "admin/state/figures.h"
#include "admin/state/running.h"
#include "cli/crm/commands/node_files.h"
#include "cli/fencing/check_report.h"
#include "cli/fencing/fire.h"
#include "report/status/cluster_view_parts.h"

namespace systole::crm::drill {
namespace {

class Run {
 public:
  Run(Shell& shell, const Trial& trial, Prediction prediction, const cli::Readiness& before, Seconds limit)
      : shell_(shell),
        session_(**shell.session()),
        trial_(trial),
        prediction_(std::move(prediction)),
        before_(before),
        limit_(limit) {}

  Result<Outcome> carry_out() {
    if (auto struck = trial_.kind == Trial::Kind::kKill ? kill() : lose_node(); !struck)
      return fail(struck.error());
    if (struck_ms_ == 0) return outcome_;
    await_recovery();
    if (const auto record = read_record())
      outcome_.services = compare(trial_, prediction_, *record, struck_ms_);
    else
      outcome_.faults.push_back("the outages could not be read: " + record.error().message);
    note_failed_actions();
    note_other_losses();
    // A fail count that was there before is not the drill's to clear.
    if (trial_.kind == Trial::Kind::kKill && outcome_.agrees() &&
        fail_count(before_.document, trial_.target, prediction_.node) == 0)
      if (const auto cleaned = session_.cleanup({trial_.target, prediction_.node}); !cleaned)
        shell_.warn(cleaned.error().message);
    return outcome_;
  }

 private:
  bool await(Duration limit, const std::function<bool()>& holds) {
    for (const Time end = std::chrono::steady_clock::now() + limit; !holds();
         cli::sleep_for(Milliseconds(200))) {
      if (std::chrono::steady_clock::now() > end) return false;
      (void)hold_cluster(shell_, Seconds(30));
    }
    return true;
  }
  void await_recovery() {
    const auto has_recovered = [&] {
      if (!cli::wait_for_rest(session_, Seconds(1))) return false;
      await_record();
      return all_interrupted(
          [](const Comparison& each) { return !each.is_down || each.forecast.nodes.empty(); });
    };
    constexpr Seconds kRemindEvery{30};
    for (Seconds left = limit_; !await(std::min(left, kRemindEvery), has_recovered);) {
      if ((left -= kRemindEvery) <= Seconds(0))
        return outcome_.faults.push_back(
            fmt::format("the cluster has not recovered within {} s", limit_.count()));
      shell_.warn(fmt::format(
          "the cluster has not recovered yet, and the drill waits up to {} s more; see: crm status",
          left.count()));
    }
  }
  // The record follows the cluster with a short delay, within which a quick recovery can begin and end.
  void await_record() {
    cli::sleep_for(Milliseconds(250));  // For outages that were not predicted, and so cannot be awaited.
    await(Seconds(5), [&] { return all_interrupted([](const Comparison& each) { return each.was_down; }); });
  }
  // Far beyond the prediction, so that a slow reaction is measured and not cut short.
  Seconds patience() const { return std::chrono::ceil<Seconds>(2 * prediction_.notice) + Seconds(15); }

  std::vector<cli::OperationView> failures_in(const cib::Document& document) const {
    return cli::read_failures(document,
                              pengine::cluster_status(document, local_time(shell_.context().now())).failures);
  }
  Result<ipc::Availability> read_record() {
    ipc::AvailabilityRequest request;
    request.set_since_ms(struck_ms_ == 0 ? 0 : struck_ms_ - 1000);
    request.set_most_outages(struck_ms_ == 0 ? 0 : 100);
    return read_availability(session_, request);
  }
  Result<void> note_time() {
    return read_record().map([&](const ipc::Availability& record) { struck_ms_ = record.until_ms(); });
  }
  // Asks about the services that are predicted or found to be interrupted.
  bool all_interrupted(bool (*holds)(const Comparison&)) {
    const auto record = read_record();
    return record && std::ranges::all_of(compare(trial_, prediction_, *record, struck_ms_), holds);
  }
  // Connects first, so that ssh's time is not part of the outage.
  Result<std::unique_ptr<bootstrap::Host>> reach() {
    auto host = host_of_node(shell_, prediction_.node);
    const auto reached =
        host.and_then([](const auto& each) { return each->facts(); }).and_then([&](const auto&) {
          return note_time();
        });
    if (!reached) return fail(reached.error());
    return host;
  }

  Result<void> kill() {
    const auto count = [&](const cib::Document& document) {
      return fail_count(document, trial_.target, prediction_.node);
    };
    const auto host = reach();
    if (!host) return fail(host.error());
    const Time began = std::chrono::steady_clock::now();
    auto killed = (*host)->kill_service(trial_.target);
    // An agent's stop can take minutes, which are measured and are not the cluster's.
    const auto took = std::chrono::duration_cast<Milliseconds>(std::chrono::steady_clock::now() - began);
    for (Forecast& each : prediction_.services) each.outage += took;
    if (killed && !await(patience(), [&] {
          return session_.document().map(count).value_or(0) > count(before_.document);
        }))
      outcome_.faults.push_back(fmt::format(
          "the cluster has not noticed the failure within {} s: the monitor does not see it, or something "
          "else has restarted the service",
          patience().count()));
    return killed;
  }

  // With a device that does not work, the failure would be a real outage.
  Result<void> lose_node() {
    const auto check = cli::check_fencing(session_, trial_.target, Seconds(20));
    if (!check) return fail(check.error());
    for (const cli::Finding& each : cli::check_findings(*check))
      if (each.grade == cli::Finding::Grade::kWrong)
        outcome_.faults.push_back("the failure was not caused, because " + each.sentence());
    if (!outcome_.faults.empty()) return {};
    if (trial_.kind == Trial::Kind::kCut) return cut(check->targets(0));
    (void)hold_cluster(shell_, Milliseconds(check->targets(0).fencing_ms()) + patience());
    return note_time()
        .and_then([&] { return cli::fire(session_, *check); })
        .map([&](const cli::Findings& findings) { note_wrong(findings); });
  }
  void note_wrong(const cli::Findings& findings) {
    for (const cli::Finding& each : findings)
      if (each.grade == cli::Finding::Grade::kWrong) outcome_.faults.push_back(each.sentence());
  }

  cli::FenceEvent last_fencing() {
    cli::FenceEvent newest;
    for (const cli::FenceEvent& each : session_.fence_history().value_or(std::vector<cli::FenceEvent>()))
      if (each.target == trial_.target && each.succeeded && each.action != "on" &&
          each.completed > newest.completed)
        newest = each;
    return newest;
  }
  Result<void> cut(const ipc::FenceCheck::Target& target) {
    const std::int64_t earlier = last_fencing().completed;
    const auto host = reach();
    if (!host) return fail(host.error());
    if (auto done = (*host)->cut_off(static_cast<unsigned>(patience().count())); !done) return done;
    if (await(patience(), [&] { return last_fencing().completed > earlier; })) {
      const cli::FenceEvent event = last_fencing();
      // Only a node that has kept its power answers in the same ssh session. With the cut ended, it hears of
      // its fencing, and stops.
      (void)hold_cluster(shell_, Seconds(90));
      const Words lost = (*host)->cut_off(0) ? Words() : Words{trial_.target};
      note_wrong(cli::judge_fire({trial_.target, "", event, lost, cli::only_fabric(target, event.device)}));
    } else {
      outcome_.faults.push_back(
          fmt::format("{} was not fenced within {} s, and its cut has ended; see: crm fencing history",
                      trial_.target, patience().count()));
    }
    await(Seconds(5),
          [&] { return session_.document().map(unfenced_nodes).value_or(std::set<std::string>()).empty(); });
    return {};
  }

  void note_failed_actions() {
    const auto document = session_.document();
    if (!document) return;
    const auto known = failures_in(before_.document);
    for (const cli::OperationView& op : failures_in(*document)) {
      const auto is_same = [&](const cli::OperationView& old) {
        return old.node == op.node && old.key == op.key && old.call == op.call;
      };
      // After a kill, the monitors of what depends on the service may fail too.
      if (std::ranges::none_of(known, is_same) && (trial_.kind != Trial::Kind::kKill || op.task != "monitor"))
        outcome_.faults.push_back(failure_sentence(op));
    }
  }
  void note_other_losses() {
    const auto info = session_.info();
    if (!info || trial_.kind == Trial::Kind::kFence) return;  // fire() has looked.
    for (const std::string& node : cli::lost_members(before_.info, *info))
      if (trial_.kind == Trial::Kind::kKill || node != trial_.target)
        outcome_.faults.push_back(node + " was lost too");
  }

  Shell& shell_;
  cli::Session& session_;
  const Trial& trial_;
  Prediction prediction_;
  const cli::Readiness& before_;
  Seconds limit_;
  std::int64_t struck_ms_ = 0;
  Outcome outcome_;
};

}  // namespace

Result<void> hold_cluster(Shell& shell, Duration time) {
  return shell.session().and_then([&](cli::Session* session) {
    // In steps, so that renewing it does not write each time.
    const std::int64_t until = (epoch_seconds(shell.context().now() + time) / 10 + 1) * 10;
    return session->set_attribute("", cli::kDrillAttribute, std::to_string(until), {}, true);
  });
}

Result<Outcome> run_trial(Shell& shell, const Trial& trial, const Prediction& prediction,
                          const cli::Readiness& before, Seconds limit) {
  return Run(shell, trial, prediction, before, limit).carry_out();
}

}  // namespace systole::crm::drill
