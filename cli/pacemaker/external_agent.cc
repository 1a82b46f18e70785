#include "cli/pacemaker/external_agent.h"

#include <algorithm>

#include "base/ocf.h"
#include "base/os/run_program.h"
#include "base/text.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

// Nothing for an operation that is under way.
std::optional<Notification> result_of(pugi::xml_node op) {
  const int status = op.attribute("op-status").as_int(-1);
  const std::string key = op.attribute("operation_key").value(), task = op.attribute("operation").value();
  const std::size_t end = key.rfind("_" + task + "_");
  if (status < 0 || end == std::string::npos) return std::nullopt;
  const auto transition = split(op.attribute("transition-key").value(), ":");
  Notification result{.node = op.attribute("on_node").value(),
                      .resource = key.substr(0, end),
                      .task = task,
                      .description = {},
                      .rc = op.attribute("rc-code").as_int(),
                      .target_rc = transition.size() > 2 ? leading_number<int>(transition[2]) : 0,
                      .status = status};
  constexpr int kTimedOut = 2;
  result.description = status == kTimedOut                            ? "Timed Out"
                       : status == 0 && result.rc == result.target_rc ? "OK"
                                                                      : ocf_text(result.rc);
  return result;
}

}  // namespace

std::vector<Notification> results_in(std::string_view patch) {
  std::vector<Notification> results;
  pugi::xml_document xml;
  xml.load_buffer(patch.data(), patch.size());
  for (const pugi::xpath_node& found : xml.select_nodes("/diff/change//lrm_rsc_op")) {
    // A failure is recorded twice: as the last operation, and as the last failure.
    const auto result = result_of(found.node());
    if (result && std::ranges::count(results, *result) == 0) results.push_back(*result);
  }
  return results;
}

ExternalAgent::ExternalAgent(const Context& context, const Parsed& parsed)
    : context_(context),
      program_(parsed.value("external-agent")),
      recipient_(parsed.value("external-recipient")),
      watches_fencing_(parsed.has("watch-fencing")) {}

void ExternalAgent::on_patch(std::string_view patch) const {
  if (program_.empty()) return;
  for (const Notification& result : results_in(patch)) tell(result);
}

void ExternalAgent::on_fencing(const std::vector<FenceEvent>& history) {
  if (program_.empty() || !watches_fencing_) return;
  std::set<std::string> now;
  for (const FenceEvent& event : history) {
    if (event.pending()) continue;
    const std::string key =
        fmt::format("{} {} {} {}", event.target, event.action, event.completed, event.succeeded);
    now.insert(key);
    if (!known_fencing_ || known_fencing_->contains(key)) continue;
    tell({.node = event.target,
          .resource = {},
          .task = "st_notify_fence",
          .description = fmt::format("Operation {} of {} by {} for {}: {}", event.action, event.target,
                                     event.executed_by, event.origin, event.succeeded ? "OK" : event.reason),
          .rc = event.succeeded ? 0 : 1});
  }
  known_fencing_ = std::move(now);
}

// One after the other, so that they arrive in order.
void ExternalAgent::tell(const Notification& notification) const {
  constexpr Seconds kLongestRun{30};
  auto variables = context_.environment;
  variables["CRM_notify_recipient"] = recipient_;
  variables["CRM_notify_node"] = notification.node;
  variables["CRM_notify_rsc"] = notification.resource;
  variables["CRM_notify_task"] = notification.task;
  variables["CRM_notify_desc"] = notification.description;
  variables["CRM_notify_rc"] = std::to_string(notification.rc);
  variables["CRM_notify_target_rc"] = std::to_string(notification.target_rc);
  variables["CRM_notify_status"] = std::to_string(notification.status);
  std::vector<std::string> environment;
  environment.reserve(variables.size());
  for (const auto& [name, value] : variables) environment.push_back(fmt::format("{}={}", name, value));
  const auto ran = run_program({.words = {program_},
                                .environment = std::move(environment),
                                .capture = ProgramCall::Capture::kNothing,
                                .timeout = kLongestRun,
                                .own_session = true});
  if (!ran) context_.console->err(fmt::format("crm_mon: {}\n", printable(ran.error().message)));
}

}  // namespace systole::cli
