// A resource as the fields of a form, and the definition that a filled form stands for. Pure.
#pragma once

#include "admin/language/parse.h"
#include "base/secrets.h"
#include "cib/document.h"
#include "web/api/json.h"

namespace systole::web {

// The answer of GET /api/v1/resource. kNotFound.
Result<Json> resource_form(const cib::Document& document, const std::string& id, const SecretNames& declared);

// A field that is not given stays as it is.
struct ResourceFields {
  std::optional<std::string> description;
  std::optional<NamedValues> parameters, meta;
  std::optional<std::vector<NamedValues>> operations;

  static ResourceFields read(Members& members);
};

// Each returns the resource as crm text. kInvalidConfig.
Result<std::string> created_definition(const cib::Document& document, const std::string& id,
                                       const std::string& agent, const ResourceFields& fields);
// `opened` is what the form was filled from, and is changed in place.
Result<std::string> edited_definition(const crm::Object& opened, const ResourceFields& fields);

std::vector<std::string> member_ids(pugi::xml_node container);

// The pairs that a form shows of the sets named `element`.
NamedValues form_values_of(pugi::xml_node owner, const char* element);

}  // namespace systole::web
