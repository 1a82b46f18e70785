// Which devices can fence a node and, if none can, why not. The fencer acts on this, and what-if, health and
// the console report it. Pure.
#pragma once

#include "cib/fencing/reach.h"

namespace systole::cib::fencing {

// The levels to try, in order; all devices of a level must succeed. Without a topology each device is a level
// with index 0. A level with a device that cannot fence `target` is left out. For unfencing, every level
// includes the devices that `must_unfence`.
std::vector<Level> levels_for(const Registry& registry, const Lists& lists, const std::string& target,
                              const std::function<bool(const Device&)>& must_unfence = {});

// Whether the device exists, is not stopped, and is not banned from `executor`.
bool may_run(const Registry& registry, const std::string& device, const std::string& executor);

// Why one device is of no use.
struct Obstacle {
  enum class Kind : std::uint8_t { kStopped, kDefective, kOutOfReach, kBanned, kFailed };
  Kind kind = Kind::kStopped;
  std::string device;
  std::string detail;  // Device::stopped_by, Device::defect, or why_out_of_reach().
  auto operator<=>(const Obstacle&) const = default;
};
// With the nodes on which each was met. Empty: no device is configured for the target.
using Obstacles = std::map<Obstacle, std::set<std::string>>;

// Whether `executor` can fence `target` without the `failed` devices. If not, adds the reasons.
bool can_fence(const Registry& registry, const Lists& lists, const std::string& target,
               const std::string& executor, const std::set<std::string>& failed, Obstacles& obstacles);

std::string cause_text(const Obstacles& obstacles);  // "device pdu is stopped"
std::string remedy_text(const Obstacles& obstacles);

}  // namespace systole::cib::fencing
