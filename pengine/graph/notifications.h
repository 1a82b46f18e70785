// Notifications: a clone with notify=true tells its instances before and after any of them changes its role.
#pragma once

#include <map>

#include "pengine/graph/outline.h"

namespace systole::pengine::engine {

// The CRM_meta_notify_* lists of each clone that announces something.
using NotifyVariables = std::map<ResourceId, AttributeMap>;

// Adds the rounds of all clones to the outline.
NotifyVariables add_notifications(const Stages& stages, const Options& options, Outline& outline);

// A task of one primitive instance on a node.
struct RoleChange {
  ResourceId instance;
  NodeId node;
  Task task = Task::kOther;
};
AttributeMap notify_variables(const Stages& stages, ResourceId clone, const std::vector<RoleChange>& changes);

}  // namespace systole::pengine::engine
