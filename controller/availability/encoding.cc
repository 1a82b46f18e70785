#include "controller/availability/encoding.h"

#include <zlib.h>

#include "base/codec.h"
#include "base/stored_format.h"

namespace systole::controller::availability {
namespace {

constexpr StoredFormat kRecordFormat{"availability record", 1};
constexpr std::string_view kHeaderStart = "systole-availability ";
constexpr std::size_t kMostInBatch = 100'000;

std::int64_t read_time(Reader& in) {
  const std::int64_t time = in.i64();
  if (time < 0 || time > kLatestTime) in.refuse();
  return time;
}

Entry read_entry(Reader& in) {
  Entry entry{read_time(in), in.text(), State{in.u8()}, in.text(), in.text(), in.text(), in.text()};
  if (entry.state > State::kFailedOperation || entry.resource.empty()) in.refuse();
  return entry;
}

Span read_span(Reader& in) {
  const Span span{read_time(in), read_time(in), in.i64()};
  if (span.end < span.begin || span.offset < -kLatestTime || span.offset > kLatestTime) in.refuse();
  return span;
}

std::uint32_t frame_checksum(ByteView bytes) {
  return static_cast<std::uint32_t>(crc32_z(0, bytes.data(), bytes.size()));
}

// Takes the frame off `rest` if it is whole.
std::optional<Batch> take_frame(ByteView& rest) {
  Reader in(rest);
  const std::uint32_t size = in.u32(), expected = in.u32();
  const ByteView body = in.bytes(size);
  if (!in.ok() || frame_checksum(body) != expected) return {};
  auto batch = decode(body);
  if (batch) rest = in.rest();
  return batch;
}

}  // namespace

Bytes encode(const Batch& batch) {
  Writer out;
  out.u32(static_cast<std::uint32_t>(batch.entries.size()));
  for (const Entry& entry : batch.entries) {
    out.i64(entry.at).text(entry.resource).u8(static_cast<std::uint8_t>(entry.state));
    out.text(entry.cause).text(entry.node).text(entry.detail).text(entry.exit_reason);
  }
  out.u32(static_cast<std::uint32_t>(batch.spans.size()));
  for (const Span& span : batch.spans) out.i64(span.begin).i64(span.end).i64(span.offset);
  return out.take();
}

std::optional<Batch> decode(ByteView bytes) {
  Reader in(bytes);
  Batch batch;
  for (std::size_t n = in.count32(kMostInBatch); n > 0 && in.ok(); --n)
    batch.entries.push_back(read_entry(in));
  for (std::size_t n = in.count32(kMostInBatch); n > 0 && in.ok(); --n) batch.spans.push_back(read_span(in));
  if (!in.done()) return {};
  return batch;
}

std::vector<Batch> split(Batch batch) {
  std::vector<Batch> parts;
  if (batch.empty()) return parts;
  parts.emplace_back();
  for (Entry& entry : batch.entries) {
    if (parts.back().entries.size() == kEntriesInBatch) parts.emplace_back();
    parts.back().entries.push_back(std::move(entry));
  }
  parts.back().spans = std::move(batch.spans);
  return parts;
}

Bytes file_header() { return to_bytes(fmt::format("{}{}\n", kHeaderStart, kRecordFormat.newest)); }

Bytes file_frames(Batch batch) {
  Writer out;
  for (const Batch& part : split(std::move(batch))) {
    const Bytes body = encode(part);
    out.u32(static_cast<std::uint32_t>(body.size())).u32(frame_checksum(body)).bytes(body);
  }
  return out.take();
}

Result<StoredRecord> read_file(const std::string& path, ByteView content) {
  if (auto known = kRecordFormat.check(path, version_after(kHeaderStart, as_text(content))); !known)
    return fail(std::move(known.error()));
  StoredRecord stored;
  const Bytes header = file_header();
  if (as_text(content).starts_with(as_text(header))) {
    content = content.subspan(header.size());
    while (const auto batch = take_frame(content)) stored.record.merge(*batch);
  }
  stored.damaged_bytes = content.size();
  return stored;
}

}  // namespace systole::controller::availability
