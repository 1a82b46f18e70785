#include "cli/fencing/events.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "cli/session/output.h"

namespace systole::cli {
namespace {

// An origin reads "CLIENT on NODE".
std::pair<std::string, std::string> client_and_node(const FenceEvent& event) {
  const std::size_t on = event.origin.rfind(" on ");
  if (on == std::string::npos) return {"systoled", event.origin};
  return {event.origin.substr(0, on), event.origin.substr(on + 4)};
}

const char* event_status(const FenceEvent& event) {
  return event.completed == 0 ? "pending" : event.succeeded ? "success" : "failed";
}

// The target rejoined, or the partition lost its right to fence. Old daemons say so only in the reason,
// and old tools look only there, so the fencer must keep these phrases.
bool was_withdrawn(const FenceEvent& event) {
  return event.called_off || event.reason.find(" is a member") != std::string::npos ||
         event.reason.find(" since it was asked") != std::string::npos;
}

std::optional<Finding> finding_of_event(const FenceEvent& event, bool member) {
  const std::string target = printable(event.target), remark = printable(event_remark(event));
  const std::string check =
      fmt::format("crm fencing check {0}; after fixing the cause: crm fencing cleanup {0}", target);
  const auto finding = [](Finding::Grade grade, std::string text, std::string remedy) {
    return Finding{grade, "fencing", std::move(text), std::move(remedy)};
  };
  if (event.succeeded) {
    if (!needs_attention(event)) return std::nullopt;
    return finding(Finding::Grade::kNote,
                   fmt::format("{} was fenced by {}, but {}", target, printable(event.device), remark),
                   check);
  }
  if (was_withdrawn(event) && (member || event.called_off)) {
    if (event.failed_attempts.empty()) return std::nullopt;
    return finding(Finding::Grade::kNote, fmt::format("the fencing of {} was called off: {}", target, remark),
                   check);
  }
  return finding(
      Finding::Grade::kWrong,
      fmt::format("{} could not be fenced ({}): {}", target, printable(event.action), remark),
      member
          ? check
          : "repair its device or, if you have verified that it is off: stonith_admin --confirm " + target);
}

}  // namespace

std::string history_line(const FenceEvent& event) {
  const std::string action = event.action == "off"  ? "turn off"
                             : event.action == "on" ? "turn on"
                                                    : event.action;
  const auto [client, node] = client_and_node(event);
  if (event.completed == 0)
    return printable(
        fmt::format("{} of {} pending: client={}, origin={}", action, event.target, client, node));
  const std::string remark = event_remark(event);
  return printable(fmt::format(
      "{} of {} {}: delegate={}, client={}, origin={}, {}='{}'{}{}", action, event.target,
      event.succeeded ? "successful" : "failed", event.executed_by, client, node,
      event.succeeded ? "completed" : "last-failed", ctime_text(event.completed),
      event.device.empty() ? "" : ", device=" + event.device, remark.empty() ? "" : " (" + remark + ")"));
}

void add_event_xml(pugi::xml_node parent, const FenceEvent& event) {
  const pugi::xml_node element = add(parent, "fence_event");
  const auto [client, node] = client_and_node(event);
  set(element, "action", event.action);
  set(element, "target", event.target);
  set(element, "client", client);
  set(element, "origin", node);
  set(element, "status", event_status(event));
  if (!event.executed_by.empty()) set(element, "delegate", event.executed_by);
  if (event.completed != 0) set(element, "completed", iso_text(event.completed));
  if (const std::string remark = event_remark(event); !remark.empty()) set(element, "exit-reason", remark);
}

std::string history_json(const std::vector<FenceEvent>& events) {
  std::vector<std::string> objects;
  for (const FenceEvent& e : events) {
    std::vector<std::string> attempts;
    std::ranges::transform(e.failed_attempts, std::back_inserter(attempts), json_string);
    objects.push_back(fmt::format(
        R"({{"target":{},"action":{},"status":"{}","called_off":{},"survived":{},"device":{},"delegate":{},"origin":{},"completed":{},"reason":{},"failed_attempts":[{}]}})",
        json_string(e.target), json_string(e.action), event_status(e), e.called_off, e.survived,
        json_string(e.device), json_string(e.executed_by), json_string(e.origin), e.completed,
        json_string(e.reason), fmt::join(attempts, ",")));
  }
  return fmt::format("{{\"events\":[{}]}}\n", fmt::join(objects, ","));
}

std::vector<FenceEvent> events_of(std::vector<FenceEvent> events, const std::string& node) {
  if (!node.empty() && node != "*")
    std::erase_if(events, [&](const FenceEvent& event) { return event.target != node; });
  return events;
}

std::vector<Finding> history_findings(const std::vector<FenceEvent>& events, const ClusterInfo& info) {
  std::map<std::string, const FenceEvent*> last;
  for (const FenceEvent& event : events) {
    const auto found = last.find(event.target);
    // Newest first, so of two in one second the first counts.
    if (event.completed != 0 && (found == last.end() || found->second->completed < event.completed))
      last[event.target] = &event;
  }
  std::vector<Finding> findings;
  for (const auto& [target, event] : last) {
    const ClusterInfo::Node* node = info.find(target);
    if (auto finding = finding_of_event(*event, node != nullptr && node->member))
      findings.push_back(std::move(*finding));
  }
  return findings;
}

}  // namespace systole::cli
