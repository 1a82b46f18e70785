#include "daemon/nodes/announcer.h"

#include <algorithm>

namespace systole::daemon {
namespace {

constexpr Seconds kAnnouncementHolds{3};
constexpr std::size_t kMostAnnouncerWarnings = 20;

// Corosync 1 and 2 use the port below mcastport too, so firewalls pass it.
Endpoint announcement_group(const membership::ClusterConfig& config) {
  const bool broadcast = config.link(0).broadcast && config.local.contains(0);
  return {broadcast ? config.local.at(0).broadcast : config.group_address(0),
          static_cast<std::uint16_t>(config.port_of(0) - 1)};
}

}  // namespace

Announcer::Announcer(Ports ports, Logger log, const membership::ClusterConfig& config, NodeLife self,
                     const Bytes& key)
    : ports_(ports),
      log_(std::move(log)),
      self_(self),
      domain_(config.totem.cluster_name + "\ndiscovery"),  // No ring frame opens as an announcement.
      interface_(config.local_address(self.node, 0)),
      group_(announcement_group(config)),
      ttl_(config.link(0).ttl) {
  set_key(key);
}

void Announcer::set_key(const Bytes& key) {
  key_ = key;
  sealer_.emplace(key_, domain_, self_, *ports_.random);
}

void Announcer::announce(const membership::Roster& roster) {
  if (!socket_) {
    const auto received = [this](const Endpoint& from, ByteView datagram) { receive(from, datagram); };
    auto joined = ports_.network->join(group_, interface_, ttl_, {received, [](const Endpoint&) {}});
    if (!joined) return warn_once("No node can be found: " + joined.error().message);
    socket_ = std::move(*joined);
  }
  if (!socket_->send(group_, sealer_->seal(as_bytes(to_text(roster)))))
    warn_once("The list of nodes is too long to be announced; write a nodelist in corosync.conf");
}

void Announcer::receive(const Endpoint& from, ByteView datagram) {
  const auto sender = membership::claimed_sender(datagram);
  if (!sender || from.address == interface_) return;
  if (*sender == self_.node)
    return warn_once(
        fmt::format("{} uses this node's id; give each node its own totem.nodeid", from.address));
  membership::Opener opener(self_, domain_, {*sender});
  opener.set_keys({key_});
  const auto opened = opener.unseal(datagram);
  if (opened.refusal != membership::Refusal::kNone)
    return warn_once(
        fmt::format("{} has another key or cluster_name and is not added as a node", from.address));
  auto roster = membership::parse_roster(as_text(opened.frame), "from " + from.address);
  if (!roster) return warn_once(roster.error().message);
  if (roster->nodes.contains(*sender)) heard_[*sender] = {ports_.clock->now(), std::move(*roster)};
}

std::map<NodeId, membership::Roster> Announcer::heard() const {
  std::map<NodeId, membership::Roster> fresh;
  for (const auto& [sender, last] : heard_) {
    if (ports_.clock->now() - last.when <= kAnnouncementHolds) fresh.emplace(sender, last.roster);
  }
  return fresh;
}

void Announcer::warn_once(const std::string& message) {
  if (warned_.size() == kMostAnnouncerWarnings || std::ranges::count(warned_, message) > 0) return;
  warned_.push_back(message);
  log_.warning("{}", message);
}

}  // namespace systole::daemon
