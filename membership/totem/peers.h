// Peers: what this node knows of every other configured node: its life, when it was last heard, and what it
// says of itself and of the others. Pure bookkeeping; time is passed in.
#pragma once

#include <algorithm>
#include <map>
#include <optional>

#include "base/time.h"
#include "membership/wire.h"

namespace systole::membership {

struct Peer {
  NodeLife life;                 // Incarnation 0: never heard.
  Incarnation gone{};            // Lives up to this one are over.
  Incarnation crashed{};         // The last life that ended without a goodbye on a host that lives.
  std::optional<Time> heard_at;  // Any authenticated frame of this life.

  // Its last join or heartbeat.
  std::uint64_t report_number = 0;
  std::optional<Time> report_at;
  RingId ring;
  bool operational = false;
  bool gathering = false;       // It was a join.
  std::vector<NodeLife> hears;  // Ascending.
  std::vector<NodeId> members;  // Of its ring, itself included. After a join, only itself.
  std::vector<NodeId> shuns;  // Whom it will not have in its ring.
  bool shuns_us = false;
  bool gave_us_up = false;  // For the ring that it gathers for.
  Levels levels;            // Likewise, of this life.
  Levels said;              // Likewise, of any life: for people.
  Levels refused_levels;    // For which the log has said that it is kept out.
  bool ahead = false;       // Its ring's sequence is beyond what this node has stored yet.
  bool absurd = false;      // Its ring's sequence is: the log has said so.
  bool too_far = false;     // Its answers take too long for a gathering.

  std::optional<Time> answered_at;  // Our last heartbeat sent to it alone.
  // It and we hear each other, and cannot be in one ring because two other nodes do not: since when, and
  // whether the log has said so since it was a member.
  std::optional<Time> apart_since;
  bool apart_told = false;

  Time back_at{};  // When it was last heard after a silence.
};

class Peers {
 public:
  Peers(NodeLife self, const std::vector<NodeId>& configured, Duration fresh) : self_(self), fresh_(fresh) {
    configure(configured, fresh);
  }
  // Forgets those that are not configured. One may be named twice.
  void configure(const std::vector<NodeId>& configured, Duration fresh) {
    fresh_ = fresh;
    std::map<NodeId, Peer> known;
    for (const NodeId id : configured) {
      if (id == self_.node || known.contains(id)) continue;
      known[id] = std::move(peers_[id]);
      known[id].life.node = id;
    }
    peers_ = std::move(known);
  }
  Peer* find(NodeId id) {
    const auto found = peers_.find(id);
    return found == peers_.end() ? nullptr : &found->second;
  }
  const Peer* find(NodeId id) const { return const_cast<Peers*>(this)->find(id); }
  std::map<NodeId, Peer>& all() { return peers_; }
  const std::map<NodeId, Peer>& all() const { return peers_; }

  bool heard(const Peer& peer, Time now) const {
    return peer.heard_at && now - *peer.heard_at <= fresh_ && peer.life.incarnation > peer.gone;
  }
  bool hears_us(const Peer& peer) const {
    return std::binary_search(peer.hears.begin(), peer.hears.end(), self_);
  }
  bool mutual(const Peer& peer, Time now) const { return heard(peer, now) && hears_us(peer); }
  // Whether `a` hears the current life of `b`, as far as known here.
  bool hears(NodeId a, NodeId b, Time now) const {
    if (a == b) return true;
    if (a == self_.node) {
      const Peer* peer = find(b);
      return peer != nullptr && heard(*peer, now);
    }
    const Peer* peer = find(a);
    if (peer == nullptr || !heard(*peer, now)) return false;
    if (b == self_.node) return hears_us(*peer);
    const Peer* other = find(b);
    return other != nullptr && std::binary_search(peer->hears.begin(), peer->hears.end(), other->life);
  }
  // Whether `a`, another node, said that it will not have `b` in its ring.
  bool shuns(NodeId a, NodeId b) const {
    const Peer* peer = find(a);
    return peer != nullptr && std::find(peer->shuns.begin(), peer->shuns.end(), b) != peer->shuns.end();
  }
  // Takes over what a join or heartbeat says. False when a later one is known already.
  bool report(Peer& peer, std::uint64_t number, const std::vector<Opinion>& nodes, Time now) {
    if (number <= peer.report_number) return false;
    peer.report_number = number;
    peer.report_at = now;
    peer.hears.clear();
    peer.members = {peer.life.node};  // A report lists only the other members.
    peer.shuns.clear();
    peer.shuns_us = peer.gave_us_up = false;
    for (const Opinion& o : nodes) {
      if (o.shunned()) peer.shuns.push_back(o.life.node);
      if (o.shunned() && o.life == self_) peer.shuns_us = true;
      if (o.failed() && o.life == self_) peer.gave_us_up = true;
      if (o.heard()) peer.hears.push_back(o.life);
      if (o.member()) peer.members.push_back(o.life.node);
      if (Peer* other = o.crashed() ? find(o.life.node) : nullptr)
        other->crashed = std::max(other->crashed, o.life.incarnation);
    }
    std::sort(peer.hears.begin(), peer.hears.end());
    return true;
  }

 private:
  NodeLife self_;
  Duration fresh_;
  std::map<NodeId, Peer> peers_;
};

}  // namespace systole::membership
