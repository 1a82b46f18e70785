#include "cib/fencing/levels.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include "base/mutation.h"

namespace systole::cib::fencing {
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

// Those of its topology, or else all that could reach it. Stopped devices are among them.
std::vector<const Device*> devices_meant_for(const Registry& registry, const Lists& lists,
                                             const std::string& target) {
  const std::vector<Level> topology = registry.topology_of(target);
  std::vector<const Device*> meant;
  for (const auto* devices : {&registry.devices, &registry.stopped}) {
    for (const auto& entry : *devices) {
      const Device& device = entry.second;
      const bool is_meant =
          topology.empty() ? !device.lists_hosts() || device.names_host(target) ||
                                 why_out_of_reach(registry, lists, device, false, target).empty()
                           : std::ranges::any_of(
                                 topology, [&](const Level& level) { return has_device(level, device.id); });
      if (is_meant && device.type != kWatchdogAgent) meant.push_back(&device);
    }
  }
  return meant;
}

struct ObstacleWords {
  std::string cause, remedy;
};

ObstacleWords words_for(const Obstacle& obstacle, const std::set<std::string>& nodes) {
  const auto& [kind, device, detail] = obstacle;
  switch (kind) {
    case Obstacle::Kind::kStopped:
      return {detail == device ? "is stopped" : "is stopped with " + detail, "crm resource start " + detail};
    case Obstacle::Kind::kDefective:
      return {fmt::format("cannot be used ({})", detail), "crm configure edit " + device};
    case Obstacle::Kind::kOutOfReach:
      return {detail, "crm configure edit " + device};
    case Obstacle::Kind::kBanned:
      return {fmt::format("is banned from {}", fmt::join(nodes, ", ")),
              fmt::format("remove one of the location constraints that ban {0} (crm explain {0} names them)",
                          device)};
    case Obstacle::Kind::kFailed:
      break;
  }
  return {fmt::format("has failed on {}", fmt::join(nodes, ", ")),
          fmt::format("repair {}; crm fencing check tests it", device)};
}

}  // namespace

std::vector<Level> levels_for(const Registry& registry, const Lists& lists, const std::string& target,
                              const std::function<bool(const Device&)>& must_unfence) {
  const auto reaches = [&](const Device& device) {
    return why_out_of_reach(registry, lists, device, false, target).empty();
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
    if (must_unfence && must_unfence(device)) unfencing.devices.push_back(id);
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

bool may_run(const Registry& registry, const std::string& device, const std::string& executor) {
  const auto found = registry.devices.find(device);
  return found != registry.devices.end() && !found->second.banned_nodes.contains(executor);
}

bool can_fence(const Registry& registry, const Lists& lists, const std::string& target,
               const std::string& executor, const std::set<std::string>& failed, Obstacles& obstacles) {
  const auto works = [&](const std::string& id) {
    return may_run(registry, id, executor) && registry.devices.at(id).defect.empty() && !failed.contains(id);
  };
  for (const Level& level : levels_for(registry, lists, target))
    if (std::ranges::all_of(level.devices, works)) return true;

  using enum Obstacle::Kind;
  for (const Device* device : devices_meant_for(registry, lists, target)) {
    const auto add = [&](Obstacle::Kind kind, const std::string& detail) {
      obstacles[{kind, device->id, detail}].insert(executor);
    };
    if (const std::string why = why_out_of_reach(registry, lists, *device, false, target); !why.empty())
      add(kOutOfReach, why);
    if (!device->stopped_by.empty()) add(kStopped, device->stopped_by);
    if (!device->defect.empty()) add(kDefective, device->defect);
    if (device->banned_nodes.contains(executor)) add(kBanned, "");
    if (failed.contains(device->id)) add(kFailed, "");
  }
  return false;
}

std::string cause_text(const Obstacles& obstacles) {
  std::string text;
  for (const auto& [obstacle, nodes] : obstacles)
    text += fmt::format("{}device {} {}", text.empty() ? "" : ", and ", obstacle.device,
                        words_for(obstacle, nodes).cause);
  return text.empty() ? "no device is configured for it" : text;
}

std::string remedy_text(const Obstacles& obstacles) {
  if (obstacles.empty())
    return "configure a stonith resource for it, or name it in a device's pcmk_host_list or pcmk_host_map, "
           "and use that device in its fencing_topology if it has one";
  std::set<std::string> remedies;
  for (const auto& [obstacle, nodes] : obstacles) remedies.insert(words_for(obstacle, nodes).remedy);
  return fmt::format("{}", fmt::join(remedies, "; "));
}

}  // namespace systole::cib::fencing
