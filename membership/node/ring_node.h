// RingNode: Membership on given ports: TotemRing over Links to every node of the nodelist. Single-threaded;
// tests and sim use it directly, production through RingThread.
#pragma once

#include <deque>
#include <memory>

#include "base/lifetime.h"
#include "base/log.h"
#include "base/ports.h"
#include "membership/config/config.h"
#include "membership/membership.h"
#include "membership/node/device_agreement.h"
#include "membership/node/device_vote.h"
#include "membership/node/elections.h"
#include "membership/node/reconfiguration.h"
#include "membership/node/voter_file.h"
#include "membership/quorum/quorum.h"
#include "membership/totem/life.h"
#include "membership/totem/silence_watch.h"
#include "membership/totem/totem_ring.h"
#include "membership/transport/links.h"
#include "membership/transport/next_line.h"

namespace systole::membership {

class RingNode : public Membership, private RingOutput, private RingHost {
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
    std::optional<DeviceRecord> device_record = {};  // Without it, the device of `config` counts.
    std::optional<VoterFile> voter_file = {};        // Without it, this node remembers no voters.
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
  Result<void> set_expected_votes(unsigned votes) override { return elections_.set_expected_votes(votes); }
  Result<void> set_device_vote(const RingId& view, const QuorumDeviceVote& vote) override;
  Result<void> cancel_wait_for_all() override { return elections_.cancel_wait_for_all(); }

  Result<void> propose(RingChange::Kind kind, Bytes payload) override {
    return changes_->propose(kind, std::move(payload));
  }
  void prepared(std::uint64_t id, Result<void> ready, std::shared_ptr<const ClusterConfig> config) override {
    changes_->prepared(id, std::move(ready), std::move(config));
  }

  bool has_room(std::size_t size) override;
  void set_lead(Lead lead) override { reserve_.set_lead(lead); }
  void set_congested(bool congested) override { ring_.set_congested(congested); }

  NodeLife self() const { return self_; }

 private:
  friend struct InternalLiar;  // sim/testing/internal_fuzz.cc
  explicit RingNode(Parts parts);
  void received(NodeLife from, ByteView frame);
  void refused(NodeId peer, bool everywhere);
  void settled();
  bool has_ended(NodeLife life) const;
  void on_verdict(NodeId from, const Verdict& verdict);
  void dismiss(Dismissal why);
  void told(NodeLife from, ByteView message);
  void adapt_packing();
  void watch_silence();
  void withhold_device_vote();

  // RingHost
  bool running() const override { return running_; }
  Result<void> send_internal(Bytes message, Delivery delivery) override;
  void judge_again() override;
  void after_step() override;
  void post_step(std::function<void()> task) override;
  void tell_facts() override;
  void renew(const RingId& view, std::uint64_t after) override;
  void views_released() override;
  void votes_changed() override { changes_->votes_changed(); }
  void counting_changed() override { elections_.remember(); }
  void apply(const ClusterConfig& config) override;

  // RingOutput
  void send(NodeId to, ByteView frame) override;
  void broadcast(const std::vector<NodeId>& to, ByteView frame) override;
  void resend(NodeId to, ByteView frame) override;
  void rebroadcast(const std::vector<NodeId>& to, ByteView frame) override;
  Stored store_sequence(std::uint64_t ring_sequence) override { return reserve_.ask(ring_sequence); }
  bool line_stands(NodeId peer) const override;
  Duration round_trip(NodeId peer) const override { return links_->round_trip(peer); }
  bool is_told_to_wait(NodeId peer) const override { return links_->is_told_to_wait(peer); }
  void deliver(Delivered delivered) override { events_.push_back(std::move(delivered)); }
  void too_old(NodeId peer) override {
    if (handler_.too_old) handler_.too_old(peer, false);
  }

  struct News {
    Delivered event;
    Quorum quorum;  // Of a view.
  };
  void drain();
  void take_in(Delivered event);
  void hand_over(const News& news);
  void install(const Delivered::Installed& installed);
  void tell_of_nodelist();
  void tell_of_missed_voters();
  void internal_message(NodeId sender, ByteView message);
  void note_quorum();

  void arm();
  void post_kick();
  void note_delay(Duration late, Time now);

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
  RingContext context_;
  Elections elections_;
  DeviceVote device_;
  DeviceAgreement agreement_;
  VoterKeeper voter_keeper_;
  std::vector<std::string> told_missed_;    // QuorumJudge::missed_voters(), as the log has them.
  std::optional<Reconfiguration> changes_;  // As soon as there are links.
  Handler handler_;
  bool running_ = false;
  bool had_company_ = false;  // This incarnation has been in a view with another node.
  std::optional<Dismissal> dismissal_;
  bool draining_ = false;
  bool kick_posted_ = false;
  bool space_wanted_ = false;
  std::deque<Delivered> events_;      // From the ring.
  std::deque<News> news_;             // For the handler.
  std::uint64_t told_overtaken_ = 0;  // Quorum::overtaken, as the handler knows it.
  Timers::Id timer_ = 0;
  Time timer_at_, timer_set_at_;
  unsigned told_of_votes_ = 0;
  Duration worst_delay_{};
  std::uint64_t delays_ = 0;
  std::optional<Time> delay_told_at_;
  // Posted tasks hold this; it is false once the node is gone.
  Lifetime alive_;
};

}  // namespace systole::membership
