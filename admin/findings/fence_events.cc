#include "admin/findings/fence_events.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "base/shell_quoted.h"
#include "base/unix_time.h"
#include "cib/fencing/registry.h"
#include "pengine/analysis/reasons.h"
#include "report/format/json_line.h"
#include "report/format/output.h"
#include "report/status/fencing_words.h"

namespace systole::cli {
namespace {

// Pacemaker's fields `client` and `origin`.
std::pair<std::string, std::string> client_and_node(const FenceEvent& event) {
  if (event.requester.program.empty()) return {"systoled", event.origin};
  return {client_text(event.requester), event.requester.node};
}

Finding pending_finding(const FenceEvent& event) {
  return {Finding::Grade::kNote, "fencing", printable(pending_text(event)),
          printable(fmt::format("wait for its result: crm fencing history {}", shell_quoted(event.target)))};
}

// What to do about a lost node whose last fencing failed. `next`: the request that follows it, or null.
std::string unfenced_remedy(const std::string& target, const FenceEvent* next) {
  if (next != nullptr && next->wait != FenceWait::kNone)
    return "another attempt is pending: wait for its result";
  return fmt::format(
      "{}repair its device or, if you have verified that it is off: {} (it asks the power switch first)",
      next != nullptr ? "another attempt is under way; if that fails too, " : "",
      pengine::start_without({target}));
}

// `may_run`: nobody is to confirm that the target is off.
std::optional<Finding> finding_of_event(const FenceEvent& event, bool may_run, const FenceEvent* next) {
  const std::string target = printable(event.target), remark = printable(event_remark(event));
  const std::string check = fmt::format(
      "crm fencing check {0}; after fixing the cause: crm fencing cleanup {0}", shell_quoted(target));
  const auto finding = [](Finding::Grade grade, std::string text, std::string remedy) {
    return Finding{grade, "fencing", std::move(text), std::move(remedy)};
  };
  if (event.succeeded) {
    if (!needs_attention(event)) return std::nullopt;
    return finding(Finding::Grade::kNote,
                   fmt::format("{} was fenced by {}, but {}", target, printable(event.device), remark),
                   check);
  }
  if (event.called_off || (event.withdrawn && may_run)) {
    if (event.failed_attempts.empty()) return std::nullopt;
    return finding(Finding::Grade::kNote, fmt::format("the fencing of {} was called off: {}", target, remark),
                   check);
  }
  return Finding{.grade = Finding::Grade::kWrong,
                 .area = "fencing",
                 .text = event.action == "on" ? fmt::format("{} could not be unfenced: {}", target, remark)
                                              : fmt::format("{} could not be fenced ({}): {}", target,
                                                            printable(event.action), remark),
                 .remedy = may_run || event.action == "on" ? check : unfenced_remedy(target, next),
                 .kind = Finding::Kind::kFencingFailed,
                 .object = event.target};
}

// `runs`: the node has power from another feed, or someone has switched it on.
Finding left_off_finding(const FenceEvent& event, bool runs) {
  const std::string node = shell_quoted(event.target);
  return {runs ? Finding::Grade::kNote : Finding::Grade::kWrong,
          "fencing",
          printable(
              fmt::format("{} was switched off for a reboot, and device {} has not switched it on again: {}",
                          event.target, event.device, event_remark(event))),
          printable(runs ? fmt::format(
                               "check that it has power from that device, then: crm fencing cleanup {}", node)
                         : fmt::format("switch it on by hand, or with: stonith_admin --unfence {}", node)),
          Finding::Kind::kDeviceFailed,
          event.device,
          {{Fix::Kind::kEdit, event.device}},
          from_epoch_seconds(event.completed)};
}

// Any later success ends the matter: the node was switched on, was rebooted again, or is to be off.
bool is_overtaken(const FenceEvent& left_off, const std::vector<FenceEvent>& events) {
  return std::ranges::any_of(events, [&](const FenceEvent& other) {
    const bool replaces = other.succeeded || (other.left_off() && other.device == left_off.device);
    return replaces && other.target == left_off.target && other.completed_ms > left_off.completed_ms;
  });
}

}  // namespace

std::string history_line(const FenceEvent& event) {
  const auto [client, node] = client_and_node(event);
  const std::string remark = event_remark(event), aside = remark.empty() ? "" : " (" + remark + ")";
  if (event.pending())
    return printable(fmt::format("{}: client={}, origin={}{}{}", event_headline(event), client, node,
                                 cause_field(event), aside));
  const std::string later = later_success_text(event);
  return printable(fmt::format(
      "{}: delegate={}, client={}, origin={}, {}='{}'{}{}{}{}", event_headline(event), event.executed_by,
      client, node, event.succeeded || event.called_off ? "completed" : "last-failed",
      ctime_text(event.completed), event.device.empty() ? "" : ", device=" + event.device, cause_field(event),
      aside, later.empty() ? "" : " (" + later + ")"));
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
  const auto miswired_json = [](const FenceEvent::Miswired& each) {
    return OrderedJson{{"node", each.node}, {"device", each.device}};
  };
  const auto event_json = [&](const FenceEvent& e) {
    OrderedJson json{
        {"target", e.target},
        {"action", e.action},
        {"status", event_status(e)},
        {"called_off", e.called_off},
        {"survived", e.survived},
        {"device", e.device},
        {"delegate", e.executed_by},
        {"origin", e.origin},
        {"completed", e.completed},
        {"reason", e.pending() ? progress_text(e) : e.reason},
        {"failed_attempts", e.failed_attempts},
        {"instead_of", e.instead_of},
        {"miswired", json_array(e.miswired, miswired_json)},
        {"cause", fence_cause_name(e.cause.kind)},
        {"cause_resource", e.cause.resource},
        {"cause_operation", e.cause.operation},
        {"why", fence_cause_text(e.cause)},
        {"requester",
         {{"program", e.requester.program}, {"user", e.requester.user}, {"node", e.requester.node}}},
        {"later_success", e.later_success.has_value()}};
    if (e.pending())
      json.update({{"wait", wait_name(e.wait)}, {"time_left_ms", e.time_left.count()}, {"since", e.since}});
    return json;
  };
  return json_line({{"events", json_array(events, event_json)}});
}

std::vector<FenceEvent> events_of(std::vector<FenceEvent> events, const std::string& node) {
  if (!node.empty() && node != "*")
    std::erase_if(events, [&](const FenceEvent& event) { return event.target != node; });
  return events;
}

bool fenced_since(const std::vector<FenceEvent>& events, const std::string& node, const std::string& action,
                  std::int64_t since) {
  return std::ranges::any_of(events, [&](const FenceEvent& e) {
    return e.succeeded && !e.survived && e.target == node && e.action == action && e.completed >= since;
  });
}

unsigned unexplained_departures(const std::vector<FenceEvent>& events, const std::string& node,
                                unsigned departures, WallTime now) {
  // The ring forgets one departure in a minute, and notices a fenced node's some seconds after the fencing.
  const std::int64_t since = epoch_seconds(now) - std::int64_t{60} * departures - 15;
  const auto fenced = std::ranges::count_if(events, [&](const FenceEvent& e) {
    return e.succeeded && e.target == node && e.action != "on" && e.cause.hits_running_node() &&
           e.completed >= since;
  });
  return departures - std::min(departures, static_cast<unsigned>(fenced));
}

const FenceEvent* pending_fencing(const std::vector<FenceEvent>& events, const std::string& node) {
  const auto found = std::ranges::find_if(events, [&](const FenceEvent& event) {
    return event.pending() && event.target == node && event.action != "on";
  });
  return found == events.end() ? nullptr : &*found;
}

Finding miswiring_finding(const FenceEvent& event) {
  if (event.miswired.size() == 1 && event.miswired[0].device == cib::fencing::kWatchdogDevice)
    return {Finding::Grade::kWrong,
            "fencing",
            printable(fmt::format(
                "the watchdog of {} has not reset it, so the cluster does not rely on that watchdog",
                event.target)),
            printable(fmt::format(
                "repair it or name another in SBD_WATCHDOG_DEV, then prove it with: crm fencing check "
                "--fire {0} --level watchdog. To trust it without a test: crm fencing cleanup {0}",
                shell_quoted(event.target))),
            Finding::Kind::kMiswired,
            event.target};
  std::vector<std::string> unused;
  unused.reserve(event.miswired.size());
  for (const FenceEvent::Miswired& each : event.miswired) unused.push_back(each.device + " for " + each.node);
  const std::string seen = event.instead_of.empty()
                               ? fmt::format("{} was still running after it was fenced", event.target)
                               : event_headline(event);
  return {Finding::Grade::kWrong,
          "fencing",
          printable(fmt::format("{}, so the cluster does not use {}", seen, fmt::join(unused, ", "))),
          "correct the cables, the devices' addresses or pcmk_host_map, then run: crm fencing cleanup " +
              shell_quoted(printable(event.target)),
          Finding::Kind::kMiswired,
          event.target};
}

std::vector<Finding> history_findings(const std::vector<FenceEvent>& events, const ClusterInfo& info,
                                      const std::vector<pengine::NodeStatus>& nodes) {
  std::vector<Finding> findings;
  // A guest ends with its container or its host, so it never waits for a confirmation of its own.
  const auto may_run = [&](const std::string& target) {
    if (const ClusterInfo::Node* node = info.find(target)) return node->member;
    const auto state = std::ranges::find(nodes, target, &pengine::NodeStatus::name);
    return state != nodes.end() &&
           (state->kind == pengine::NodeStatus::Kind::kGuest || (state->online && !state->unclean));
  };
  std::map<std::string, const FenceEvent*> last;
  for (const FenceEvent& event : events) {
    if (event.pending()) findings.push_back(pending_finding(event));
    if (!event.miswired.empty()) findings.push_back(miswiring_finding(event));
    if (event.left_off() && !is_overtaken(event, events))
      findings.push_back(left_off_finding(event, may_run(event.target)));
    if (event.pending() || event.left_off() || !event.instead_of.empty()) continue;
    const auto found = last.find(event.target);
    // Newest first, so of two in one second the first counts.
    if (found == last.end() || found->second->completed < event.completed) last[event.target] = &event;
  }
  for (const auto& [target, event] : last) {
    if (!event->miswired.empty()) continue;
    if (auto finding = finding_of_event(*event, may_run(target), pending_fencing(events, target)))
      findings.push_back(std::move(*finding));
  }
  return findings;
}

Finding unclean_finding(const std::string& node, const std::vector<FenceEvent>& events,
                        const ClusterInfo& info) {
  Finding finding{
      Finding::Grade::kWrong,
      "fencing",
      printable(node +
                " is unclean: it may still run resources, so their recovery is blocked until it is fenced"),
      "restore quorum first: this partition may be the one that is cut off",
      Finding::Kind::kUnclean,
      node};
  const FenceEvent* next = pending_fencing(events, node);
  if (!info.quorate && next == nullptr) return finding;
  finding.remedy = "wait for the result of its fencing";
  // While a fencing waits, as for a watchdog or a delay, the node may well be running.
  if (next != nullptr && next->wait != FenceWait::kNone) return finding;
  finding.remedy = fmt::format(
      "{} or, if you have verified that it is off: {} (it asks the power switch first)",
      next == nullptr ? "repair its fencing" : finding.remedy, printable(pengine::start_without({node})));
  finding.fixes = {{Fix::Kind::kConfirmOff, "", node}};
  return finding;
}

Finding unclean_guest_finding(const pengine::NodeStatus& guest) {
  return {
      Finding::Grade::kWrong,
      "fencing",
      printable(guest.name + " is not connected: it may still run resources, so their recovery is blocked"),
      printable(
          fmt::format("wait until the cluster has connected to it or restarted it; if its host{} is lost, "
                      "that host has to be fenced",
                      guest.host.empty() ? "" : " " + guest.host)),
      Finding::Kind::kUnclean,
      guest.name};
}

}  // namespace systole::cli
