// Dampener: delays changes of a node attribute until the attribute has been quiet on all nodes.
//
// Every member learns of each change by an ordered message and keeps the same waiting values. When the delay
// has passed, one member writes them all in one CIB update. So a loss of connectivity that all nodes see
// moves no resource. Daemons that do not know these messages ignore them; the CIB changes only by ordinary
// updates.
//
// A remote node cannot give an attribute a delay. Its value carries a delay of its own, which holds back no
// other value.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/lifetime.h"
#include "base/log.h"
#include "base/ports.h"
#include "cib/replica/replica.h"
#include "controller/messages.pb.h"
#include "membership/config/config.h"
#include "membership/membership.h"

namespace systole::controller {

class Dampener {
 public:
  // An attribute that keeps changing is written after this many times its delay.
  static constexpr int kMostDelays = 4;
  static constexpr std::size_t kMostAttributes = 10'000;
  using Done = std::function<void(const Result<void>&)>;
  using Send = std::function<Result<void>(const wire::Message&)>;

  Dampener(Ports ports, Logger log, NodeId self, const membership::ClusterConfig& config,
           cib::Replica& replica, Send send);
  Dampener(const Dampener&) = delete;
  Dampener& operator=(const Dampener&) = delete;

  // Whether changes of this attribute have to go through request().
  bool handles(const std::string& name, bool permanent) const;
  // `done` is called when the change is known to all members, or for an immediate one when it is in the CIB.
  void request(wire::AttributeChange change, Done done);
  // The changes that are not in the CIB yet, with counting expressions resolved.
  std::vector<wire::AttributeChange> waiting() const;

  void on_message(NodeId sender, const wire::AttributeChanges& message);
  void on_view(const membership::View& view);
  void on_cib_change();

 private:
  using Key = std::pair<std::string, bool>;                      // Name, permanent.
  using Changes = std::map<std::string, wire::AttributeChange>;  // By node.
  struct Attribute {
    Milliseconds delay{0};
    bool has_delay = false;  // A member has given it one, which may be zero.
    Changes waiting;
    std::set<NodeId> senders;  // Of `waiting`. The lowest one that is a member writes.
    Time oldest{};             // When `waiting` ceased to be empty.
    Timers::Id timer = 0;
    Time due{};           // Of the timer.
    unsigned writes = 0;  // This node's updates under way.
    Changes overtaking;   // Requested during those, and not waiting: they have to be written again.
  };

  void apply(NodeId sender, wire::AttributeChange change);
  std::string written(const wire::AttributeChange& change) const;
  void wait(const Key& key, Duration time);
  void due(const Key& key);
  void write(const Key& key, const Changes& changes, const Done& done);
  void wrote(const Key& key, const Result<void>& result);
  std::vector<cib::Op> updates(const Changes& changes) const;
  void share_delays();
  Done take_request(NodeId sender, std::uint64_t id);

  Ports ports_;
  Logger log_;
  NodeId self_;
  const membership::ClusterConfig& config_;
  cib::Replica& replica_;
  Send send_;
  std::map<Key, Attribute> attributes_;
  std::vector<NodeLife> members_;
  std::map<std::uint64_t, Done> requests_;
  std::uint64_t last_request_ = 0;
  Lifetime alive_;
};

}  // namespace systole::controller
