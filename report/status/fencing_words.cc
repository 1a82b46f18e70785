#include "report/status/fencing_words.h"

#include <fmt/format.h>

#include <array>

#include "report/format/output.h"

namespace systole::cli {
namespace {

struct WaitWords {
  const char* name;
  const char* text;  // {0} is the target.
};

// In the order of FenceWait.
constexpr std::array<WaitWords, static_cast<std::size_t>(FenceWait::kOther) + 1> kWaitWords{{
    {"none", "nothing"},
    {"boot", "{0} to boot and join (dc-deadtime)"},
    {"restart", "the daemon of {0} to restart"},
    {"head-start", "the head start of {0} in a fence race (stonith-head-start)"},
    {"turn", "the turn of {0} in a fence race (stonith-head-start=turns)"},
    {"configured-delay", "the configured fencing delay"},
    {"earlier-order", "the end of an earlier order to fence the requesting node"},
    {"rate-limit", "the rate limit of a partition without a majority"},
    {"watchdog", "the watchdog of {0} to reset it"},
    {"other", "a cause that this tool is too old to name"},
}};

const WaitWords& words_of(FenceWait wait) { return kWaitWords.at(static_cast<std::size_t>(wait)); }

}  // namespace

const char* wait_name(FenceWait wait) { return words_of(wait).name; }

std::string wait_text(FenceWait wait, const std::string& target) {
  return fmt::format(fmt::runtime(words_of(wait).text), target);
}

std::string progress_text(const FenceEvent& event) {
  if (event.wait != FenceWait::kNone) {
    return fmt::format("waiting up to {} s more for {}", std::chrono::ceil<Seconds>(event.time_left).count(),
                       wait_text(event.wait, event.target));
  }
  return event.executed_by.empty() ? "" : event.executed_by + " is running the devices";
}

std::string pending_text(const FenceEvent& event) {
  const std::string progress = progress_text(event);
  return fmt::format("fencing of {} ({}) is pending{}{}", event.target, event.action,
                     progress.empty() ? "" : ": ", progress);
}

std::string event_headline(const FenceEvent& event) {
  if (!event.instead_of.empty())
    return fmt::format("{} went down in place of {}", event.target, event.instead_of);
  const std::string action = event.action == "off"  ? "turn off"
                             : event.action == "on" ? "turn on"
                                                    : event.action;
  const char* outcome = event.succeeded ? "successful" : event.called_off ? "cancelled" : event_status(event);
  return fmt::format("{} of {} {}", action, event.target, outcome);
}

std::string cause_field(const FenceEvent& event) {
  return event.cause.known() ? fmt::format(", cause='{}'", fence_cause_text(event.cause)) : "";
}

std::string later_success_text(const FenceEvent& event) {
  if (!event.later_success) return "";
  if (event.later_success->confirmed) return event.target + " was later confirmed to be off";
  return fmt::format("a later attempt from {} succeeded", event.later_success->executed_by);
}

const char* event_status(const FenceEvent& event) {
  return event.pending() ? "pending" : event.succeeded ? "success" : "failed";
}

void set_wait(pugi::xml_node element, const FenceEvent& event) {
  set(element, "wait", wait_name(event.wait));
  set(element, "time_left_ms", static_cast<std::int64_t>(event.time_left.count()));
  set(element, "since", iso_text(event.since));
}

}  // namespace systole::cli
