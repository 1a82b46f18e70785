// The availability record as bytes, between nodes and on disk (docs/reference/stored-formats.md). Pure.
#pragma once

#include <optional>

#include "base/bytes.h"
#include "base/result.h"
#include "controller/availability/record.h"

namespace systole::controller::availability {

constexpr std::size_t kEntriesInBatch = 500;     // At most, in one message or frame.
constexpr std::int64_t kLatestTime = 1LL << 48;  // Of record time; sums of such times do not overflow.

Bytes encode(const Batch& batch);
std::optional<Batch> decode(ByteView bytes);
// Batches of at most kEntriesInBatch. The spans come last: they vouch for the entries within them.
std::vector<Batch> split(Batch batch);

// A file is a header and then frames, each with a length and a checksum.
Bytes file_header();
Bytes file_frames(Batch batch);

struct StoredRecord {
  Record record;
  std::size_t damaged_bytes = 0;  // From the first frame that is torn or damaged to the end of the file.
};
// `path` is for messages. Error: kUnsupported for a newer format.
Result<StoredRecord> read_file(const std::string& path, ByteView content);

}  // namespace systole::controller::availability
