// Whether a user's permissions cover the difference between two versions of a CIB. Pure.
#pragma once

#include "cib/acl/permission.h"

namespace systole::cib::acl {

// Removing an element needs write access to it in `before`, creating one in `after`, and changing one in
// both. An element with no attribute but its id may come and go with its contents. Error: kDenied; the
// message ("may not change PATH") names nothing that the user may not read.
Result<void> check_change(const Permissions& permissions, const Document& before, const Document& after);

}  // namespace systole::cib::acl
