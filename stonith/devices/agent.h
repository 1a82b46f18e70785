// How fencing programs are called and what they say of themselves. Pure.
//
// Source: "Fence Agent API" (fence-agents): options as name=value lines on standard input; action status ends
// with 0 for on, 2 for off; metadata XML.
#pragma once

#include "base/paths.h"
#include "base/ports.h"
#include "lrmd/environment.h"
#include "stonith/configuration.h"

namespace systole::stonith {

constexpr std::string_view kTestAgent = "fence_test";
constexpr int kStatusOn = 0, kStatusOff = 2;
constexpr std::size_t kLongestAnswer = 1 << 20;  // Bytes of metadata or of a list.

// Systole's own plugins for power devices. Their "off" succeeds only when they have read the power as off.
constexpr bool is_power_plugin(std::string_view type) {
  return type == "ipmi" || type == "pdu" || type == "redfish";
}

struct AgentFacts {
  bool known = false;  // Its metadata could be read. If not, the standard actions are assumed.
  std::set<std::string> actions, parameters;
  bool cycles = false;    // Its method is "cycle" unless told otherwise: its "on" does not follow its "off".
  bool unfences = false;  // Its "on" is automatic: a node needs it before it starts anything.
  std::set<std::string> on_target;  // Actions that must run on the target.
  bool offers(const std::string& action) const;
  bool one_machine() const;  // A device is one machine's, as an IPMI board: it has an address and no plugs.
};
AgentFacts parse_facts(std::string_view xml);
AgentFacts test_facts(const Device& device);  // Of the built-in device, by what it is given.
std::string test_metadata();
// Why a device must not be used for whatever node is to be fenced; empty: it may. It would shoot its own
// machine, and read back that this is off.
std::string unassigned(const Device& device, const AgentFacts& facts);

// A file name "fence_…", and nothing that leaves its folder.
bool is_agent_type(std::string_view type);

constexpr std::string_view kPluginPrefix = "systole-fence-";  // Of programs in Paths::tools.
constexpr std::string_view kGlueAdapter = "glue";             // The one that runs cluster-glue's plugins.

struct AgentProgram {
  std::string path;
  std::string plugin;  // The type, if `path` is the adapter for cluster-glue.
};
// The program for a device type: a fence_* agent, one of our plugins, or the adapter for any other name.
// Errors: kInvalidArgument, kNotFound.
Result<AgentProgram> find_program(const std::string& type, const Paths& paths, Files& files);

// Gives a spec from below its environment: what resource agents get of `inherited`, the daemon's own.
ProcessSpec with_environment(ProcessSpec spec, const Paths& paths, const lrmd::Environment& inherited);

ProcessSpec metadata_spec(const std::string& program, const std::string& plugin = "");
// `action` is ours ("reboot"); what is called for it may be another (pcmk_reboot_action). `target` is empty
// for monitor and list. Without `program` the type must be a fence_* agent. Errors: kInvalidConfig, with what
// is wrong with the device.
Result<ProcessSpec> device_spec(const Device& device, const AgentFacts& facts, const std::string& action,
                                const std::string& target, const Paths& paths,
                                const AgentProgram& program = {});

// Every name in the answer to the action list: "plug,alias" lines.
std::set<std::string> parse_list(std::string_view output);

}  // namespace systole::stonith
