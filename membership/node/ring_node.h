// RingNode: Membership on given ports: TotemRing over Links to every node of the nodelist. Single-threaded;
// tests and sim use it directly, production through RingThread.
#pragma once

#include <deque>
#include <memory>
#include <set>

#include "base/log.h"
#include "base/ports.h"
#include "membership/config/config.h"
#include "membership/membership.h"
#include "membership/quorum/quorum.h"
#include "membership/totem/life.h"
#include "membership/totem/silence_watch.h"
#include "membership/totem/totem_ring.h"
#include "membership/transport/links.h"
#include "membership/transport/next_line.h"

namespace systole::membership {

// The protocol's parameters of a configuration.
RingParameters ring_parameters(const ClusterConfig& config);

class RingNode : public Membership, private RingOutput {
 public:
  struct Parts {
    Ports ports;  // clock, timers, random, network.
    Logger log;
    ClusterConfig config;    // Addresses numeric.
    RingState state;         // Of the life begun.
    Bytes key;               // The cluster's.
    Bytes next_key;          // A rotation was not over when this node's last life ended; empty: none.
    Lines* lines = nullptr;  // Null: there are none, and members knock.
    Reserve::Aside aside;    // Where the disk is written to; empty: on the ring's loop, which waits.
  };
  // Binds the node's links. Errors: kInvalidConfig when the node is not in the nodelist or has no address;
  // kIo when an address cannot be bound.
  static Result<std::unique_ptr<RingNode>> create(Parts parts);
  ~RingNode() override;

  void start(Handler handler) override;
  Result<void> multicast(Bytes message, Delivery delivery) override;
  void tell(NodeId member, Bytes message) override;
  void drop_silent(std::uint64_t number) override;
  void leave() override;
  RingStatus status() const override;
  Result<void> set_expected_votes(unsigned votes) override;
  Result<void> set_device_vote(const RingId& view, const QuorumDeviceVote& vote) override;
  Result<void> cancel_wait_for_all() override;

  Result<void> propose(RingChange::Kind kind, Bytes payload) override;
  void prepared(std::uint64_t id, Result<void> ready, std::shared_ptr<const ClusterConfig> config) override;

  bool has_room(std::size_t size) override;
  void set_congested(bool congested) override { ring_.set_congested(congested); }

  NodeLife self() const { return self_; }

 private:
  friend struct InternalLiar;  // sim/testing/internal_fuzz.cc
  explicit RingNode(Parts parts);
  void received(NodeLife from, ByteView frame);
  void refused(NodeId peer, bool everywhere);
  void settled();
  void told(NodeLife from, ByteView message);
  void adapt_packing();
  void watch_silence();

  // ring_changes.cc
  void on_proposal(NodeId sender, RingChange change);
  void on_prepared(NodeId sender, std::uint64_t id, const std::string& problem);
  void say_prepared(const Result<void>& ready);
  void ties_may_rest();
  void make_change();
  bool hears_others() const;
  Result<void> keeps_links(const ClusterConfig& next) const;
  void tell_config_version();
  bool config_version(NodeId sender, ByteView message);
  void conclude(Result<void> outcome);
  void adopt_key();

  // RingOutput
  void send(NodeId to, ByteView frame) override;
  void broadcast(const std::vector<NodeId>& to, ByteView frame) override;
  void resend(NodeId to, ByteView frame) override;
  void rebroadcast(const std::vector<NodeId>& to, ByteView frame) override;
  Stored store_sequence(std::uint64_t ring_sequence) override { return reserve_.ask(ring_sequence); }
  void store_level(std::uint8_t level) override { reserve_.rise(level); }
  bool line_stands(NodeId peer) const override;
  Duration round_trip(NodeId peer) const override { return links_->round_trip(peer); }
  void deliver(Delivered delivered) override { events_.push_back(std::move(delivered)); }

  struct News {
    Delivered event;
    Quorum quorum;  // Of a view.
  };
  void after_step();
  void drain();
  void take_in(Delivered event);
  void hand_over(const News& news);
  void install(const View& view, const ViewFacts& facts);
  void tell_of_nodelist();
  Result<void> send_internal(Bytes message, bool safe = false);
  void internal_message(NodeId sender, ByteView message);
  void judge_again();
  void renew(const RingId& view, std::uint64_t after);

  // ring_device.cc
  bool device_message(NodeId sender, ByteView message);
  void woke_up();
  void doubt_device(bool doubt);
  Milliseconds longest_hold() const;
  void hold_for(Milliseconds most);
  void release();
  void note_quorum();

  // ring_elections.cc
  bool settled_in_view() const;
  bool quorum_message(NodeId sender, ByteView message);
  void end_waiting_for_all(NodeId sender);
  void arm_election();
  void remember_quorum();
  void remembered(const RingState& state, const Result<void>& outcome);
  void accept_proposal();

  void arm();
  void post_kick();
  void note_delay(Duration late, Time now);
  void tell_facts() {
    ring_.set_facts(judge_.facts());
    ring_.set_quorate(quorum_.quorate);
  }

  Parts parts_;
  NodeLife self_;
  Reserve reserve_;
  QuorumJudge judge_;
  Quorum quorum_;
  TotemRing ring_;
  SilenceWatch silence_;
  std::unique_ptr<Links> links_;
  std::unique_ptr<NextLine> line_;
  std::uint64_t line_view_ = 0;  // Number of the view that it follows.
  std::size_t frame_budget_ = 0;
  struct Change {
    RingChange what;
    std::vector<RingChange> same;  // Asked for by this node meanwhile: the same file.
    std::set<NodeId> waiting_for;
    std::shared_ptr<const ClusterConfig> config;
    std::shared_ptr<Links::Prepared> links;
    bool ties_rest = false;  // This node is ready once they do.
  };
  std::optional<Change> change_;                    // Under way.
  std::map<NodeId, std::uint64_t> other_versions_;  // Of corosync.conf, as the log has said.
  // Rotation of the key: `next_key_` is accepted, but not used yet; `old_key_` still accepted for a while.
  Bytes key_, next_key_, old_key_;
  Timers::Id change_timer_ = 0, key_timer_ = 0;
  Handler handler_;
  bool running_ = false;
  bool draining_ = false;
  bool kick_posted_ = false;
  bool space_wanted_ = false;
  std::deque<Delivered> events_;      // From the ring.
  std::deque<News> news_;             // For the handler.
  std::uint64_t told_overtaken_ = 0;  // Quorum::overtaken, as the handler knows it.
  bool held_ = false;                 // They wait: the newest view has not heard from the quorum device.
  Time hold_until_{};
  std::uint64_t doubts_ = 0;  // How often it was asked whether the ring stands.
  Timers::Id hold_timer_ = 0, doubt_timer_ = 0, election_timer_ = 0, memory_timer_ = 0, vote_timer_ = 0;
  std::optional<std::tuple<RingId, bool, bool, std::uint64_t>> vote_said_;  // By this node of its device.
  Timers::Id timer_ = 0;
  Time timer_at_, timer_set_at_;
  unsigned told_of_votes_ = 0;
  Duration worst_delay_{};
  std::uint64_t delays_ = 0;
  std::optional<Time> delay_told_at_;
  // Posted tasks hold this; it is false once the node is gone.
  bool remembering_ = false;                // What is known of quorum is being stored.
  bool memory_refused_ = false;             // By the disk; said in the log.
  std::optional<std::uint32_t> to_accept_;  // The view's proposal, once that is done.
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace systole::membership
