// For `crm explain --at` and the console: the saved scheduler input that answers the question, from whichever
// node has it.
#pragma once

#include <optional>

#include "admin/language/words.h"
#include "admin/session/session.h"
#include "base/local_time.h"

namespace systole::crm {

struct PastInput {
  cib::Document document;
  LocalTime at;
  std::string heading;      // Says which input this is, and what was decided.
  pugi::xml_document tree;  // The same as <saved-input>.
};

// The last input up to `at` that led to an action on `resource` (empty: on any), or else the last one.
// Warns of nodes that could not be asked. Errors: kNotFound, kUnavailable, kDenied.
Result<PastInput> past_input(cli::Session& session, const std::string& resource, WallTime at,
                             Words& warnings);

}  // namespace systole::crm
