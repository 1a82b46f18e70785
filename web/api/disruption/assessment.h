// The check before a disruption, as one user may see its answer.
#pragma once

#include "admin/operations/disruption/disruption.h"
#include "web/api/json.h"
#include "web/api/mask.h"
#include "web/api/sight.h"

namespace systole::web {

// Without passwords, and without what the user's ACLs hide. A refusal stays, even if its cause is hidden.
crm::Assessment visible_part(crm::Assessment assessment, const Sight& sight, Mask& mask);

cli::Findings harms_of(const crm::Assessment& assessment);  // A refusal comes first.
// The members "harms" and "power".
Json assessment_json(const crm::Assessment& assessment);

}  // namespace systole::web
