// Findings as text for a terminal.
#pragma once

#include "admin/findings/finding.h"

namespace systole::cli {

// Of four or more findings with one cause, the first is shown, and the others are named by their groups.
std::string health_text(const Findings& findings);

}  // namespace systole::cli
