// The configuration before and after one entry of a journal.
#pragma once

#include "admin/session/session.h"

namespace systole::crm {

struct Sides {
  cib::Document before, after;  // Without status.
};

// `entry` and `node` are those of a JournalVersion. Errors: kNotFound, kDenied, kUnavailable.
Result<Sides> sides_of(cli::Session& session, std::int64_t entry, const std::string& node);
// A patch for an entry that holds a whole CIB; empty if the configuration did not change.
Result<std::string> difference_of(cli::Session& session, std::int64_t entry, const std::string& node);

}  // namespace systole::crm
