// The attributes of a <fencedevice> and of a <device> that uses it, as today's fence agents take them.
#pragma once

#include "importers/cman/cluster_file.h"

namespace systole::importers {

inline constexpr std::string_view kManualAgent = "fence_manual";

struct FenceAttributes {
  Pairs parameters;
  std::string plug;    // What the device calls the node's machine. Empty: it needs no other name.
  std::string action;  // "on", "off", "reboot", or empty.
};

// What the agent no longer takes is translated, or left out with a warning.
FenceAttributes read_fence_attributes(ClusterFile& file, const std::string& agent, const std::string& node,
                                      Element definition, Element use);

}  // namespace systole::importers
