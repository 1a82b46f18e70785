// Decides which fencing devices can tell that a node has no power. Pure.
#pragma once

#include <map>
#include <set>
#include <string>

#include "stonith/configuration.h"
#include "stonith/devices/agent.h"

namespace systole::stonith {

// A device as it is configured for one node. If any of this changes, earlier readings say nothing about it.
struct PowerSwitch {
  std::string device, type, outlet;
  std::map<std::string, std::string> parameters;
  std::set<std::string> banned_nodes;
  bool operator==(const PowerSwitch&) const = default;
};

PowerSwitch power_switch(const Device& device, const std::string& target);

// Whether the status "off" of `device` means that the machine has no power. It does not for storage and
// network fencing, poison pills and watchdogs, nor for an agent whose metadata is unknown.
bool reads_power(const Device& device, const AgentFacts& facts);

}  // namespace systole::stonith
