// Places in PostgreSQL's write-ahead log, and the histories of its timelines. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cib/reading/replication.h"

namespace systole::agents::postgresql {

using cib::replication::Position;

// Where each former timeline ended, oldest first.
using Forks = std::vector<Position>;

std::optional<std::uint64_t> parse_lsn(std::string_view text);  // "16/B374D848"
std::string lsn_text(std::uint64_t lsn);

// Where the segment with this file name begins. Nothing for any other file.
std::optional<Position> segment_start(std::string_view name, std::uint64_t segment_size);

std::string segment_name(Position start, std::uint64_t segment_size);

// A file that PostgreSQL archives.
struct WalFile {
  enum class Kind : std::uint8_t { kSegment, kHistory, kOther };  // Others are partial segments and labels.
  Kind kind = Kind::kSegment;
  Position start;  // A history has only the timeline.
};
std::optional<WalFile> wal_file(std::string_view name, std::uint64_t segment_size);

// The first segment from `begin` on that a primary has not archived, by the names in its archive_status.
Position first_pending(const std::vector<std::string>& statuses, Position begin, std::uint64_t segment_size);

std::string history_name(std::uint32_t timeline);  // "00000002.history"
Forks parse_history(std::string_view text);
// The history file of a timeline that is skipped. No copy can follow one that leaves the first at its very
// beginning.
inline constexpr std::string_view kPlaceholder = "1\t0/1\tskipped: another node may have used this number\n";
// The history file of a former timeline, given that of a later one. It is the placeholder if that has skipped
// it.
std::string_view former_history(std::uint32_t timeline, std::string_view later);

// Whether the history of `timeline`, which `forks` gives, includes everything up to `end`.
bool leads_to(Position end, const Forks& forks, std::uint32_t timeline);

// Where a copy with the history `own`, whose WAL ends at `end`, parted from one with the history `other`. 0
// if the two have no known timeline in common.
std::uint64_t divergence(const Forks& own, Position end, const Forks& other);

}  // namespace systole::agents::postgresql
