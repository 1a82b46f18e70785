// Checks a configuration: references, schema, options and, on request, agents and the scheduler.
#pragma once

#include "admin/session/workspace.h"

namespace systole::crm {

// `before` is what is there already, and no fault that it has too is an error. Null: the whole is judged.
// `deep` also reads the agents' metadata and asks the scheduler.
Notes judge(Workspace& workspace, const cib::Document* before, const cib::Document& after, bool deep);

// The warnings, then the errors: each once, and not too many. A bulk load may have one mistake a thousand
// times.
Notes abridged(const Notes& notes);

}  // namespace systole::crm
