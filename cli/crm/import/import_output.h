// What an import and its check have to say, as lines for standard error and as JSON.
#pragma once

#include "cli/crm/import/import_check.h"

namespace systole::crm {

// `checked` is empty if the check was switched off.
std::string import_messages(const importers::Imported& imported, const std::optional<CheckedImport>& checked);
std::string import_json(const importers::Imported& imported, const std::optional<CheckedImport>& checked);

}  // namespace systole::crm
