// Rewrites a CIB of a schema before pacemaker-3.0 in today's syntax (docs/reference/stored-formats.md). Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cib/document.h"

namespace systole::cib {

struct Upgraded {
  Document document;               // Names kNewestSchema, and has the version of the original.
  std::vector<std::string> notes;  // One for each setting that was dropped or changed its meaning.
};

// Nothing if the schema has no obsolete syntax: pacemaker-3.0 and later, or none.
std::optional<Upgraded> upgraded(const Document& document);

}  // namespace systole::cib
