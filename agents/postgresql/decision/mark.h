// How far a node's copy has come. The mark is stored beside the data directory, so a restore of that
// directory does not take it back, and the agent can see that the copy has less than it had. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cib/reading/replication.h"

namespace systole::agents::postgresql {

struct Mark {
  std::string system;                         // Of the database. The mark says nothing of any other.
  cib::replication::Record::Version version;  // Of the newest record that the copy has had.

  // The copy had all WAL up to `position` on its disk while `author` was the primary of this term.
  std::uint64_t term = 0;
  std::string author;
  cib::replication::Position position;
  // Only if this node is the author: every replica that could take over had the WAL up to here.
  std::uint64_t confirmed = 0;
  cib::replication::Position archived;  // The author's Report::archived.

  // The highest timeline that any copy was seen to have. A server that a person has restored and promoted
  // takes the next number, and archives it, without a record.
  std::uint32_t used_timeline = 0;
  bool disputes = false;  // See Report::disputes. Another promotion does not end that.

  std::string resource;  // It tells this resource's directory from others on the host.

  // For a new era or a new copy of that database.
  Mark begun_anew(const std::string& of_system) const;

  bool operator==(const Mark&) const = default;
  std::string text() const;
  static std::optional<Mark> from(std::string_view text);
};

}  // namespace systole::agents::postgresql
