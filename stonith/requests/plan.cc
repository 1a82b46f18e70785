#include "stonith/requests/plan.h"

#include <algorithm>

#include "base/mutation.h"
#include "cib/document/values.h"
#include "stonith/watchdog/fallback.h"

namespace systole::stonith {
namespace {

// What pcmk_ACTION_action puts in the place of `action`; empty if nothing does.
std::string renamed(const Device& device, const std::string& action) {
  const auto name = device.action_names.find(action);
  return name == device.action_names.end() || name->second == action ? "" : name->second;
}

// A switch port or a SAN has no reboot. Its node still runs, and must not get access back.
bool can_reboot(const Device& device, const AgentFacts& facts) {
  const std::string name = renamed(device, "reboot");
  return name.empty() ? facts.known && facts.offers("reboot") : name != "off";
}

std::string action_for_reboot(const Device& device, const AgentFacts& facts, const Task& task, bool shared) {
  if (shared) return "off";
  const bool both_renamed = !renamed(device, "reboot").empty() && !renamed(device, "off").empty();
  if (facts.known && !can_reboot(device, facts) && !both_renamed) return "off";
  const auto method = device.parameters.find("method");
  const bool cycles = method == device.parameters.end() ? facts.cycles : method->second == "cycle";
  const bool verifiable = facts.known && facts.offers("off") && facts.offers("on") && facts.offers("status");
  const bool plain = renamed(device, "reboot").empty() && renamed(device, "off").empty();
  // A node that has switched itself off cannot switch itself on.
  return verifiable && plain && !cycles && task.executor != task.target ? "off" : "reboot";
}

Milliseconds timeout_or(const Device& device, const std::string& action, Milliseconds otherwise) {
  const auto own = device.timeouts.find(action);
  return own == device.timeouts.end() ? otherwise : own->second;
}

Milliseconds step_time(const Step& step, bool shared) {
  const int readings = (step.checks_host ? 1 : 0) + (step.reads_back ? (shared ? 2 : 1) : 0);
  return step.delay_max + step.timeout + readings * step.status_timeout;
}

}  // namespace

unsigned retries_of(const Device& device, const std::string& action, unsigned otherwise) {
  const auto own = device.retries.find(action);
  return own == device.retries.end() ? otherwise : own->second;
}

std::vector<Level> select_levels(const Registry& registry, const Lists& lists, const std::string& target,
                                 const std::string& action, const FactsOf& facts) {
  return cib::fencing::levels_for(registry, lists, target, [&](const Device& device) {
    return action == "on" && (device.unfences || (facts && facts(device).unfences));
  });
}

std::vector<std::vector<std::string>> plan_levels(const Registry& registry, const Lists& lists,
                                                  const std::string& target, const std::string& action) {
  std::vector<std::vector<std::string>> ids;
  for (Level& level : select_levels(registry, lists, target, action)) ids.push_back(std::move(level.devices));
  return ids;
}

Step plan_step(const Device& device, const AgentFacts& facts, const Task& task, bool shared) {
  Step step;
  step.device = device.id;
  step.action = task.action == "reboot" ? action_for_reboot(device, facts, task, shared) : task.action;
  step.timeout = timeout_or(device, task.action, timeout_or(device, step.action, task.timeout));
  step.status_timeout = timeout_or(device, "status", step.timeout);
  step.reads_back = step.action == "off" && facts.offers("status") && renamed(device, "off").empty() &&
                    !mutation("device-trusted");
  step.checks_host = device.host_check == HostCheck::kStatus;
  step.powers_on = task.action == "reboot" && step.action == "off" && can_reboot(device, facts) &&
                   !facts.on_target.contains("on");
  // Unfencing on another node may register that node's key, so missing metadata counts as on_target.
  step.on_target =
      facts.known ? facts.on_target.contains(step.action) : step.action == "on" && device.unfences;
  if (task.action == "on") return step;
  step.delay = device.delay_for(task.target);
  step.delay_max = std::max(step.delay, device.delay_max);
  if (const auto own = device.parameters.find("delay"); own != device.parameters.end())
    step.agent_delay = cib::parse_duration(own->second).value_or(Milliseconds::zero());
  return step;
}

Plan plan_fencing(const Registry& registry, const Lists& lists, const FactsOf& facts, const Task& task) {
  const auto allowed = [&](const std::string& id) {
    return cib::fencing::may_run(registry, id, task.executor);
  };
  Plan plan;
  for (const Level& level : select_levels(registry, lists, task.target, task.action, facts)) {
    if (!std::ranges::all_of(level.devices, allowed)) continue;
    PlannedLevel planned{level.index, {}};
    for (const std::string& id : level.devices) {
      const Device& device = registry.devices.at(id);
      Step step = plan_step(device, facts ? facts(device) : AgentFacts{}, task, level.devices.size() > 1);
      if (!plan.empty()) step.delay = step.delay_max = Milliseconds::zero();
      planned.steps.push_back(std::move(step));
    }
    plan.push_back(std::move(planned));
  }
  return plan;
}

Milliseconds attempt_time(const Plan& plan) {
  Milliseconds sum{};
  for (const PlannedLevel& level : plan)
    for (const Step& step : level.steps) sum += kMetadataWait + step_time(step, level.steps.size() > 1);
  return sum;
}

Milliseconds time_to_act(const Plan& plan) {
  Milliseconds sum{};
  for (const PlannedLevel& level : plan) {
    // The last level's second reading, and its last device's first, come after the power is cut.
    const bool last = &level == &plan.back();
    for (const Step& step : level.steps) sum += step_time(step, !last && level.steps.size() > 1);
    if (last && level.steps.back().reads_back) sum -= level.steps.back().status_timeout;
  }
  return sum;
}

}  // namespace systole::stonith
