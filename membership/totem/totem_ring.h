// TotemRing: the Totem single-ring ordering and membership protocol (Amir et al., ACM TOCS 13(4), 1995) as a
// state machine without I/O: frames, time and requests in; frames and deliveries out, through RingOutput.
//
//            token lost, join, foreign ring, new life, goodbye, refused port
//        ┌────────────────────────────────────────────────────────────┐
//        ▼                 all agree                infos of all      │  all old packets exchanged
//     GATHER ───────────────────────▶ COMMIT ───────────────▶ RECOVERY ───────────────▶ OPERATIONAL
//        ▲                              │ deadline               │ token lost, deadline       │
//        └──────────────────────────────┴────────────────────────┴────────────────────────────┘
//
// Where it differs from the paper:
//  - The commit token's two rotations are two rounds between the representative and all members at once
//    (CommitRequest/Reply, CommitInfo), so that their time does not grow with the number of nodes.
//  - A silent member is waited for within the ring, for `token` plus `grace`, so that a pause costs no
//    view. After that, candidates that were silent before and do not answer a few joins are failed at once;
//    the consensus timeout is only the upper bound.
//  - Of two that do not hear each other one waits longer before it fails the other: else some would go with
//    one, some with the other, and both be out.
//  - Who still has old packets to send is named in the token, not flagged: two consecutive visits with nobody
//    named prove that nobody has.
//  - An idle token rests at the member that sent last; one with something to send calls it (Want).
//    Right after sending it lingers there for a moment, if nobody else waits: who sends again soon need not
//    wait a rotation.
//  - In a large ring, who has passed the token on soon asks whether it has arrived (TokenSeen), and need not
//    wait for it to come round.
//  - The window is not fixed: the token carries it, it grows while it is used up and shrinks when packets
//    lack.
//  - Rings merge when all nodes of both hear each other, by heartbeats that say who hears whom. Where they do
//    not, the members that can do so go over from the smaller one to the larger, or between equal ones.
//
// Thread: one. Deliveries are handed over inside receive(), advance() and kick(), in order.
#pragma once

#include <variant>

#include "base/check.h"
#include "base/log.h"
#include "base/time.h"
#include "membership/membership.h"
#include "membership/totem/admission.h"
#include "membership/totem/failure_detector.h"
#include "membership/totem/flow_control.h"
#include "membership/totem/gather.h"
#include "membership/totem/longest_silence.h"
#include "membership/totem/packet_store.h"
#include "membership/totem/packing.h"
#include "membership/totem/peers.h"
#include "membership/totem/reserve.h"
#include "membership/totem/token_watch.h"
#include "membership/wire.h"

namespace systole::membership {

struct RingParameters {
  std::vector<NodeId> nodes;  // Configured, this one included.
  Duration token = Milliseconds(1000);
  Duration token_retransmit = Milliseconds(238);
  Duration hold = Milliseconds(180);
  Duration join = Milliseconds(50);
  Duration consensus = Milliseconds(1200);
  Duration grace{};                        // How much longer than `token` the ring waits for a silent member.
  Duration heartbeat = Milliseconds(200);  // corosync.conf's `merge`, at most token / 4.
  unsigned fail_recv_const = 2500;         // Rotations without progress until a member counts as deaf.
  unsigned seqno_unchanged_const = 3;      // Idle rotations until the token rests; at least 3.
  unsigned window_size = 50;               // Packets in one rotation, all members together: at least.
  unsigned max_messages = 17;              // Of them in one visit, while others wait.
  std::size_t packet_payload = 1300;       // Bytes of chunks in one packet.
  std::size_t queue_bytes = 8 << 20;

  // From the token's last visit until it is lost. It may have rested for `hold` before the silence began.
  Duration longest_wait() const { return grace > Duration{} ? token + grace + hold : token; }
  // How long members may still believe in a ring that has broken up.
  Duration breakup() const { return longest_wait() + token; }
  Duration patience() const { return longest_wait() + consensus; }  // Until a silent node is given up.
};

struct Delivered {
  struct Transitional {
    View surviving;
  };
  struct Installed {
    View view;
    ViewFacts facts;
    // Who was in this node's last view and is not in this one, and why.
    std::vector<std::pair<NodeId, const char*>> departures;
  };
  struct Message {
    NodeId sender;
    ByteView bytes;
    bool internal = false;
    std::shared_ptr<const void> owner;  // Keeps `bytes` alive.
  };
  std::variant<Transitional, Installed, Message> event;
};

class RingOutput {
 public:
  virtual ~RingOutput() = default;
  virtual void send(NodeId to, ByteView frame) = 0;
  virtual void broadcast(const std::vector<NodeId>& to, ByteView frame) = 0;
  // The same once more, since there was no answer: the way it took may be broken.
  virtual void resend(NodeId to, ByteView frame) { send(to, frame); }
  virtual void rebroadcast(const std::vector<NodeId>& to, ByteView frame) { broadcast(to, frame); }
  // Whether the end of the member's process will be told without a knock at its port.
  virtual bool line_stands(NodeId) const { return false; }
  // How long the peer's answers take just now; 0: not known.
  virtual Duration round_trip(NodeId) const { return {}; }
  // Only a sequence that is stored may be used. It does not wait: TotemRing::stored() follows kSoon.
  virtual Stored store_sequence(std::uint64_t ring_sequence) = 0;
  virtual void deliver(Delivered delivered) = 0;
  // A daemon is heard whose newest level is below this node's oldest. Called once for each of its lives.
  virtual void too_old(NodeId) {}
  // Whether the peer has lately said that another incarnation of this node may still be running.
  virtual bool is_told_to_wait(NodeId) const { return false; }
};

class TotemRing {
 public:
  // `ring_sequence`: no ring of an earlier life of this node had a greater one. `levels`:
  // RingState::levels().
  TotemRing(RingParameters parameters, NodeLife self, std::uint64_t ring_sequence, RingOutput& output,
            Logger log, Levels levels = kLevels);

  void start(Time now);
  // `frame` is authentic and from `from`. Malformed ones are counted.
  void receive(Time now, NodeLife from, ByteView frame);
  // The peer's port is closed, it seems, on one link. `everywhere`: so it was on each other link just now.
  void refused(Time now, NodeId peer, bool everywhere);
  // The silent member `life` is reported to be down: it is lost unless it answers a probe.
  void reported_down(Time now, NodeLife life);
  // Something whose time has come: call at deadline() or later.
  void advance(Time now);
  Time deadline() const;
  bool has_room(std::size_t size) const { return queue_.has_room(size); }
  bool half_empty() const { return queue_.half_empty(); }
  void enqueue(OutgoingMessage message) { queue_.push(std::move(message)); }
  // Sends what was enqueued as soon as the token allows.
  void kick(Time now);
  void leave(Time now);
  // The disk has answered.
  void stored(Time now);
  // Forms a ring of a greater sequence than `after`, unless this one is.
  void renew(Time now, std::uint64_t after);
  // Quorum facts that this node brings into the next ring.
  void set_facts(QuorumFacts facts) { facts_ = facts; }
  // Whether the view has quorum. Without it nobody is kept out, since a node that flaps is better than none,
  // and nobody blamed: who is cut off itself sees all others leave.
  void set_quorate(bool quorate) { admission_.set_quorate(quorate, now_); }
  // From now on, or from the next ring on while one is being formed. No member of the view may be missing.
  void set_parameters(RingParameters parameters);
  // Bytes of chunks in one packet from now on.
  void set_packet_payload(std::size_t bytes) { parameters_.packet_payload = bytes; }
  // While set, members send nothing new: this one cannot take more.
  void set_congested(bool congested) { congested_ = congested; }

  RingStatus::State state() const { return state_; }
  const View& view() const { return view_; }
  // The member after this one in the last view; none: it is alone.
  std::optional<NodeLife> next() const;
  const RingStatus::Counters& counters() const { return counters_; }
  Duration rotation() const { return token_.rotation(); }
  Duration heartbeat() const { return parameters_.heartbeat; }
  // A member of the present view that is silent for less stays a member.
  Duration silence_limit() const {
    return parameters_.token + (has_grace() ? parameters_.grace : Duration{});
  }
  const LongestSilence& longest_silence() const { return longest_silence_; }
  const Peers& peers() const { return peers_; }
  const Flaps& flaps() const { return admission_.flaps(); }
  Levels levels() const { return levels_; }  // In which this node can be in a ring.

 private:
  using State = RingStatus::State;

  // One ring's ordering.
  struct Ring {
    RingId id;
    std::uint8_t level = 0;
    std::vector<NodeLife> members;  // Ascending.
    std::vector<NodeId> others;
    NodeId next{}, previous{};  // On the token's way.
    PacketStore store;
    Reassembly reassembly;
    std::uint64_t delivered = 0;
    std::uint64_t safe = 0;  // Every member has all up to here.
    std::uint64_t last_token = 0;
    std::uint64_t token_seq = 0;  // Of the last token sent on.
    std::uint64_t sent_aru = 0;   // Of the last token sent on.
    NodeId home{};                // Of the last token.
    FlowControl flow;
    ProgressWatch progress;
    bool contains(NodeLife life) const;
  };
  struct Commit {
    RingId id;
    std::uint8_t level = 0;
    std::vector<NodeLife> members;
    std::map<NodeId, CommitMember> replies;  // At the representative.
    Time started, deadline, next_send;
  };
  // The exchange of the old ring's packets on the new ring.
  struct Recovery {
    std::vector<CommitMember> infos;
    std::vector<NodeLife> survivors;  // Members that come from our old ring with us.
    std::set<NodeId> deliver_from;    // Whose messages are delivered beyond a gap.
    std::uint64_t high_delivered = 0;
    std::vector<std::uint64_t> to_send;
    std::size_t sent = 0;
    std::set<std::uint64_t> seen;  // Sent by somebody already.
    unsigned quiet_visits = 0;
    std::uint64_t install_seq = 0;
    Time deadline;
  };

  // totem_ring.cc
  std::unique_ptr<Ring> make_ring(RingId id, std::uint8_t level, std::vector<NodeLife> members) const;
  void dispatch(NodeLife from, Peer& peer, ByteView frame);
  void note_life(Peer& peer, NodeLife life);
  bool is_ahead(Peer& peer, ByteView frame);
  // Many years of views lie between. What one that lies or is broken says would else be everybody's, also in
  // later lives, and numbers would run out. Of what a node that is no member says only half as much is
  // stored: else this node's next life would be implausible to the others.
  static constexpr std::uint64_t kFarthest = std::uint64_t{1} << 26U;
  bool plausible(std::uint64_t ring_sequence) const { return ring_sequence <= ring_sequence_ + kFarthest; }
  void on_heartbeat(Peer& peer, const Heartbeat& heartbeat);
  void on_goodbye(Peer& peer);
  void on_want(NodeLife from, const Want& want);
  void send_heartbeats();
  void send_heartbeat(NodeId to);
  Bytes heartbeat_frame();
  void answer(Peer& peer);
  void run_checks();
  bool trusts_closed_port(NodeId peer) const;
  bool knocks() const;
  void knock(Duration until_next);
  void pass_knock_on();
  Duration knock_interval() const { return std::min<Duration>(Milliseconds(40), parameters_.token / 8); }
  void look_for_merge();
  bool shuns(NodeLife life) const { return admission_.excludes(life, now_); }
  void judge_distance(Peer& peer) {
    admission_.note_round_trip(peer, output_.round_trip(peer.life.node), parameters_.token);
  }
  std::vector<std::pair<NodeId, const char*>> take_departures(const Ring& before,
                                                              const std::set<NodeId>& left_well);
  void lost(NodeLife life, const char* why);
  void take_parameters(RingParameters parameters);
  Ring* token_ring() const;
  // At most one join or unasked heartbeat in this time, so that a large cluster's start makes no storm.
  Duration pace() const {
    return std::chrono::microseconds(50) * static_cast<std::int64_t>(parameters_.nodes.size());
  }

  // totem_gather.cc
  void enter_gather(const char* why, const std::vector<NodeLife>& extra, const std::vector<NodeLife>& failed,
                    Duration at_least = {});
  // Its disk has refused a ring's sequence.
  bool cannot_commit() const { return commit_retry_ || refused_sequence_; }
  Join own_join();
  void send_join();
  void send_join_to(const std::vector<NodeId>& to, const Join& join);
  void repeat_join(NodeId to);
  void send_join_soon();
  void on_join(NodeLife from, Peer& peer, const Join& join);
  void gather_join(NodeLife from, Peer& peer, const Join& join);
  bool gathers_anew(NodeLife from, const Join& join) const;
  void check_consensus();
  void advance_gather();
  void judge_candidates();
  // It ends within breakup() and RingStatus::patience, on which quorum devices and watchdogs rely.
  bool may_spare() const {
    return token_lost_at_ && now_ < *token_lost_at_ + std::min(parameters_.token, parameters_.consensus);
  }
  bool is_spared(NodeLife life) const;
  bool spares_any() const;
  bool gives_up_member(const Join& join) const;
  bool yields_to(NodeId other) const;
  void begin_commit(const std::vector<NodeLife>& members);
  void note_levels(Peer& peer, Levels levels);
  std::uint8_t coming_level(const std::vector<NodeLife>& members) const;
  void on_commit_request(NodeLife from, const CommitRequest& request);
  void on_commit_reply(NodeLife from, const CommitReply& reply);
  void on_commit_info(NodeLife from, const CommitInfo& info);
  void advance_commit();
  CommitMember own_commit_member() const;
  bool may_be_twin() const;
  bool commit_to(std::uint64_t ring_sequence, bool alone);
  bool disk_works();
  void go_alone();

  // totem_recovery.cc
  void enter_recovery(const CommitInfo& info);
  void take_old_packet(const Packet& packet);
  unsigned send_old_packets(Token& token, unsigned allowed);
  bool recovery_visit(const Ring& ring, const Token& token);
  void install();
  void deliver_old_ring();

  // totem_token.cc
  void on_data(NodeLife from, const DataView& data);
  void on_token(NodeLife from, Token token);
  void on_token_seen(NodeLife from, const TokenSeen& seen);
  void take_token(Ring& ring, Token token);
  void pass_token(Ring& ring, Token token);
  unsigned retransmit_missing(Ring& ring, Token& token);
  unsigned allowance(const Ring& ring, const Token& token) const;
  bool may_linger(const Ring& ring, const Token& token) const;
  unsigned send_new_packets(Ring& ring, Token& token, unsigned allowed);
  void update_aru(const Ring& ring, Token& token) const;
  bool add_missing(const Ring& ring, Token& token) const;
  bool is_deaf(Ring& ring, const Token& token);
  bool may_hold(const Ring& ring, const Token& token) const;
  void forward(Ring& ring, Token& token);
  void originate(Ring& ring, Bytes payload, bool safe, std::uint8_t flags, std::uint64_t seq);
  void deliver_ready(Ring& ring);
  void deliver_packet(Ring& ring, const PacketPtr& packet);
  void skip_old_packets(Ring& ring);
  void drain_alone();
  void call_token(bool again);
  void advance_token();
  FlowControl::Limits flow_limits() const { return {parameters_.window_size, parameters_.max_messages}; }
  bool has_grace() const { return parameters_.grace > Duration{}; }
  TokenWatch::Limits token_limits() const {
    return {has_grace() ? parameters_.longest_wait() : parameters_.token, parameters_.token_retransmit};
  }

  RingParameters parameters_;
  std::optional<RingParameters> next_parameters_;
  NodeLife self_;
  std::uint64_t ring_sequence_;
  Levels levels_;
  RingOutput& output_;
  Logger log_;
  Time now_;
  State state_ = State::kStopped;
  View view_;
  bool installed_any_ = false;
  QuorumFacts facts_;
  std::set<NodeId> left_well_;  // Since the last view.
  bool congested_ = false;
  Peers peers_;
  Admission admission_;
  FailureDetector detector_;
  LongestSilence longest_silence_;
  std::map<NodeId, const char*> causes_;  // Why this node gave members up since the last view.
  SendQueue queue_;
  RingStatus::Counters counters_;
  std::uint64_t report_number_ = 0;
  std::vector<NodeId> everyone_;  // Configured, without this node.

  std::unique_ptr<Ring> ring_;      // The last one installed.
  std::unique_ptr<Ring> new_ring_;  // In RECOVERY.
  Gather gather_;
  Time gather_until_;  // At start: not before.
  Time next_join_, joined_at_;
  unsigned joins_sent_ = 0;
  Time consensus_at_;
  std::optional<Time> token_lost_at_;  // That of ring_, while gathering. None: silent members get no grace.
  std::optional<Commit> commit_;
  std::optional<Time> commit_retry_;  // The disk refused: not again before then.
  static constexpr Seconds kRetryDisk{1};
  Time disk_retry_at_;
  std::optional<Time> disk_awaited_since_;         // By a commit.
  std::optional<std::uint64_t> renew_after_;       // Once that is stored.
  std::optional<std::uint64_t> refused_sequence_;  // And alone until it has taken this.
  CommitInfo last_info_;                           // For members that missed it.
  Recovery recovery_;
  std::set<NodeId> obligations_;

  std::optional<Token> held_;  // Resting or lingering here.
  Time held_until_, visit_at_;
  bool wanted_ = false;
  TokenWatch token_;
  Bytes last_token_frame_;
  std::optional<Time> call_at_;  // When to call the token again.
  Time heartbeat_at_, heartbeat_sent_at_;
  Time sent_at_{};  // This node's last new packet.
  Time knock_at_;
  Bytes frame_;  // Reused.
};

}  // namespace systole::membership
