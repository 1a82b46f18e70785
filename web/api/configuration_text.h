// The configuration as crm text with masked passwords, and the way back for an edited text.
#pragma once

#include "admin/operations/operations.h"
#include "base/secrets.h"
#include "web/api/json.h"

namespace systole::web {

struct ConfigurationText {
  std::string text;
  NamedValues base;  // For each object in it ("primitive:web"), a fingerprint of what it was.
};

// Of one object, or of all if `id` is empty. kNotFound.
Result<ConfigurationText> configuration_text(const cib::Document& document, const std::string& id,
                                             const SecretNames& declared);

// Fits an edited text to the present configuration: passwords are restored, and an object that others have
// changed since `base` stays as they left it. kConflict if the text changes such an object too;
// kInvalidConfig. Errors of syntax are left in crm::PutObjects::read.
Result<crm::PutObjects> prepare_edit(const cib::Document& live, const ConfigurationText& edited,
                                     const SecretNames& declared);

}  // namespace systole::web
