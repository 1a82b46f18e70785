#include "controller/dc/mark_changes.h"

#include "pengine/analysis/prediction/marks.h"

namespace systole::controller {

MarkChange mark_change(const cib::Document& document, const pengine::Plan& plan, LocalTime now) {
  pengine::UpdatedMarks marks = pengine::updated_marks(document, plan, now);
  if (!marks.document) return {};
  // The patch names no version, because the status may change before it has its place in the order.
  return {cib::Op{.kind = cib::Op::Kind::kPatch,
                  .xml = cib::diff(document, *marks.document, false),
                  .user = "hacluster",
                  .client = "crmd-marks"},
          std::move(marks.ended)};
}

}  // namespace systole::controller
