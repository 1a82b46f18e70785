#include "agents/postgresql/decision/wal_reader.h"

#include <gtest/gtest.h>

#include <boost/crc.hpp>
#include <cstring>
#include <random>

namespace systole::agents::postgresql {
namespace {

constexpr WalShape kShape{1024, 256};

struct WrittenWal {
  std::string bytes = std::string(kShape.segment_size, '\0');  // The first segment is never used.
  std::vector<std::uint64_t> starts = {0}, ends = {0};

  static void set(std::string& text, std::size_t at, auto number) {
    std::memcpy(text.data() + at, &number, sizeof number);
  }
  void begin_page(std::size_t rest) {
    if (bytes.size() % kShape.page_size != 0) return;
    std::string header(bytes.size() % kShape.segment_size == 0 ? 40 : 24, '\0');
    set(header, 2, static_cast<std::uint16_t>(rest > 0));
    set(header, 8, std::uint64_t{bytes.size()});
    set(header, 16, static_cast<std::uint32_t>(rest));
    bytes += header;
  }
  void add(std::size_t size, bool switches) {
    std::string record = std::string(24, '\0') + std::string(size, 'x');
    set(record, 0, static_cast<std::uint32_t>(record.size()));
    set(record, 8, starts.back());
    record[16] = switches ? 0x40 : 0;
    boost::crc_optimal<32, 0x1EDC6F41, 0xFFFF'FFFF, 0xFFFF'FFFF, true, true> sum;
    sum.process_bytes(record.data() + 24, size);
    sum.process_bytes(record.data(), 20);
    set(record, 20, static_cast<std::uint32_t>(sum.checksum()));
    begin_page(0);
    starts.push_back(bytes.size());
    for (std::size_t i = 0; i < record.size(); bytes += record[i++]) begin_page(record.size() - i);
    while (bytes.size() % (switches ? kShape.segment_size : 8) != 0) bytes += '\0';
    ends.push_back(bytes.size());
  }
  std::optional<std::uint64_t> end() const {
    const std::string padded = bytes + std::string(kShape.segment_size, '\0');
    return end_of_wal([&](std::uint64_t lsn,
                          std::size_t size) { return padded.substr(std::min(lsn, padded.size()), size); },
                      kShape, starts.at(1));
  }
};

TEST(WalReader, FindsTheLastWholeRecordWhereverTheWalIsCut) {
  std::mt19937 random(1);
  for (int round = 0; round < 500; ++round) {
    WrittenWal wal;
    for (auto left = 1 + (random() % 20); left > 0; --left) {
      const bool switches = random() % 10 == 0;
      wal.add(switches ? 0 : random() % (random() % 8 == 0 ? 3000 : 100), switches);
    }
    ASSERT_EQ(wal.end(), wal.ends.back()) << round;
    const std::uint64_t whole = wal.ends.back();
    wal.add(8 + (random() % 300 * 8), false);
    wal.bytes.resize(whole + (random() % (wal.bytes.size() - whole)));
    ASSERT_EQ(wal.end(), whole) << round;
  }
}

TEST(WalReader, IgnoresWhatARecycledFileHadBefore) {
  WrittenWal wal;
  wal.add(8, false);
  wal.add(0, true);
  const std::string old = wal.bytes.substr(kShape.segment_size);
  wal.add(8, false);
  const std::uint64_t end = wal.ends.back();
  wal.bytes += old.substr(end % kShape.segment_size) + old;
  EXPECT_EQ(wal.end(), end);
  EXPECT_EQ(end_of_wal([](std::uint64_t, std::size_t) { return ""; }, kShape, 1064), std::nullopt);
}

TEST(WalFiles, TheFirstPendingSegmentIsTheOldestThatIsReadyOrTheOneAfterTheLastThatIsDone) {
  std::vector<std::string> statuses = {"000000010000000000000001.ready", "00000002.history.ready"};
  EXPECT_EQ(first_pending(statuses, {2, 300}, 256), (Position{2, 256}));
  statuses.emplace_back("000000020000000000000003.done");
  EXPECT_EQ(first_pending(statuses, {2, 300}, 256), (Position{2, 1024}));
  statuses.emplace_back("000000020000000000000002.ready");
  EXPECT_EQ(first_pending(statuses, {2, 300}, 256), (Position{2, 512}));
}

}  // namespace
}  // namespace systole::agents::postgresql
