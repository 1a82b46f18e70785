// HealthCheck: the steps and the result of an operation whose resource has a health check. Pure; the executor
// runs the steps.
//
// A start: when the agent has succeeded, the check is tried until it passes or the start's time is over.
// Every few seconds the agent's monitor is asked, so that a service that has died is not waited for.
// A recurring monitor: when the agent has found the resource running, the check is run once. The monitor
// fails when health-check-failures checks in a row have failed, and is "degraded" before that.
// A check that cannot be run says nothing about the resource, and so the result is "degraded".
//
// A server that answers lives: if it is busy or refuses the login, a start is complete, and if it is loading,
// the start goes on waiting. A monitor is "degraded" by all three.
// Where no start waits for the check, a monitor counts failed checks only after the server's first answer.
// Until then the check may lack another resource, and a restart would only lead to the same state again.
#pragma once

#include <optional>

#include "base/monitor_options.h"
#include "lrmd/executor.h"

namespace systole::lrmd {

// OpResult::obstacle of a start that has failed only by its check. No address has an obstacle of this name.
inline constexpr std::string_view kFailedCheck = "failed health check";

// systole-check, which repeats a check that fails for as long as `patience`.
ProcessSpec check_invocation(const HealthCheckOptions& options, const Paths& paths, Duration patience = {});

struct CheckAnswer {
  CheckExit exit = CheckExit::kCannotRun;
  std::string reason;  // One printable line, without secrets.
  CheckState state = {};
};
CheckAnswer check_answer(const HealthCheckOptions& options, const ProcessResult& process);

class HealthCheck {
 public:
  enum class Step : std::uint8_t {
    kAgent,    // The operation itself.
    kCheck,    // invocation().
    kMonitor,  // monitor().
    kDone,     // result() is final.
  };
  static constexpr Duration kBetweenMonitors = Seconds(2);
  static constexpr int kUsualFailures = 3;

  // Nothing if the resource has no check, or if this operation does not depend on it.
  static std::optional<HealthCheck> of(const Operation& operation, Logger log);

  void begin_run(Time now);
  Step step() const { return step_; }
  ProcessSpec invocation(const Paths& paths, Duration left) const;  // `left` of the operation's timeout.
  const Operation& monitor() const { return monitor_; }
  const OpResult& result() const { return result_; }

  void on_agent(OpResult answer);  // Ends kAgent or kMonitor.
  void on_check(const ProcessResult& process, Time now);
  // These two end the waiting of a start. Otherwise they do nothing.
  void on_timeout();
  void on_stop();

 private:
  HealthCheck(const Operation& operation, HealthCheckOptions options, Logger log);
  void on_no_pass(const CheckAnswer& answer, Time now);
  void count_failure(Time now);
  void impair(Impairment impairment, Time now);
  void degrade(std::string reason);
  std::string subject() const;
  void fail_start(std::string_view when, std::string_view more = {});

  Logger log_;
  HealthCheckOptions options_;
  bool starts_;
  Operation monitor_;
  int most_failures_ = kUsualFailures;
  Step step_ = Step::kAgent;
  OpResult result_;
  std::string reason_;  // Of the last check of this run that failed.
  int failures_ = 0;    // In a row.
  Time run_began_{}, failing_since_{};
  std::optional<Time> impaired_since_;  // No check has passed since then.
  bool unrunnable_ = false;
  bool is_loading_ = false;  // So the server has said in `reason_`.
  bool counts_failures_;
  bool was_running_ = false;  // Of a start: so the agent's last monitor has said.
  std::string remark_;        // The exit reason of that monitor.
};

}  // namespace systole::lrmd
