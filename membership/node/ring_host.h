// What RingNode offers to its parts: DeviceVote, Elections and Reconfiguration.
#pragma once

#include <string>

#include "base/log.h"
#include "base/ports.h"
#include "membership/config/config.h"
#include "membership/quorum/quorum.h"
#include "membership/totem/totem_ring.h"

namespace systole::membership {

// The protocol's parameters of a configuration.
RingParameters ring_parameters(const ClusterConfig& config);

class RingHost {
 public:
  virtual ~RingHost() = default;
  virtual bool running() const = 0;
  virtual Result<void> send_internal(Bytes message, Delivery delivery) = 0;
  // Computes quorum again from the judge, and tells the ring and the handler.
  virtual void judge_again() = 0;
  // Flushes frames and deliveries. To be called at the end of work that a timer began.
  virtual void after_step() = 0;
  // Runs `task` and then after_step() in a later turn of the loop, unless the node has left by then.
  virtual void post_step(std::function<void()> task) = 0;
  // Passes the judge's facts on to the ring.
  virtual void tell_facts() = 0;
  // Forms another ring than `view`, with a greater sequence than `after`.
  virtual void renew(const RingId& view, std::uint64_t after) = 0;
  // Views no longer wait for the quorum device.
  virtual void views_released() = 0;
  // An election or an administrator has changed the votes.
  virtual void votes_changed() = 0;
  // The cluster counts by another quorum device.
  virtual void counting_changed() = 0;
  // All members switch to this configuration now.
  virtual void apply(const ClusterConfig& config) = 0;
};

struct RingContext {
  RingHost& host;
  NodeLife self;
  const Ports& ports;
  const Logger& log;
  const ClusterConfig& config;
  const TotemRing& ring;
  QuorumJudge& judge;
  const Quorum& quorum;

  // The ring stands, and is the one that the judge goes by.
  bool settled() const {
    return ring.state() == RingStatus::State::kOperational && ring.view().id == judge.view().id;
  }
  Result<void> send(Bytes message) const { return host.send_internal(std::move(message), Delivery::kAgreed); }
  std::string name_of(NodeId id) const {
    const ConfiguredNode* node = config.find(id);
    return node != nullptr ? node->name : fmt::format("node {}", raw(id));
  }
};

}  // namespace systole::membership
