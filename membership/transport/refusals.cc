#include "membership/transport/refusals.h"

#include <algorithm>

namespace systole::membership {
namespace {

const char* reason_of(Refusal refusal) {
  switch (refusal) {
    case Refusal::kNone:
    case Refusal::kDuplicate:
      return "duplicate";
    case Refusal::kMalformed:
      return "malformed";
    case Refusal::kVersion:
      return "version";
    case Refusal::kCluster:
      return "cluster";
    case Refusal::kUnknownPeer:
      return "unknown-peer";
    case Refusal::kKey:
      return "key";
    case Refusal::kAuth:
      return "auth";
    case Refusal::kReplay:
      return "replay";
    case Refusal::kOldLife:
      return "old-life";
    case Refusal::kNewLife:
      return "new-life";
    case Refusal::kReflected:
      return "reflected";
    case Refusal::kTwin:
      return "twin";
  }
  return "other";
}

}  // namespace

void Refusals::set_nodes(const std::vector<ConfiguredNode>& nodes) {
  names_.clear();
  by_address_.clear();
  for (const ConfiguredNode& node : nodes) {
    names_[node.id] = node.name;
    for (const std::string& address : node.addresses) {
      if (!address.empty()) by_address_.emplace(address, node.id);
    }
  }
  std::erase_if(troubles_,
                [this](const auto& t) { return t.second.node && !names_.contains(*t.second.node); });
}

void Refusals::set_members(const std::vector<NodeLife>& members) {
  std::vector<NodeLife> changed;
  std::ranges::set_symmetric_difference(members_, members, std::back_inserter(changed));
  std::erase_if(troubles_, [&](const auto& trouble) {
    return std::ranges::any_of(changed, [&](NodeLife life) { return life.node == trouble.second.node; });
  });
  members_ = members;
}

// By its address before what it claims: that is what may be wrong.
Refusals::Sender Refusals::sender(const std::string& address, std::optional<NodeId> claimed) const {
  const auto listed = by_address_.find(address);
  std::optional<NodeId> node;
  if (listed != by_address_.end())
    node = listed->second;
  else if (claimed && claimed != self_ && names_.contains(*claimed))
    node = claimed;
  if (!node) return {{}, address, address};
  const std::string name = fmt::format("node {}", raw(*node)), &known_as = names_.at(*node);
  const std::string at = address.empty() || address == known_as ? "" : ", " + address;
  return {node, name, fmt::format("{} ({}{})", name, known_as, at)};
}

// Counts a frame. Whether the log has to tell of it: there was none of this kind from this sender lately.
// Somebody may send them at line rate.
bool Refusals::is_new(const std::string& reason, const Sender& from) {
  const Time now = clock_.now();
  ++sums_[reason];
  auto found = troubles_.find({reason, from.name});
  if (found == troubles_.end() || now - found->second.last > kForgotten) {
    std::erase_if(troubles_, [&](const auto& trouble) { return now - trouble.second.last > kForgotten; });
    const auto strangers = std::ranges::count_if(troubles_, [](const auto& t) { return !t.second.node; });
    const bool room = from.node || static_cast<std::size_t>(strangers) < kMaxStrangers;
    found =
        troubles_.try_emplace({reason, room ? from.name : "others"}, Trouble{from.node, 0, now, now}).first;
  }
  found->second.last = now;
  return ++found->second.frames == 1;
}

void Refusals::refused(const Opener::Opened& opened, const Endpoint& from, std::size_t link,
                       std::uint32_t own_key) {
  const unsigned id = raw(opened.from.node);
  const bool claims = opened.refusal != Refusal::kMalformed && opened.refusal != Refusal::kVersion &&
                      opened.refusal != Refusal::kCluster && opened.refusal != Refusal::kUnknownPeer;
  const Sender who = sender(from.address, claims ? std::optional(opened.from.node) : std::nullopt);
  if (!is_new(reason_of(opened.refusal), who)) return;
  switch (opened.refusal) {
    case Refusal::kMalformed:
      log_.warning("Dropping datagrams from {} on link {}: they are not cluster traffic", who.text, link);
      break;
    case Refusal::kVersion:
      log_.warning(
          "Dropping frames from {}: they use protocol version {}, which this node does not support; install "
          "the same Systole version on both",
          who.text, opened.version);
      break;
    case Refusal::kCluster:
      log_.warning(
          "Dropping frames from {}: they belong to a cluster with a different cluster_name; give each "
          "cluster its own port or network, or correct cluster_name in its corosync.conf",
          who.text);
      break;
    case Refusal::kUnknownPeer:
      log_.warning(
          "Dropping frames from {}: node {} is not in this node's nodelist; add it to corosync.conf here and "
          "run  crm cluster reload",
          who.text, id);
      break;
    case Refusal::kKey:
      log_.error(
          "{} uses a different cluster key ({:08x}; this node has {:08x}): if the key was rotated, copy "
          "authkey from a member to the node that is not one, and restart that node",
          who.text, opened.key, own_key);
      break;
    case Refusal::kAuth:
      log_.error(
          "Dropping frames from {} in the name of node {}: authentication failed, so they are forged or "
          "damaged",
          who.text, id);
      break;
    case Refusal::kReplay:
      log_.info("Dropping duplicate frames of node {} from {}", id, who.text);
      break;
    case Refusal::kOldLife:
      log_.warning(
          "Dropping frames of an earlier incarnation of node {} from {}: they are delayed or replayed, or "
          "come from a twin, or that node has lost its ring state (then it restarts with a higher one)",
          id, who.text);
      break;
    case Refusal::kReflected:
      log_.warning("Dropping this node's own frames, which come back from {}", who.text);
      break;
    case Refusal::kTwin:
      log_.error("{} uses this node's id, {}: each node needs a unique nodeid", who.text, id);
      break;
    case Refusal::kNone:
    case Refusal::kDuplicate:
    case Refusal::kNewLife:
      break;
  }
}

void Refusals::unlisted(const Endpoint& from, std::size_t link) {
  const Sender who = sender(from.address);
  if (!is_new("unlisted", who)) return;
  log_.warning(
      "Dropping datagrams from {} on link {}: no configured node has that address (block_unlisted_ips)",
      who.text, link);
}

void Refusals::impostor(NodeId claimed, const Endpoint& from, std::size_t link) {
  const Sender who = sender(from.address);
  if (!is_new("impostor", who)) return;
  log_.error(
      "Dropping frames from {} in the name of node {}, which has a different address on link {}: compare the "
      "nodelists, or identify that host",
      who.text, raw(claimed), link);
}

void Refusals::malformed(NodeId from) {
  const Sender who = sender("", from);
  if (!is_new("malformed", who)) return;
  log_.error("{} sends authentic frames that this node cannot decode: compare the Systole versions of both",
             who.text);
}

void Refusals::crossed(NodeId from, std::size_t meant, std::size_t link) {
  const Sender who = sender("", from);
  if (!is_new("crossed", who)) return;
  log_.error(
      "Frames that {} sends on its link {} arrive on this node's link {}: compare the ringX_addr of both",
      who.text, meant, link);
}

void Refusals::add_to(RingStatus& status) const {
  const Time now = clock_.now();
  std::multimap<Time, RingStatus::Refused, std::greater<>> latest_first;
  for (const auto& [what, trouble] : troubles_) {
    const bool absent = trouble.node ? std::ranges::count(members_, *trouble.node, &NodeLife::node) == 0
                                     : what.first == "unlisted" || what.first == "unknown-peer";
    if (now - trouble.last <= (absent ? kStillKeptOut : kForgotten))
      latest_first.emplace(trouble.first, RingStatus::Refused{what.second, what.first, trouble.frames});
  }
  for (auto& [first, refused] : latest_first) status.refused.push_back(std::move(refused));
  auto& c = status.counters;
  for (const auto& [reason, times] : sums_) {
    if (reason == "auth" || reason == "key") c.frames_refused_auth += times;
    if (reason == "replay" || reason == "old-life" || reason == "reflected") c.frames_refused_replay += times;
    if (reason == "unknown-peer" || reason == "unlisted" || reason == "twin" || reason == "impostor")
      c.frames_refused_unknown_peer += times;
    if (reason == "malformed" || reason == "version" || reason == "cluster" || reason == "crossed")
      c.frames_refused_malformed += times;
  }
}

}  // namespace systole::membership
