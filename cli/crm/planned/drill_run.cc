#include "cli/crm/planned/drill_run.h"

#include "admin/findings/outage.h"
#include "admin/operations/roll/roll_proof.h"
#include "admin/session/fence_requests.h"
#include "admin/session/host.h"
#include "admin/session/rest.h"
#include "admin/state/failures.h"
#include "admin/state/figures.h"
#include "admin/state/running.h"
#include "cib/reading/resources.h"
#include "cli/crm/commands/node_files.h"
#include "cli/fencing/check_report.h"
#include "cli/fencing/fire.h"
#include "report/status/cluster_view_parts.h"

namespace systole::crm::drill {
namespace {

class Run {
 public:
  Run(Shell& shell, const Trial& trial, Prediction prediction, const cli::Readiness& before,
      const PlannedArguments& arguments)
      : shell_(shell),
        session_(**shell.session()),
        trial_(trial),
        prediction_(std::move(prediction)),
        before_(before),
        limit_(arguments.limit),
        tolerance_(arguments.tolerance) {
    tolerance_.ignored.push_back(cli::Finding::Kind::kDrill);
  }

  Outcome carry_out() {
    const auto struck =
        hold(Seconds(90)).and_then([&] { return trial_.kind == Trial::Kind::kKill ? kill() : lose_node(); });
    if (!struck) outcome_.faults.push_back(struck.error().message);
    if (struck && moments_.struck_ms != 0) watch_recovery();
    if (outcome_.agrees() && trial_.kind == Trial::Kind::kKill) watch_cleanup();
    if (outcome_.agrees() && trial_.kind != Trial::Kind::kKill) watch_node_return();
    if (report_) {
      using enum cib::drill::Report::Stage;
      report_->stage = outcome_.agrees() ? kPassed : kFailed;
      report_->result = result_text();
      (void)put_on_record();
    }
    (void)session_.delete_attribute("", cib::drill::kAttribute);
    return outcome_;
  }

 private:
  // Tells other drills and rolls to keep out. It ends by itself, unless it is renewed.
  Result<void> hold(Duration time) {
    // In steps, so that renewing it does not write each time.
    const std::int64_t until = (epoch_seconds(shell_.context().now() + time) / 10 + 1) * 10;
    return session_.set_attribute("", cib::drill::kAttribute, cib::drill::attribute_value(until, report_), {},
                                  true);
  }
  // The recorder may be the node that is about to be lost, so this waits for the entry.
  Result<void> put_on_record() {
    const auto count = [&] {
      return read_record().transform([](const ipc::Availability& record) {
        return std::ranges::count_if(record.cluster_events(),
                                     [](const auto& each) { return !each.drill().empty(); });
      });
    };
    return count().and_then([&](auto earlier) {
      return hold(Seconds(90)).transform([&] {
        await(Seconds(3), [&] { return count().value_or(0) > earlier; });
      });
    });
  }
  std::string result_text() const {
    constexpr std::size_t kLongest = 256;
    if (!outcome_.agrees()) return std::string(beginning(join(outcome_.disagreements(), "; "), kLongest));
    const auto longest = std::ranges::max_element(outcome_.services, {}, &Comparison::outage);
    const char* untested =
        outcome_.lacks_node ? "; the node did not come back, so its return is untested" : "";
    if (longest == outcome_.services.end() || !longest->was_down) return fmt::format("no outage{}", untested);
    return fmt::format("the longest outage was that of {}: {}{}", longest->forecast.service,
                       cli::tenths_text(static_cast<std::uint64_t>(longest->outage.count())), untested);
  }

  void watch_recovery() {
    await_recovery();
    if (const auto record = read_record()) {
      outcome_.services = compare(trial_, prediction_, *record, moments_.struck_ms);
      moments_.recovered_ms = record->until_ms();
    } else {
      outcome_.faults.push_back("the outages could not be read: " + record.error().message);
    }
    note_failed_actions();
    note_other_losses();
    if (restarted_during_kill_ && !outcome_.agrees())
      outcome_.faults.push_back(
          fmt::format("the cluster started {} while the drill was still stopping it, which may be the cause",
                      trial_.target));
  }
  // The cleanup would erase a second failure, so the proof comes before it.
  void watch_cleanup() {
    prove();
    if (!outcome_.agrees() || !prediction_.returns) return;
    if (const auto cleaned = session_.cleanup({trial_.target, prediction_.node}); !cleaned)
      return outcome_.faults.push_back("the failure could not be cleaned up: " + cleaned.error().message);
    await_return();
    if (outcome_.agrees() && !outcome_.back.value_or(std::vector<Comparison>()).empty()) prove();
  }
  void watch_node_return() {
    const auto is_back = [&] {
      const auto info = session_.info().value_or(cli::ClusterInfo());
      return info.find(trial_.target) != nullptr && info.find(trial_.target)->member;
    };
    if (!is_back())
      shell_.context().console->err(
          cli::printable(fmt::format("The recovery was as predicted. Waiting until {} is back. If it does "
                                     "not boot into the cluster, start that there.",
                                     trial_.target)) +
          "\n");
    // A node that stays off is no fault of the recovery: it may need a person to switch it on.
    outcome_.lacks_node = !await_unless_failed(limit_, is_back);
    if (outcome_.lacks_node) return prove();
    if (outcome_.agrees()) await_return();
    if (!outcome_.agrees()) return;
    prove();
    judge_return();  // A service may have moved meanwhile.
  }
  void await_return() {
    std::string objection = "it does not answer";
    const auto is_healthy = [&] {
      const auto seen = cli::gather_readiness(shell_.context(), session_, tolerance_);
      if (seen && !seen->objections.empty()) objection = seen->objections.front().sentence();
      return seen && seen->objections.empty();
    };
    if (!await_unless_failed(limit_, is_healthy))
      return outcome_.faults.push_back("the cluster has not become healthy again: " + objection);
    // A move back may wait for an attribute that an agent sets a little later.
    constexpr Seconds kLateMove{30};
    if (!outcome_.faults.empty()) return;
    await_unless_failed(kLateMove, [&] {
      judge_return();
      return outcome_.agrees();
    });
    judge_return();
  }
  void judge_return() {
    await(limit_, [&] { return cli::wait_for_rest(session_, Seconds(1)).has_value(); });
    pause();  // The record follows the cluster with a short delay.
    const auto document = session_.document();
    const auto record = read_record();
    if (!document || !record)
      return outcome_.faults.push_back("the return could not be judged: " +
                                       (document ? record.error() : document.error()).message);
    outcome_.back = compare_return(
        prediction_, *record, pengine::services_of(*document, local_time(shell_.context().now())), moments_);
  }
  // A start that has succeeded does not show that the service stays up. A later monitor does.
  void prove() {
    constexpr Seconds kLeast{10};  // A short monitor interval is no reason to watch only briefly.
    await_unless_failed(kLeast, [] { return false; });
    if (!await_unless_failed(roll::kLongestProof + limit_, [&] { return is_proven(); }))
      outcome_.faults.emplace_back("a restarted service has not passed a monitor in time");
    await_unless_failed(Milliseconds(250), [] { return false; });  // The record follows with a short delay.
  }
  // A successful monitor leaves no trace, so this asks for a new one when that is due.
  bool is_proven() {
    const auto document =
        cli::wait_for_rest(session_, Seconds(1)).and_then([&] { return session_.document(); });
    if (!document) return false;
    std::set<std::string> restarted;
    for (const auto& rows : {outcome_.services, outcome_.back.value_or(std::vector<Comparison>())})
      for (const Comparison& row : rows) restarted.insert(row.forecast.service);
    Words members;
    for (const cli::ClusterInfo::Node& node : before_.info.nodes) members.push_back(node.name);
    const WallTime now = shell_.context().now();
    bool proven = true;
    for (const roll::Proof& proof :
         roll::proofs_on(*document, pengine::cluster_status(*document, local_time(now)), members,
                         std::nullopt, tolerance_)) {
      if (proof.is_given || !proof.is_monitored || !restarted.contains(cib::configured_id(proof.resource)))
        continue;
      proven = false;
      if (epoch_seconds(now) >= proof.due) (void)roll::demand_monitor(session_, proof);
    }
    return proven;
  }
  // Also ends, with true, when a resource fails. That failure is then among the faults.
  bool await_unless_failed(Duration limit, const std::function<bool()>& holds) {
    return await(limit, [&] {
      const auto record = read_record();
      const Words failures = record ? failures_since(*record, moments_.recovered_ms) : Words();
      outcome_.faults.insert(outcome_.faults.end(), failures.begin(), failures.end());
      return !outcome_.faults.empty() || holds();
    });
  }
  void pause() {
    (void)hold(Seconds(30));
    cli::sleep_for(Milliseconds(200));
  }
  bool await(Duration limit, const std::function<bool()>& holds) {
    for (const Time end = std::chrono::steady_clock::now() + limit; !holds(); pause())
      if (std::chrono::steady_clock::now() > end) return false;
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
    request.set_since_ms(since_ms_);
    request.set_most_outages(since_ms_ == 0 ? 0 : 100);
    request.set_most_events(since_ms_ == 0 ? 0 : 100);
    return read_availability(session_, request);
  }
  // The failure follows at once.
  Result<void> announce() {
    return read_record()
        .and_then([&](const ipc::Availability& record) {
          since_ms_ = record.until_ms() - 1000;
          report_ = {static_cast<std::uint64_t>(record.until_ms()), trial_.kind, prediction_.node,
                     trial_.kind == Trial::Kind::kKill ? trial_.target : ""};
          return put_on_record();
        })
        .and_then([&] { return read_record(); })
        .transform([&](const ipc::Availability& record) { moments_.struck_ms = record.until_ms(); });
  }
  // Asks about the services that are predicted or found to be interrupted.
  bool all_interrupted(bool (*holds)(const Comparison&)) {
    const auto record = read_record();
    return record && std::ranges::all_of(compare(trial_, prediction_, *record, moments_.struck_ms), holds);
  }
  // Connects first, so that ssh's time is not part of the outage.
  Result<std::unique_ptr<bootstrap::Host>> reach() {
    auto host = host_of_node(shell_, prediction_.node);
    const auto reached =
        host.and_then([](const auto& each) { return each->facts(); }).and_then([&](const auto&) {
          return announce();
        });
    if (!reached) return fail(reached.error());
    return host;
  }

  int fail_count_in(const cib::Document& document) const {
    return fail_count(document, trial_.target, prediction_.node);
  }
  bool has_failed_more_than(int count) {
    const auto document = session_.document();
    return document && fail_count_in(*document) > count;
  }
  // Whether the killed service is starting or working on its node.
  bool is_restarted_in(const cib::Document& document) const {
    const auto status = pengine::cluster_status(document, local_time(shell_.context().now()));
    for (const pengine::ResourceStatus& top : status.resources)
      for (const pengine::ResourceStatus* each : top.primitives())
        if (cib::without_instance(each->id) == trial_.target &&
            std::ranges::contains(each->nodes, prediction_.node))
          return each->verdict().condition >= pengine::Condition::kStarting;
    return false;
  }

  Result<void> kill() {
    const auto host = reach();
    if (!host) return fail(host.error());
    const int earlier = fail_count_in(before_.document);
    const Milliseconds monitor_time = prediction_.notice;
    const Time began = std::chrono::steady_clock::now();
    auto killed = (*host)->kill_service(trial_.target);
    // An agent's stop can take minutes, which are measured and are not the cluster's.
    delay_prediction(time_since(began));
    // The recovery has begun during the kill. It can make the kill's stop fail, which then means nothing.
    if (const auto document = session_.document(); document && fail_count_in(*document) > earlier) {
      const int count = fail_count_in(*document);
      restarted_during_kill_ = count > earlier + 1;
      if (!is_restarted_in(*document)) return {};
      // That stop may have ended the new instance too. A monitor that finds this is a part of the recovery.
      restarted_during_kill_ = true;
      await(monitor_time + Seconds(1), [&] { return has_failed_more_than(count); });
      return {};
    }
    if (killed && !await(patience(), [&] { return has_failed_more_than(earlier); }))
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
    return announce()
        .and_then([&] {
          return hold(Milliseconds(check->targets(0).fencing_ms() + check->detection_ms()) + patience());
        })
        .and_then([&] { return fence(*check); });
  }
  // The time of a device that was never timed is only a guess, which the measured one replaces. Any other
  // device may take twice as long as before, like an action.
  Result<void> fence(const ipc::FenceCheck& check) {
    const Time began = std::chrono::steady_clock::now();
    return cli::fire(session_, check).transform([&](const cli::Findings& findings) {
      const ipc::FenceCheck::Forecast& device = check.targets(0).forecast();
      const Milliseconds excess = time_since(began) - prediction_.notice;
      delay_prediction(device.measured() || device.executor().empty()
                           ? std::clamp(excess, Milliseconds(0), Milliseconds(device.device_ms()))
                           : excess);
      note_wrong(findings);
    });
  }
  static Milliseconds time_since(Time began) {
    return std::chrono::duration_cast<Milliseconds>(std::chrono::steady_clock::now() - began);
  }
  void delay_prediction(Milliseconds time) {
    prediction_.notice += time;
    for (Forecast& each : prediction_.services) each.outage += time;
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
      (void)hold(Seconds(90));
      const Words lost = (*host)->cut_off(0) ? Words() : Words{trial_.target};
      note_wrong(cli::judge_fire({trial_.target, "", event, lost, cli::only_fabric(target, event.device)}));
    } else {
      outcome_.faults.push_back(
          fmt::format("{} was not fenced within {} s, and its cut has ended; see: crm fencing history",
                      trial_.target, patience().count()));
    }
    await(Seconds(5), [&] {
      return session_.document().transform(unfenced_nodes).value_or(std::set<std::string>()).empty();
    });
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
  cli::Tolerance tolerance_;
  std::int64_t since_ms_ = 0;  // From when the record is read.
  Moments moments_;
  bool restarted_during_kill_ = false;
  std::optional<cib::drill::Report> report_;  // Once the failure is announced.
  Outcome outcome_;
};

}  // namespace

Words Outcome::disagreements() const {
  Words all = faults;
  for (const auto& rows : {services, back.value_or(std::vector<Comparison>())})
    for (const Comparison& row : rows)
      if (!row.disagreement.empty()) all.push_back(row.forecast.service + ": " + row.disagreement);
  return all;
}

Outcome run_trial(Shell& shell, const Trial& trial, const Prediction& prediction,
                  const cli::Readiness& before, const PlannedArguments& arguments) {
  return Run(shell, trial, prediction, before, arguments).carry_out();
}

}  // namespace systole::crm::drill
