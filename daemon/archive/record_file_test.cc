#include "daemon/archive/record_file.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <future>

#include "base/os/asio_runtime.h"

namespace systole::daemon {
namespace {

using controller::availability::State;

class RecordFileTest : public testing::Test, public Timers {
 protected:
  Id after(Duration, std::function<void()>) override { return 0; }
  void cancel(Id) override {}
  void post(std::function<void()> task) override { task(); }

  void SetUp() override { std::filesystem::create_directories(directory); }
  void TearDown() override { std::filesystem::remove_all(directory); }

  // One life of the daemon; returns the number of entries that it found.
  std::size_t live(const std::vector<std::int64_t>& times, std::size_t text_size = 0) {
    std::promise<std::size_t> found;
    RecordFile file(
        *this, *files, {}, path, [&found](RecordFile::Record record) { found.set_value(record.size()); },
        set_aside);
    const std::size_t count = found.get_future().get();
    for (const std::int64_t at : times) file.add({{{at, "r", State::kUp, std::string(text_size, 'x')}}, {}});
    warning = file.warning();
    return count;
  }

  std::unique_ptr<Files> files = posix_files();
  std::string directory = fmt::format("{}record-file-{}", testing::TempDir(), ::getpid());
  std::string path = directory + "/availability", warning, set_aside;
};

TEST_F(RecordFileTest, WhatFollowsATornWriteIsKept) {
  EXPECT_EQ(live({1}), 0U);
  EXPECT_EQ(files->status(path)->mode, 0600U);
  EXPECT_EQ(live({2}), 1U);
  std::filesystem::resize_file(path, files->status(path)->size - 3);
  EXPECT_EQ(live({3, 4}), 1U);
  EXPECT_EQ(live({}), 3U);
}

TEST_F(RecordFileTest, TheFileDoesNotGrowWithoutBound) {
  for (int life = 0; life < 30; ++life) live({1}, RecordFile::kSlack / 8);
  EXPECT_LT(files->status(path)->size, RecordFile::kSlack * 3 / 2);
  EXPECT_EQ(live({}), 1U);
}

TEST_F(RecordFileTest, TheFileIsSetAsideOnceForEachConfiguration) {
  live({1, 2});
  const Bytes former = files->read(path).value();
  set_aside = "a";
  EXPECT_EQ(live({3}), 0U);
  EXPECT_EQ(files->read(path + ".set-aside-a").value(), former);
  ASSERT_TRUE(files->remove(path + ".set-aside-a"));
  EXPECT_EQ(live({}), 1U);
  set_aside = "b";
  std::filesystem::rename(path, path + ".set-aside-b");  // As a crash after the first step leaves it.
  EXPECT_EQ(live({4, 5}), 0U);
  EXPECT_EQ(live({}), 2U);
  path += ".set-aside-b";
  set_aside.clear();
  EXPECT_EQ(live({}), 1U);
}

TEST_F(RecordFileTest, WhatWasAddedBeforeIsSetAsideWithTheFile) {
  const auto ignore = [](const RecordFile::Record&) {};
  auto file = std::make_unique<RecordFile>(*this, *files, Logger(), path, ignore);
  file->add({{{1, "r", State::kUp}, {2, "r", State::kUp}}, {}});
  file = std::make_unique<RecordFile>(*this, *files, Logger(), path, ignore, "a", std::move(file));
  file->add({{{3, "r", State::kUp}}, {}});
  file.reset();
  EXPECT_EQ(live({}), 1U);
  path += ".set-aside-a";
  EXPECT_EQ(live({}), 2U);
}

TEST_F(RecordFileTest, ANewerFormatIsLeftUnchanged) {
  const Bytes newer = to_bytes("systole-availability 2\nfuture");
  ASSERT_TRUE(files->write_atomic(path, newer, 0600));
  EXPECT_EQ(live({1}), 0U);
  EXPECT_NE(warning.find("format version 2"), std::string::npos) << warning;
  EXPECT_EQ(*files->read(path), newer);
}

}  // namespace
}  // namespace systole::daemon
