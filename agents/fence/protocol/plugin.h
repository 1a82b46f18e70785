// The main function of a plugin for a power device: reads the options, runs the action, reports the result.
#pragma once

#include <functional>
#include <memory>

#include "agents/fence/protocol/power.h"

namespace systole::fence {

// Exit codes of the fence-agent protocol.
inline constexpr int kExitSuccess = 0, kExitFailure = 1, kExitPowerOff = 2;

struct Plugin {
  Description description;
  // For messages: "BMC 192.0.2.1".
  std::function<std::string(const Options&)> device_name;
  // Checks the options against each other. It neither contacts the device nor runs a script.
  std::function<Result<std::unique_ptr<PowerDevice>>(const Options&, Trace&)> create;
};

// `own` between the parameters that all power devices have: the action first, timing and tracing last.
std::vector<Parameter> with_common_parameters(std::vector<Parameter> own);
// Whether the action concerns one node, and not the device as a whole.
bool acts_on_node(const Options& options);

int run_plugin(const Plugin& plugin, int argc, char** argv);

}  // namespace systole::fence
