// The changes of the configuration, the same on every member. This node's journal lacks those that were made
// while it was away, so other members are asked for them.
#pragma once

#include "admin/session/session.h"

namespace systole::crm {

struct VersionRange {
  cib::Version first, last;  // Without num_updates.

  bool contains(const cib::Version& version) const;
  std::string text() const;  // "0.5.0 to 0.7.0", or "0.5.0"
};

struct History {
  // Newest first. The entry for a CIB that this node has taken over is left only if a part of it is missing.
  std::vector<cli::JournalVersion> entries;
  std::vector<VersionRange> missing;  // No member that has answered has these as single changes.
  std::string warning;                // Names the nodes that may have them and have not answered, if any.

  // If `version` is missing, the sentences that say so.
  std::optional<std::string> absence_of(const std::string& version) const;
};

// The newest `most` entries. Errors are those of this node's own journal.
Result<History> read_history(cli::Session& session, unsigned most);

// What people are told of an entry beside its author and its objects. It is empty for most entries.
std::string entry_note(const cli::JournalVersion& entry);

}  // namespace systole::crm
