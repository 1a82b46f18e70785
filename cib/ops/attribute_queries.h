// The queries with which tools read attributes. Their cost does not depend on resources and their history,
// and a daemon of any release answers them.
#pragma once

#include "cib/ops/ops.h"

namespace systole::cib {

// For a node's <node_state> without its children, and for its <transient_attributes>. They find those of all
// nodes if `node` is "*", or not is_plain_node_name().
Op node_state_query(std::string_view node);
Op transient_query(std::string_view node);
bool is_plain_node_name(std::string_view node);

// Whether it is one of those two, or asks for the section nodes, crm_config, rsc_defaults or op_defaults.
bool is_attribute_query(const Op& op);
// A copy of as little of `document` as gives the same answer to such a query.
Document excerpt_for(const Document& document, const Op& query);

}  // namespace systole::cib
