// The DC's part in the marks that commands set (cib/tree/marks.h). Predictions take the same steps. Pure.
//
// A move's INFINITY outweighs every promotion score, and some agents, such as redis, give a score to a copy
// that has no data yet. So a marked move of a primary is good for one promotion. The DC notes in the mark
// that its node has been promoted, and deletes the move before it carries out any later promotion. It also
// deletes a move whose replica stops or fails before its promotion, or is passed over.
//
// The DC deletes a mark whose value another tool has changed, before that value can be set again.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/local_time.h"
#include "cib/document.h"
#include "pengine/scheduler.h"

namespace systole::pengine {

struct UpdatedMarks {
  std::optional<cib::Document> document;  // Nothing: the plan may be carried out.
  std::vector<std::string> ended;         // The ids of the moves that it deletes.
};
UpdatedMarks updated_marks(const cib::Document& document, const Plan& plan, LocalTime now);

// The plan that the DC carries out. `options.now` must be set.
struct AdmittedPlan {
  Plan plan;
  std::optional<cib::Document> document;  // From which it was made, if the DC changes the given one first.
};
AdmittedPlan admitted_plan(const cib::Document& document, const Options& options);

}  // namespace systole::pengine
