// Keeps primaries promoted when the imported file has no promotion scores. Many agents set theirs only at a
// start or in a recurring monitor, and neither runs in maintenance mode. Pure.
#pragma once

#include <vector>

#include "admin/session/session.h"
#include "cib/document.h"

namespace systole::crm::takeover {

// A score for each instance that the probes in `probed` have found promoted, that has none, and that would
// lose its role. A clone with more primaries than it may have gets none: only a person can choose among them.
std::vector<cli::AttributeValue> scores_for_primaries(const cib::Document& probed, WallTime now);

}  // namespace systole::crm::takeover
