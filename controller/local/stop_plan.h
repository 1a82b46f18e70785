// The plan of a member that stops resources without a DC. Pure.
//
// The scheduler makes it, from the configuration and from the node's own records. Of the status section it
// uses only the agents' advised timeouts, because no result may have reached it for a while. The node cannot
// act on others, so it plans as if it were alone, without fencing.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/local_time.h"
#include "cib/document.h"
#include "controller/local/resource_record.h"
#include "pengine/scheduler.h"

namespace systole::controller {

enum class StopGoal : std::uint8_t { kNoQuorumPolicy, kLeave };

struct StopSetting {
  const cib::Document& document;
  LocalTime now;
  NodeId id;
  std::string name;
  pugi::xml_node attributes;  // The node's <transient_attributes>; may be null.
};

// The last stop or demotion that has failed, by resource.
using FailedStops = std::map<std::string, wire::Action>;

// `services` all have a start record. The graph's only real actions are demotions, stops and their
// notifications. None of `failed` is tried again, and what has to wait for one never becomes ready.
pengine::Graph plan_own_stop(const StopSetting& setting, StopGoal goal,
                             const std::vector<ResourceRecord>& services, const FailedStops& failed);

}  // namespace systole::controller
