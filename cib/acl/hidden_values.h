// Keeps a change from depending on values that its author may not read. Otherwise the answer, accepted or
// denied, would confirm a guessed password. Ids and names can still be guessed that way. Pure.
#pragma once

#include "cib/acl/permission.h"
#include "cib/ops/ops.h"

namespace systole::cib::acl {

// `op`, with an XPath that tests values replaced by the paths of the readable elements that it selects.
// Error: kDenied if that selects none, or if the XML gives attributes of a hidden element.
Result<Op> without_hidden_values(const Permissions& permissions, const Document& document, Op op);

}  // namespace systole::cib::acl
