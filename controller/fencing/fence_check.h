// The daemon's part of `crm fencing check`: each member asks the devices, and the one that was asked puts the
// readings together with the configured levels and timeouts. Nothing is switched.
#pragma once

#include "controller/fencing/member_poll.h"

namespace systole::controller {

// Asks every device that this node may run for the status of each of its targets, one query per device at a
// time. `request.timeout_ms` limits each query. The response has one level per target, with all its devices.
void read_devices(Node& node, const Clock& clock, const ipc::FenceRequest& request,
                  const MemberPoll::Respond& respond);

// `only`: a node's name; empty: all. Without `answers` it has no readings.
ipc::FenceCheck assemble_check(Node& node, const std::string& only, const MemberPoll::Answers& answers);

// Whether the other members would have quorum without `lost`. A quorum device is taken to keep its vote.
bool quorum_outlasts(const membership::ConfiguredNode& lost, const std::vector<NodeLife>& members,
                     const membership::Quorum& quorum, const membership::QuorumOptions& options);

// Each contradiction among the times that apply to one device, with its inequality.
std::vector<std::string> timeout_conflicts(const stonith::Device& device, const stonith::Step& step,
                                           const std::string& target, Milliseconds priority_delay);

// The remote nodes, which need devices as members do, and whether each is connected.
std::map<std::string, bool> remote_nodes(Node& node);

}  // namespace systole::controller
