// Actions of a graph on their way to the node that performs them: from the scheduler's form to a message, and
// from the message to what history records and to what the executor runs. Pure.
#pragma once

#include <optional>
#include <string>

#include "base/ids.h"
#include "controller/records/results.h"
#include "lrmd/executor.h"
#include "pengine/scheduler.h"
#include "stonith/fencer.h"

namespace systole::controller {

namespace wire {
class Action;  // controller/messages.pb.h
class ActionResult;
}

// An attribute of a graph's action; empty when absent.
std::string action_attribute(const pengine::Action& action, std::string_view name);
std::int64_t action_number(const pengine::Action& action, std::string_view name, std::int64_t otherwise);

// What is sent to `target`, which may pass it on to a remote node, for a resource's action, a cancellation,
// an erasure, or a shutdown.
wire::Action to_wire(const pengine::Action& action, NodeId target, const pengine::Graph& graph,
                     std::uint64_t activation);
// How long its result may take after it was sent: its own timeout, its start delay and cluster-delay.
Duration patience(const pengine::Action& action, const pengine::Graph& graph);

// The request to fence that a graph's stonith action means.
stonith::Request fencing_request(const pengine::Action& action, const NodeLife& life,
                                 const pengine::Graph& graph, const std::string& dc);

std::string transition_key(const wire::Action& action, int transition, const std::string& uuid);
// As history has it before it has ended. `now` in Unix seconds.
Recorded pending(const wire::Action& action, const std::string& key, std::int64_t now);
lrmd::Operation to_operation(const wire::Action& action, const std::string& key);
Recorded to_recorded(const wire::Action& action, const lrmd::OpResult& result);

// A recurring operation with a long start delay, as interval-origin gives it. It counts as successful until
// its first run: a transition that waited for that would keep the DC from reacting to anything else.
bool starts_late(const wire::Action& action);
bool starts_late(const pengine::Action& action);

// Whether it is of an ocf:pacemaker:remote resource, which the daemon implements itself.
bool is_connection(const wire::Action& action);

wire::ActionResult not_connected(const std::string& transition_key);

// Whether it calls an agent with a notification of this type, "pre" or "post".
bool is_notification(const pengine::Action& action, std::string_view type);

// Whether it is a start that is complete only when a health check has passed.
bool is_checked_start(const pengine::Action& action);

}  // namespace systole::controller
