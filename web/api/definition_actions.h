// The actions of the console's forms and of its text editor: docs/reference/web-api.md.
#pragma once

#include "web/api/action_request.h"

namespace systole::web {

Result<Action> read_create(ActionRequest& request);
Result<Action> read_edit(ActionRequest& request);
Result<Action> read_text(ActionRequest& request);
Result<Action> read_group(ActionRequest& request);
Result<Action> read_members(ActionRequest& request);
Result<Action> read_clone(ActionRequest& request);
Result<Action> read_location(ActionRequest& request);
Result<Action> read_colocation(ActionRequest& request);
Result<Action> read_order(ActionRequest& request);
Result<Action> read_levels(ActionRequest& request);
Result<Action> read_values(ActionRequest& request, crm::SetAttributes::Of owner);

}  // namespace systole::web
