// The notices about configurations that nodes have set aside. Session::dropped_changes() closes them.
#pragma once

#include "admin/session/session.h"
#include "cib/identity/notice.h"

namespace systole::cli {

// Oldest first. A daemon of release 0.3.0 has none.
Result<std::vector<cib::Notice>> read_notices(Session& session);

}  // namespace systole::cli
