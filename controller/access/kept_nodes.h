// No client may take a node out of the scheduler's sight while resources may run there, because they would be
// started a second time. So a client's change leaves the node's entry in place, with its name, id and type.
// It also leaves the status of such a node, unless that is a member, which reports its status again.
//
// The node that receives the change resolves it into a patch, which the members of all releases apply alike.
// Pure.
#pragma once

#include <string>
#include <vector>

#include "base/local_time.h"
#include "cib/ops/ops.h"
#include "membership/config/config.h"
#include "membership/membership.h"

namespace systole::controller {

struct NeededNode {
  enum class Reason : std::uint8_t { kMember, kLost, kLeftRunning, kConnectedRemote, kLostRemote };
  std::string name;
  Reason reason = Reason::kMember;
  std::string ring_id = {};  // Of a member. Its entry may have an older id, which may be corrected.
};
// The nodes on which resources may run. Cost: that of reading the CIB as the scheduler does.
std::vector<NeededNode> needed_nodes(const cib::Document& present, const membership::View& view,
                                     const membership::ClusterConfig& config, LocalTime now);

// Whether `op` would change which nodes there are, or what is known of them. Node attributes do not count.
// The CIB is copied only for an operation that names an element of a node.
bool changes_nodes(const cib::Document& present, const cib::Op& op);

struct KeptNodes {
  cib::Op op;  // As given if nothing is kept, or else a patch for the present version.
  std::vector<std::string> sentences;  // What is kept, and why.
};
// `requested` is the client's kind of operation, of which the check of ACLs may have made a patch. An edit of
// which nothing is left is refused with kInvalidConfig. Other errors: those of admit() and apply().
Result<KeptNodes> keep_nodes(const cib::Document& present, const std::vector<NeededNode>& needed, cib::Op op,
                             cib::Op::Kind requested);

}  // namespace systole::controller
