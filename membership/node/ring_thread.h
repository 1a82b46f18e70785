// RingThread: a RingNode, or another Membership made for one loop, on a thread and event loop of its own, at
// real-time priority and in locked memory where the system permits it, so that nothing the main loop does can
// delay the token. Messages pass both ways through bounded queues; callbacks come on the main loop, in order.
// What the ring has to store is written on one more thread. And since a node whose main loop hangs would keep
// its place in the ring and do nothing with it, this thread watches that loop; and that loop this thread, for
// a ring that waits for its engine (a Corosync that hangs) cannot say that its quorum is gone.
#pragma once

#include <memory>

#include "base/os/asio_lines.h"
#include "base/os/asio_runtime.h"
#include "base/os/loop_watch.h"
#include "membership/node/ring_node.h"
#include "membership/node/voter_file.h"

namespace systole::membership {

class RingThread : public Membership {
 public:
  struct Parts {
    Timers* main = nullptr;  // The main loop: callbacks are posted to it.
    Logger log;
    ClusterConfig config;  // Addresses numeric.
    RingState state;
    Bytes key;
    bool real_time = true;  // SCHED_RR and mlockall, as far as permitted.
    Bytes next_key;         // As RingNode's.
    // One of the loops hangs, or the main loop does not take its messages: must make this node lose its place
    // in the ring. Called on the thread that goes on. Empty: nobody watches; who does not take its messages
    // leaves. Over Corosync, it is called for the ring's thread only if that does not exit.
    std::function<void(const std::string& why)> give_up;
    Duration patience = LoopWatch::kGiveUpAfter;  // With a thread that shall end: then `give_up`.
    std::optional<DeviceRecord> device_record = {};  // As RingNode's.
    std::optional<VoterFile> voter_file = {};        // As RingNode's.
  };
  // Binds the links and starts the thread; frames are ignored until start(). Errors: as RingNode::create.
  static Result<std::unique_ptr<RingThread>> create(Parts parts);
  // The same with what `make` answers instead of a RingNode; it is handed the thread's loop. parts.state and
  // parts.key are not used.
  using Make = std::function<Result<std::unique_ptr<Membership>>(AsioRuntime& runtime)>;
  static Result<std::unique_ptr<RingThread>> create(Parts parts, const Make& make);
  // Ends the thread, without a goodbye unless leave() was called. Call it on the main loop's thread.
  ~RingThread() override;

  void start(Handler handler) override;
  Result<void> multicast(Bytes message, Delivery delivery) override;
  void tell(NodeId member, Bytes message) override;
  void drop_silent(std::uint64_t number) override;
  void set_lead(Lead lead) override;
  // Returns when the goodbye is sent: some milliseconds, unless the engine hangs (see Parts::patience).
  void leave() override;
  RingStatus status() const override;  // At most 100 ms old; older only if that thread is starved.
  Result<void> set_expected_votes(unsigned votes) override;
  Result<void> set_device_vote(const RingId& view, const QuorumDeviceVote& vote) override;
  Result<void> cancel_wait_for_all() override;
  void read_engine(std::function<void(std::shared_ptr<const EngineKeys>)> done) override;
  Result<void> propose(RingChange::Kind kind, Bytes payload) override;
  void prepared(std::uint64_t id, Result<void> ready, std::shared_ptr<const ClusterConfig> config) override;

  struct State;

 private:
  explicit RingThread(std::shared_ptr<State> state) : state_(std::move(state)) {}
  std::shared_ptr<State> state_;
};

}  // namespace systole::membership
