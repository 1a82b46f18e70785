// Decides whether a fencing device may be used for a node. Pure.
//
// A device that is used for the wrong node cuts another machine's power and reports success, so every doubt
// rules the device out.
#pragma once

#include <map>
#include <set>
#include <string>

#include "cib/fencing/registry.h"

namespace systole::cib::fencing {

// By device, the names that its action "list" returned. The single name "" marks a device that controls one
// machine and does not say which.
using Lists = std::map<std::string, std::set<std::string>>;

// The outlet that the parameter `plug` or `port` ties the device to; empty if there is none.
std::string fixed_outlet(const Device& device);

// Why `device` must not be used to fence `target`, as a predicate of the device; empty if it may.
// `has_no_outlets` says that, by its agent's metadata, it controls one machine.
std::string why_out_of_reach(const Registry& registry, const Lists& lists, const Device& device,
                             bool has_no_outlets, const std::string& target);

}  // namespace systole::cib::fencing
