// Notifications: a clone with notify=true tells its instances before and after any of them changes its role.
#pragma once

#include <map>

#include "pengine/graph/outline.h"

namespace systole::pengine::engine {

// The CRM_meta_notify_* lists of each clone that announces something, and (true) those of its late rounds.
using NotifyVariables = std::map<std::pair<ResourceId, bool>, AttributeMap>;

// Adds the rounds of all clones to the outline.
NotifyVariables add_notifications(const Stages& stages, const Options& options, Outline& outline);

// A task of one primitive instance on a node.
struct RoleChange {
  std::string instance;
  NodeId node;
  Task task = Task::kOther;
  bool operator==(const RoleChange&) const = default;
};

// The changes of earlier transitions that have had their round before, but not their round after.
struct Backlog {
  std::vector<RoleChange> done;  // Only those that are still in effect.
  std::vector<RoleChange> under_way;
};
Backlog backlog_of(const Cluster& cluster, ResourceId clone);

// The states in the lists are the observed ones, as they were before `undone`.
AttributeMap notify_variables(const Stages& stages, ResourceId clone, const std::vector<RoleChange>& changes,
                              const std::vector<RoleChange>& undone);

}  // namespace systole::pengine::engine
