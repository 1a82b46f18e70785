// The parsers of single kinds, for parse.cc. Each reads behind the keyword and fills the prepared element.
#pragma once

#include "admin/language/attributes.h"
#include "admin/language/cursor.h"
#include "admin/language/parse.h"
#include "base/result.h"

namespace systole::crm {

struct Parsing {
  Cursor& c;
  pugi::xml_node node;
  std::string_view keyword;  // As written: "ms", "promotable"…
  Ids used;
  bool provider_assumed = false;
};

Result<void> parse_primitive(Parsing& p);  // And rsc_template.
Result<void> parse_container(Parsing& p);  // group, clone, ms.
Result<void> parse_location(Parsing& p);
Result<void> parse_colocation(Parsing& p);
Result<void> parse_order(Parsing& p);
Result<void> parse_ticket(Parsing& p);
Result<void> parse_node(Parsing& p);
Result<void> parse_options(Parsing& p);  // property, rsc_defaults, op_defaults.
Result<void> parse_tag(Parsing& p);
Result<void> parse_topology(Parsing& p);
Result<void> parse_role(Parsing& p);
Result<void> parse_acl_target(Parsing& p);  // And acl_group, user.
Result<void> parse_alert(Parsing& p);
Result<void> parse_bundle(Parsing& p);

// The object's id, checked and set. `what` says which in a message.
Result<std::string> parse_id(Parsing& p, std::string_view what);
// Takes description=TEXT for `element`, if that is next.
bool accept_description(Cursor& c, pugi::xml_node element);
// params, meta, utilization, operations, op, description: as long as they come.
Result<void> parse_clauses(Parsing& p, bool bare_attributes_are_params);

}  // namespace systole::crm
