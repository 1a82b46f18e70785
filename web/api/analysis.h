// Why a resource runs where it does, and what failures would cost. All but standbys() are pure.
#pragma once

#include "admin/state/past_input.h"
#include "web/api/json.h"
#include "web/api/sight.h"

namespace systole::web {

// With a node, only why it does or does not run there. kNotFound.
Result<Json> explanation(const Sight& sight, LocalTime now, const std::string& resource,
                         const std::string& node);

// Which nodes are ready for the resource. The members look at their files again for this. kNotFound.
Result<Json> standbys(cli::Session& cluster, const Sight& sight, LocalTime now, const std::string& resource);

// What the DC planned from a saved input. With a resource, also why.
Result<Json> past_decision(crm::PastInput input, const std::string& resource);

Json single_failures(const Sight& sight, LocalTime now);

// `events` are those of `crm whatif`. kInvalidArgument, kNotFound, kDenied.
Result<Json> scenario(const Sight& sight, LocalTime now, const std::vector<std::string>& events);

}  // namespace systole::web
