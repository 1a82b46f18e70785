// Rewinds and new copies. Neither deletes anything that was in the data directory: it goes into
// DATA.kept-TIME.
#pragma once

#include <functional>
#include <string>

#include "agents/postgresql/data_directory.h"

namespace systole::agents::postgresql {

// The primary, as a replica reaches it.
class Source {
 public:
  Source(const Layout& layout, const Report& primary, const Parameters& parameters);

  // The value of primary_conninfo. The replica's name may be empty.
  std::string for_streaming(const std::string& name) const;
  Result<void> test_replication() const;
  Result<void> test_queries() const;

  // It is called about twice a second, with bytes. If it returns false, the work is given up.
  using Progress = std::function<bool(std::uint64_t done, std::uint64_t total)>;

  // The server must have been shut down in order, and its WAL ends at `end`. kUnsupported: only a copy can
  // help.
  Result<void> rewind(Position end, const Control& control, const Progress& progress) const;
  // `wal` becomes the target of its pg_wal. If that is empty, pg_wal is no link.
  Result<void> copy(const Path& wal, const Progress& progress) const;

 private:
  Result<std::vector<std::string>> ask(const char* database, const char* statement) const;

  const Layout& layout_;
  const Report& primary_;
  std::string connection_;
  Variables environment_;  // The server streams with these, so a login may need them.
};

// Where a copy's pg_wal shall lead: as on this node so far, or else like the primary's, whose target is
// given. Empty: it shall be no link. An error says why this node cannot have it like the primary.
Result<Path> place_for_wal(const Layout& layout, const Path& primarys);
// Completes the exchange of the data directory for a finished copy, if that was interrupted.
Result<void> finish_exchange(const Layout& layout);

}  // namespace systole::agents::postgresql
