// Announcer: sends this node's roster to the cluster's multicast group or broadcast address, and collects
// those of others. Datagrams are encrypted and authenticated with the cluster's key, like the ring's frames.
#pragma once

#include "base/log.h"
#include "membership/config/roster.h"
#include "membership/crypto/seal.h"

namespace systole::daemon {

class Announcer {
 public:
  Announcer(Ports ports, Logger log, const membership::ClusterConfig& config, NodeLife self,
            const Bytes& key);

  void set_key(const Bytes& key);
  void announce(const membership::Roster& roster);     // Joins the group first, if that has failed so far.
  std::map<NodeId, membership::Roster> heard() const;  // In the last seconds.

 private:
  struct Heard {
    Time when;
    membership::Roster roster;
  };
  void receive(const Endpoint& from, ByteView datagram);
  void warn_once(const std::string& message);

  Ports ports_;
  Logger log_;
  NodeLife self_;
  std::string domain_, interface_;
  Endpoint group_;
  unsigned ttl_;
  Bytes key_;
  std::optional<membership::Sealer> sealer_;
  std::map<NodeId, Heard> heard_;
  std::vector<std::string> warned_;
  std::unique_ptr<DatagramSocket> socket_;
};

}  // namespace systole::daemon
