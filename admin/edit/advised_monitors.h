// The monitors that a new resource gets if its author names none. Pure.
#pragma once

#include "admin/edit/agents.h"
#include "admin/edit/configuration.h"

namespace systole::crm {

inline constexpr std::string_view kAddAdvisedMonitors = "add-advised-monitors";  // A cluster property.

// The id of such a monitor has this in it, so that `crm configure monitor` can take its place.
inline constexpr std::string_view kAdvisedMonitorId = "-advised-monitor";

struct AdvisedMonitor {
  std::string interval;
  std::string timeout;  // Empty: the agent advises none, or op_defaults set one.
  bool promoted = false;

  Words words() const;  // In the shell's language: op monitor interval=10s
};

// One of depth 0, and a second for the promoted role if the agent names that role. Their intervals differ.
// There is none for a fencing device, which the cluster checks by itself, or if the property is false.
std::vector<AdvisedMonitor> advised_monitors(const Agent& agent, const Configuration& configuration);

// Whether a primitive or template has a recurring monitor, also a disabled one, or shares its operations.
bool names_monitor(pugi::xml_node resource);

}  // namespace systole::crm
