// The attributes of actions: what agents get as OCF_RESKEY_* variables, and what the controller reads.
#pragma once

#include "pengine/graph/notifications.h"

namespace systole::pengine::engine {

// Of a step that a node or the controller executes for a resource.
AttributeMap resource_attributes(const Stages& stages, const Step& step, const NotifyVariables& variables);
// Of a notification's call.
AttributeMap notice_attributes(const Stages& stages, ResourceId instance, const Notice& notice,
                               const NotifyVariables& variables);
// Of fencing, unfencing and shutdown.
AttributeMap node_attributes(const Cluster& cluster, const Step& step);
// Action::rival_delay.
Milliseconds rival_delay(const Cluster& cluster, const Step& step);

// Whether a step comes before the move of its node's connection or container.
bool is_downward(const Step& step);

}  // namespace systole::pengine::engine
