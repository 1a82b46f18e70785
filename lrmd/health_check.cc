#include "lrmd/health_check.h"

#include <cstring>
#include <utility>

#include "base/check.h"
#include "base/secrets.h"
#include "base/text.h"
#include "lrmd/invocation.h"
#include "lrmd/secrets/secret.h"
#include "lrmd/watch/watching_agents.h"

namespace systole::lrmd {
namespace {

bool is_promoted(const OpResult& answer) {
  return answer.rc == ocf::kRunningPromoted || answer.rc == ocf::kDegradedPromoted;
}

CheckState state_in(const std::string& output) {
  CheckState state;
  for (const std::string& line : split(output.substr(std::min(output.find('\n'), output.size())), "\n")) {
    if (line.starts_with(kImpairmentLine))
      state.impairment = impairment_named(line.substr(kImpairmentLine.size()));
    if (line.starts_with(kCertificateLine))
      state.certificate_expires = number_from<std::int64_t>(line.substr(kCertificateLine.size())).value_or(0);
  }
  return state;
}

std::string_view impairment_words(Impairment impairment) {
  switch (impairment) {
    case Impairment::kBusy:
      return "finds the server busy";
    case Impairment::kRefused:
      return "is refused by the server";
    case Impairment::kLoading:
      return "finds the server not ready yet";
    case Impairment::kUnproven:
    case Impairment::kNone:
      break;
  }
  return "has not passed yet";
}

}  // namespace

ProcessSpec check_invocation(const HealthCheckOptions& options, const Paths& paths, Duration patience) {
  ProcessSpec spec;
  spec.argv = {paths.tools + "/systole-check", std::to_string(to_ms(patience))};
  for (const auto& [name, value] : options) {
    // In a bundle a shell stands in between, which drops names with a hyphen. A secret is found by its name.
    std::string variable = "OCF_RESKEY_" + name;
    if (value != kSecretReference) std::ranges::replace(variable, '-', '_');
    spec.environment.emplace_back(std::move(variable), value);
  }
  spec.urgent = true;
  return spec;
}

CheckAnswer check_answer(const HealthCheckOptions& options, const ProcessResult& process) {
  const auto clean = [&](const std::string& text) {
    return printable(trimmed(without_secrets(text.substr(0, text.find('\n')), options)), 400);
  };
  switch (process.end) {
    case ProcessResult::End::kKilledByUs:
      return {CheckExit::kFailed, ""};
    case ProcessResult::End::kSignalled:
      return {CheckExit::kCannotRun, fmt::format("systole-check died of signal {}", process.code)};
    case ProcessResult::End::kFailedToStart:
      return {CheckExit::kCannotRun,
              process.errors.empty()
                  ? fmt::format("systole-check cannot be executed: {}", std::strerror(process.code))
                  : clean(process.errors)};
    case ProcessResult::End::kExited:
      break;
  }
  const bool is_known = process.code <= std::to_underlying(CheckExit::kImpaired);
  return {is_known ? static_cast<CheckExit>(process.code) : CheckExit::kCannotRun,
          clean(process.output.empty() ? process.errors : process.output), state_in(process.output)};
}

std::optional<HealthCheck> HealthCheck::of(const Operation& operation, Logger log) {
  const bool recurs = operation.interval > Milliseconds::zero();
  if (operation.task != (recurs ? "monitor" : "start")) return std::nullopt;
  HealthCheckOptions options;
  for (const auto& [variable, value] : operation.meta)
    if (const std::string name = monitor_option_in(variable); is_health_check_option(name))
      options[name] = value == kStoredCheckPassword ? kSecretReference : value;
  if (recurs ? !options.contains(kHealthCheck) : !start_waits_for_check(options)) return std::nullopt;
  return HealthCheck(operation, std::move(options), std::move(log));
}

HealthCheck::HealthCheck(const Operation& operation, HealthCheckOptions options, Logger log)
    : log_(std::move(log)),
      options_(std::move(options)),
      starts_(operation.task == "start"),
      monitor_(operation),
      counts_failures_(start_waits_for_check(options_)) {
  // With an interval, because agents excuse in a probe what they call a failure otherwise.
  monitor_.task = "monitor";
  monitor_.interval = std::chrono::duration_cast<Milliseconds>(kBetweenMonitors);
  monitor_.meta.erase("CRM_meta_name");
  monitor_.meta[kAwaitsCheck] = "true";
  if (const auto given = options_.find(kHealthCheckFailures); given != options_.end())
    most_failures_ = std::max(1, number_from<int>(given->second).value_or(kUsualFailures));
}

void HealthCheck::begin_run(Time now) {
  run_began_ = now;
  step_ = Step::kAgent;
  reason_.clear();
}

ProcessSpec HealthCheck::invocation(const Paths& paths, Duration left) const {
  // It is to end with its reason before the timeout kills it.
  const Duration patience = std::clamp<Duration>(left / 2, Milliseconds(250), kBetweenMonitors);
  return check_invocation(options_, paths, starts_ ? patience : Duration::zero());
}

void HealthCheck::on_agent(OpResult answer) {
  check(step_ == Step::kAgent || step_ == Step::kMonitor, "an agent has answered that was not asked");
  const bool runs = finds_running(answer);
  if (step_ == Step::kAgent) {
    result_ = std::move(answer);
    const bool has_role = is_promoted(result_) || !options_.contains(kHealthCheckRole);
    step_ = runs && has_role ? Step::kCheck : Step::kDone;
    // Many programs exit when their backend is down. It must not matter whether they do so within start_wait.
    if (starts_ && monitor_.agent == AgentId{"ocf", "systole", "Process"} &&
        result_.status == OpStatus::kDone && result_.rc == ocf::kGenericError)
      result_.obstacle = kFailedCheck;
  } else if (runs || answer.status != OpStatus::kDone) {
    was_running_ |= runs;
    if (runs) remark_ = std::move(answer.exit_reason);
    step_ = Step::kCheck;
  } else {
    fail_start("before the resource failed", answer.exit_reason);
  }
}

void HealthCheck::on_check(const ProcessResult& process, Time now) {
  check(step_ == Step::kCheck, "a health check has answered that was not asked");
  const CheckAnswer answer = check_answer(options_, process);
  const bool was_unrunnable = std::exchange(unrunnable_, answer.exit == CheckExit::kCannotRun);
  result_.exec_time += process.ran;
  result_.check.certificate_expires = answer.state.certificate_expires;
  step_ = Step::kDone;
  if (unrunnable_) {
    if (!was_unrunnable)
      log_.warning("The health check of {} cannot be run: {}", monitor_.resource, answer.reason);
    if (!starts_) degrade("its health check cannot be run: " + answer.reason);
  } else if (answer.exit == CheckExit::kPassed) {
    if (failures_ > 0 || impaired_since_)
      log_.notice("The health check of {} passes again", monitor_.resource);
    failures_ = 0;
    impaired_since_.reset();
    counts_failures_ = true;
  } else {
    on_no_pass(answer, now);
  }
}

void HealthCheck::on_no_pass(const CheckAnswer& answer, Time now) {
  const bool is_answered = answer.exit == CheckExit::kImpaired;
  // A check that the timeout has cut short tells nothing new.
  if (!answer.reason.empty() || reason_.empty()) {
    reason_ = answer.reason.empty() ? "No answer" : answer.reason;
    is_loading_ = answer.state.impairment == Impairment::kLoading;
  }
  if (starts_) {
    if (!is_answered || is_loading_) step_ = Step::kMonitor;
  } else if (is_answered) {
    failures_ = 0;
    counts_failures_ = true;
    impair(answer.state.impairment, now);
  } else if (counts_failures_) {
    count_failure(now);
  } else {
    impair(Impairment::kUnproven, now);
  }
}

void HealthCheck::count_failure(Time now) {
  if (failures_ == 0) failing_since_ = run_began_;
  failures_ = std::min(failures_, most_failures_ - 1) + 1;
  result_.failed_checks = std::min(failures_, kChecksThatConfirm);
  result_.failing_for = now - failing_since_;
  if (failures_ < most_failures_) {
    log_.warning("The health check of {} has failed ({} of {} in a row): {}", monitor_.resource, failures_,
                 most_failures_, reason_);
    return degrade(fmt::format("{} fails, and the resource is recovered after {} failures in a row: {}",
                               subject(), most_failures_, reason_));
  }
  result_.rc = is_promoted(result_) ? ocf::kFailedPromoted : ocf::kGenericError;
  result_.exit_reason =
      fmt::format("{} has failed{}: {}", subject(),
                  failures_ > 1 ? fmt::format(" {} times in a row", failures_) : "", reason_);
}

void HealthCheck::impair(Impairment impairment, Time now) {
  if (!impaired_since_) {
    impaired_since_ = run_began_;
    log_.notice("The health check of {} {}: {}", monitor_.resource, impairment_words(impairment), reason_);
  }
  result_.check.impairment = impairment;
  result_.check.lasts = now - *impaired_since_ >= kLastingImpairment;
  degrade(fmt::format("{} {}: {}", subject(), impairment_words(impairment), reason_));
}

void HealthCheck::degrade(std::string reason) {
  result_.rc = is_promoted(result_) ? ocf::kDegradedPromoted : ocf::kDegraded;
  result_.exit_reason = std::move(reason);
}

std::string HealthCheck::subject() const {
  const std::string url = without_secrets(options_.find(kHealthCheck)->second, options_);
  return "its health check " + printable(beginning(url, 200), 200);
}

void HealthCheck::on_timeout() {
  if (!starts_ || step_ == Step::kDone || reason_.empty()) return;
  fail_start(fmt::format("within {:g} s", static_cast<double>(monitor_.timeout.count()) / 1000));
  if (was_running_)
    result_.exit_reason += "; it was still running, so raise `op start timeout` if it needs longer";
  if (!remark_.empty()) result_.exit_reason += "; " + remark_;
  result_.check.impairment = is_loading_ ? Impairment::kLoading : Impairment::kUnproven;
}

void HealthCheck::on_stop() {
  if (!starts_ || step_ == Step::kDone) return;
  // It is neither a success, on which other starts could follow, nor a failure that counts against the node.
  step_ = Step::kDone;
  result_.status = OpStatus::kCancelled;
  result_.rc = ocf::kGenericError;
  result_.exit_reason = "it was to stop before its health check had passed";
}

void HealthCheck::fail_start(std::string_view when, std::string_view more) {
  step_ = Step::kDone;
  result_.rc = ocf::kGenericError;
  result_.obstacle = kFailedCheck;
  result_.exit_reason = fmt::format("{} did not pass {}", subject(), when);
  if (const std::string_view why = more.empty() ? reason_ : more; !why.empty())
    result_.exit_reason += fmt::format(": {}", why);
}

}  // namespace systole::lrmd
