// The pure parts. sim/sbd/ tests the guard and the delivery in whole clusters.
#include <gmock/gmock.h>

#include "stonith/sbd/boot_record.h"
#include "stonith/sbd/look.h"
#include "stonith/sbd/timing.h"
#include "stonith/watchdog/promise.h"
#include "tests/fixtures/fixtures.h"

namespace systole::stonith::sbd {
namespace {

// The header and the first slot after: sbd -1 5 -4 20 create; sbd allocate n1
Bytes made_by_sbd() {
  const std::string content = fixtures::content("../sbd/made-by-sbd");
  return {content.begin(), content.end()};
}

TEST(SbdLayout, WhatSbdWritesIsReadAndWrittenAlike) {
  const Bytes disk = made_by_sbd();
  const Header header = decode_header(disk).value();
  EXPECT_EQ(header.uuid_text(), "ecd8acb7-12f4-4d8a-8823-6c3855871dc9");
  EXPECT_EQ(header, (Header{.watchdog = Seconds(5), .msgwait = Seconds(20), .uuid = header.uuid}));
  const Slot slot = decode_slot(header, ByteView(disk).subspan(header.name_at(0)));
  EXPECT_TRUE(slot.in_use);
  EXPECT_EQ(slot.name, "n1");
  EXPECT_EQ(slot.mail, Mail());
  Bytes own = encode_header(header);
  for (const Bytes& sector : {encode_name(header, "n1"), encode_mail(header, {})})
    own.insert(own.end(), sector.begin(), sector.end());
  EXPECT_EQ(own, disk);
  EXPECT_THAT(as_text(encode_mail(header, {Message::kReset, "n2"})),
              testing::StartsWith(std::string("\2n2\0", 4)));
}

TEST(SbdLayout, AnotherDiskOrADamagedHeaderIsRefused) {
  const std::tuple<std::size_t, std::uint8_t, Errc> changes[] = {
      {0, 'X', Errc::kNotFound}, {8, 3, Errc::kUnsupported}, {9, 0, Errc::kCorrupt},
      {14, 3, Errc::kCorrupt},   {13, 1, Errc::kCorrupt},    {28, 1, Errc::kCorrupt}};
  for (const auto& [at, value, error] : changes) {
    Bytes disk = made_by_sbd();
    disk[at] = value;
    EXPECT_EQ(decode_header(disk).error().code, error) << at;
  }
  EXPECT_FALSE(decode_header(as_bytes(std::string_view("SBD_SBD_"))));
}

TEST(SbdLayout, ANodesOwnNameGoesBeforeItsRetiredOne) {
  const Header header{.slots = 4};
  Bytes table(header.end() - header.name_at(0));
  const auto name = [&](unsigned slot, std::string_view text) {
    std::ranges::copy(encode_name(header, text), &table[header.name_at(slot) - header.name_at(0)]);
  };
  EXPECT_GE(find_slot(header, table, "n1").free.value(), 2U) << "sbd takes the lowest";
  name(1, "!n1");
  EXPECT_TRUE(find_slot(header, table, "n1").retired);
  name(3, "N1");
  EXPECT_EQ(find_slot(header, table, "n1").slot, 3U);
  EXPECT_TRUE(find_slot(header, table, "n1").can_be_fenced());
  name(2, "n10");
  EXPECT_EQ(find_slot(header, table, "n").free, 0U);
  name(0, "n3");
  EXPECT_FALSE(find_slot(header, table, "n").slot || find_slot(header, table, "n").free);
}

TEST(SbdTiming, TheHardwareLeavesRoomForALease) {
  const std::tuple<int, int, int> table[] = {{5, 10, 4}, {5, 20, 5}, {15, 30, 13}, {60, 120, 57},
                                             {2, 6, 2},  {2, 5, 0},  {1, 60, 0},   {30, 10, 4}};
  for (const auto& [watchdog, msgwait, hardware] : table) {
    const auto timeout = hardware_timeout({Seconds(watchdog), Seconds(msgwait)});
    EXPECT_EQ(timeout.value_or(Seconds()), Seconds(hardware)) << watchdog << " and " << msgwait;
    EXPECT_TRUE(!timeout || is_workable(Seconds(msgwait), *timeout));
  }
  EXPECT_FALSE(is_workable(Seconds(10), Seconds(5)));
}

TEST(SbdTiming, TheAdvisedMsgwaitIsTheShortestThatDoes) {
  for (Seconds watchdog = kLeastWatchdog; watchdog < Seconds(70); ++watchdog) {
    for (Milliseconds pause{100}; pause < Seconds(200); pause += Milliseconds(731)) {
      const Seconds msgwait = msgwait_for(watchdog, pause);
      ASSERT_EQ(hardware_timeout({watchdog, msgwait}), watchdog);
      ASSERT_TRUE(outlasts_pause(msgwait, {watchdog}, pause));
      ASSERT_FALSE(outlasts_pause(msgwait - Seconds(1), {watchdog}, pause));
    }
  }
}

TEST(SbdBootRecord, TheStoredFormatIsReadAndAnythingElseIsTakenCautiously) {
  const std::set<std::string> disks{"/a", "/b"};
  const std::string stored = fixtures::content("../sbd/boot-record");
  const BootRecord record{true, {"/dev/mapper/sbd2"}};
  EXPECT_EQ(parse_boot_record(stored, disks), record);
  EXPECT_EQ(boot_record_text(record), stored);
  EXPECT_EQ(parse_boot_record(boot_record_text({}), disks), BootRecord());
  for (const char* text : {"", "systole-sbd 2\ndisarmed\n", "systole-sbd 1\ndisarm"})
    EXPECT_EQ(parse_boot_record(text, disks), (BootRecord{true, disks})) << text;
}

}  // namespace
}  // namespace systole::stonith::sbd
