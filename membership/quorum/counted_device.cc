#include "membership/quorum/counted_device.h"

#include "membership/config/nodelist.h"

namespace systole::membership {

// A disk's path is not part of its name, because each node may have another path to the same disk.
CountedDevice device_of(const ClusterConfig& config) {
  const QuorumOptions& quorum = config.quorum;
  if (!quorum.device_votes) return {CountedDevice::kNone, 0};
  if (quorum.device.model == DeviceOptions::Model::kDisk) return {CountedDevice::kDisk, *quorum.device_votes};
  return {fmt::format("{}:{}", quorum.device.host, quorum.device.port), *quorum.device_votes};
}

bool same_device_section(const ClusterConfig& one, const ClusterConfig& other) {
  return one.quorum.device_votes == other.quorum.device_votes && one.quorum.device == other.quorum.device;
}

std::string describe(const CountedDevice& device) {
  if (device.name == CountedDevice::kNone) return "no quorum device";
  return device.name == CountedDevice::kDisk ? "a quorum disk" : "the arbitrator " + device.name;
}

// The file's options that lower the threshold belong to a rule that is not in force yet, so they are off. All
// nodes together exclude every other partition, so they need no vote of a device, however many it has.
ClusterConfig counted_config(ClusterConfig config, const CountedDevice& counted) {
  if (counted == device_of(config)) return config;
  QuorumOptions& quorum = config.quorum;
  quorum.two_node = quorum.last_man_standing = quorum.auto_tie_breaker = quorum.allow_downscale = false;
  quorum.expected_votes.reset();
  quorum.device_votes.reset();
  const unsigned votes = std::min(counted.votes, std::max(votes_of(config), 1U) - 1);
  if (votes > 0) quorum.device_votes = votes;
  return config;
}

}  // namespace systole::membership
