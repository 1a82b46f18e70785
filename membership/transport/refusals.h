// Refusals: the frames that were not taken, by reason and by who seems to have sent them, and one line in the
// log for each kind of trouble with each sender, whatever link it comes by. Who sends from a configured
// node's address is that node. Bounded: an attacker can invent senders, but they take no configured node's
// place.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "base/log.h"
#include "base/ports.h"
#include "membership/crypto/seal.h"
#include "membership/membership.h"

namespace systole::membership {

class Refusals {
 public:
  static constexpr std::size_t kMaxStrangers = 64;       // Kinds of trouble with senders that are no nodes.
  static constexpr Duration kForgotten = Seconds(3600);  // After so long without such a frame.
  // For a node that is no member, the status gives this as the reason. So it must still be sending.
  static constexpr Duration kStillKeptOut = Seconds(45);

  Refusals(Logger log, const Clock& clock, NodeId self) : log_(std::move(log)), clock_(clock), self_(self) {}

  void set_nodes(const std::vector<ConfiguredNode>& nodes);
  // Those of the newest view. What was said of who has come or gone is over: the next trouble is a new one.
  void set_members(const std::vector<NodeLife>& members);

  // A datagram that seal.h refused. `own_key`: the fingerprint of this node's key.
  void refused(const Opener::Opened& opened, const Endpoint& from, std::size_t link, std::uint32_t own_key);
  // From an address that is none of a configured node's.
  void unlisted(const Endpoint& from, std::size_t link);
  // From the address of one configured node, in the name of another.
  void impostor(NodeId claimed, const Endpoint& from, std::size_t link);
  // Authentic, but not what a frame looks like.
  void malformed(NodeId from);
  // A link's own frame that came by another link: the cables or addresses are crossed.
  void crossed(NodeId from, std::size_t meant, std::size_t link);

  void add_to(RingStatus& status) const;

 private:
  struct Sender {
    std::optional<NodeId> node;  // None: a stranger.
    std::string name;            // In the status: "node 3", or an address.
    std::string text;            // In the log: "node 3 (n3, 10.0.0.3)", or an address.
  };
  struct Trouble {
    std::optional<NodeId> node;
    std::uint64_t frames = 0;
    Time first, last;
  };
  Sender sender(const std::string& address, std::optional<NodeId> claimed = {}) const;
  bool is_new(const std::string& reason, const Sender& from);

  Logger log_;
  const Clock& clock_;
  NodeId self_;
  std::map<NodeId, std::string> names_;                              // Of configured nodes.
  std::map<std::string, NodeId> by_address_;                         // Likewise.
  std::vector<NodeLife> members_;                                    // Ascending.
  std::map<std::string, std::uint64_t> sums_;                        // Since the start, by reason.
  std::map<std::pair<std::string, std::string>, Trouble> troubles_;  // By reason and sender.
};

}  // namespace systole::membership
