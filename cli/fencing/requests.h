// Requests about fencing that only a running cluster answers.
#pragma once

#include "cli/session/session.h"
#include "ipc/systole.pb.h"

namespace systole::cli {

// Fails, naming each member that failed or is too old. `what` is the subject: "Storing secret p of r".
Result<void> all_members_did(const ipc::Response& response, const std::string& what);

// `timeout` is for each device (0: the default). `delay` is added to theirs; a negative one disables all.
Result<void> fence_node(Session& session, const std::string& target, const std::string& action,
                        Milliseconds timeout, Milliseconds delay);
Result<void> query_device(Session& session, const std::string& device, Milliseconds timeout);
// An empty target means all nodes.
Result<void> clean_fence_history(Session& session, const std::string& target);
Result<ipc::FenceCheck> check_fencing(Session& session, const std::string& target,
                                      Milliseconds query_timeout);

}  // namespace systole::cli
