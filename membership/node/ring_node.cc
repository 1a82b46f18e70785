#include "membership/node/ring_node.h"

#include <fmt/ranges.h>
#include "base/mutation.h"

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
  p.grace = config.wait_for_consensus && !mutation("consensus-not-awaited") ? p.consensus : Duration{};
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
      judge_(parts_.config, parts_.state.quorum(),
             parts_.device_record ? std::optional(parts_.device_record->found()) : std::nullopt,
             parts_.voter_file ? VoterMemory(self_.node, parts_.voter_file->found()) : VoterMemory()),
      ring_(ring_parameters(parts_.config), self_, parts_.state.ring_sequence(), *this,
            parts_.log.named("totem"), parts_.state.levels()),
      context_{*this, self_, parts_.ports, parts_.log, parts_.config, ring_, judge_, quorum_},
      elections_(context_, parts_.state, parts_.aside),
      device_(context_),
      agreement_(context_, parts_.device_record, parts_.aside),
      voter_keeper_(parts_.voter_file, parts_.config, *parts_.ports.timers, parts_.aside, parts_.log) {
  tell_facts();
}

RingNode::~RingNode() {
  alive_.end();
  parts_.ports.timers->cancel(timer_);
}

Result<std::unique_ptr<RingNode>> RingNode::create(Parts parts) {
  std::unique_ptr<RingNode> node(new RingNode(std::move(parts)));
  const Parts& p = node->parts_;
  std::vector<Bytes> keys{p.key};
  if (!p.next_key.empty()) keys.push_back(p.next_key);
  auto links = Links::create(
      {p.ports, p.log, p.config, node->self_, keys},
      {[n = node.get()](NodeLife from, ByteView frame) { n->received(from, frame); },
       [n = node.get()](NodeId peer, bool everywhere) { n->refused(peer, everywhere); },
       [n = node.get()] { n->settled(); }, [n = node.get()](NodeLife life) { return n->has_ended(life); },
       [n = node.get()](NodeId from, const Verdict& verdict) { n->on_verdict(from, verdict); }});
  if (!links) return fail(links.error());
  node->links_ = std::move(*links);
  node->links_->set_silence(SilenceWatch::limit_for(ring_parameters(p.config).heartbeat));
  node->changes_.emplace(node->context_, *node->links_, node->elections_, node->handler_, p.key, p.next_key);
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
  post_step([this] { ring_.start(parts_.ports.clock->now()); });
}

Result<void> RingNode::multicast(Bytes message, Delivery delivery) {
  if (message.size() > kMaxMessage) {
    return fail(Errc::kInvalidArgument, "cannot send a message of {} bytes: the limit is {} bytes",
                message.size(), kMaxMessage);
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
  parts_.ports.timers->post([this, alive = alive_.watch(), number] {
    if (!alive || !running_) return;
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
  parts_.ports.timers->post([this, alive = alive_.watch(), view, after] {
    if (!alive || !running_ || view != ring_.view().id) return;
    ring_.renew(parts_.ports.clock->now(), after);
    after_step();
  });
}

Result<void> RingNode::send_internal(Bytes message, Delivery delivery) {
  if (!running_)
    return fail(Errc::kUnavailable, "cannot send to the other members: this node is not in the ring");
  ring_.enqueue({std::move(message), delivery == Delivery::kSafe, true});
  post_kick();
  return {};
}

void RingNode::post_step(std::function<void()> task) {
  parts_.ports.timers->post([this, alive = alive_.watch(), task = std::move(task)] {
    if (!alive || !running_) return;
    task();
    after_step();
  });
}

void RingNode::tell_facts() {
  ring_.set_facts(judge_.facts());
  voter_keeper_.keep(judge_.voters());
  tell_of_missed_voters();
  // With two_node, a node that is kept out has quorum too, and may run the same services.
  ring_.set_quorate(quorum_.quorate && !quorum_.two_node);
}

void RingNode::apply(const ClusterConfig& config) {
  parts_.config = config;
  line_->configure(parts_.config, self_.node);
  ring_.set_parameters(ring_parameters(parts_.config));
  links_->set_silence(SilenceWatch::limit_for(ring_parameters(parts_.config).heartbeat));
  judge_.set_config(parts_.config);
  withhold_device_vote();
  agreement_.advance();
  adapt_packing();
}

// This node talks to the device of its corosync.conf. That device has no say until the cluster counts by it.
Result<void> RingNode::set_device_vote(const RingId& view, const QuorumDeviceVote& vote) {
  if (!judge_.device_agreed()) return {};
  return device_.set(view, vote);
}

// So that the members do not wait for this node's word, or go on counting what it heard from another device.
void RingNode::withhold_device_vote() {
  if (!judge_.device_agreed()) (void)device_.set(judge_.view().id, {});
}

// One kick for all that is sent in this turn of the loop, so that it is packed together.
void RingNode::post_kick() {
  if (kick_posted_) return;
  kick_posted_ = true;
  parts_.ports.timers->post([this, alive = alive_.watch()] {
    if (!alive) return;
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
  parts_.ports.timers->cancel(std::exchange(timer_, 0));
  device_.stop();
  agreement_.stop();
  voter_keeper_.stop();
  elections_.stop();
  changes_->stop();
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
  changes_->take_frame(from.node, frame);
}

void RingNode::told(NodeLife from, ByteView message) {
  const auto& members = ring_.view().members;
  const bool member = std::find(members.begin(), members.end(), from) != members.end();
  if (member && running_ && handler_.told) handler_.told(from.node, message);
}

void RingNode::settled() {
  if (running_) after_step();
}

// A member of release 0.3.0 reports the original as crashed as soon as it hears a twin. So a crash counts
// only when the incarnation has left the view.
bool RingNode::has_ended(NodeLife life) const {
  const Peer* peer = ring_.peers().find(life.node);
  if (peer == nullptr || life.incarnation <= peer->gone) return true;
  return peer->crashed == life.incarnation && std::ranges::count(ring_.view().members, life) == 0;
}

void RingNode::on_verdict(NodeId from, const Verdict& verdict) {
  if (!running_) return;
  if (verdict.kind == Verdict::Kind::kTwin) {
    parts_.log.critical(
        "This host is a twin of node {0}: {1} hears another host that is running as {0}. This host starts "
        "nothing. Disconnect it, or give it a name, node id and address of its own",
        context_.name_of(self_.node), context_.name_of(from));
    leave();
    links_->fall_silent();
    return dismiss(Dismissal::kTwin);
  }
  // An incarnation that has been a member is not outdated. The sender has then heard a twin of it.
  if (verdict.kind != Verdict::Kind::kOutdated || had_company_) return;
  parts_.log.warning(
      "{} remembers incarnation {} of this node, which is higher than this daemon's, because this host has "
      "lost its ring state. The daemon ends, and can join when it is started again",
      context_.name_of(from), raw(verdict.accepted));
  leave();
  reserve_.surpass(verdict.accepted, [this] { dismiss(Dismissal::kOutdated); });
}

void RingNode::dismiss(Dismissal why) {
  dismissal_ = why;
  if (handler_.dismissed) handler_.dismissed(why);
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

// If only the line's network has failed, the line's end would be lost on its way.
bool RingNode::line_stands(NodeId peer) const {
  const auto link = line_->stands(peer);
  return link && !links_->fails_alone(peer, *link);
}

void RingNode::after_step() {
  links_->flush();
  adapt_packing();
  drain();
  if (!running_) return;
  if (std::exchange(line_view_, ring_.counters().views) != ring_.counters().views)
    line_->follow(ring_.next());
  if (!mutation("new-key-unheard")) changes_->follow_key_in_use();
  watch_silence();
  arm();
}

// Events pass the ring's own part at once, in their order, and then go to the handler; while a view is held,
// it and what comes after it wait between the two.
void RingNode::drain() {
  if (draining_) return;
  draining_ = true;
  while (running_) {
    if (!device_.holds_views() && !news_.empty()) {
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
  if (!std::holds_alternative<Delivered::Message>(event.event)) changes_->view_changes();
  news_.push_back({std::move(event), {}});
  if (const auto* installed = std::get_if<Delivered::Installed>(&news_.back().event.event))
    install(*installed);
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

void RingNode::install(const Delivered::Installed& installed) {
  const View& view = installed.view;
  for (const auto& [node, cause] : installed.departures)
    parts_.log.notice("Node {} left the membership: {}", context_.name_of(node), cause);
  links_->set_members(view.members);
  had_company_ |= view.members.size() > 1;
  quorum_ = judge_.judge(view, installed.facts);
  agreement_.view_judged();
  note_quorum();
  elections_.view_installed();
  tell_facts();
  tell_of_nodelist();
  changes_->view_installed();
  // The others shall count the votes as this node does.
  if (judge_.ahead()) renew(view.id, view.id.sequence);
  device_.view_installed(handler_.ask_device != nullptr);
  if (handler_.ask_device) handler_.ask_device(view, quorum_);
  device_.device_asked();
  withhold_device_vote();
}

void RingNode::views_released() {
  note_quorum();
  elections_.schedule();
}

// Of the newest view. If the device votes for those who are left of an earlier one, it did so all the time:
// what goes on by their quorum need not break off. Unless another side has had the vote meanwhile.
void RingNode::note_quorum() {
  const bool kept = quorum_.quorate && quorum_.device_casts && quorum_.overtaken == told_overtaken_;
  const auto& left = judge_.view().members;
  for (News& news : news_) {
    const auto* installed = std::get_if<Delivered::Installed>(&news.event.event);
    if (installed == nullptr) continue;
    const auto& members = installed->view.members;
    const bool all_were_there = std::includes(members.begin(), members.end(), left.begin(), left.end());
    if (installed->view.id == judge_.view().id || (kept && all_were_there)) news.quorum = quorum_;
  }
}

void RingNode::tell_of_nodelist() {
  const unsigned counted = judge_.listed_votes(), own = judge_.own_votes();
  if (std::exchange(told_of_votes_, counted) == counted || counted == own) return;
  parts_.log.warning(
      "Members have different nodelists: quorum is computed from one with {} votes, and this node's has {}. "
      "Copy one corosync.conf to all nodes, then run  crm cluster reload",
      counted, own);
}

void RingNode::tell_of_missed_voters() {
  const std::vector<std::string>& missed = judge_.missed_voters();
  if (std::exchange(told_missed_, missed) == missed || missed.empty()) return;
  std::set<std::string> absent(std::from_range, missed);
  for (const ConfiguredNode& node : parts_.config.nodes)
    if (!node.name.empty() && !std::ranges::contains(judge_.view().members, node.id, &NodeLife::node))
      absent.insert(node.name);
  parts_.log.warning(
      "corosync.conf lists other nodes or votes than when the cluster last had quorum, so quorum also needs "
      "a majority of those. It lacks {}. If the file is outdated, copy the right one here and restart the "
      "cluster on this node. If the missing nodes are off and stay off, run: crm cluster start-without {}",
      fmt::join(missed, ", "), fmt::join(absent, " "));
}

void RingNode::internal_message(NodeId sender, ByteView message) {
  if (device_.take_message(sender, message) || elections_.take_message(sender, message)) return;
  if (agreement_.take_message(sender, message)) return withhold_device_vote();
  changes_->take_message(sender, message);
}

void RingNode::judge_again() {
  const Quorum before = quorum_;
  quorum_ = judge_.again();
  tell_facts();
  if (!elections_.scheduled()) elections_.schedule();
  if (device_.holds_views()) {
    device_.quorum_judged();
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
  if (late >= parts_.config.totem.token) device_.woke_up();
  if (delay_told_at_ && now - *delay_told_at_ < kTellDelay) return;
  delay_told_at_ = now;
  parts_.log.warning(
      "The membership thread ran {} ms late (token timeout: {} ms): this host is overloaded, or the process "
      "or its virtual machine was paused",
      std::chrono::duration_cast<Milliseconds>(late).count(), parts_.config.totem.token.count());
}

RingStatus RingNode::status() const {
  RingStatus s;
  s.state = running_ ? ring_.state() : RingStatus::State::kStopped;
  s.view = ring_.view();
  s.quorum = quorum_;
  s.device = judge_.device();
  s.device_problem = agreement_.problem();
  s.missed_voters = judge_.missed_voters();
  s.counters = ring_.counters();
  s.token_rotation = ring_.rotation();
  s.worst_delay = worst_delay_;
  s.delays = delays_;
  const RingParameters parameters = ring_parameters(parts_.config);
  s.silence_limit = ring_.silence_limit();
  s.patience = parameters.patience();
  s.levels = ring_.levels();
  const Time now = parts_.ports.clock->now();
  const LongestSilence::Entry longest = ring_.longest_silence().at(now);
  s.longest_silence = longest.length;
  s.longest_silence_of = longest.node;
  for (const auto& [id, peer] : ring_.peers().all()) {
    s.peers.push_back({peer.life, std::ranges::find(s.view.members, peer.life) != s.view.members.end(),
                       ring_.peers().heard(peer, now), ring_.peers().hears_us(peer),
                       ring_.flaps().departures(id, now), ring_.flaps().quarantine(id, now), peer.said});
    if (peer.gone != Incarnation{}) s.said_goodbye.push_back({id, peer.gone});
    if (peer.crashed > peer.gone) s.crashed.push_back({id, peer.crashed});
  }
  s.dismissal = dismissal_;
  // The tools read the reasons for refusals, also those of release 0.3.0.
  if (dismissal_ == Dismissal::kTwin)
    s.refused.push_back({fmt::format("node {}", raw(self_.node)), "is-twin", 1});
  links_->add_to(s);
  changes_->add_to(s);
  return s;
}

}  // namespace systole::membership
