// How a commit tries the health checks of resources (base/monitor_options.h).
#pragma once

#include "admin/edit/note.h"
#include "admin/session/workspace.h"
#include "cib/document.h"

namespace systole::crm {

// Tries each new or changed check on the members where its resource runs. One that fails is an error, because
// it would take a working service down.
Notes try_health_checks(Workspace& workspace, const cib::Document& before, const cib::Document& after);

// The same for an option that is about to be stored as a secret.
Notes try_check_secret(cli::Session& session, const std::string& id, const std::string& option,
                       const std::string& value);

}  // namespace systole::crm
