// Whether a change takes rights away from the user who makes it. Pure.
#pragma once

#include <optional>
#include <string>

#include "cib/acl/permission.h"

namespace systole::web {

// A warning if `who` could not take the change back, or could do less than that afterwards.
std::optional<std::string> lost_access(const cib::Document& before, const cib::Document& after,
                                       const cib::acl::Principal& who);

}  // namespace systole::web
