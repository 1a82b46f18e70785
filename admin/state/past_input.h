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

struct InputQuestion {
  std::string resource;  // Empty: any.
  WallTime at;
  std::string moved_to = {};  // Only the decision that has moved the resource to this node will do.
  bool in_shell = true;       // Otherwise the reader may be in another time zone, and has no options to give.
};

// The last input up to that time that led to an action on the resource, or else the last one. In a split, the
// side with quorum counts. Warns of nodes that could not be asked. Errors: kNotFound, kUnavailable, kDenied.
Result<PastInput> past_input(cli::Session& session, const InputQuestion& question, Words& warnings);

}  // namespace systole::crm
