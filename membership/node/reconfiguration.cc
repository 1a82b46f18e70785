#include "membership/node/reconfiguration.h"

#include "membership/node/change_rules.h"
#include "membership/node/ring_change_wire.h"

namespace systole::membership {
namespace {

constexpr Duration kChangeTimeout = Seconds(20);
constexpr Duration kKeepOldKey = Seconds(10);  // Frames and nodes may come late.

Result<void> may_propose(RingChange::Kind kind, const View& view, const ClusterConfig& config) {
  if (kind != RingChange::Kind::kKey || view.members.size() >= config.nodes.size()) return {};
  return fail(Errc::kUnavailable,
              "only {} of {} nodes are in the ring, and a missing node would keep the old key: start it, or "
              "remove it from corosync.conf",
              view.members.size(), config.nodes.size());
}

}  // namespace

Result<void> Reconfiguration::propose(RingChange::Kind kind, Bytes payload) {
  if (auto may = may_propose(kind, context_.judge.view(), context_.config); !may) return may;
  // Random, so that a late answer to another change is not taken for one to this.
  const std::uint64_t id = context_.ports.random->next();
  return context_.send(encode_proposal({kind, id, context_.self.node, std::move(payload)}));
}

void Reconfiguration::take_message(NodeId sender, ByteView message) {
  if (confs_.take_message(sender, message)) return;
  if (auto change = decode_proposal(message)) on_proposal(sender, std::move(*change));
  if (const auto answer = decode_prepared(message)) on_prepared(sender, answer->id, answer->problem);
}

void Reconfiguration::on_proposal(NodeId sender, RingChange change) {
  const bool own = sender == context_.self.node;
  change.proposer = sender;
  // Several nodes are often told at once to read the same file again.
  if (change_ && change_->what.kind == change.kind && change_->what.payload == change.payload) {
    if (own) change_->duplicates.push_back(std::move(change));
    return;
  }
  // Checked again at its place in the order: the view may have changed.
  auto may = may_propose(change.kind, context_.judge.view(), context_.config);
  if (change_) may = fail(Errc::kUnavailable, "another change of the ring is under way: try again");
  if (!may) {
    // The others may judge differently: with another nodelist, or after a change that only this node refused.
    if (!own) (void)context_.send(encode_prepared({change.id, may.error().message}));
    if (own && handler_.changed) handler_.changed(change, may);
    return;
  }
  follow_key_in_use();  // Before the next key is replaced.
  change_ = Change{};
  change_->what = std::move(change);
  for (const NodeLife& member : context_.judge.view().members) change_->waiting_for.insert(member.node);
  const std::uint64_t id = change_->what.id;
  if (own) {
    change_timer_.start(kChangeTimeout, [this, id] {
      check(change_ && change_->what.id == id, "a change's timer ends with the change");
      (void)context_.send(
          encode_prepared({id, fmt::format("waited {} s for others", kChangeTimeout / Seconds(1))}));
    });
  }
  if (change_->what.kind == RingChange::Kind::kKey) {
    next_key_ = change_->what.payload;
    links_.set_keys({key_, next_key_});
  }
  if (handler_.prepare) return handler_.prepare(change_->what);
  prepared(id, fail(Errc::kUnsupported, "this node cannot change its ring while it runs"), nullptr);
}

void Reconfiguration::take_frame(NodeId sender, ByteView frame) {
  const auto type = frame_type(frame);
  if (type == FrameType::kHeartbeat && confs_.should_tell(sender)) {
    Bytes own{static_cast<std::uint8_t>(FrameType::kNodelist)};
    encode_nodelist(own, context_.config);
    links_.send(sender, own, Links::Way::kBest);
  }
  if (type != FrameType::kNodelist) return;
  // Later, because the links are in the middle of receiving.
  if (auto theirs = decode_nodelist(frame.subspan(1)))
    context_.host.post_step([this, sender, list = std::move(*theirs)] { take_nodelist(sender, list); });
}

void Reconfiguration::take_nodelist(NodeId sender, const Nodelist& theirs) {
  if (change_) return;  // It comes again.
  auto next = confs_.take_nodelist(sender, theirs);
  if (!next) return;
  const auto config = std::make_shared<const ClusterConfig>(std::move(*next));
  const auto links = links_.prepare(*config);
  if (!links) return context_.log.error("Could not use the newer nodelist: {}", links.error().message);
  links_.apply(**links);
  context_.host.apply(*config);
  if (handler_.changed) handler_.changed({RingChange::Kind::kNodes, 0, sender, {}, config}, {});
  context_.host.judge_again();
  elections_.remember();
}

bool Reconfiguration::hears_others() const {
  const TotemRing& ring = context_.ring;
  const auto& members = ring.view().members;
  return std::ranges::any_of(ring.peers().all(), [&](const auto& known) {
    return ring.peers().heard(known.second, context_.ports.clock->now()) &&
           std::ranges::find(members, known.second.life) == members.end();
  });
}

Result<void> Reconfiguration::prepare_configuration(std::shared_ptr<const ClusterConfig> config) {
  const QuorumJudge& judge = context_.judge;
  auto step = first_step(context_.config, *config, judge, context_.self.node, hears_others());
  if (!step) return fail(step.error());
  // A member with a longer nodelist would make its first step while this node makes its last, and two votes
  // would lie between them if it missed that change.
  QuorumJudge then = judge;
  then.set_config(*config);
  if (then.own_votes() < judge.own_votes() && judge.own_votes() < judge.listed_votes() &&
      !judge.misses_nobody())
    return fail(Errc::kInvalidConfig,
                "another member has missed an earlier removal of a node: remove the nodes one after the "
                "other, with a reload for each");
  const auto is_up = [this](NodeId peer, unsigned link) { return links_.up(peer, link); };
  if (auto ok = keeps_links(context_.config, *config, judge.view(), context_.self.node, is_up); !ok)
    return ok;
  change_->is_step = step->has_value();
  if (change_->is_step) config = std::make_shared<const ClusterConfig>(std::move(**step));
  auto links = links_.prepare(*config);
  if (!links) return fail(links.error());
  change_->links = std::move(*links);
  change_->awaits_ties = ties_must_rest(*config, judge);
  change_->config = std::move(config);
  return {};
}

void Reconfiguration::prepared(std::uint64_t id, Result<void> ready,
                               std::shared_ptr<const ClusterConfig> config) {
  if (!context_.host.running() || !change_ || change_->what.id != id) return;
  if (ready && change_->what.kind == RingChange::Kind::kConfiguration) {
    if (!config) return;  // The answer is about a key that was proposed under the same id.
    ready = prepare_configuration(std::move(config));
  }
  if (!ready || !change_->awaits_ties) return report_ready(ready);
  context_.judge.rest_ties(true);
  context_.host.judge_again();
  elections_.schedule();  // Now, not when one that was already scheduled is due.
  votes_changed();
}

void Reconfiguration::report_ready(const Result<void>& ready) {
  (void)context_.send(encode_prepared({change_->what.id, ready ? "" : ready.error().message}));
}

void Reconfiguration::votes_changed() {
  if (change_ && change_->config && context_.judge.ties_rest() && std::exchange(change_->awaits_ties, false))
    report_ready({});
}

void Reconfiguration::on_prepared(NodeId sender, std::uint64_t id, const std::string& problem) {
  if (!change_ || change_->what.id != id) return;
  if (!problem.empty()) {
    conclude(fail(Errc::kInvalidConfig, "{}: {}", context_.name_of(sender), problem));
    return context_.host.judge_again();
  }
  change_->waiting_for.erase(sender);
  if (change_->waiting_for.empty()) make_change();
}

void Reconfiguration::make_change() {
  check(change_ && change_->waiting_for.empty(), "a change is made only when every member is ready");
  if (change_->what.kind == RingChange::Kind::kKey) {
    if (!next_key_.empty()) adopt_key();
    change_->what.payload.clear();  // adopt_key() has told the handler.
    return conclude({});
  }
  if (!change_->config)
    return conclude(fail(Errc::kInvalidArgument, "another node answered in this node's name"));
  links_.apply(*change_->links);
  context_.host.apply(*change_->config);
  context_.judge.note_reload();
  if (change_->is_step) {
    propose_next_step();
  } else {
    confs_.reloaded();
    conclude({});
  }
  context_.host.judge_again();
  elections_.remember();
}

// Every member proposes the file again, and the proposals become one change. Who
// has asked for the reload is answered with the outcome of the last step.
void Reconfiguration::propose_next_step() {
  const Change over = end_change();
  context_.log.notice("Removed one node of several, to reload corosync.conf");
  const auto proposed = propose(over.what.kind, over.what.payload);
  if (!handler_.changed) return;
  handler_.changed({RingChange::Kind::kNodes, 0, over.what.proposer, {}, over.config}, {});
  if (proposed) return;
  handler_.changed(over.what, proposed);
  for (const RingChange& duplicate : over.duplicates) handler_.changed(duplicate, proposed);
}

void Reconfiguration::view_changes() {
  if (change_) conclude(fail(Errc::kUnavailable, "the view changed meanwhile: try again"));
}

Reconfiguration::Change Reconfiguration::end_change() {
  change_timer_.cancel();
  context_.judge.rest_ties(false);
  return *std::exchange(change_, std::nullopt);
}

void Reconfiguration::conclude(const Result<void>& outcome) {
  const Change over = end_change();
  const bool key = over.what.kind == RingChange::Kind::kKey;
  if (outcome) {
    context_.log.notice("{} at the request of {}", key ? "Changed the cluster key" : "Reloaded corosync.conf",
                        context_.name_of(over.what.proposer));
  } else {
    context_.log.warning("Did not {}: {}", key ? "change the cluster key" : "reload corosync.conf",
                         outcome.error().message);
  }
  if (!handler_.changed) return;
  if (!key || !outcome) handler_.changed(over.what, outcome);  // Else adopt_key() has told the handler.
  for (const RingChange& duplicate : over.duplicates) handler_.changed(duplicate, outcome);
}

void Reconfiguration::follow_key_in_use() {
  if (!next_key_.empty() && links_.heard_other_key()) adopt_key();
}

void Reconfiguration::adopt_key() {
  check(!next_key_.empty(), "the key that is adopted was proposed");
  old_key_ = std::exchange(key_, std::exchange(next_key_, {}));
  links_.set_keys({key_, old_key_});
  key_timer_.start(std::max<Duration>(kKeepOldKey, 10 * context_.config.totem.token), [this] {
    old_key_.clear();
    std::vector<Bytes> keys{key_};
    if (!next_key_.empty()) keys.push_back(next_key_);  // Another rotation is under way.
    links_.set_keys(keys);
  });
  const RingChange change{RingChange::Kind::kKey, change_ ? change_->what.id : 0,
                          change_ ? change_->what.proposer : context_.self.node, key_};
  if (handler_.changed) handler_.changed(change, {});
}

void Reconfiguration::add_to(RingStatus& status) const {
  confs_.add_to(status);
  status.key.next = next_key_.empty() ? 0 : key_fingerprint(next_key_);
  status.key.phase = !next_key_.empty() ? "receive-only" : !old_key_.empty() ? "both" : "settled";
  if (change_ && change_->what.kind == RingChange::Kind::kKey)
    status.key.waiting_for.assign(change_->waiting_for.begin(), change_->waiting_for.end());
}

void Reconfiguration::stop() {
  change_timer_.cancel();
  key_timer_.cancel();
}

}  // namespace systole::membership
