// SimDevice: what votes from outside in a simulated cluster, as whoever runs and disturbs it sees it: an
// arbitrator on a host of its own (arbitrator.cc), or a disk that all nodes share (shared_disk.cc). The
// nodes' sides and the arbitrator are the production code, all on ring time (world.h): a lease does not end
// while the ring that it is for rests.
#pragma once

#include <memory>

#include "base/log.h"
#include "membership/config/config.h"
#include "qdevice/device.h"
#include "sim/world/world.h"

namespace systole::sim {

class SimDevice {
 public:
  SimDevice(World& world, const membership::ClusterConfig& config);
  virtual ~SimDevice() = default;
  SimDevice(const SimDevice&) = delete;
  SimDevice& operator=(const SimDevice&) = delete;

  // The device of one life of a node, whose corosync.conf has `quorum`. `ports`: on ring time, with
  // processes.
  virtual std::unique_ptr<qdevice::QuorumDevice> attach(Host& node, const Ports& ports, const Logger& log,
                                                        NodeLife self,
                                                        const membership::QuorumOptions& quorum) = 0;

  // Faults.
  void die(SeededRandom& random) {  // For everybody; back by itself.
    died_ = world_.ring_now();
    fail_all(random);
  }
  Time died() const { return died_; }                       // The last time. Ring time.
  virtual void cut(const Host& node) = 0;                   // That node does not reach it any more.
  virtual void slow(Host& node, SeededRandom& random) = 0;  // It is late, hangs, sleeps.
  virtual void spoil(SeededRandom& random) = 0;             // Connections break; writes fail and tear.
  virtual void mend() = 0;                                  // All of these are over.
  virtual bool works_for(const Host& node) const = 0;       // Nothing of these ails it there now.

  // Something happened that it may have an answer to.
  void touch() { touched_ = world_.ring_now(); }
  // Whatever it does by time alone is over: the cluster may rest.
  bool settled() const;

 protected:
  virtual void fail_all(SeededRandom& random) = 0;
  World& world() const { return world_; }
  const membership::ClusterConfig& config() const { return config_; }

 private:
  void look();

  World& world_;
  const membership::ClusterConfig& config_;
  Time touched_{}, died_{};
};

// `second`: there is one more on the host kSecondArbitrator, which knows nothing of the first.
inline constexpr const char* kSecondArbitrator = "arbitrator2";
std::unique_ptr<SimDevice> make_arbitrator(World& world, const membership::ClusterConfig& config,
                                           bool second);
std::unique_ptr<SimDevice> make_shared_disk(World& world, const membership::ClusterConfig& config);

}  // namespace systole::sim
