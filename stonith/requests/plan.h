// Which devices fence a node, in which order, and how long each may take. Pure.
#pragma once

#include <functional>
#include <string>
#include <vector>
#include "stonith/configuration.h"
#include "stonith/devices/agent.h"

namespace systole::stonith {

// What is known of a device's agent. An empty function: nothing.
using FactsOf = std::function<AgentFacts(const Device&)>;

// cib::fencing::levels_for(), with what the agents say about unfencing.
std::vector<Level> select_levels(const Registry& registry, const Lists& lists, const std::string& target,
                                 const std::string& action, const FactsOf& facts = {});
// The same, as device ids.
std::vector<std::vector<std::string>> plan_levels(const Registry& registry, const Lists& lists,
                                                  const std::string& target, const std::string& action);

constexpr unsigned kDefaultRetries = 2;
unsigned retries_of(const Device& device, const std::string& action, unsigned otherwise = kDefaultRetries);

struct Task {
  std::string target;
  std::string action;      // "off", "reboot" or "on".
  std::string executor;    // The node that runs the agents.
  Milliseconds timeout{};  // For each device without a timeout of its own: stonith-timeout.
};

// One device's part in a task.
struct Step {
  std::string device;
  std::string action;                 // "off" in place of "reboot" where the power state can be verified.
  Milliseconds timeout{};             // For the action, retries and the agent's `delay` included.
  Milliseconds status_timeout{};      // For one reading of the power state.
  bool reads_back = false;            // The power state is read after the action.
  bool checks_host = false;           // It is read before the action too: pcmk_host_check=status.
  bool powers_on = false;             // "on" follows, to complete a reboot.
  bool on_target = false;             // Only the target itself may run the action.
  Milliseconds delay{}, delay_max{};  // Range of the wait before the agent is run; first level only.
  Milliseconds agent_delay{};         // The agent's own parameter `delay`.
};
// `shared`: the device's level has other devices.
Step plan_step(const Device& device, const AgentFacts& facts, const Task& task, bool shared);

struct PlannedLevel {
  int index = 0;  // In the topology; 0: the target has none.
  std::vector<Step> steps;
};
using Plan = std::vector<PlannedLevel>;
// The levels that `task.executor` can run: their devices exist, and no constraint bans them from it.
Plan plan_fencing(const Registry& registry, const Lists& lists, const FactsOf& facts, const Task& task);

// How long an agent's metadata is waited for before the standard actions are assumed.
constexpr Seconds kMetadataWait{5};
// The longest that one node's attempt takes: the sum of all delays and timeouts.
Milliseconds attempt_time(const Plan& plan);
// The latest, from the start of an attempt, at which a device that keeps to its timeout cuts the power.
Milliseconds time_to_act(const Plan& plan);

}  // namespace systole::stonith
