// Roster: the node list of a cluster whose corosync.conf has none. Nodes announce their rosters to the
// multicast group, and a roster only grows, by a reload of the ring. Quorum counts the roster, never the
// nodes that answer (docs/design/membership.md).
#pragma once

#include "membership/config/config.h"

namespace systole::membership {

struct Roster {
  static constexpr std::size_t kMostNodes = 32;  // An announcement is one datagram.

  std::map<NodeId, std::vector<std::string>>
      nodes;               // Numeric addresses, by link; "" for a link that it lacks.
  unsigned cib_votes = 0;  // The property expected-quorum-votes, or 0.

  bool operator==(const Roster&) const = default;
};

// As it is stored and announced. Errors: kUnsupported for a newer format, kParse.
std::string to_text(const Roster& roster);
Result<Roster> parse_roster(std::string_view text, std::string_view path);

// This host alone, with the addresses that `stored` has for it if any. Errors: kUnavailable without an
// address in the network, kInvalidConfig without an id.
Result<Roster> own_roster(const ClusterConfig& config, const std::vector<Interface>& interfaces,
                          const Roster& stored);

// The votes that are expected however few nodes are known: at least 2, unless the file says 1.
unsigned least_votes(const Discovery& discovery, const Roster& roster);
// Sets the nodes and the expected votes of a configuration that has `discovery`. With more than two votes it
// turns two_node off, and adds a warning.
void apply_roster(ClusterConfig& config, const Roster& roster);

struct RosterSituation {
  NodeId self{};
  unsigned least_votes = 2;
  std::size_t members = 1;  // Of the view.
  bool quorate = false;
  bool has_listened = false;  // Long enough to have heard of a cluster, if there is one.
};

struct NextRoster {
  Roster roster;
  std::vector<NodeId> strangers;  // Nodes of another cluster with the same key and group.
};

// The next step from `own`, given what others have announced lately. Members that hear the same get the same.
NextRoster next_roster(const Roster& own, const std::map<NodeId, Roster>& heard,
                       const RosterSituation& situation);

// Whether a reload only adds discovered nodes or expected votes. next_roster() has judged that already.
bool only_discovers(const ClusterConfig& now, const ClusterConfig& next);

}  // namespace systole::membership
