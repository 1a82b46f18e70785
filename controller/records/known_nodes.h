// Which nodes exist. Three places name them, and they can differ: corosync.conf, the nodes section and the
// status section. The scheduler plans for every entry of the nodes section, so whatever the controller does
// about a node must reach the state that the scheduler reads for that entry. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cib/document.h"
#include "cib/ops/ops.h"
#include "membership/config/config.h"
#include "membership/membership.h"

namespace systole::controller {

struct KnownNode {
  bool is_remote = false;  // Or a guest.
  NodeId id{};             // In the ring; 0 for a remote node, and for an entry whose id is no number.
  std::string state_id;    // The id that its <node_state> has, or is to get.
};

// Nothing if none of the three places has the name.
std::optional<KnownNode> known_node(const cib::Document& document, const membership::ClusterConfig& config,
                                    const std::string& name);

// The <node_state> elements that the scheduler reads for the node: those with its entry's id, and those with
// its name and an id that no entry has. A node that was added again under another id can have two. The last
// one then says whether it is up, and the histories of all count.
std::vector<pugi::xml_node> states_of(const cib::Document& document, const std::string& name);
// Erases the node's states that have another id than `kept`. Nothing if it has none.
std::optional<cib::Op> erase_other_states(const cib::Document& document, const std::string& name,
                                          const std::string& kept);

// A node may have been given the id of a removed one, which is still in the nodes section. The scheduler
// would take its state for that of the removed node, so the two entries exchange their ids.
std::optional<cib::Op> exchange_ids(const cib::Document& document, const membership::ClusterConfig& config);

// A full restart erases the status. So a node that is no longer in corosync.conf, and has been fenced, gets
// this permanent attribute, and is not fenced at later starts: its host may have other work by then.
inline constexpr const char* kFencedAfterRemoval = "fenced-after-removal";
// Sets that attribute, enters the nodes that have it as down, and deletes it from those that are back in
// corosync.conf. Only a partition with quorum sets and believes it.
std::vector<cib::Op> removed_node_updates(const cib::Document& document,
                                          const membership::ClusterConfig& config, bool quorate);

// Whether the scheduler would fence the cluster node again for an incarnation that is confirmed down. It
// reads the document without known_node(), so that it can check what rests on that.
bool is_left_unclean(const cib::Document& document, const std::string& name, NodeLife fenced);

}  // namespace systole::controller
