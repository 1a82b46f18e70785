// The configuration as crm text with masked passwords, and the way back for an edited text.
#pragma once

#include "admin/operations/operations.h"
#include "base/secrets.h"
#include "web/api/edits/merged_edit.h"
#include "web/api/json.h"

namespace systole::web {

struct ConfigurationText {
  std::string text;
  NamedValues base;  // What each object in it was: base_of().
};

// Of one object, or of all if `id` is empty. kNotFound.
Result<ConfigurationText> configuration_text(const cib::Document& document, const std::string& id,
                                             const SecretNames& declared);

struct TextEdit {
  std::string text;
  NamedValues base = {};
  Winner winner = Winner::kNobody;
  bool from_form = false;  // A form has no lines for messages to name.
};

// Fits an edited text to the present configuration: what others have changed since `base` is merged into it,
// and passwords are restored. kConflict, unless there is a `winner`; kInvalidConfig. Errors of syntax are
// left in crm::PutObjects::read.
Result<crm::PutObjects> prepare_edit(const cib::Document& live, const TextEdit& edited,
                                     const SecretNames& declared);

}  // namespace systole::web
