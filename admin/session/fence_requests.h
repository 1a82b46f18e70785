// Requests about fencing that only a running cluster answers.
#pragma once

#include "admin/session/session.h"
#include "ipc/systole.pb.h"

namespace systole::cli {

// Fails, naming each member that failed. `what` is the subject: "Storing secret p of r".
Result<void> all_members_did(const ipc::Response& response, const std::string& what);

// A program's request waits like the cluster's own. A test is a person's request that all members watch.
enum class FenceAsker : std::uint8_t { kProgram, kPerson, kTest };
// `timeout` is for each device (0: the default). `delay` is added to theirs; a negative one disables all.
// A test begins with the level that has the devices `first_level` ("pdu-a,pdu-b"), if that is given.
Result<void> fence_node(Session& session, const std::string& target, const std::string& action,
                        Milliseconds timeout, Milliseconds delay, FenceAsker asker,
                        const std::string& first_level = "");
Result<void> query_device(Session& session, const std::string& device, Milliseconds timeout);
// An empty target means all nodes.
Result<void> clean_fence_history(Session& session, const std::string& target);
Result<ipc::FenceCheck> check_fencing(Session& session, const std::string& target,
                                      Milliseconds query_timeout);
// The same for one node, but it gives up soon after `limit`.
Result<ipc::FenceCheck> read_power(Session& session, const std::string& target, Milliseconds limit);
// Only the forecast for each node.
Result<ipc::FenceCheck> forecast_fencing(Session& session);
Result<ipc::HostState> host_state(Session& session, std::uint32_t node);

}  // namespace systole::cli
