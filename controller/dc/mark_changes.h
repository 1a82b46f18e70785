// The change of the CIB by which the DC updates the marks that commands set
// (pengine/analysis/prediction/marks.h).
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
