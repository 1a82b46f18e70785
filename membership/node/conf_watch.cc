#include "membership/node/conf_watch.h"

#include <algorithm>

#include "membership/node/ring_change_wire.h"

namespace systole::membership {
namespace {

constexpr Duration kTellNodelistEvery = Seconds(1);
constexpr Duration kNodelistCounts = Seconds(5);  // Unless it comes again.

}  // namespace

void ConfWatch::view_installed() {
  announced_.clear();
  const std::uint64_t version = context_.config.totem.config_version;
  if (version == 0 || context_.judge.view().members.size() < 2) return;
  Bytes message;
  Writer(message).u8(kConfigVersion).u64(version);
  (void)context_.send(std::move(message));
}

void ConfWatch::reloaded() {
  announced_.clear();
  heard_.clear();
  taken_version_ = 0;
}

bool ConfWatch::take_message(NodeId sender, ByteView message) {
  Reader r(message);
  if (r.u8() != kConfigVersion) return false;
  const std::uint64_t theirs = r.u64();
  if (!r.done() || sender == context_.self.node) return true;
  heard_.erase(sender);  // It may have restarted with another file.
  if (theirs != context_.config.totem.config_version) announced_[sender] = theirs;
  log_version(sender, theirs);
  return true;
}

void ConfWatch::log_version(NodeId sender, std::uint64_t theirs) {
  const std::uint64_t own = context_.config.totem.config_version;
  if (theirs == own) {
    logged_.erase(sender);
    return;
  }
  const auto [known, first] = logged_.try_emplace(sender, theirs);
  if (std::exchange(known->second, theirs) == theirs && !first) return;
  context_.log.warning(
      "{} runs with {} corosync.conf, config_version {}, and this node with {}: copy the newest to all "
      "nodes, then run  crm cluster reload",
      context_.name_of(sender), theirs < own ? "an older" : "a newer", theirs, own);
}

std::map<NodeId, RingStatus::OtherConf> ConfWatch::others() const {
  std::map<NodeId, RingStatus::OtherConf> found;
  for (const auto& [node, version] : announced_) found[node] = {node, version};
  for (const auto& [node, heard] : heard_)
    if (context_.ports.clock->now() - heard.at < kNodelistCounts) found[node] = heard.conf;
  return found;
}

// Two nodes that hear each other and cannot be in one ring may be kept apart by a node that one does not
// list.
bool ConfWatch::should_tell(NodeId peer) {
  const Peer* known = context_.ring.peers().find(peer);
  if (known == nullptr || context_.config.discovery) return false;
  if (!known->levels.shared_with(context_.ring.levels())) return false;
  const bool other_votes = context_.judge.listed_votes() != context_.judge.own_votes();
  if (!known->apart_since && !other_votes && !others().contains(peer)) return false;
  const Time now = context_.ports.clock->now();
  const auto [last, first] = told_at_.try_emplace(peer, now);
  if (!first && now - last->second < kTellNodelistEvery) return false;
  last->second = now;
  return true;
}

std::optional<ClusterConfig> ConfWatch::take_nodelist(NodeId sender, const Nodelist& theirs) {
  const ClusterConfig& own = context_.config;
  if (own.discovery) return {};
  log_version(sender, theirs.config_version);
  if (theirs.config_version == own.totem.config_version &&
      std::ranges::equal(theirs.nodes, own.nodes, {}, &ConfiguredNode::id, &ConfiguredNode::id)) {
    heard_.erase(sender);
    return {};
  }
  heard_[sender] = {{sender, theirs.config_version}, context_.ports.clock->now()};
  if (theirs.config_version <= std::max(own.totem.config_version, taken_version_) || !context_.settled())
    return {};
  auto next = with_newer_nodes(own, theirs, context_.judge.view().members);
  if (!next || !is_safe(*next) || absent_may_have_quorum(sender)) return {};
  // two_node implies wait_for_all. A DC that alone waits for all nodes would stop the services of the others.
  if (next->nodes.size() > 2) next->quorum.two_node = false;
  taken_version_ = theirs.config_version;
  context_.log.warning(
      "Using the nodelist of {} (config_version {}), because this node's corosync.conf would keep nodes out",
      context_.name_of(sender), theirs.config_version);
  return next;
}

// Nodes that the newer file has removed may still run and count each other's votes. So quorum must not become
// easier to have.
bool ConfWatch::is_safe(const ClusterConfig& next) const {
  QuorumJudge then = context_.judge;
  then.set_config(next);
  const Quorum quorum = then.again();
  return then.own_votes() >= std::max(context_.judge.own_votes(), context_.judge.listed_votes()) &&
         quorum.expected_votes >= context_.quorum.expected_votes &&
         (context_.quorum.quorate || !quorum.quorate);
}

// The absent nodes may run with this node's list, and the nodes of the newer one could then make a second
// quorum with this node. The threshold is that of the file, because members with the newer one may have
// raised this view's.
bool ConfWatch::absent_may_have_quorum(NodeId sender) const {
  const QuorumOptions& options = context_.config.quorum;
  unsigned absent = 0;
  for (const ConfiguredNode& node : context_.config.nodes) {
    if (node.id != sender && std::ranges::count(context_.judge.view().members, node.id, &NodeLife::node) == 0)
      absent += node.votes;
  }
  if (absent == 0) return false;
  // With these options, fewer than half of the votes can be a quorum.
  if (options.two_node || options.last_man_standing || options.allow_downscale ||
      (options.device_votes && options.device.master_wins))
    return true;
  const unsigned expected =
      std::min(options.expected_votes.value_or(context_.judge.own_votes()), context_.quorum.expected_votes);
  const unsigned votes = absent + options.device_votes.value_or(0);
  return 2 * votes > expected || (options.auto_tie_breaker && 2 * votes == expected);
}

void ConfWatch::add_to(RingStatus& status) const {
  status.config_version = context_.config.totem.config_version;
  for (const auto& [node, conf] : others()) status.other_confs.push_back(conf);
}

}  // namespace systole::membership
