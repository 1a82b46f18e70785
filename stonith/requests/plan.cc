#include "stonith/requests/plan.h"

#include <algorithm>

#include "base/mutation.h"
#include "stonith/watchdog/fallback.h"

namespace systole::stonith {
namespace {

bool has_device(const Level& level, const std::string& id) {
  return std::ranges::find(level.devices, id) != level.devices.end();
}

// The watchdog is no device that an agent drives: the fencer turns to it after the last level.
bool names_watchdog(const Registry& registry, const std::string& id) {
  const auto device = registry.devices.find(id);
  return device == registry.devices.end() ? id == kWatchdogDevice : device->second.type == kWatchdogAgent;
}

std::vector<Level> merged_by_index(const std::vector<Level>& topology) {
  std::vector<Level> levels;
  for (const Level& level : topology) {
    if (levels.empty() || levels.back().index != level.index) {
      levels.push_back(level);
    } else {
      levels.back().devices.insert(levels.back().devices.end(), level.devices.begin(), level.devices.end());
    }
  }
  return levels;
}

// No level may succeed without the devices in `needed`.
void require_unfencing(std::vector<Level>& levels, const Level& needed) {
  bool in_topology = false;
  for (Level& level : levels) {
    for (const std::string& id : needed.devices) {
      if (has_device(level, id)) {
        in_topology = true;
      } else {
        level.devices.push_back(id);
      }
    }
  }
  if (!in_topology) levels.push_back(needed);
}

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
  if (shared || (facts.known && !can_reboot(device, facts))) return "off";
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

std::vector<Level> select_levels(const Registry& registry, const Lists& lists, const std::string& target,
                                 const std::string& action, const FactsOf& facts) {
  const auto reaches = [&](const Device& device) {
    return why_out_of_reach(registry, lists, device, {}, target).empty();
  };
  std::vector<Level> levels = merged_by_index(registry.topology_of(target));
  const bool has_topology = !levels.empty();
  std::erase_if(levels, [&](const Level& level) {
    return std::ranges::any_of(level.devices, [&](const std::string& id) {
      if (names_watchdog(registry, id)) return true;
      return registry.devices.contains(id) && !reaches(registry.devices.at(id)) &&
             !mutation("level-reach-ignored");
    });
  });
  std::vector<const Device*> usable;
  Level unfencing{.index = 0};
  for (const auto& [id, device] : registry.devices) {
    if (device.type == kWatchdogAgent || !reaches(device)) continue;
    if (device.defect.empty()) usable.push_back(&device);
    if (action == "on" && (device.unfences || (facts && facts(device).unfences)))
      unfencing.devices.push_back(id);
  }
  if (!unfencing.devices.empty()) {
    require_unfencing(levels, unfencing);
  } else if (!has_topology) {
    std::stable_sort(usable.begin(), usable.end(),
                     [](const Device* a, const Device* b) { return a->priority > b->priority; });
    for (const Device* device : usable) levels.push_back({.index = 0, .devices = {device->id}});
  }
  return levels;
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
    step.agent_delay = parse_span(own->second).value_or(Milliseconds::zero());
  return step;
}

Plan plan_fencing(const Registry& registry, const Lists& lists, const FactsOf& facts, const Task& task) {
  const auto allowed = [&](const std::string& id) {
    const auto device = registry.devices.find(id);
    return device != registry.devices.end() && !device->second.banned_nodes.contains(task.executor);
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
