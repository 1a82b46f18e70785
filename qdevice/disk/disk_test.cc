// Quorum disks on real files.
#include "qdevice/disk/disk.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <fstream>
#include <thread>

#include "base/os/asio_runtime.h"
#include "qdevice/disk/disk_opener.h"
#include "tests/fixtures/fixtures.h"

namespace systole::qdevice {
namespace {

class DiskFile : public ::testing::Test {
 protected:
  DiskFile() {
    char name[] = "/tmp/systole-qdisk-XXXXXX";
    folder_ = ::mkdtemp(name);
    path_ = folder_ + "/disk";
  }
  ~DiskFile() override {
    ::unlink(path_.c_str());
    ::rmdir(folder_.c_str());
  }
  Result<void> make(const std::string& cluster) const {
    return Disk::make(path_, cluster, {.size = Disk::kArea});
  }
  static std::optional<std::map<NodeId, SlotRead>> round(Disk& disk, const std::optional<Slot>& slot) {
    AsioRuntime runtime;
    std::optional<std::map<NodeId, SlotRead>> out;
    disk.round(runtime.timers(), slot, [&](auto slots) {
      out = std::move(slots);
      runtime.stop();
    });
    runtime.run();
    return out;
  }
  static bool wait_for(const std::function<bool()>& condition) {
    for (int i = 0; i < 1000; ++i) {
      if (condition()) return true;
      std::this_thread::sleep_for(Milliseconds(10));
    }
    return false;
  }
  std::string folder_, path_;
  const Slot slot_{{NodeId{7}, Incarnation{2}}, 5, {9, NodeId{1}}, Slot::Flag::kHolds, 2, 0};
};

TEST_F(DiskFile, HoldsASlotForEachNode) {
  ASSERT_TRUE(make("c"));
  const auto disk = Disk::open(path_, "c");
  ASSERT_TRUE(disk) << disk.error().message;
  const auto slots = round(**disk, slot_);
  ASSERT_TRUE(slots);
  EXPECT_EQ(slots->size(), 1U);
  EXPECT_EQ(slots->at(NodeId{7}).slot, slot_);
  const auto again = round(**disk, {});  // Only read.
  ASSERT_TRUE(again);
  EXPECT_EQ(again->at(NodeId{7}).slot, slot_);
  const auto text = Disk::describe(path_);
  ASSERT_TRUE(text);
  EXPECT_NE(text->find("Label: c"), std::string::npos);
  EXPECT_NE(text->find("Node 7: generation 5 ring 1.9 members 2 holds the vote"), std::string::npos) << *text;
}

TEST_F(DiskFile, ADeadHoldersSlotIsToldApartFromTheLivingOnes) {
  ASSERT_TRUE(make("c"));
  const auto disk = Disk::open(path_, "c").value();
  Slot dead = slot_, living = slot_;
  living.life.node = NodeId{8};
  const auto text = [&](std::int64_t ago, std::uint64_t term) {
    living.written = 1'700'000'000;
    dead.written = living.written - ago;
    living.term = term;
    EXPECT_TRUE(round(*disk, dead) && round(*disk, living));
    return Disk::describe(path_).value();
  };
  ::setenv("TZ", "UTC-1", 1);
  ::tzset();
  EXPECT_THAT(text(3600, 0), ::testing::HasSubstr("held the vote, not written since 2023-11-14 22:13:20\n"));
  EXPECT_THAT(text(3600, 0), ::testing::HasSubstr("holds the vote written 2023-11-14 23:13:20\n"));
  EXPECT_THAT(text(2, 1), ::testing::HasSubstr("held the vote written")) << "another has had it since";
  EXPECT_THAT(text(2, 0), ::testing::Not(::testing::HasSubstr("held"))) << "it may be alive";
  ::unsetenv("TZ");
  ::tzset();
}

TEST_F(DiskFile, IsFoundByItsLabelAmongOtherDevices) {
  const std::string partitions = folder_ + "/partitions";
  std::ofstream(partitions) << "major minor  #blocks  name\n\n   7   0   516 disk\n   7   1   516 gone\n"
                            << "   7   2     1 partitions\n";
  const auto find = [&](const char* label) { return Disk::find(label, partitions, folder_); };
  EXPECT_THAT(find(""), ::testing::IsEmpty());
  ASSERT_TRUE(make("c"));
  EXPECT_THAT(find(""), ::testing::ElementsAre(path_));
  EXPECT_THAT(find("c"), ::testing::ElementsAre(path_));
  EXPECT_THAT(find("d"), ::testing::IsEmpty());
  ::unlink(partitions.c_str());
}

TEST_F(DiskFile, ADiskThatNodesWriteIsInUse) {
  bool waited = false;
  const auto writer = [&](int ms) {
    return Disk::writer(path_, Milliseconds(ms), [&] { waited = true; }).value();
  };
  EXPECT_EQ(writer(1000), std::nullopt) << "there is none";
  ASSERT_TRUE(make("c"));
  EXPECT_EQ(writer(1000), std::nullopt);
  EXPECT_FALSE(waited) << "nobody has ever written it";
  const auto disk = Disk::open(path_, "c").value();
  ASSERT_TRUE(round(*disk, slot_));
  EXPECT_EQ(writer(200), std::nullopt) << "its cluster has ended";
  EXPECT_TRUE(waited);
  std::atomic<bool> end = false;
  std::thread node([&] {
    Slot slot = slot_;
    for (; !end; ++slot.generation) (void)round(*disk, slot);
  });
  EXPECT_EQ(writer(30000), NodeId{7});
  end = true;
  node.join();
}

TEST_F(DiskFile, WhatIsNoneIsNotTouched) {
  EXPECT_EQ(Disk::open(path_, "c").error().code, Errc::kNotFound);
  ASSERT_TRUE(make("other"));
  const auto other = Disk::open(path_, "c");
  ASSERT_FALSE(other);
  EXPECT_NE(other.error().message.find("but of other: format it, which erases it, with  mkqdisk -c"),
            std::string::npos);
  ASSERT_EQ(::truncate(path_.c_str(), 100), 0);
  EXPECT_FALSE(Disk::open(path_, "other"));
  EXPECT_EQ(Disk::describe(path_).error().message, path_ + " is not a quorum disk");
  EXPECT_FALSE(make("two words"));
}

TEST_F(DiskFile, OneThatIsMissingAtTheStartIsUsedOnceItIsThere) {
  const auto disk = Disk::await(path_, "c", Seconds(10));
  ASSERT_TRUE(disk) << disk.error().message;
  EXPECT_FALSE(round(**disk, slot_));
  EXPECT_THAT((*disk)->problem(), ::testing::HasSubstr("No such file"));
  ASSERT_TRUE(make("other"));
  EXPECT_TRUE(wait_for([&] {
    EXPECT_FALSE(round(**disk, slot_));
    return (*disk)->problem().find("but of other") != std::string::npos;
  }));
  EXPECT_EQ(Disk::await(path_, "c", Seconds(10)).error().code, Errc::kInvalidConfig);
  ASSERT_TRUE(Disk::make(path_, "c", {}));
  EXPECT_TRUE(wait_for([&] { return round(**disk, slot_).has_value(); }));
  EXPECT_EQ((*disk)->problem(), "");
}

// As one does whose iSCSI session ends: what was open fails for good.
TEST_F(DiskFile, OneThatComesBackAsAnotherDeviceIsUsed) {
  ASSERT_TRUE(make("c"));
  const auto disk = Disk::await(path_, "c", Seconds(10)).value();
  ASSERT_TRUE(round(*disk, slot_));
  ASSERT_EQ(::truncate(path_.c_str(), 0), 0);
  ::unlink(path_.c_str());
  EXPECT_FALSE(round(*disk, slot_));
  ASSERT_TRUE(make("other"));
  EXPECT_TRUE(wait_for([&] {
    EXPECT_FALSE(round(*disk, slot_));
    return disk->problem().find("but of other") != std::string::npos;
  })) << disk->problem();
  ASSERT_TRUE(Disk::make(path_, "c", {}));
  EXPECT_TRUE(wait_for([&] { return round(*disk, slot_).has_value(); })) << disk->problem();
}

TEST_F(DiskFile, ItsOpenerKeepsNothingOpenAndEndsWithTheDaemon) {
  ASSERT_EQ(::prctl(PR_SET_CHILD_SUBREAPER, 1), 0);
  ASSERT_EQ(::mkfifo(path_.c_str(), 0600), 0);
  const Fd reader(::open(path_.c_str(), O_RDONLY | O_NONBLOCK));
  char byte = 0;
  {
    DiskOpener opener([&]() -> Result<OpenDisk> {
      return OpenDisk{Fd(::open(path_.c_str(), O_WRONLY)), true};
    });
    for (int i = 0; i < 3; ++i) {
      auto disk = opener.take(Seconds(60));
      ASSERT_TRUE(disk) << disk.error().message;
      ASSERT_EQ(::write(disk->fd.get(), "x", 1), 1);
      ASSERT_EQ(::read(reader.get(), &byte, 1), 1);
      disk->fd.reset();
      EXPECT_TRUE(wait_for([&] { return ::read(reader.get(), &byte, 1) == 0; })) << "somebody has it open";
      EXPECT_TRUE(opener.again({Errc::kIo, "it failed"}));
    }
    EXPECT_EQ(::waitpid(-1, nullptr, WNOHANG), 0) << "it has ended too early";
  }
  EXPECT_GT(::waitpid(-1, nullptr, 0), 0);
  ::prctl(PR_SET_CHILD_SUBREAPER, 0);
}

TEST(DiskOpener, OneThatHangsIsNotWaitedFor) {
  DiskOpener opener([]() -> Result<OpenDisk> {
    std::this_thread::sleep_for(Seconds(1));
    return OpenDisk{Fd(::dup(0)), true};
  });
  EXPECT_EQ(opener.take(Milliseconds(10)).error().code, Errc::kTimeout);
  const auto disk = opener.take(Seconds(60));
  ASSERT_TRUE(disk) << disk.error().message;
  EXPECT_TRUE(disk->fd.open() && disk->uncached);
}

TEST_F(DiskFile, OtherDataIsErasedOnlyByForce) {
  EXPECT_EQ(Disk::make(path_, "c", {}).error().code, Errc::kNotFound);
  EXPECT_NE(::access(path_.c_str(), F_OK), 0) << "a mistyped path was made a file";
  EXPECT_EQ(Disk::make("/dev/null", "c", {}).error().code, Errc::kInvalidArgument);
  constexpr std::size_t kSize = 3 * Disk::kArea + 77;
  const auto files = posix_files();
  // An ext4's mark, a btrfs's, one of RAID at the end; and a file that is short.
  for (const auto& [size, at] :
       {std::pair(kSize, std::size_t{1080}), {kSize, 65600}, {kSize, kSize - 1}, {100, 99}}) {
    Bytes data(size);
    data[at] = 1;
    ASSERT_TRUE(files->write_atomic(path_, data, 0600));
    const auto refused = Disk::make(path_, "c", {});
    ASSERT_FALSE(refused) << at;
    EXPECT_NE(refused.error().message.find("--force erases its first 516 KiB"), std::string::npos);
    EXPECT_EQ(files->read(path_).value(), data) << at;
  }
  EXPECT_TRUE(Disk::make(path_, "c", {.force = true}));
  EXPECT_TRUE(Disk::make(path_, "d", {})) << "a quorum disk can be made another's";
  EXPECT_TRUE(Disk::open(path_, "d"));
}

TEST_F(DiskFile, ADiskThatFailsSaysSo) {
  ASSERT_TRUE(make("c"));
  const auto disk = Disk::open(path_, "c");
  ASSERT_TRUE(disk);
  ASSERT_EQ(::truncate(path_.c_str(), 0), 0);  // The write comes, the read of what is beyond it does not.
  EXPECT_FALSE(round(**disk, slot_));
  EXPECT_NE((*disk)->problem(), "");
}

TEST_F(DiskFile, OfEarlierReleasesOpensWhole) {
  for (const std::string release : {"../8d8b9e7", "../7153e374", "../aa109139"}) {
    SCOPED_TRACE(release);
    std::string image = fixtures::content(release + "/quorum-disk");
    image.resize(Disk::kArea);
    fixtures::write_file(path_, image);
    const auto disk = Disk::open(path_, "fixture");
    ASSERT_TRUE(disk) << disk.error().message;
    const auto slots = round(**disk, std::nullopt);
    ASSERT_TRUE(slots);
    ASSERT_EQ(slots->size(), 2U);
    for (const auto& [node, read] : *slots) {
      EXPECT_EQ(read.state, SlotRead::State::kUsable);
      EXPECT_TRUE(as_text(encode(read.slot, "fixture")) == image.substr(raw(node) * kSlotSize, kSlotSize));
    }
  }
}

TEST_F(DiskFile, WithANewerHeaderOrSlotIsRefusedAndUnchanged) {
  std::string original = fixtures::content("quorum-disk");
  original.resize(Disk::kArea);
  for (const std::size_t digit : {original.find('1'), original.find('1', 2 * kSlotSize)}) {
    std::string image = original;
    image[digit] = '2';
    fixtures::write_file(path_, image);
    const auto expect_refused = [&](const auto& result) {
      ASSERT_FALSE(result);
      EXPECT_THAT(result.error().message, testing::HasSubstr(path_ + " has format version 2"));
    };
    expect_refused(Disk::await(path_, "fixture", Seconds(60)));
    expect_refused(Disk::describe(path_));
    expect_refused(Disk::make(path_, "fixture", {}));
    EXPECT_TRUE(fixtures::read_file(path_) == image);
  }
}

}  // namespace
}  // namespace systole::qdevice
