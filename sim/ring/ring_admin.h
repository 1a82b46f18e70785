// RingAdmin: adds nodes to the nodelist of a simulated ring and removes them, one at a time: writes
// corosync.conf on the disks that can be reached, then has a member read it, as `crm cluster reload` does. A
// change is asked for again until it is made or refused; only then comes the next.
#pragma once

#include <vector>

#include "sim/ring/ring_cluster.h"

namespace systole::sim {

class RingAdmin {
 public:
  // `all`: every node that may ever be listed. All are at first.
  RingAdmin(RingCluster& cluster, const membership::ClusterConfig& all, SeededRandom& random);

  void act();
  // As docs/ring.md asks for: node `i` finds a file in which none that runs is missing, and who starts again
  // is not removed.
  void before_start(std::size_t i);
  // The newest file is on all disks, and all daemons that it lists start anew with it.
  void put_right();

 private:
  bool open() const { return next_.totem.config_version != now_.totem.config_version; }
  void look();  // What became of the last change.
  void draw();
  void write(const membership::ClusterConfig& config, bool everywhere);

  RingCluster& cluster_;
  SeededRandom& random_;
  const membership::ClusterConfig all_;
  membership::ClusterConfig now_, next_;  // Another one while a change is under way.
  std::uint64_t newest_ = 1;              // config_version
};

}  // namespace systole::sim
