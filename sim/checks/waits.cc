#include "sim/checks/waits.h"

#include <algorithm>

#include "base/check.h"
#include "pengine/config/configuration.h"
#include "pengine/config/operations.h"

namespace systole::sim {
namespace {

using pengine::engine::Configuration;

// The longest delay that is drawn for a device, and the margin between two turns.
constexpr Seconds kBesideTimeouts{15 + 2};

// Each device has the timeout for its order, and each but the last has it again to read the power state.
Duration one_turn(const Configuration& config) {
  const int devices = config.find_resource("fencing2") ? 2 : 1;
  return config.policy.fencing.timeout * (2 * devices - 1) + kBesideTimeouts;
}

Duration reconnection(const Configuration& config, pengine::engine::ResourceId connection, unsigned members) {
  const auto timeout = [&](std::string_view action) {
    return call_timeout(config, {connection, *config.nodes.ids().begin(), action});
  };
  return timeout("monitor") + timeout("start") * members;
}

}  // namespace

LongestWaits longest_waits(const Workload& workload) {
  const auto document = cib::Document::parse(workload.cib);
  check(document.has_value(), "the workload's document parses");
  const Configuration config = pengine::engine::read_configuration(*document, LocalTime(WallTime{}));
  // The wait for another node's order and then for the node's own turn lasts at most three turns.
  LongestWaits waits{.order = one_turn(config), .turn = 3 * one_turn(config), .remote = {}};
  for (const pengine::engine::Node& node : config.nodes)
    if (node.connection) waits.remote[node.name] = reconnection(config, node.connection, workload.nodes);
  return waits;
}

}  // namespace systole::sim
