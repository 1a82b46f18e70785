// The DC's part in the marks that commands set (cib/tree/marks.h). Pure.
//
// A move's INFINITY outweighs every promotion score, and some agents, such as redis, give a score to a copy
// that has no data yet. So a marked move of a primary is good for one promotion. The DC notes in the mark
// that its node has been promoted, and deletes the move before it carries out any later promotion.
//
// It also deletes a mark whose value another tool has changed, before that value can be set again.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/local_time.h"
#include "cib/document.h"
#include "cib/ops/ops.h"
#include "pengine/scheduler.h"

namespace systole::controller {

struct MarkChange {
  std::optional<cib::Op> op;       // Nothing: `plan` may be carried out.
  std::vector<std::string> ended;  // The ids of the moves that it deletes.
};
MarkChange mark_change(const cib::Document& document, const pengine::Plan& plan, LocalTime now);

}  // namespace systole::controller
