// A simulation as Pacemaker's XML.
#pragma once

#include <pugixml.hpp>

#include "report/crm_simulate.h"
#include "report/status/status.h"

namespace systole::cli {

// Adds <cluster_status> and all that follows from it to `root`. `show` says what of a status, as for text.
Result<report::SimulationReport> add_simulation(pugi::xml_node root, cib::Document document,
                                                report::SimulationRequest request, StatusOptions show);

}  // namespace systole::cli
