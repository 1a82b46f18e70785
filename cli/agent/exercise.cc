#include "cli/agent/exercise.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "base/ocf.h"
#include "base/text.h"
#include "cli/tool/output.h"
#include "lrmd/invocation.h"

namespace systole::cli::agent {
namespace {

using Grade = Verdict::Result;

constexpr int kSuccess = 0, kBadArguments = 2, kUnimplemented = 3, kNotConfigured = 6, kNotRunning = 7,
              kRunningPromoted = 8, kDegraded = 190, kDegradedPromoted = 191;

struct Step {
  const char* check;
  const char* action;
  std::vector<int> codes;   // The first is the one to name.
  const char* consequence;  // Of any other.
  Grade otherwise = Grade::kFailed;
};

// The exit reason, or else the last line on standard error.
std::string last_words(std::string_view errors) {
  if (const auto at = errors.rfind(lrmd::kReasonPrefix); at != std::string_view::npos) {
    errors.remove_prefix(at + lrmd::kReasonPrefix.size());
    return std::string(errors.substr(0, errors.find('\n')));
  }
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
      : subject_(subject), description_(description), parameters_(parameters), report_(report) {}

  void run() {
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
    if (starts()) {
      optional_actions();
      if (description_.offers("promote") && description_.offers("demote")) roles();
    }
    stops("stop succeeds", "monitor reports a stopped resource after stop");
    expect({"a second stop succeeds", "stop", {kSuccess}, "A failed stop gets the node fenced."});
    leaves_no_process();
    report_({slow_.empty() ? Grade::kPassed : Grade::kWarning,
             "actions take less than half of their advertised timeouts",
             fmt::format("{}", fmt::join(slow_, "; "))});
  }

 private:
  void skip(const char* check, const char* why) { report_({Grade::kSkipped, check, why}); }

  bool expect(const Step& step) { return expect(step, parameters_); }

  bool expect(const Step& step, const Parameters& parameters, const std::string& suffix = "") {
    const auto listed = description_.timeouts.find(step.action);
    const Milliseconds timeout = listed == description_.timeouts.end() ? kDefaultTimeout : listed->second;
    const auto answer = subject_.run(step.action, parameters, timeout);
    const std::string check = step.check + suffix;
    if (!answer) {
      const bool killed = answer.error().code == Errc::kTimeout;
      report_({Grade::kFailed, check,
               killed ? fmt::format("{} was killed after its timeout of {} ms. {}", step.action,
                                    timeout.count(), step.consequence)
                      : answer.error().message});
      return false;
    }
    if (answer->took * 2 > timeout)
      slow_.push_back(fmt::format("{} took {} of {} ms", step.action, answer->took.count(), timeout.count()));
    const bool good = std::ranges::count(step.codes, answer->code) > 0;
    report_({good ? Grade::kPassed : step.otherwise, check, good ? "" : mismatch_text(step, *answer)});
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

  bool monitors(const char* check, int code, const char* consequence) {
    Parameters recurring = parameters_;
    recurring["CRM_meta_interval"] = "10000";
    std::vector<int> codes{code};
    if (code != kNotRunning) codes.push_back(code == kSuccess ? kDegraded : kDegradedPromoted);
    return expect({check, "monitor", codes, consequence}, recurring);
  }

  bool starts() {
    if (!expect({"start succeeds", "start", {kSuccess}, "The resource would be banned from the node."}))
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

  void stops(const char* check, const char* then) {
    if (expect({check,
                "stop",
                {kSuccess},
                "A failed stop gets the node fenced. The resource may still be active on this host."}))
      expect({then,
              "monitor",
              {kNotRunning},
              "stop must return only when the service is down, or it may run on two nodes."});
  }

  void leaves_no_process() {
    constexpr Milliseconds kTimeForHelpers{3000};  // Such as one that sends gratuitous ARP.
    const auto left = subject_.survivors(kTimeForHelpers);
    report_({left.empty() ? Grade::kPassed : Grade::kFailed, "no process is left after stop",
             left.empty()
                 ? ""
                 : fmt::format("Still running: {}. Either stop does not end the service, or a second start "
                               "launched another copy. It would run on two nodes after a move.",
                               fmt::join(left, ", "))});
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
    report_({scored ? Grade::kPassed : Grade::kWarning, "a running instance has a promotion score",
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
  const Report& report_;
  std::vector<std::string> slow_;
};

}  // namespace

void exercise(Subject& subject, const Description& description, const Parameters& parameters,
              const Report& report) {
  Exercise(subject, description, parameters, report).run();
}

}  // namespace systole::cli::agent
