// Connects the early power query to this node's fencer, ring and cluster properties.
#include "cib/fencing/power_reading.h"
#include "controller/node_state.h"
#include "controller/records/properties.h"
#include "pengine/analysis/fencing_paths.h"

namespace systole::controller {
namespace {

// The first topology level, which fencing would use. Without a topology nothing says which devices are feeds
// of one machine, so all count. Empty unless each of them reads the power state.
std::vector<stonith::PowerSwitch> power_switches_of(const stonith::Fencer& fencer,
                                                    const std::string& target) {
  std::vector<stonith::PowerSwitch> switches;
  // No node has this name, so no level is left out for a ban and all members get the same list.
  for (const stonith::PlannedLevel& level : fencer.plan(target, "off", "*")) {
    for (const stonith::Step& step : level.steps) {
      const stonith::Device& device = fencer.registry().devices.at(step.device);
      if (!stonith::reads_power(device, fencer.facts(device)) || !cib::fencing::allows_early_query(device))
        return {};
      switches.push_back(stonith::power_switch(device, target));
    }
    if (level.index != 0) break;
  }
  return switches;
}

stonith::EarlyQuery::Reading power_reading_of(const stonith::DeviceReply& reply) {
  using Power = stonith::EarlyQuery::Reading::Power;
  if (reply.power == stonith::DeviceReply::Power::kOn) return {Power::kOn, ""};
  if (reply.power == stonith::DeviceReply::Power::kOff) return {Power::kOff, ""};
  return {Power::kUnknown, reply.reason};
}

}  // namespace

stonith::EarlyQuery::Effects Node::State::early_query_effects() {
  stonith::EarlyQuery::Effects effects;
  effects.enabled = [this] {
    // An absent node may be switched off at any time, and with swapped outlets a member would then read as
    // off.
    if (shutdown.left() || !quorum.quorate || view.members.size() < parts.config.nodes.size() ||
        !replica.synced())
      return false;
    const cib::ClusterProperties properties(replica.document().root(), parts.local_now());
    return properties.flag("stonith-early-query") && properties.flag("stonith-enabled") &&
           !properties.flag("maintenance-mode");
  };
  effects.switches = [this](const std::string& target) { return power_switches_of(fencer, target); };
  effects.ask = [this](const std::string& device, const std::string& target, Milliseconds timeout,
                       std::function<void(const stonith::EarlyQuery::Reading&)> done) {
    // Its password may be wrong, and each check would bring a locked account nearer.
    const auto failed_here = [&](const pengine::DeviceFailure& failure) {
      return failure.device == device && (failure.node == name || failure.is_regular_check());
    };
    if (std::ranges::any_of(pengine::device_failures(replica.document(), fencer.registry().devices),
                            failed_here)) {
      parts.ports.timers->post([done = std::move(done)] { done({.problem = "has failed on this node"}); });
      return;
    }
    fencer.query(
        device, "status", target, timeout,
        [done = std::move(done)](const stonith::DeviceReply& reply) { done(power_reading_of(reply)); });
  };
  effects.drop_silent = [this](std::uint64_t number) { parts.membership->drop_silent(number); };
  return effects;
}

}  // namespace systole::controller
