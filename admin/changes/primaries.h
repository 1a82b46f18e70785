// What can be known beforehand about the primaries of promotable clones and bundles. Pure.
#pragma once

#include <string>
#include <vector>

#include "admin/changes/forecast.h"
#include "base/time.h"
#include "cib/document.h"

namespace systole::crm {

// The primitives that are about to start with no primary in the plan. Their agents may then give one of the
// instances a promotion score.
std::vector<std::string> awaiting_promotion_scores(const cib::Document& document, WallTime now);

// A sentence for each replicated database whose primary the steps move to another node.
std::vector<std::string> switchover_remarks(const cib::Document& document,
                                            const std::vector<ForecastStep>& steps, WallTime now);

// Those, and a sentence for each one whose primary the steps start or restart. Its agent chooses anew then.
std::vector<std::string> primary_doubts(const cib::Document& document, const std::vector<ForecastStep>& steps,
                                        WallTime now);

}  // namespace systole::crm
