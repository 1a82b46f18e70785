// The configuration before and after one entry of the journal.
#pragma once

#include "admin/session/session.h"

namespace systole::crm {

struct Sides {
  cib::Document before, after;  // Without status.
};

// `entry` is JournalVersion::entry. Errors: kNotFound, kDenied.
Result<Sides> sides_of(cli::Session& session, std::int64_t entry);
// A patch for an entry that holds a whole CIB; empty if the configuration did not change.
Result<std::string> difference_of(cli::Session& session, std::int64_t entry);

}  // namespace systole::crm
