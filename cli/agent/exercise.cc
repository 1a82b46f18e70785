#include "cli/agent/exercise.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "admin/session/agent_call.h"
#include "base/ocf.h"
#include "base/text.h"
#include "cli/tool/output.h"

namespace systole::cli::agent {
namespace {

using Grade = Verdict::Result;

constexpr int kSuccess = 0, kBadArguments = 2, kUnimplemented = 3, kNotConfigured = 6, kNotRunning = 7,
              kRunningPromoted = 8, kDegraded = 190, kDegradedPromoted = 191;

constexpr Milliseconds kTimeForHelpers{3000};  // Such as one that sends gratuitous ARP.
constexpr Milliseconds kTimeToExit{500};       // For a process that has just removed its PID file.
constexpr const char* kFenced = "A failed stop gets the node fenced.";
constexpr const char* kBanned = "The resource would be banned from the node.";
constexpr const char* kNoticesCrash = "monitor notices that the service was killed";
constexpr const char* kCrashChecks = "recovery from a crash";
constexpr const char* kHidingChecks = "a node without the program";

struct Step {
  const char* check;
  const char* action;
  std::vector<int> codes;   // The first is the one to name.
  const char* consequence;  // Of any other.
  Grade otherwise = Grade::kFailed;
};

// The exit reason, or else the last line on standard error.
std::string last_words(std::string_view errors) {
  if (std::string reason = exit_reason_of({.errors = std::string(errors)}); !reason.empty()) return reason;
  errors = errors.substr(0, errors.find_last_not_of('\n') + 1);
  return std::string(errors.substr(errors.rfind('\n') + 1));
}

std::string mismatch_text(const Step& step, const Answer& answer) {
  const std::string said = last_words(answer.errors);
  return fmt::format("{} returned {} ({}), expected {} ({}){}. {}", step.action, answer.code,
                     ocf_text(answer.code), step.codes.front(), ocf_text(step.codes.front()),
                     said.empty() ? "" : fmt::format("; it said \"{}\"", beginning(said, 300)),
                     step.consequence);
}

class Exercise {
 public:
  Exercise(Subject& subject, const Description& description, const Parameters& parameters,
           const Report& report)
      : subject_(subject), description_(description), parameters_(parameters), receiver_(report) {}

  void run(Killing killing) {
    if (!validates() || !is_stopped())
      return skip("the resource's life cycle", "an earlier check must pass first");
    expect({"an unknown action is refused",
            "no-such-action",
            {kUnimplemented},
            "Clusters may call actions that it does not know.",
            Grade::kWarning});
    expect({"stop succeeds when the resource is already stopped",
            "stop",
            {kSuccess},
            "A failed stop gets the node fenced."});
    const auto began = std::chrono::steady_clock::now();
    std::vector<Process> service;
    if (starts()) {
      service = subject_.survivors(Origin::kStart, {});
      optional_actions();
      if (description_.offers("promote") && description_.offers("demote")) roles();
    }
    stops("stop succeeds", "monitor reports a stopped resource after stop");
    expect({"a second stop succeeds", "stop", {kSuccess}, "A failed stop gets the node fenced."});
    leaves_no_process("no process is left after stop");
    helpers_live_ =
        std::max(helpers_live_, std::chrono::ceil<Milliseconds>(std::chrono::steady_clock::now() - began));
    const std::vector<Process> late = failed_ ? std::vector<Process>() : processes_after_stop();
    // So nothing is killed unless the agent's stop was seen to end it. A daemon that its start launches for
    // the whole host is safe.
    if (failed_) {
      skip(kHidingChecks, "an earlier check must pass first");
      skip(kCrashChecks, "an earlier check must pass first");
    } else {
      works_without_program(service);
      survives_crashes(service, killing);
      stop_waits(late);
    }
    tell({slow_.empty() ? Grade::kPassed : Grade::kWarning,
          "actions take less than half of their advertised timeouts",
          fmt::format("{}", fmt::join(slow_, "; "))});
  }

 private:
  void tell(const Verdict& verdict) {
    failed_ = failed_ || verdict.result == Grade::kFailed;
    receiver_(verdict);
  }

  void skip(const char* check, const std::string& why) { tell({Grade::kSkipped, check, why}); }

  Milliseconds timeout_of(const std::string& action) const {
    const auto listed = description_.timeouts.find(action);
    return listed == description_.timeouts.end() ? kDefaultTimeout : listed->second;
  }

  bool expect(const Step& step) { return expect(step, parameters_); }

  bool expect(const Step& step, const Parameters& parameters, const std::string& suffix = "",
              const Programs& hidden = {}) {
    return judge(step, step.check + suffix,
                 subject_.run({step.action, parameters, timeout_of(step.action), hidden}));
  }

  bool judge(const Step& step, const std::string& check, const Result<Answer>& answer) {
    const Milliseconds timeout = timeout_of(step.action);
    if (!answer) {
      const bool killed = answer.error().code == Errc::kTimeout;
      tell({Grade::kFailed, check,
            killed ? fmt::format(
                         "{} was killed after its timeout of {} ms. {} -VV shows where a shell agent waits.",
                         step.action, timeout.count(), step.consequence)
                   : answer.error().message});
      return false;
    }
    if (answer->took * 2 > timeout)
      slow_.push_back(fmt::format("{} took {} of {} ms", step.action, answer->took.count(), timeout.count()));
    const bool good = std::ranges::count(step.codes, answer->code) > 0;
    tell({good ? Grade::kPassed : step.otherwise, check, good ? "" : mismatch_text(step, *answer)});
    return good;
  }

  bool validates() {
    if (!description_.offers("validate-all")) {
      skip("validate-all accepts the parameters", "the metadata does not list validate-all");
      return true;
    }
    for (const std::string& name : description_.required) {
      Parameters fewer = parameters_;
      fewer.erase(name);
      expect({"validate-all refuses a missing ",
              "validate-all",
              {kNotConfigured, kBadArguments},
              "The mistake would show only when the resource starts.",
              Grade::kWarning},
             fewer, name);
    }
    return expect({"validate-all accepts the parameters",
                   "validate-all",
                   {kSuccess},
                   "Give valid parameters with -o NAME=VALUE."});
  }

  bool is_stopped() {
    return expect({"a probe reports a stopped resource",
                   "monitor",
                   {kNotRunning},
                   "If the resource is active, stop it first. Otherwise the cluster would find it active or "
                   "failed on every node."});
  }

  Result<Answer> recurring_monitor() {
    Parameters recurring = parameters_;
    recurring["CRM_meta_interval"] = "10000";
    return subject_.run({"monitor", recurring, timeout_of("monitor")});
  }

  bool monitors(const char* check, int code, const char* consequence) {
    std::vector<int> codes{code};
    if (code != kNotRunning) codes.push_back(code == kSuccess ? kDegraded : kDegradedPromoted);
    return judge({check, "monitor", codes, consequence}, check, recurring_monitor());
  }

  bool starts() {
    if (!expect(
            {"start succeeds",
             "start",
             {kSuccess},
             "The resource would be banned from the node. The agent has the daemon's environment, and not "
             "your shell's."}))
      return false;
    if (!monitors("monitor reports a running resource right after start", kSuccess,
                  "start must return only when the service is ready."))
      return false;
    expect({"a probe reports the running resource",
            "monitor",
            {kSuccess, kDegraded},
            "After a cleanup it would be started on a second node."});
    expect(
        {"a second start succeeds", "start", {kSuccess}, "Starting a running resource must change nothing."});
    return monitors("the resource still runs after the second start", kSuccess,
                    "Starting a running resource must change nothing.");
  }

  bool stops(const char* check, const char* then) {
    if (!expect({check,
                 "stop",
                 {kSuccess},
                 "A failed stop gets the node fenced. The resource may still be active on this host."}))
      return false;
    outlived_stop_ = !subject_.survivors(Origin::kStart, kTimeToExit).empty() || outlived_stop_;
    return expect({then,
                   "monitor",
                   {kNotRunning},
                   "stop must return only when the service is down, or it may run on two nodes."});
  }

  void leaves_no_process(const char* check) {
    const auto left = subject_.survivors(Origin::kAnyAction, kTimeForHelpers);
    tell({left.empty() ? Grade::kPassed : Grade::kFailed, check,
          left.empty()
              ? ""
              : fmt::format("Still running: {}. Either stop does not end the service, or a second start "
                            "launched another copy. It would run on two nodes after a move.",
                            processes_text(left))});
  }

  // The processes of the start, once those have ended that do so by themselves.
  std::vector<Process> lasting_processes() { return subject_.survivors(Origin::kStart, helpers_live_); }

  // A process that ends soon after the stop is either the service or a helper of the start. Another stop,
  // when the helpers are gone, tells which.
  std::vector<Process> processes_after_stop() {
    if (!outlived_stop_) return {};
    const bool started = expect({"start succeeds, to time another stop", "start", {kSuccess}, kBanned});
    if (started) lasting_processes();
    if (!expect({"that stop succeeds", "stop", {kSuccess}, kFenced}) || !started) return {};
    std::vector<Process> late = subject_.survivors(Origin::kStart, kTimeToExit);
    subject_.survivors(Origin::kAnyAction, kTimeForHelpers);
    return late;
  }

  void stop_waits(const std::vector<Process>& late) {
    constexpr const char* kCheck = "stop waits until the service has ended";
    if (late.empty()) return tell({Grade::kPassed, kCheck, ""});
    tell({monitor_replaces_processes_ ? Grade::kWarning : Grade::kFailed, kCheck,
          fmt::format(
              "Still running {} ms after stop had returned: {}. After a move it would run on two nodes "
              "for that long.",
              kTimeToExit.count(), processes_text(late))});
  }

  // Without those that the agent itself consists of, such as its interpreter.
  Result<Programs> programs_to_hide(const std::vector<Process>& service) {
    Parameters all = parameters_;
    all.insert(description_.defaults.begin(), description_.defaults.end());
    std::vector<std::string> values;
    for (const auto& [name, value] : all) values.push_back(value);
    Programs programs;
    for (const std::string& program : programs_of(values, service)) {
      const auto answer = subject_.run({"meta-data", {}, kDefaultTimeout, {program}});
      if (!answer && answer.error().code == Errc::kUnsupported) return fail(answer.error());
      if (answer && answer->code == kSuccess) programs.insert(program);
    }
    return programs;
  }

  void works_without_program(const std::vector<Process>& service) {
    const auto programs = programs_to_hide(service);
    if (!programs) return skip(kHidingChecks, programs.error().message);
    if (programs->empty())
      return skip(kHidingChecks, "no parameter or process names a program without which the agent can run");
    const std::string names = fmt::format("{}", fmt::join(*programs, ", "));
    const bool probes = expect({"a probe works without ",
                                "monitor",
                                {kNotRunning, ocf::kNotInstalled},
                                "Every node is probed, also one that lacks the software."},
                               parameters_, names, *programs);
    expect({"stop succeeds without ",
            "stop",
            {kSuccess},
            probes ? "If the software is removed and the resource then fails, the node is fenced."
                   : "A stop follows the failed probe, so such a node would be fenced.",
            probes ? Grade::kWarning : Grade::kFailed},
           parameters_, names, *programs);
  }

  void survives_crashes(const std::vector<Process>& service, Killing killing) {
    if (killing == Killing::kForbidden) return skip(kCrashChecks, "--no-kill was given");
    if (service.empty()) return skip(kCrashChecks, "start leaves no process that could be killed");
    if (expect({"start succeeds before the crash", "start", {kSuccess}, kBanned}) && !crashes()) return;
    if (stops("the last stop succeeds", "monitor reports a stopped resource at the end"))
      leaves_no_process("no process is left at the end");
  }

  bool kills() {
    const auto killed = subject_.kill_service();
    if (!killed) skip(kCrashChecks, killed.error().message);
    return killed.has_value();
  }

  static bool says_running(const Result<Answer>& answer) {
    return answer && (answer->code == kSuccess || answer->code == kRunningPromoted ||
                      answer->code == kDegraded || answer->code == kDegradedPromoted);
  }

  // False: a stop has failed, and another would tell nothing.
  bool crashes() {
    std::vector<Process> killed = subject_.survivors(Origin::kStart, {});
    if (!kills()) return true;
    auto answer = recurring_monitor();
    if (says_running(answer)) {
      if (replaces_processes()) return true;
      // It may be right, if only helpers were killed. So once more, when those have ended.
      if (!expect({"stop succeeds after the start's processes were killed", "stop", {kSuccess}, kFenced}))
        return false;
      if (!expect({"start succeeds before another crash", "start", {kSuccess}, kBanned})) return true;
      killed = lasting_processes();
      if (killed.empty()) skip(kCrashChecks, "the processes that start leaves end by themselves");
      if (killed.empty() || !kills()) return true;
      answer = recurring_monitor();
    }
    notices_crash(answer, killed);
    if (!stops("stop succeeds after a crash", "monitor reports a stopped resource after the crash and stop"))
      return false;
    if (expect({"start succeeds after a crash and a stop", "start", {kSuccess}, kBanned}) &&
        monitors("the resource runs again", kSuccess, "It would not recover on this node.") && kills())
      starts_without_stop();
    return true;
  }

  // Of a monitor that has reported no failure after the kill.
  bool replaces_processes() {
    const auto anew = subject_.survivors(Origin::kAnyAction, helpers_live_);
    if (anew.empty()) return false;
    tell(
        {Grade::kWarning, kNoticesCrash,
         fmt::format("monitor reports no failure, and has itself started {}. The cluster would not count the "
                     "crash.",
                     processes_text(anew))});
    monitor_replaces_processes_ = true;
    return true;
  }

  void notices_crash(const Result<Answer>& answer, const std::vector<Process>& killed) {
    const std::string consequence =
        says_running(answer)
            ? fmt::format(
                  "Killed: {}. The service would stay down, and be shown as running. If these "
                  "processes are not the service, use --no-kill.",
                  processes_text(killed))
            : "With that, the cluster would not simply restart the service.";
    judge({kNoticesCrash,
           "monitor",
           {kNotRunning, ocf::kGenericError, ocf::kFailedPromoted},
           consequence.c_str()},
          kNoticesCrash, answer);
  }

  // As after a power loss, when the service's files are still there. The cluster probes, and leaves the stop
  // out only if the probe finds the resource stopped.
  void starts_without_stop() {
    const auto probe = subject_.run({"monitor", parameters_, timeout_of("monitor")});
    const bool needs_no_stop = probe && probe->code == kNotRunning;
    const Grade grade = needs_no_stop ? Grade::kFailed : Grade::kWarning;
    const char* consequence = needs_no_stop
                                  ? "The probe reports it stopped, so after a power loss no stop comes first."
                                  : "The cluster would stop it first, because the probe does not return 7.";
    if (expect({"start succeeds after a crash without a stop", "start", {kSuccess}, consequence, grade}))
      expect({"the resource runs after that start", "monitor", {kSuccess, kDegraded}, consequence, grade});
  }

  void optional_actions() {
    if (description_.offers("reload-agent") && expect({"reload-agent succeeds",
                                                       "reload-agent",
                                                       {kSuccess},
                                                       "A changed parameter would count as a failure."}))
      monitors("the resource still runs after reload-agent", kSuccess, "A reload must not stop the service.");
    if (description_.offers("notify")) {
      Parameters notice = parameters_;
      notice["CRM_meta_notify_type"] = "post";
      notice["CRM_meta_notify_operation"] = "start";
      expect({"notify succeeds", "notify", {kSuccess}, "Notifications must not fail."}, notice);
    }
    if (description_.offers("migrate_to")) skip("live migration", "it needs two nodes");
  }

  void roles() {
    const bool scored = subject_.has_promotion_score();
    tell({scored ? Grade::kPassed : Grade::kWarning, "a running instance has a promotion score",
          scored ? ""
                 : "Without one no instance is promoted. Set it with crm_attribute --promotion in start "
                   "or monitor."});
    constexpr const char* kRepeated = "The cluster may repeat an action after a change of DC.";
    if (!expect({"promote succeeds", "promote", {kSuccess}, "The instance would be restarted."})) return;
    monitors("monitor reports the promoted role", kRunningPromoted,
             "The cluster would recover the promoted instance again and again.");
    expect({"a second promote succeeds", "promote", {kSuccess}, kRepeated});
    if (!expect({"demote succeeds", "demote", {kSuccess}, "The instance would be stopped."})) return;
    monitors("monitor reports the unpromoted role after demote", kSuccess,
             "Two instances could be promoted at once, or the demoted one is down.");
    expect({"a second demote succeeds", "demote", {kSuccess}, kRepeated});
    if (!expect(
            {"promote succeeds after a demotion", "promote", {kSuccess}, "The instance would be restarted."}))
      return;
    stops("stop succeeds in the promoted role", "monitor reports a stopped resource after that stop");
    expect({"start succeeds after that stop",
            "start",
            {kSuccess},
            "The resource would be banned from the node."});
    monitors("the instance starts unpromoted", kSuccess, "Two instances could be promoted at once.");
  }

  Subject& subject_;
  const Description& description_;
  const Parameters& parameters_;
  const Report& receiver_;
  bool failed_ = false;
  bool monitor_replaces_processes_ = false;  // They are then more likely the agent's own than the service.
  bool outlived_stop_ = false;               // A process of the start was seen after a stop.
  Milliseconds helpers_live_ = kTimeForHelpers;  // At most, from the start on.
  std::vector<std::string> slow_;
};

}  // namespace

void exercise(Subject& subject, const Description& description, const Parameters& parameters, Killing killing,
              const Report& report) {
  Exercise(subject, description, parameters, report).run(killing);
}

}  // namespace systole::cli::agent
