// Operations on a CIB by a user whom ACLs restrict. Pure.
//
// The message of a kDenied error continues a sentence that begins with the user: "may not delete PATH".
#pragma once

#include "cib/acl/permission.h"
#include "cib/ops/ops.h"

namespace systole::cib::acl {

// The answer to a query, from the readable part alone. Errors: kDenied if nothing is readable, and those of
// admit() and apply().
Result<std::string> query(const Document& document, const Permissions& permissions, const Op& op);

// Tries the change on a copy and returns its effect as a patch, which fits only this version of the document:
// so what is applied later is exactly what was checked. Errors: kDenied, and those of admit() and apply().
Result<Op> authorize(const Document& document, const Permissions& permissions, const Op& op);

}  // namespace systole::cib::acl
