// For `crm explain --at`: the saved scheduler input that answers the question, from whichever node has it.
#pragma once

#include <optional>

#include "base/local_time.h"
#include "cli/crm/shell.h"

namespace systole::crm {

// Takes "--at TIME" out of `words`; the time may be several words. Nothing if it is not there.
Result<std::optional<WallTime>> take_time_option(Words& words, WallTime now);

struct PastInput {
  cib::Document document;
  LocalTime at;
  std::string heading;      // Says which input this is, and what was decided.
  pugi::xml_document tree;  // The same as <saved-input>.
};

// The last input up to `at` that led to an action on `resource` (empty: on any), or else the last one.
// Warns of nodes that could not be asked. Errors: kNotFound, kUnavailable, kDenied.
Result<PastInput> past_input(Shell& shell, const std::string& resource, WallTime at);

}  // namespace systole::crm
