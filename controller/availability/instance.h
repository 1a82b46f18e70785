// The state of one resource on one node, as its operations change it. Pure.
#pragma once

#include "controller/records/results.h"

namespace systole::controller::availability {

struct Instance {
  enum class Phase : std::uint8_t {
    kStopped,
    kStarting,
    kRunning,
    kStopping,
    kFailed,
    kLost,  // It ran on a node that is lost and not yet fenced.
    kLeft,  // It ran, unmanaged, on a node that has shut down.
  };
  Phase phase = Phase::kStopped;
  bool promoted = false;
  bool busy = false;  // An action that changes its state is under way.
  bool fails_check = false;  // Of kFailed. Only a check that passes, or a restart, ends that.
  bool ended = false;        // Of kRunning: see CheckState::ended.
  bool operator==(const Instance&) const = default;
};

Recorded read_operation(pugi::xml_node lrm_rsc_op);
// As has_failed(), but a probe that finds the resource running or absent has not failed.
bool is_failure(const Recorded& op);
std::string describe_failure(const Recorded& op);  // "monitor: not running", "start: timed out"

Instance after(Instance instance, const Recorded& op);

struct History {
  bool probed = false;  // Otherwise `instance` says nothing.
  Instance instance;
  Recorded last;  // The operation that counted last.
};
History read_history(pugi::xml_node lrm_resource);

}  // namespace systole::controller::availability
