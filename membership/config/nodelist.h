// The part of corosync.conf that nodes tell each other when their files seem to differ.
#pragma once

#include <optional>
#include <vector>

#include "base/bytes.h"
#include "membership/config/config.h"

namespace systole::membership {

struct Nodelist {
  std::uint64_t config_version = 0;
  std::vector<ConfiguredNode> nodes;  // Ascending by id.
};

// Appends to `out`.
void encode_nodelist(Bytes& out, const ClusterConfig& config);
std::optional<Nodelist> decode_nodelist(ByteView bytes);  // Nothing if it is malformed.

// `own` with the nodes of `newer`, except that `members` stay as they are. Nothing if that would add no node
// and change no address, or if `newer` lacks a member or gives a member's name to another node.
std::optional<ClusterConfig> with_newer_nodes(const ClusterConfig& own, const Nodelist& newer,
                                              const std::vector<NodeLife>& members);

unsigned votes_of(const ClusterConfig& config);  // Of all configured nodes.

}  // namespace systole::membership
