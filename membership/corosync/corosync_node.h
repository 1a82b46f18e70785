// CorosyncNode: Membership over a Corosync that runs on this host already (corosync.conf: `systole {
// provider: corosync }`), for those who have one and want to keep it: order and members from libcpg, quorum
// from libquorum and libvotequorum, links from libcfg, settings and counters from libcmap; see
// cpg_overview(3), quorum_overview(3), votequorum_overview(3), cmap_overview(3). CpgGroup makes views of it.
//
// corosync.conf is Corosync's: whoever has it read again (corosync-cfgtool -R, ours or its own), this node
// follows. A change of the ring is proposed by having Corosync do so.
//
// It calls Corosync over its local sockets and may wait there as long as Corosync does: run it on a thread of
// its own (RingThread). While Corosync does not run this node is alone and not quorate; it is asked again
// every half second.
#pragma once

#include <memory>

#include "base/os/asio_runtime.h"
#include "membership/config/config.h"
#include "membership/membership.h"
#include "membership/totem/life.h"

namespace systole::membership {

class CorosyncNode : public Membership {
 public:
  struct Parts {
    AsioRuntime* runtime = nullptr;  // The loop that everything here happens on.
    Logger log;
    ClusterConfig config;
    RingState state;  // Of the life begun.
  };
  static Result<std::unique_ptr<Membership>> create(Parts parts);  // Fails without Corosync's libraries.
  ~CorosyncNode() override;

  void start(Handler handler) override;
  Result<void> multicast(Bytes message, Delivery delivery) override;
  void leave() override;
  RingStatus status() const override;
  Result<void> set_expected_votes(unsigned votes) override;
  Result<void> set_device_vote(const RingId& view, const QuorumDeviceVote& vote) override;
  Result<void> cancel_wait_for_all() override;
  void read_engine(std::function<void(std::shared_ptr<const EngineKeys>)> done) override;
  Result<void> propose(RingChange::Kind kind, Bytes payload) override;
  void prepared(std::uint64_t id, Result<void> ready, std::shared_ptr<const ClusterConfig> config) override;
  bool has_room(std::size_t size) override;
  void set_congested(bool congested) override;
  void set_lead(Lead lead) override;

  struct State;

 private:
  explicit CorosyncNode(Parts parts);

  std::unique_ptr<State> state_;
};

}  // namespace systole::membership
