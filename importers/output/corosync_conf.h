// The membership and quorum settings of an imported cluster, and their corosync.conf.
#pragma once

#include <optional>

#include "base/time.h"
#include "importers/import.h"

namespace systole::importers {

struct QuorumDisk {
  struct Heuristic {
    std::string command;  // For a shell.
    unsigned score = 1;
  };
  std::string device;
  unsigned votes = 1;
  Milliseconds interval{}, timeout{};
  bool master_wins = false;
  std::vector<Heuristic> heuristics;
  Milliseconds heuristics_interval{};
  unsigned heuristics_failures = 1, least_score = 1;
};

struct Membership {
  std::string cluster_name;
  std::vector<Node> nodes;
  std::optional<Milliseconds> token, consensus, hold;
  bool wait_for_consensus = true;  // False: `token` is the whole time until a silent node is lost.
  std::optional<std::uint16_t> port;
  std::string keyfile;
  bool two_node = false;  // Has an effect only for two nodes with one vote each and no quorum disk.
  bool starts_alone = false;
  unsigned expected_votes = 0;  // Has an effect only above the sum of all votes.
  std::optional<QuorumDisk> disk;

  unsigned votes() const;  // Of the nodes and the disk.
  Quorum quorum() const;
  bool uses_two_node() const { return two_node && nodes.size() == 2 && votes() == 2 && !disk; }
};

// A value with a control character throws balancer::Refusal.
std::string corosync_conf(const Membership& membership);

}  // namespace systole::importers
