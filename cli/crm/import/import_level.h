// `crm import`: the configurations of other cluster managers.
#pragma once

#include "cli/crm/command.h"

namespace systole::crm {

const Level& import_level();

}  // namespace systole::crm
