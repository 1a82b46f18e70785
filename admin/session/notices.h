// The notices about configurations that nodes have set aside. Session::dropped_changes() closes them.
#pragma once

#include "admin/session/session.h"
#include "cib/identity/notice.h"

namespace systole::cli {

// Oldest first.
Result<std::vector<cib::Notice>> read_notices(Session& session);

}  // namespace systole::cli
