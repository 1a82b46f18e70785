// The layout has been the same since PostgreSQL 9.5. Numbers have the machine's byte order.
#include "agents/postgresql/decision/wal_reader.h"

#include <algorithm>
#include <boost/crc.hpp>
#include <cstring>

namespace systole::agents::postgresql {
namespace {

// A page begins with flags, its own LSN, and the number of bytes that are left of an earlier record.
constexpr std::size_t kPageHeader = 24, kFirstPageHeader = 40, kFlagsAt = 2, kAddressAt = 8, kRestAt = 16;
constexpr unsigned kContinues = 1, kReplacesContinuation = 8;
// A record begins with its length, the LSN of the one before it, its kind, and a checksum.
constexpr std::size_t kRecordHeader = 24, kPreviousAt = 8, kKindAt = 16, kManagerAt = 17, kChecksumAt = 20;
constexpr unsigned kKindBits = 0xF0, kSwitch = 0x40;  // A switch takes the rest of its segment.

using Crc32c = boost::crc_optimal<32, 0x1EDC6F41, 0xFFFF'FFFF, 0xFFFF'FFFF, true, true>;

template <typename Number>
Number number_at(std::string_view bytes, std::size_t at) {
  Number number = 0;
  std::memcpy(&number, bytes.data() + at, sizeof number);
  return number;
}

std::uint64_t rounded_up(std::uint64_t lsn, std::uint64_t unit) { return (lsn + unit - 1) / unit * unit; }

class Reader {
 public:
  Reader(const ReadWal& read, WalShape shape) : read_(read), shape_(shape) {}

  // Whether the page of this LSN is there. A recycled file has pages with older addresses.
  bool load(std::uint64_t lsn) {
    const std::uint64_t start = lsn - (lsn % shape_.page_size);
    if (std::exchange(loaded_, start) != start) page_ = read_(start, shape_.page_size);
    return page_.size() == shape_.page_size && address_of_page(page_) == start;
  }

  // Of the records that begin in this segment or later.
  std::optional<std::uint64_t> end_after_start_of(std::uint64_t segment) {
    for (std::uint64_t page = segment; load(page); page += shape_.page_size) {
      const std::uint64_t rest = has(kContinues) ? number_at<std::uint32_t>(page_, kRestAt) : 0;
      if (const std::uint64_t used = header_at(page) + rounded_up(rest, 8); used < shape_.page_size)
        return end_from(page + used);
    }
    return std::nullopt;
  }

  std::optional<std::uint64_t> end_from(std::uint64_t lsn) {
    std::optional<std::uint64_t> end, previous;
    for (next_ = lsn;;) {
      const std::uint64_t start = next_ % shape_.page_size == 0 ? next_ + header_at(next_) : next_;
      const auto header = take_record(start);
      // After a crash, a primary writes over the missing part of its last record.
      if (!header && next_ > start && next_ % shape_.page_size == 0 && load(next_) &&
          has(kReplacesContinuation))
        continue;
      if (!header || (previous && number_at<std::uint64_t>(*header, kPreviousAt) != previous)) return end;
      const bool switches =
          (*header)[kManagerAt] == 0 && (number_at<std::uint8_t>(*header, kKindAt) & kKindBits) == kSwitch;
      next_ = rounded_up(next_, switches ? shape_.segment_size : 8);
      end = next_;
      previous = start;
    }
  }

 private:
  bool has(unsigned flag) const { return (number_at<std::uint16_t>(page_, kFlagsAt) & flag) != 0; }
  std::uint64_t header_at(std::uint64_t page) const {
    return page % shape_.segment_size == 0 ? kFirstPageHeader : kPageHeader;
  }

  bool take(std::uint64_t size, const std::function<void(std::string_view)>& use) {
    while (size > 0) {
      if (!load(next_)) return false;
      if (next_ == loaded_) {
        if (!has(kContinues)) return false;
        next_ += header_at(next_);
      }
      const std::string_view part = std::string_view(page_).substr(next_ - loaded_, size);
      use(part);
      next_ += part.size();
      size -= part.size();
    }
    return true;
  }

  // Gives its header if the record is whole.
  std::optional<std::string> take_record(std::uint64_t start) {
    next_ = start;
    std::string header;
    if (!take(kRecordHeader, [&](std::string_view part) { header += part; })) return std::nullopt;
    const auto size = number_at<std::uint32_t>(header, 0);
    Crc32c sum;
    const auto add = [&](std::string_view part) { sum.process_bytes(part.data(), part.size()); };
    if (size < kRecordHeader || !take(size - kRecordHeader, add)) return std::nullopt;
    add(std::string_view(header).substr(0, kChecksumAt));
    return sum.checksum() == number_at<std::uint32_t>(header, kChecksumAt) ? std::optional(header)
                                                                           : std::nullopt;
  }

  const ReadWal& read_;
  WalShape shape_;
  std::uint64_t loaded_ = 1;  // The LSN of `page_`. No page has this one.
  std::string page_;
  std::uint64_t next_ = 0;  // The next byte to read.
};

}  // namespace

std::optional<std::uint64_t> address_of_page(std::string_view page) {
  return page.size() < kPageHeader ? std::nullopt : std::optional(number_at<std::uint64_t>(page, kAddressAt));
}

std::string system_of_segment(std::string_view page) {
  if (page.size() < kPageHeader + sizeof(std::uint64_t)) return "";
  return std::to_string(number_at<std::uint64_t>(page, kPageHeader));
}

std::optional<std::uint64_t> end_of_wal(const ReadWal& read, WalShape shape, std::uint64_t checkpoint) {
  Reader reader(read, shape);
  const std::uint64_t first = checkpoint - (checkpoint % shape.segment_size);
  std::uint64_t last = first;
  // PostgreSQL flushes a segment before it writes into the next one.
  while (reader.load(last + shape.segment_size)) last += shape.segment_size;
  for (; last > first; last -= shape.segment_size)
    if (const auto end = reader.end_after_start_of(last)) return end;
  return reader.end_from(checkpoint);
}

}  // namespace systole::agents::postgresql
