// The console's pages, built into the program: web/CMakeLists.txt generates the definition.
#pragma once

#include "web/console/console.h"

namespace systole::web {

std::vector<Asset> built_in_assets();

}  // namespace systole::web
