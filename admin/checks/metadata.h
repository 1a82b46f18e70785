// Checks resources against the metadata of their agents, and alerts against the installed programs.
#pragma once

#include "admin/edit/configuration.h"
#include "admin/session/workspace.h"

namespace systole::crm {

// Of what differs from `before`. An error that it had there too is only a warning.
Notes check_metadata(Workspace& workspace, const Configuration& before, const Configuration& after);
// A primitive's unknown and missing parameters, as warnings: for commands that scripts expect to take any
// name.
Notes parameter_warnings(Workspace& workspace, const Configuration& configuration, pugi::xml_node resource);

}  // namespace systole::crm
