// Finds the end of a copy's WAL without a server. Pure.
#pragma once

#include <functional>
#include <string>

#include "agents/postgresql/decision/wal.h"

namespace systole::agents::postgresql {

// Gives so many bytes of the WAL from an LSN on, or fewer if they are missing. They lie within one segment.
using ReadWal = std::function<std::string(std::uint64_t lsn, std::size_t size)>;

std::optional<std::uint64_t> address_of_page(std::string_view page);  // Its LSN, as its header gives it.
// The database's system identifier, which the first page of a segment has. Empty if the page is too short.
std::string system_of_segment(std::string_view page);

struct WalShape {
  std::uint64_t segment_size = 16 << 20, page_size = 8192;
};

// Where a replay would end that begins with the record at `checkpoint`: after the last whole record. Only
// the last segments are read. Nothing if no such record is there.
std::optional<std::uint64_t> end_of_wal(const ReadWal& read, WalShape shape, std::uint64_t checkpoint);

}  // namespace systole::agents::postgresql
