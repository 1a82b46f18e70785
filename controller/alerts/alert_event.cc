#include "controller/alerts/alert_event.h"

#include <algorithm>
#include <array>
#include <ctime>

#include "base/ocf.h"
#include "controller/records/properties.h"
#include "controller/records/results.h"
#include "stonith/fencer.h"

namespace systole::controller {
namespace {

// The words of Pacemaker's status output: agents compare them with "ok".
std::string_view result_description(const Recorded& op) {
  static constexpr std::array<std::string_view, 8> kStatuses = {"complete",      "Cancelled",    "Timed Out",
                                                                "NOT SUPPORTED", "Error",        "Hard error",
                                                                "Fatal error",   "Not installed"};
  const auto status = static_cast<std::size_t>(op.status);
  if (status != 0) return status < kStatuses.size() ? kStatuses[status] : "Error";
  return ocf_text(op.rc);
}

std::string strftime_text(const std::string& conversion, const std::tm& time) {
  char text[256];
  return {text, std::strftime(text, sizeof text, conversion.c_str(), &time)};
}

// One conversion, from its % through its letter.
std::string converted_time(std::string_view conversion, const std::tm& time, Duration fraction) {
  if (conversion == "%:z") return strftime_text("%z", time).insert(3, ":");
  if (!conversion.ends_with('N')) return strftime_text(std::string(conversion), time);
  const std::int64_t digits = parse_number(conversion.substr(1, conversion.size() - 2)).value_or(0);
  return fmt::format("{:09}", fraction.count()).substr(0, digits > 0 ? static_cast<std::size_t>(digits) : 9);
}

}  // namespace

AlertEvent node_event(const std::string& node, NodeId id, bool member) {
  return {AlertEvent::Kind::kNode,
          {{"kind", "node"},
           {"node", node},
           {"nodeid", std::to_string(raw(id))},
           {"summary", fmt::format("Node {} is {}", node, member ? "member" : "lost")},
           {"desc", member ? "member" : "lost"}}};
}

AlertEvent fencing_event(const stonith::Outcome& outcome) {
  const stonith::Request& request = outcome.request;
  std::string desc = fmt::format("Operation {} of {}", request.action, request.target);
  if (!outcome.executed_by.empty()) desc += " by " + outcome.executed_by;
  desc += fmt::format(" for {}: ", request.origin);
  desc += outcome.succeeded
              ? "OK"
              : fmt::format("{} ({})", outcome.called_off ? "Cancelled" : "Error", outcome.reason);
  return {AlertEvent::Kind::kFencing,
          {{"kind", "fencing"},
           {"node", request.target},
           {"task", request.action},
           {"rc", outcome.succeeded ? "0" : "1"},
           {"summary", "Fencing: " + desc},
           {"desc", desc}}};
}

AlertEvent resource_event(const Recorded& op) {
  const auto key = parse_transition_key(op.transition_key);
  const bool expected = op.status == 0 && op.rc == (key ? key->expected_rc : 0);
  std::string summary = fmt::format("Resource {}: {} on {}{}: {}", op.resource, op.task, op.node,
                                    expected ? "" : " failed", result_description(op));
  if (!op.exit_reason.empty()) summary += fmt::format(" ({})", op.exit_reason);
  return {AlertEvent::Kind::kResource,
          {{"kind", "resource"},
           {"node", op.node},
           {"rsc", op.resource},
           {"task", op.task},
           {"interval", std::to_string(op.interval_ms)},
           {"rc", std::to_string(op.rc)},
           {"target_rc", std::to_string(key ? key->expected_rc : 0)},
           {"status", std::to_string(op.status)},
           {"exec_time", std::to_string(op.exec_ms)},
           {"summary", summary},
           {"exit_reason", op.exit_reason},
           {"desc", std::string(result_description(op))}}};
}

AlertEvent attribute_event(const std::string& node, const std::string& name, const std::string& value) {
  return {AlertEvent::Kind::kAttribute,
          {{"kind", "attribute"},
           {"node", node},
           {"attribute_name", name},
           {"attribute_value", value},
           {"summary",
            fmt::format("Attribute {} of {} {}", name, node, value.empty() ? "was deleted" : "changed")}}};
}

bool is_worth_an_alert(const Recorded& op) {
  if (op.status == static_cast<int>(lrmd::OpStatus::kCancelled)) return false;
  return op.task != "monitor" || op.interval_ms > 0 || has_failed(op);
}

std::string format_timestamp(std::string_view format, WallTime at) {
  const std::time_t seconds = epoch_seconds(at);
  std::tm time{};
  ::localtime_r(&seconds, &time);
  std::string text;
  for (;;) {
    const std::size_t percent = format.find('%');
    const std::size_t letter = format.find_first_not_of("0123456789_-^#:EO", percent + 1);
    if (percent == std::string_view::npos || letter == std::string_view::npos) return text.append(format);
    text += format.substr(0, percent);
    text +=
        converted_time(format.substr(percent, letter + 1 - percent), time, at - WallTime(Seconds(seconds)));
    format.remove_prefix(letter + 1);
  }
}

}  // namespace systole::controller
