// `crm fencing check --fire`: fences a member for real, and watches which nodes go down.
#pragma once

#include "admin/findings/health.h"
#include "ipc/systole.pb.h"

namespace systole::cli {

struct FireObservation {
  std::string target;
  std::string failure;  // Why the fencing failed; empty: it succeeded.
  FenceEvent event;
  std::vector<std::string> lost;  // Members that left or restarted, the target included.
  bool fabric = false;            // The device cuts the node's access, not its power.
  std::string first_level = {};   // The devices that were to be tested; empty: those of the first level.
};
std::vector<Finding> judge_fire(const FireObservation& seen);  // Pure.

// Whether the devices that an event names as `used` cut the target's access, and not its power.
bool only_fabric(const ipc::FenceCheck::Target& target, const std::string& used);

// The members that have left or restarted.
std::vector<std::string> lost_members(const ClusterInfo& before, const ClusterInfo& after);

// The devices of the level with this number in the check, from 1, as an event names them. kNotFound.
Result<std::string> level_devices(const ipc::FenceCheck::Target& target, unsigned number);

// Fails while a cluster node joins or leaves. The members could not tell what the test has switched off.
Result<void> check_membership_rests(const std::vector<pengine::NodeStatus>& nodes);

// `check` is of this target alone. `first_level` is from level_devices(), or empty.
Result<std::vector<Finding>> fire(Session& session, const ipc::FenceCheck& check,
                                  const std::string& first_level = "");

}  // namespace systole::cli
