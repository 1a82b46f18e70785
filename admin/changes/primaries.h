// What can be known beforehand about the primaries of promotable clones and bundles. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/time.h"
#include "cib/document.h"

namespace systole::crm {

// The primitives that are about to start with no primary in the plan. Their agents may then give one of the
// instances a promotion score.
std::vector<std::string> awaiting_promotion_scores(const cib::Document& document, WallTime now);

}  // namespace systole::crm
