// What an operation of a resource runs with on a node: options, parameters and their digests. Computed on
// demand, because few operations of a plan need them. `node` may be none.
#pragma once

#include <string>
#include <string_view>

#include "pengine/config/configuration.h"

namespace systole::pengine::engine {

// An operation of a primitive instance on a node.
struct Call {
  ResourceId resource;
  NodeId node;
  std::string_view name;  // "start", "monitor"…
  Milliseconds interval{0};
};

// The <op> with this name and interval, an enabled one before a disabled one; or null.
const Operation* find_operation(const Definition& definition, std::string_view name, Milliseconds interval);

// The instance attributes, with those inherited. A bundle's connection may have addr="#uname", which stands
// for the node that its container runs on: pass that as `host` to have it replaced.
AttributeMap parameters(const Configuration& config, ResourceId resource, NodeId node, NodeId host = {});
// The same with the operation's own instance attributes, as the agent gets them.
AttributeMap call_parameters(const Configuration& config, const Call& call, NodeId host = {});

// The operation's options with op_defaults, as the agent gets them but without the prefix CRM_meta_:
// "timeout" always and in milliseconds (a probe's is that of the most frequent monitor unless it has its
// own), "start-delay" in milliseconds (also from interval-origin), "interval" if it recurs, "name", "role",
// "on-fail"…
AttributeMap call_options(const Configuration& config, const Call& call);
Milliseconds call_timeout(const Configuration& config, const Call& call);  // The same "timeout".
// Adds the resource's options of base/monitor_options.h to the variables of a start or a recurring monitor.
// The digest of a monitor covers them, so that a change renews the monitor and restarts nothing.
void add_monitor_options(const Configuration& config, const Call& call, AttributeMap& variables);

const Operation* most_frequent_monitor(const Definition& definition);  // Null: none is configured.
Milliseconds configured_start_delay(const Configuration& config, const Call& call);
bool has_default_timeout(const Configuration& config, const Call& call);
// Whether the resource's start is complete only when its health check has passed.
bool has_checked_start(const Configuration& config, ResourceId resource);

// Whether it is a clone without primaries that is not part of a bundle.
bool can_roll_out(const Configuration& config, ResourceId clone);
// Whether changed parameters restart its instances one at a time.
bool rolls_out(const Configuration& config, ResourceId clone);
// For how long a new instance must have worked before the next one stops.
Seconds rollout_wait(const Configuration& config, ResourceId clone);

enum class OnFail : std::uint8_t {  // In rising order of severity.
  kIgnore,
  kDemote,
  kRestart,
  kRestartContainer,  // The default for what has a container.
  kReconnect,         // The default for a remote connection: its node is fenced if that is possible.
  kBlock,
  kStop,
  kStandby,
  kFence
};
// The policy in effect for a failure of this operation.
OnFail on_fail(const Configuration& config, const Call& call);

// The parameters that op-digest covers, and a digest of any.
AttributeMap digest_parameters(const Configuration& config, const Call& call, NodeId host = {});
std::string digest(const AttributeMap& parameters);

// What a node's attributes #digests-all and #digests-secure record of a device with which it was unfenced.
struct DeviceDigests {
  std::string all, secure;
};
DeviceDigests device_digests(const Configuration& config, ResourceId device, NodeId node);

}  // namespace systole::pengine::engine
