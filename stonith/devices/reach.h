// Decides whether a fencing device may be used for a node. Pure.
//
// A device that is used for the wrong node cuts another machine's power and reports success, so every doubt
// rules the device out.
#pragma once

#include <map>
#include <set>
#include <string>

#include "stonith/devices/agent.h"
#include "stonith/devices/registry.h"

namespace systole::stonith {

// By device, the names that its action "list" returned. The single name "" marks a device that controls one
// machine and does not say which.
using Lists = std::map<std::string, std::set<std::string>>;

// The outlet that the parameter `plug` or `port` ties the device to; empty if there is none.
std::string fixed_outlet(const Device& device);

// Why `device` must not be used to fence `target`, as a predicate of the device; empty if it may. `facts` may
// be unknown, and then only the configuration and `lists` count.
std::string why_out_of_reach(const Registry& registry, const Lists& lists, const Device& device,
                             const AgentFacts& facts, const std::string& target);

}  // namespace systole::stonith
