#include "membership/node/ring_node.h"

#include "base/mutation.h"
#include "membership/codec.h"
#include "membership/node/ring_change_wire.h"

namespace systole::membership {
namespace {

constexpr Duration kTimerSlack = Milliseconds(5);  // See arm().
constexpr Duration kTellDelay = Seconds(30);       // At most once in this time.

// One copy of tokens and packets is enough; everything else forms memberships.
Links::Way way_of(ByteView frame) {
  const auto type = frame_type(frame);
  return type == FrameType::kData    ? Links::Way::kBatch
         : type == FrameType::kToken ? Links::Way::kBest
                                     : Links::Way::kAll;
}

}  // namespace

RingParameters ring_parameters(const ClusterConfig& config) {
  const TotemOptions& t = config.totem;
  RingParameters p;
  for (const ConfiguredNode& node : config.nodes) p.nodes.push_back(node.id);
  const auto beyond_two = static_cast<std::int64_t>(config.nodes.size() > 2 ? config.nodes.size() - 2 : 0);
  p.token = t.token + t.token_coefficient * beyond_two;
  const Duration pace = t.pace() + t.token_coefficient * beyond_two;
  p.token_retransmit = t.token_retransmit
                           ? Duration(*t.token_retransmit)
                           : Duration(pace * 10 / (10 * t.token_retransmits_before_loss_const + 2));
  p.hold = std::min<Duration>(t.hold, pace / 4);
  p.join = t.join;
  p.consensus = t.consensus ? Duration(*t.consensus) : p.token * 6 / 5;
  p.heartbeat = std::min<Duration>(t.merge, pace / 4);
  p.fail_recv_const = t.fail_recv_const;
  p.seqno_unchanged_const = t.seqno_unchanged_const;
  p.window_size = t.window_size;
  p.max_messages = t.max_messages;
  return p;
}

RingNode::RingNode(Parts parts)
    : parts_(std::move(parts)),
      self_(parts_.state.self()),
      reserve_(parts_.state, *parts_.ports.clock, parts_.log, parts_.aside,
               [this] {
                 if (!running_) return;
                 ring_.stored(parts_.ports.clock->now());
                 after_step();
               }),
      judge_(parts_.config, parts_.state.quorum()),
      ring_(ring_parameters(parts_.config), self_, parts_.state.ring_sequence(), *this,
            parts_.log.named("totem"), parts_.state.levels()),
      key_(parts_.key),
      next_key_(parts_.next_key) {
  tell_facts();
}

RingNode::~RingNode() {
  *alive_ = false;
  for (const Timers::Id id : {timer_, hold_timer_, doubt_timer_, election_timer_, memory_timer_, vote_timer_,
                              change_timer_, key_timer_})
    parts_.ports.timers->cancel(id);
}

Result<std::unique_ptr<RingNode>> RingNode::create(Parts parts) {
  std::unique_ptr<RingNode> node(new RingNode(std::move(parts)));
  const Parts& p = node->parts_;
  std::vector<Bytes> keys{p.key};
  if (!p.next_key.empty()) keys.push_back(p.next_key);
  auto links =
      Links::create({p.ports, p.log, p.config, node->self_, keys},
                    {[n = node.get()](NodeLife from, ByteView frame) { n->received(from, frame); },
                     [n = node.get()](NodeId peer, bool everywhere) { n->refused(peer, everywhere); },
                     [n = node.get()] { n->settled(); }});
  if (!links) return fail(links.error());
  node->links_ = std::move(*links);
  node->line_ = std::make_unique<NextLine>(
      p.lines, *p.ports.clock, p.log,
      NextLine::Handler{[n = node.get()](NodeId peer) { return n->links_->best(peer); },
                        [n = node.get()](NodeId peer) { n->refused(peer, false); },
                        [n = node.get()] { n->settled(); }});
  node->line_->configure(p.config, node->self_.node);
  node->adapt_packing();
  return node;
}

void RingNode::start(Handler handler) {
  handler_ = std::move(handler);
  running_ = true;
  parts_.ports.timers->post([this, alive = alive_] {
    if (!*alive || !running_) return;
    ring_.start(parts_.ports.clock->now());
    after_step();
  });
}

Result<void> RingNode::multicast(Bytes message, Delivery delivery) {
  if (message.size() > kMaxMessage) {
    return fail(Errc::kInvalidArgument,
                "a message of {} bytes is too large to send: at most {} bytes are possible", message.size(),
                kMaxMessage);
  }
  if (!running_) return fail(Errc::kUnavailable, "cannot send: this node is not in the ring");
  if (!has_room(message.size())) {
    return fail(Errc::kUnavailable, "cannot send now: the ring's queue is full");
  }
  ring_.enqueue({std::move(message), delivery == Delivery::kSafe, false});
  post_kick();
  return {};
}

void RingNode::tell(NodeId member, Bytes message) {
  if (!running_ || message.size() > kMaxTold) return;
  Bytes frame;
  encode_aside(frame, message);
  send(member, frame);
}

void RingNode::drop_silent(std::uint64_t number) {
  parts_.ports.timers->post([this, alive = alive_, number] {
    if (!*alive || !running_) return;
    watch_silence();
    if (silence_.silence().number != number) return;
    for (const NodeLife& member : silence_.silence().members)
      ring_.reported_down(parts_.ports.clock->now(), member);
    after_step();
  });
}

void RingNode::watch_silence() {
  if (!handler_.silent) return;
  const Duration limit = SilenceWatch::limit_for(ring_.heartbeat());
  if (silence_.update(ring_.peers(), ring_.view(), limit, parts_.ports.clock->now()))
    handler_.silent(silence_.silence());
}

bool RingNode::has_room(std::size_t size) {
  if (ring_.has_room(size)) return true;
  space_wanted_ = true;
  return false;
}

// Forms another ring than `view`, with a greater sequence than `after`.
void RingNode::renew(const RingId& view, std::uint64_t after) {
  parts_.ports.timers->post([this, alive = alive_, view, after] {
    if (!*alive || !running_ || view != ring_.view().id) return;
    ring_.renew(parts_.ports.clock->now(), after);
    after_step();
  });
}

Result<void> RingNode::send_internal(Bytes message, bool safe) {
  if (!running_) return fail(Errc::kUnavailable, "cannot tell the others: this node is not in the ring");
  ring_.enqueue({std::move(message), safe, true});
  post_kick();
  return {};
}

// One kick for all that is sent in this turn of the loop, so that it is packed together.
void RingNode::post_kick() {
  if (kick_posted_) return;
  kick_posted_ = true;
  parts_.ports.timers->post([this, alive = alive_] {
    if (!*alive) return;
    kick_posted_ = false;
    if (!running_) return;
    ring_.kick(parts_.ports.clock->now());
    after_step();
  });
}

void RingNode::leave() {
  if (!running_) return;
  running_ = false;
  ring_.leave(parts_.ports.clock->now());
  links_->flush();
  line_->stop();
  events_.clear();
  news_.clear();
  for (const Timers::Id id : {timer_, hold_timer_, doubt_timer_, election_timer_, memory_timer_, vote_timer_,
                              change_timer_, key_timer_})
    parts_.ports.timers->cancel(id);
  timer_ = hold_timer_ = doubt_timer_ = election_timer_ = memory_timer_ = vote_timer_ = change_timer_ =
      key_timer_ = 0;
}

void RingNode::received(NodeLife from, ByteView frame) {
  if (!running_) return;
  const Time now = parts_.ports.clock->now();
  // After a sleep what has come meanwhile may be read before the timer rings.
  if (timer_ != 0 && now - timer_at_ >= parts_.config.totem.token / 4) {
    note_delay(now - timer_at_, now);
    timer_at_ = now;
  }
  ring_.receive(now, from, frame);
  if (const auto aside = decode_aside(frame)) told(from, *aside);
}

void RingNode::told(NodeLife from, ByteView message) {
  const auto& members = ring_.view().members;
  const bool member = std::find(members.begin(), members.end(), from) != members.end();
  if (member && running_ && handler_.told) handler_.told(from.node, message);
}

void RingNode::settled() {
  if (running_) after_step();
}

void RingNode::refused(NodeId peer, bool everywhere) {
  if (!running_) return;
  ring_.refused(parts_.ports.clock->now(), peer, everywhere);
  after_step();
}

void RingNode::send(NodeId to, ByteView frame) { links_->send(to, frame, way_of(frame)); }
void RingNode::broadcast(const std::vector<NodeId>& to, ByteView frame) {
  links_->broadcast(to, frame, way_of(frame));
}
void RingNode::resend(NodeId to, ByteView frame) { links_->send(to, frame, Links::Way::kAgain); }
void RingNode::rebroadcast(const std::vector<NodeId>& to, ByteView frame) {
  links_->broadcast(to, frame, Links::Way::kAgain);
}

// Packets that pass uncut on every path in use, also when they travel in another packet during recovery.
void RingNode::adapt_packing() {
  if (frame_budget_ == links_->frame_budget()) return;
  frame_budget_ = links_->frame_budget();
  ring_.set_packet_payload(frame_budget_ - 2 * kDataOverhead);
}

// A path that is down may have the line's end lost on its way.
bool RingNode::line_stands(NodeId peer) const {
  const auto link = line_->stands(peer);
  return link && links_->up(peer, *link);
}

void RingNode::after_step() {
  links_->flush();
  adapt_packing();
  drain();
  if (!running_) return;
  if (std::exchange(line_view_, ring_.counters().views) != ring_.counters().views)
    line_->follow(ring_.next());
  if (!next_key_.empty() && links_->heard_other_key() && !mutation("new-key-unheard")) adopt_key();
  watch_silence();
  arm();
}

// Events pass the ring's own part at once, in their order, and then go to the handler; while a view is held,
// it and what comes after it wait between the two.
void RingNode::drain() {
  if (draining_) return;
  draining_ = true;
  while (running_) {
    if (!held_ && !news_.empty()) {
      const News news = std::move(news_.front());
      news_.pop_front();
      hand_over(news);
    } else if (!events_.empty()) {
      Delivered event = std::move(events_.front());
      events_.pop_front();
      take_in(std::move(event));
    } else {
      break;
    }
  }
  if (running_ && space_wanted_ && ring_.half_empty()) {
    space_wanted_ = false;
    if (handler_.space) handler_.space();
  }
  draining_ = false;
}

void RingNode::take_in(Delivered event) {
  if (const auto* message = std::get_if<Delivered::Message>(&event.event); message && message->internal)
    return internal_message(message->sender, message->bytes);
  // In between come messages of the old view, which may begin another one.
  if (!std::holds_alternative<Delivered::Message>(event.event))
    conclude(fail(Errc::kUnavailable, "the view changed meanwhile: try again"));
  news_.push_back({std::move(event), {}});
  if (const auto* installed = std::get_if<Delivered::Installed>(&news_.back().event.event))
    install(installed->view, installed->facts);
}

void RingNode::hand_over(const News& news) {
  if (const auto* message = std::get_if<Delivered::Message>(&news.event.event)) {
    if (handler_.message) handler_.message(message->sender, message->bytes);
  } else if (const auto* transitional = std::get_if<Delivered::Transitional>(&news.event.event)) {
    if (handler_.transitional) handler_.transitional(transitional->surviving);
  } else if (const auto* installed = std::get_if<Delivered::Installed>(&news.event.event)) {
    told_overtaken_ = news.quorum.overtaken;
    if (handler_.view) handler_.view(installed->view, news.quorum);
  }
}

void RingNode::install(const View& view, const ViewFacts& facts) {
  links_->set_members(view.members);
  quorum_ = judge_.judge(view, facts);
  note_quorum();
  to_accept_.reset();
  remember_quorum();
  tell_facts();
  tell_of_nodelist();
  tell_config_version();
  // The others shall count the votes as this node does.
  if (judge_.ahead()) renew(view.id, view.id.sequence);
  // Who is quorate without the device's vote need not wait for it.
  held_ = !judge_.device_has_spoken() && handler_.ask_device && !quorum_.quorate;
  if (handler_.ask_device) handler_.ask_device(view, quorum_);
  if (held_) return hold_for(longest_hold());
  release();
}

void RingNode::tell_of_nodelist() {
  const unsigned counted = judge_.listed_votes(), own = judge_.own_votes();
  if (std::exchange(told_of_votes_, counted) == counted || counted == own) return;
  parts_.log.warning(
      "members of this ring have another nodelist: the votes are counted by one with {}, this node's has {}. "
      "Copy one corosync.conf to all nodes, then run  crm cluster reload",
      counted, own);
}

void RingNode::internal_message(NodeId sender, ByteView message) {
  if (device_message(sender, message) || quorum_message(sender, message) || config_version(sender, message))
    return;
  if (auto change = decode_proposal(message)) on_proposal(sender, std::move(*change));
  if (const auto answer = decode_prepared(message)) on_prepared(sender, answer->id, answer->problem);
}

void RingNode::judge_again() {
  const Quorum before = quorum_;
  quorum_ = judge_.again();
  tell_facts();
  if (election_timer_ == 0) arm_election();
  if (held_) {
    if (judge_.device_has_spoken() || quorum_.quorate) release();
  } else if (quorum_ != before && handler_.quorum) {
    told_overtaken_ = quorum_.overtaken;
    handler_.quorum(quorum_);
  }
}

// One timer for the protocol's next deadline. Deadlines mostly move away: on a busy ring a timer that rings
// early is cheaper than one that is set anew with each token, on an idle one setting it is cheaper than the
// wake.
void RingNode::arm() {
  if (!running_) return;
  const Time now = parts_.ports.clock->now();
  links_->beat_early(now);
  // What is overdue is due now: the loop is not late for it.
  const Time at =
      std::max(now, std::min({ring_.deadline(), links_->deadline(), line_->deadline(), silence_.deadline()}));
  // Nor is one set anew that is due already: on a loop that has no rest it would never ring.
  const bool serves = timer_at_ <= now || at - timer_at_ < kTimerSlack || now - timer_set_at_ < kTimerSlack;
  if (timer_ != 0 && timer_at_ <= at && serves) return;
  Timers& timers = *parts_.ports.timers;
  timers.cancel(timer_);
  timer_at_ = at;
  timer_set_at_ = now;
  timer_ = timers.after(at - now, [this] {
    timer_ = 0;
    if (!running_) return;
    const Time rung = parts_.ports.clock->now();
    note_delay(rung - timer_at_, rung);
    links_->advance(rung);
    line_->advance(rung);
    if (ring_.deadline() <= rung) ring_.advance(rung);
    after_step();
  });
}

// A loop that ran late did not hear its peers in that time: what it takes for their silence may be its own.
void RingNode::note_delay(Duration late, Time now) {
  worst_delay_ = std::max(worst_delay_, late);
  if (late < parts_.config.totem.token / 4) return;
  ++delays_;
  if (late >= parts_.config.totem.token) woke_up();
  if (delay_told_at_ && now - *delay_told_at_ < kTellDelay) return;
  delay_told_at_ = now;
  parts_.log.warning(
      "the ring's loop ran {} ms late: this host is overloaded, or the process or its machine was stopped. A "
      "token of {} "
      "ms bears less than that",
      std::chrono::duration_cast<Milliseconds>(late).count(), parts_.config.totem.token.count());
}

RingStatus RingNode::status() const {
  RingStatus s;
  s.state = running_ ? ring_.state() : RingStatus::State::kStopped;
  s.view = ring_.view();
  s.quorum = quorum_;
  s.device = judge_.device();
  s.counters = ring_.counters();
  s.token_rotation = ring_.rotation();
  s.worst_delay = worst_delay_;
  s.delays = delays_;
  const RingParameters parameters = ring_parameters(parts_.config);
  s.patience = parameters.token + parameters.consensus;
  s.levels = ring_.levels();
  const Time now = parts_.ports.clock->now();
  for (const auto& [id, peer] : ring_.peers().all()) {
    s.peers.push_back({peer.life, std::ranges::find(s.view.members, peer.life) != s.view.members.end(),
                       ring_.peers().heard(peer, now), ring_.peers().hears_us(peer),
                       ring_.flaps().departures(id, now), ring_.flaps().quarantine(id, now), peer.said});
  }
  links_->add_to(s);
  s.key.next = next_key_.empty() ? 0 : key_fingerprint(next_key_);
  s.key.phase = !next_key_.empty() ? "receive-only" : !old_key_.empty() ? "both" : "settled";
  if (change_ && change_->what.kind == RingChange::Kind::kKey)
    s.key.waiting_for.assign(change_->waiting_for.begin(), change_->waiting_for.end());
  return s;
}

}  // namespace systole::membership
