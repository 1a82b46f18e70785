#include "controller/fencing/sbd_rules.h"

#include "base/mutation.h"
#include "controller/dc/dc.h"
#include "membership/config/ambiguous_quorum.h"

namespace systole::controller {
namespace {

// Corosync may count by two_node although this daemon's node list is not complete yet.
bool two_can_have_quorum(const membership::ClusterConfig& config, const membership::Quorum& quorum) {
  return quorum.two_node || membership::why_quorum_is_ambiguous(config) != nullptr;
}

}  // namespace

bool may_live_without_disks(const membership::ClusterConfig& config, const membership::Quorum& quorum,
                            Absentees absent) {
  if (!two_can_have_quorum(config, quorum)) return excludes_others(quorum);
  if (!quorum.quorate) return false;
  if (mutation("sbd-quorum-suffices")) return true;
  // Without a nodelist, the configured nodes are only those that have been seen.
  const unsigned device_votes = quorum.device_casts ? 0 : quorum.device_votes;
  if (absent == Absentees::kNone)
    return !config.quorum.enabled || quorum.votes + device_votes >= quorum.expected_votes;
  // A Corosync whose daemon has shut down keeps its quorum.
  return absent == Absentees::kShutDownCleanly && config.quorum.enabled && quorum.wait_for_all &&
         config.provider == membership::Provider::kRing;
}

bool is_conclusive(const membership::ClusterConfig& config, const membership::Quorum& quorum) {
  if (two_can_have_quorum(config, quorum)) return quorum.quorate;
  if (excludes_others(quorum)) return true;
  const bool plain_majority = quorum.device_votes == 0 && !quorum.auto_tie_breaker &&
                              !quorum.last_man_standing && !quorum.allow_downscale;
  return plain_majority && !quorum.quorate && quorum.votes > 0 && 2 * quorum.votes == quorum.expected_votes;
}

}  // namespace systole::controller
