// What is done about schemas and feature sets where an operation enters: on the node that receives it, or in
// the tool that works on a file. Members of all releases then apply the same plain operation.
#pragma once

#include "cib/ops/ops.h"

namespace systole::cib {

// The operation to apply in place of `op`. An upgrade that rewrites settings becomes a patch. Error:
// kInvalidConfig if `op` would give the CIB a schema or feature set that is newer than this release
// understands.
Result<Op> with_formats_resolved(const Document& document, Op op);

}  // namespace systole::cib
