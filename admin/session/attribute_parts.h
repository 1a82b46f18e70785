// Reads those parts of the CIB that hold attributes, without the resources and their history, which are most
// of a large CIB.
#pragma once

#include "admin/session/session.h"

namespace systole::cli {

struct AttributeParts {
  std::string section = {};  // nodes, crm_config, rsc_defaults or op_defaults. Empty: none.
  std::string node = {};     // Whose <node_state> with its transient attributes. "*": all; empty: none.
};

// A document that has at least these parts, as far as they exist and the caller may read them.
Result<cib::Document> read_parts(Session& session, const AttributeParts& parts);

}  // namespace systole::cli
