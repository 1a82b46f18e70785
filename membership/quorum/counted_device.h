// CountedDevice: the quorum device by which the cluster counts its votes. Pure.
//
// It is not always the one in this node's corosync.conf. Two devices know nothing of each other and may vote
// for different partitions, and a partition without a device needs fewer votes than one with. So a node that
// has read another device from its file counts as before, until all nodes have agreed on the new one
// (membership/node/device_agreement.h).
#pragma once

#include <algorithm>
#include <string>

#include "membership/config/config.h"

namespace systole::membership {

struct CountedDevice {
  static constexpr const char *kNone = "none", *kDisk = "disk";

  // kNone, kDisk, or an arbitrator's HOST:PORT. Empty: the node is between two devices, and other nodes may
  // count by either of them.
  std::string name;
  unsigned votes = 0;  // Between devices: the most that one of them has.

  bool between() const { return name.empty(); }
  // The step from this device towards `next`.
  CountedDevice towards(const CountedDevice& next) const { return {"", std::max(votes, next.votes)}; }
  // Whether a node that counts so has no quorum beside a partition that counts by `next`.
  bool allows(const CountedDevice& next) const { return between() ? votes >= next.votes : name == next.name; }
  bool operator==(const CountedDevice&) const = default;
};

CountedDevice device_of(const ClusterConfig& config);
// Whether the sections quorum.device are equal, with all their options.
bool same_device_section(const ClusterConfig& one, const ClusterConfig& other);
// "no quorum device", "the arbitrator host:5403"
std::string describe(const CountedDevice& device);
// The configuration by which a node counts votes, if its file is `config`.
ClusterConfig counted_config(ClusterConfig config, const CountedDevice& counted);

}  // namespace systole::membership
