// Clones that crmsh 4.5 and later would give a further meta attribute when they are typed. Systole adds none,
// because scripts rely on what their commands mean, so it warns instead.
#pragma once

#include <set>
#include <string>

#include "admin/session/workspace.h"
#include "base/local_time.h"

namespace systole::crm {

// A meta attribute that a clone does not set. A value of false counts as set: somebody has thought about it.
struct UnsetCloneOption {
  std::string clone;
  std::string primary;  // For interleave: the clone that it is ordered after or colocated with.
  std::string agent_class, provider, type;  // For promotable: an agent in it, which may be unable to promote.
  auto operator<=>(const UnsetCloneOption&) const = default;
};
using UnsetCloneOptions = std::set<UnsetCloneOption>;

// Pure: it asks no agent.
UnsetCloneOptions unset_clone_options(const cib::Document& document, LocalTime now);
// A warning for each one that matters.
Notes clone_warnings(Workspace& workspace, const UnsetCloneOptions& unset);

}  // namespace systole::crm
