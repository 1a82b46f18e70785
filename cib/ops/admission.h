// What a node refuses of its own clients, before the others hear of it. All members judge an ordered
// operation alike, so what they refuse is part of the protocol (membership/levels.h). A rule here is not: it
// only has to keep away what the members could not cope with.
#pragma once

#include "cib/ops/ops.h"

namespace systole::cib {

// Errors: kInvalidArgument, kInvalidConfig. What is no XML at all is left to apply().
Result<void> admit(const Document& document, const Op& op);

}  // namespace systole::cib
