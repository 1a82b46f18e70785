// RingNode: changes to the running ring, of its configuration and of its key.
//
//     propose ──▶ proposal ──▶ every member: prepare ──▶ prepared(), each its own ──▶ all ready: made by all
//
// All of these are messages in total order, so all members see the last one become ready at the same place,
// and change there. A change of the view, or one that is not ready, ends it with nothing changed.
//
// A new key is accepted as soon as it is proposed, and seals once all have it. Whoever missed that place (its
// view changed, or it was restarted) has the new key still, and seals with it when it hears that another
// does.
#include "membership/node/ring_change_wire.h"
#include "membership/node/ring_node.h"

namespace systole::membership {
namespace {

constexpr Duration kChangePatience = Seconds(20);  // With members that do not answer.
constexpr Duration kKeepOldKey = Seconds(10);      // Frames and nodes may come late.

// Of all configured nodes.
unsigned votes_of(const ClusterConfig& config) {
  unsigned votes = 0;
  for (const ConfiguredNode& node : config.nodes) votes += node.votes;
  return votes;
}

// What changes of the votes, but for those of nodes that come and go. Empty: nothing.
std::string changed_votes(const ClusterConfig& now, const ClusterConfig& next) {
  const QuorumOptions &a = now.quorum, &b = next.quorum;
  const bool with_nodes = a.expected_votes && b.expected_votes &&
                          *a.expected_votes + votes_of(next) == *b.expected_votes + votes_of(now);
  if (a.expected_votes != b.expected_votes && !with_nodes) return "expected_votes";
  if (a.two_node != b.two_node) return "two_node";
  for (const ConfiguredNode& node : next.nodes) {
    const ConfiguredNode* before = now.find(node.id);
    if (before != nullptr && before->votes != node.votes) return fmt::format("{}'s quorum_votes", node.name);
  }
  return "";
}

// Votes that are added, and those that are removed while they are counted.
unsigned moved_votes(const ClusterConfig& now, const ClusterConfig& next, const QuorumJudge& judge) {
  unsigned moved = 0;
  for (const ConfiguredNode& node : next.nodes) {
    const ConfiguredNode* before = now.find(node.id);
    const unsigned had = before != nullptr ? before->votes : 0;
    moved += std::max(had, node.votes) - std::min(had, node.votes);
  }
  for (const ConfiguredNode& node : now.nodes) {
    if (next.find(node.id) == nullptr && !judge.misses_nobody()) moved += node.votes;
  }
  return moved;
}

// By what the view counts, which is the same at all members: some may have made this change before.
bool ties_must_rest(const ClusterConfig& next, const QuorumJudge& judge) {
  if (!next.quorum.auto_tie_breaker || !judge.quorate() || judge.view().members.size() < 2) return false;
  QuorumJudge then = judge;
  then.set_config(next);
  return judge.view().level >= kElections && then.own_votes() != judge.listed_votes();
}

// As set_expected_votes().
Result<void> keeps_quorum(const ClusterConfig& next, QuorumJudge judge, bool without_ties) {
  judge.rest_ties(without_ties);
  if (without_ties && !judge.again().quorate)
    return fail(
        Errc::kInvalidConfig,
        "only half of the votes are here, and no tie breaker decides while nodes are added or removed: "
        "start others first. If they are certainly down, run `corosync-quorumtool -e VOTES` with the "
        "votes that are here, then reload");
  judge.set_config(next);
  const Quorum then = judge.again();
  if (then.quorate) return {};
  return fail(Errc::kInvalidConfig,
              "the nodes that are here would lose their quorum: {} votes would be needed, and they have {}. "
              "Start those that are away, or remove those that are gone, first",
              then.threshold, then.votes);
}

// With quorum.
Result<void> may_move_votes(const ClusterConfig& now, const ClusterConfig& next, const QuorumJudge& judge) {
  // Some members may miss the change, if the ring breaks up at that moment. Majorities of totals that differ
  // by one vote always share a node; those of others need not. A node that is alone parts from nobody.
  if (judge.view().members.size() > 1 && moved_votes(now, next, judge) > 1)
    return fail(Errc::kInvalidConfig,
                "one vote at most can be added or removed at a time: add or remove one node after the other, "
                "with a reload for each. Nodes that are certainly down can be removed together after "
                "`corosync-quorumtool -e VOTES` with the votes that are here");
  // The only node of a cluster hears those that are added once it lists them, and waits for them without
  // quorum.
  const bool first_added = now.nodes.size() == 1 && next.nodes.size() > 1;
  if (!first_added)
    if (auto kept = keeps_quorum(next, judge, ties_must_rest(next, judge)); !kept) return kept;
  const std::string what = changed_votes(now, next);
  if (what.empty()) return {};
  // Who is cut off goes on counting by the votes that it knows, with others that go over to it.
  for (const ConfiguredNode& node : next.nodes) {
    const bool here =
        std::ranges::any_of(judge.view().members, [&](NodeLife life) { return life.node == node.id; });
    if (!here && now.find(node.id) != nullptr)
      return fail(Errc::kInvalidConfig,
                  "{} cannot change while {} is away: start it, or remove it from corosync.conf first", what,
                  node.name);
  }
  return {};
}

// Without quorum nothing changes that could give it. `others`: nodes that run are heard, but not in the view.
Result<void> keeps_quorum_away(const ClusterConfig& now, const ClusterConfig& next, QuorumJudge judge,
                               bool others) {
  std::string what = changed_votes(now, next);
  const auto listed = [](const ClusterConfig& config) {
    return [&config](const ConfiguredNode& node) { return config.find(node.id) != nullptr; };
  };
  if (!std::ranges::all_of(next.nodes, listed(now)) || !std::ranges::all_of(now.nodes, listed(next)))
    what = "the nodelist";
  const auto waits = [](const QuorumOptions& q) { return q.wait_for_all.value_or(q.two_node); };
  const bool waits_no_more = waits(now.quorum) && !waits(next.quorum);
  if (what.empty() && !waits_no_more) return {};
  // Not to be restarted either: it would read the new file and wait no more.
  if (what.empty())
    return fail(Errc::kInvalidConfig, "wait_for_all cannot be switched off without quorum: {}",
                others ? "other nodes run"
                       : "the other nodes may have it. If they are certainly down, run `corosync-cmapctl -s "
                         "quorum.cancel_wait_for_all u8 1`, then reload");
  if (others)
    return fail(
        Errc::kInvalidConfig,
        "{} cannot change without quorum, and other nodes run: restart this node's daemon, which then "
        "reads the new corosync.conf",
        what);
  if (judge.cancel_wait_for_all() && judge.again().quorate)
    return fail(
        Errc::kInvalidConfig,
        "{} cannot change before all nodes have been here once, as wait_for_all has it: start those that are "
        "away. If they are certainly down, run `corosync-cmapctl -s quorum.cancel_wait_for_all u8 1`, then "
        "reload",
        what);
  return fail(Errc::kInvalidConfig,
              "{} cannot change without quorum: the other nodes may have it. If they are certainly down, run "
              "`corosync-quorumtool -e VOTES` with the votes that are here, then reload",
              what);
}

// votequorum(5): only votes, expected_votes, two_node and wait_for_all change at run time. Two sides that go
// by different rules could both have a quorum.
Result<void> may_change_quorum(const ClusterConfig& now, const ClusterConfig& next) {
  const QuorumOptions &a = now.quorum, &b = next.quorum;
  const auto fixed = [&](const char* key) {
    return fail(
        Errc::kInvalidConfig,
        "{} cannot change while the cluster runs: stop all nodes, change it in each corosync.conf, and "
        "start them",
        key);
  };
  if (a.enabled != b.enabled) return fixed("quorum.provider");
  if (a.last_man_standing != b.last_man_standing) return fixed("last_man_standing");
  if (a.auto_tie_breaker != b.auto_tie_breaker) return fixed("auto_tie_breaker");
  if (a.tie_breaker != b.tie_breaker || a.tie_breaker_nodes != b.tie_breaker_nodes)
    return fixed("auto_tie_breaker_node");
  if (a.allow_downscale != b.allow_downscale) return fixed("allow_downscale");
  if (a.expected_votes_tracking != b.expected_votes_tracking) return fixed("expected_votes_tracking");
  return {};
}

bool has_address(const ClusterConfig& config, NodeId id, unsigned link, const std::string& address) {
  const ConfiguredNode* node = config.find(id);
  return node != nullptr && link < node->addresses.size() && node->addresses[link] == address;
}

// Whether two nodes hear each other by this link though only one of them has made the change.
bool stays_the_same(const ClusterConfig& now, const ClusterConfig& next, unsigned link,
                    const ConfiguredNode& a, const ConfiguredNode& b) {
  const Transport transport = now.transport_of(link);
  return has_address(next, a.id, link, a.addresses[link]) &&
         has_address(next, b.id, link, b.addresses[link]) && next.port_of(link) == now.port_of(link) &&
         next.transport_of(link) == transport &&
         (transport == Transport::kUnicast || next.group_address(link) == now.group_address(link));
}

// This host has no such address, as resolve_bindings() found.
bool lacks_address(const ClusterConfig& config, unsigned link) {
  const auto own = config.local.find(link);
  return own != config.local.end() && own->second.address.empty();
}

// An address that was used may come back. A new one that is not here is a mistake that would cut this node
// off.
Result<void> has_new_addresses(const ClusterConfig& now, const ClusterConfig& next, NodeId self) {
  const ConfiguredNode* own = next.find(self);
  for (unsigned link = 0; link < own->addresses.size(); ++link) {
    const std::string& address = own->addresses[link];
    if (lacks_address(next, link) && !has_address(now, self, link, address))
      return fail(
          Errc::kInvalidConfig,
          "this host does not have the address {} (ring{}_addr): correct it, or bring the interface up "
          "first",
          address, link);
  }
  return {};
}

// What must not change while the ring runs.
Result<void> may_change(const ClusterConfig& now, const ClusterConfig& next, const QuorumJudge& judge,
                        NodeId self, bool others) {
  const auto refuse = [](const std::string& why) { return fail(Errc::kInvalidConfig, "{}", why); };
  if (next.totem.cluster_name != now.totem.cluster_name)
    return refuse("cluster_name cannot change while the cluster runs: stop all nodes for that");
  // This node would store the next new key where its next start does not look for it.
  if (next.totem.keyfile != now.totem.keyfile)
    return refuse(fmt::format(
        "keyfile cannot change from {} to {} while this node runs: copy the key there and restart the nodes "
        "one after another, or put the old path back",
        now.totem.keyfile, next.totem.keyfile));
  if (next.provider != now.provider) return refuse("systole.provider cannot change while the cluster runs");
  if (now.quorum.device_votes && next.quorum.device_votes && next.quorum.device == now.quorum.device &&
      next.quorum.device_votes != now.quorum.device_votes)
    return refuse(
        fmt::format("the quorum device's votes would change from {} to {}, as their default goes with the "
                    "nodes: write  votes: {}  "
                    "into the device section of corosync.conf on all nodes",
                    *now.quorum.device_votes, *next.quorum.device_votes, *now.quorum.device_votes));
  if (next.quorum.device_votes != now.quorum.device_votes || next.quorum.device != now.quorum.device)
    return refuse("the quorum device cannot change while the cluster runs: restart all nodes for that");
  const auto name = [&now](NodeId id) {
    const ConfiguredNode* node = now.find(id);
    return node != nullptr ? node->name : fmt::format("node {}", raw(id));
  };
  for (const NodeLife& member : judge.view().members) {
    if (next.find(member.node) == nullptr)
      return refuse(fmt::format("{} is removed, but still running: stop it first", name(member.node)));
  }
  const ConfiguredNode* own = next.find(self);
  if (own == nullptr) return refuse(fmt::format("{} is still running: stop it first", name(self)));
  if (own->name != name(self))
    return refuse(fmt::format("{} cannot change its name while it runs", name(self)));
  if (auto here = has_new_addresses(now, next, self); !here) return here;
  if (auto rules = may_change_quorum(now, next); !rules) return rules;
  return judge.quorate() ? may_move_votes(now, next, judge) : keeps_quorum_away(now, next, judge, others);
}

Result<void> may_propose(RingChange::Kind kind, const View& view, const ClusterConfig& config) {
  if (kind != RingChange::Kind::kKey || view.members.size() >= config.nodes.size()) return {};
  return fail(
      Errc::kUnavailable,
      "only {} of {} nodes are in the ring: one that is not would be left with the old key. Start it, or "
      "remove it from corosync.conf",
      view.members.size(), config.nodes.size());
}

// Several nodes are often told at once to read the same files again.
bool same(const RingChange& a, const RingChange& b) { return a.kind == b.kind && a.payload == b.payload; }

}  // namespace

Result<void> RingNode::propose(RingChange::Kind kind, Bytes payload) {
  if (auto may = may_propose(kind, judge_.view(), parts_.config); !may) return may;
  // Random, so that no answer to another's change, sent late, in the next view, is taken for one to this.
  const std::uint64_t id = parts_.ports.random->next();
  return send_internal(encode_proposal({kind, id, self_.node, std::move(payload)}));
}

void RingNode::on_proposal(NodeId sender, RingChange change) {
  change.proposer = sender;
  if (change_ && same(change_->what, change)) {
    if (sender == self_.node) change_->same.push_back(std::move(change));
    return;
  }
  // Again, at its place in the order: the view may be another one by now.
  auto may = may_propose(change.kind, judge_.view(), parts_.config);
  if (change_) may = fail(Errc::kUnavailable, "another change of the ring is under way: try again");
  if (!may) {
    // The others may not see it so: with another nodelist, or after a change that only this node refused.
    if (sender != self_.node) (void)send_internal(encode_prepared({change.id, may.error().message}));
    if (sender == self_.node && handler_.changed) handler_.changed(change, may);
    return;
  }
  if (!next_key_.empty() && links_->heard_other_key()) adopt_key();  // Before it is replaced.
  change_ = Change{};
  change_->what = std::move(change);
  for (const NodeLife& member : judge_.view().members) change_->waiting_for.insert(member.node);
  const std::uint64_t id = change_->what.id;
  if (sender == self_.node) {
    change_timer_ = parts_.ports.timers->after(kChangePatience, [this, id] {
      change_timer_ = 0;
      if (change_ && change_->what.id == id)
        (void)send_internal(
            encode_prepared({id, fmt::format("waited {} s for others", kChangePatience / Seconds(1))}));
    });
  }
  if (change_->what.kind == RingChange::Kind::kKey) {
    next_key_ = change_->what.payload;
    links_->set_keys({key_, next_key_});
  }
  if (handler_.prepare) {
    handler_.prepare(change_->what);
  } else {
    prepared(id, fail(Errc::kUnsupported, "this node cannot change its ring while it runs"), nullptr);
  }
}

// Where corosync.conf counts its versions: a node that was away while it was changed may run with an old one.
void RingNode::tell_config_version() {
  const std::uint64_t version = parts_.config.totem.config_version;
  if (version == 0 || judge_.view().members.size() < 2) return;
  Bytes message;
  Writer w(message);
  w.u8(kConfigVersion);
  w.u64(version);
  (void)send_internal(std::move(message));
}

// False: it is about something else.
bool RingNode::config_version(NodeId sender, ByteView message) {
  Reader r(message);
  if (r.u8() != kConfigVersion) return false;
  const std::uint64_t theirs = r.u64(), own = parts_.config.totem.config_version;
  if (!r.done() || sender == self_.node) return true;
  const auto told = other_versions_.find(sender);
  if (theirs == own || own == 0) {
    other_versions_.erase(sender);
  } else if (told == other_versions_.end() || told->second != theirs) {
    other_versions_[sender] = theirs;
    const ConfiguredNode* node = parts_.config.find(sender);
    parts_.log.warning(
        "{} runs with {} corosync.conf, config_version {}, and this node with {}: copy the newest to all "
        "nodes, then run  crm cluster reload",
        node != nullptr ? node->name : fmt::format("node {}", raw(sender)),
        theirs < own ? "an older" : "a newer", theirs, own);
  }
  return true;
}

// Nodes that run, but not in this view.
bool RingNode::hears_others() const {
  const auto& members = ring_.view().members;
  return std::ranges::any_of(ring_.peers().all(), [&](const auto& known) {
    return ring_.peers().heard(known.second, parts_.ports.clock->now()) &&
           std::ranges::find(members, known.second.life) == members.end();
  });
}

// Who misses the last word of a change stays with the old addresses, and no later view would mend that: none
// would hear the other.
Result<void> RingNode::keeps_links(const ClusterConfig& next) const {
  const ConfiguredNode& own = *parts_.config.find(self_.node);
  for (const NodeLife& member : judge_.view().members) {
    const ConfiguredNode* node = parts_.config.find(member.node);
    if (node == nullptr || member == self_) continue;
    bool some_change = false, one_stays = false;
    for (unsigned link = 0; link < std::min(own.addresses.size(), node->addresses.size()); ++link) {
      if (own.addresses[link].empty() || node->addresses[link].empty()) continue;
      const bool same = stays_the_same(parts_.config, next, link, own, *node);
      some_change |= !same;
      one_stays |= same && links_->up(member.node, link);
    }
    if (some_change && !one_stays)
      return fail(
          Errc::kInvalidConfig,
          "no link to {} that works would stay as it is, and a node that missed the change would be "
          "cut off: change one link after the other, with a reload for each. Where there is one only, "
          "add the new network as a further link, and remove the old one once `corosync-cfgtool -s` "
          "shows the new one connected",
          node->name);
  }
  return {};
}

void RingNode::prepared(std::uint64_t id, Result<void> ready, std::shared_ptr<const ClusterConfig> config) {
  if (!running_ || !change_ || change_->what.id != id) return;
  const bool configuration = change_->what.kind == RingChange::Kind::kConfiguration;
  if (ready && configuration && !config) return;  // Of a key, which somebody proposed under the same id.
  if (ready && configuration) {
    ready = may_change(parts_.config, *config, judge_, self_.node, hears_others());
    if (ready) ready = keeps_links(*config);
    if (ready) {
      auto links = links_->prepare(*config);
      if (links) {
        change_->links = std::move(*links);
        change_->ties_rest = ties_must_rest(*config, judge_);
        change_->config = std::move(config);
      } else {
        ready = fail(links.error());
      }
    }
  }
  if (!ready || !change_->ties_rest) return say_prepared(ready);
  judge_.rest_ties(true);
  judge_again();
  arm_election();  // Not only when another that waits is due.
  ties_may_rest();
}

void RingNode::say_prepared(const Result<void>& ready) {
  (void)send_internal(encode_prepared({change_->what.id, ready ? "" : ready.error().message}));
}

void RingNode::ties_may_rest() {
  if (change_ && change_->config && judge_.ties_rest() && std::exchange(change_->ties_rest, false))
    say_prepared({});
}

void RingNode::on_prepared(NodeId sender, std::uint64_t id, const std::string& problem) {
  if (!change_ || change_->what.id != id) return;
  if (!problem.empty()) {
    const ConfiguredNode* node = parts_.config.find(sender);
    conclude(fail(Errc::kInvalidConfig, "{}: {}",
                  node != nullptr ? node->name : fmt::format("node {}", raw(sender)), problem));
    return judge_again();
  }
  change_->waiting_for.erase(sender);
  if (change_->waiting_for.empty()) make_change();
}

void RingNode::make_change() {
  if (change_->what.kind == RingChange::Kind::kKey) {
    if (!next_key_.empty()) adopt_key();
    change_->what.payload.clear();  // Told already.
    conclude({});
    return;
  }
  if (!change_->config) return conclude(fail(Errc::kInvalidArgument, "somebody answered for this node"));
  parts_.config = *change_->config;
  links_->apply(*change_->links);
  line_->configure(parts_.config, self_.node);
  ring_.set_parameters(ring_parameters(parts_.config));
  judge_.set_config(parts_.config);
  adapt_packing();
  conclude({});
  judge_again();
  remember_quorum();
}

void RingNode::conclude(Result<void> outcome) {
  if (!change_) return;
  parts_.ports.timers->cancel(change_timer_);
  change_timer_ = 0;
  const Change over = std::move(*change_);
  change_.reset();
  judge_.rest_ties(false);
  const bool key = over.what.kind == RingChange::Kind::kKey;
  if (outcome) {
    parts_.log.notice("{} changed, as node {} asked",
                      key ? "the cluster's key is" : "corosync.conf is read again, the ring is",
                      raw(over.what.proposer));
  } else {
    parts_.log.warning("{} not changed: {}", key ? "the cluster's key is" : "the ring is",
                       outcome.error().message);
  }
  if (!handler_.changed) return;
  if (!key || !outcome) handler_.changed(over.what, outcome);  // Else adopt_key() has told of it.
  for (const RingChange& same : over.same) handler_.changed(same, outcome);
}

void RingNode::adopt_key() {
  old_key_ = std::exchange(key_, std::exchange(next_key_, {}));
  links_->set_keys({key_, old_key_});
  parts_.ports.timers->cancel(key_timer_);
  key_timer_ =
      parts_.ports.timers->after(std::max<Duration>(kKeepOldKey, 10 * parts_.config.totem.token), [this] {
        key_timer_ = 0;
        old_key_.clear();
        std::vector<Bytes> keys{key_};
        if (!next_key_.empty()) keys.push_back(next_key_);  // Another rotation is under way.
        links_->set_keys(keys);
      });
  RingChange change{RingChange::Kind::kKey, change_ ? change_->what.id : 0, self_.node, key_};
  if (change_) change.proposer = change_->what.proposer;
  if (handler_.changed) handler_.changed(change, {});
}

}  // namespace systole::membership
