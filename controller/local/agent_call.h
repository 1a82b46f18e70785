// What a node does when an agent has answered: it reports a result, or calls the agent again first. Pure.
#pragma once

#include <optional>
#include <string>

#include "controller/local/resource_record.h"
#include "lrmd/executor.h"

namespace systole::controller {

// One call of the agent for an action that does not recur.
struct AgentCall {
  enum class Purpose : std::uint8_t {
    kAsked,  // The action itself, fitted to what runs.
    kTrial,  // In its place: a probe with the configured parameters, for ResourceRecord::refreshed.
    // The others follow a call of kAsked, and no call of these three follows them.
    kStopInCase,  // A failed probe will count as "stopped", but the boot may have started the resource.
    kProbeAsConfigured,  // After a crash, an administrator may have restarted it with the new parameters.
    kStopOtherCopy,      // For ResourceRecord::other_copy.
  };
  Purpose purpose = Purpose::kAsked;
  bool was_active = false;  // The resource may have been active when the action was asked for.
  bool suspect = false;     // This node was fenced for its failed stop, or for that of a resource tied to it.
  lrmd::OpResult first{};   // Of the call that this one follows.
};

struct CallVerdict {
  ResourceRecord record;
  std::optional<AgentCall::Purpose> next{};  // Run this first. kAsked: the action begins anew.
  lrmd::OpResult result{};                   // Otherwise report this.
};

// What the agent is to run for `action`.
wire::Action action_to_call(const ResourceRecord& record, const wire::Action& action,
                            AgentCall::Purpose purpose);
CallVerdict judge_answer(ResourceRecord record, const wire::Action& action, const AgentCall& call,
                         const lrmd::OpResult& answer);

// A monitor's exit code that says nothing about whether the resource is active.
bool is_inconclusive(int rc);
// Makes `result` the failure that stands for the unknown result of `interrupted`.
lrmd::OpResult as_unknown(lrmd::OpResult result, const wire::Action& interrupted);

}  // namespace systole::controller
