// What the forms for properties, nodes, constraints and fencing levels begin with. Pure.
#pragma once

#include "admin/operations/operations.h"
#include "cib/document.h"
#include "web/api/json.h"

namespace systole::web {

// The answer of GET /api/v1/settings.
Json settings(const cib::Document& document);

// Two of its parts. The members of the action that would make a constraint; null if it has parts that no form
// has.
Json constraint_fields(pugi::xml_node constraint);
Json levels_json(const cib::Document& document, const std::string& node);

// As settings() has them.
NamedValues shown_values(const cib::Document& document, crm::SetAttributes::Of owner,
                         const std::string& node);

}  // namespace systole::web
