// An arbitrator that was away.
#include "qdevice/qnetd/last_votes.h"

#include <gmock/gmock.h>
#include <unistd.h>

#include <filesystem>

#include "base/os/asio_runtime.h"
#include "membership/testing/memory_files.h"
#include "tests/fixtures/fixtures.h"

namespace systole::qdevice {
namespace {

class LastVotesFile : public ::testing::Test {
 protected:
  LastVotesFile() {
    char name[] = "/tmp/systole-votes-XXXXXX";
    folder_ = ::mkdtemp(name);
    path_ = folder_ + "/state/votes";
  }
  ~LastVotesFile() override { std::filesystem::remove_all(folder_); }
  std::unique_ptr<Files> files_ = posix_files();
  std::string folder_, path_;
};

TEST_F(LastVotesFile, AreTakenOnce) {
  EXPECT_EQ(take_last_votes(*files_, path_), LastVotes{});
  const LastVotes votes{{"two words", {{7, NodeId{2}}, 3, {NodeId{1}, NodeId{4000000000}}, 70000}},
                        {"x", {{90000000000, NodeId{1}}, 0, {NodeId{1}}}}};
  ASSERT_TRUE(keep_last_votes(*files_, path_, votes));
  EXPECT_EQ(take_last_votes(*files_, path_), votes);
  EXPECT_EQ(take_last_votes(*files_, path_), nodelists(votes)) << "the rings would be out of date";
  // A list whose changes are not known, and a cluster without nodes, as older versions could write it.
  ASSERT_TRUE(files_->write_atomic(path_, as_bytes(std::string("0 0 0  a\n7 2 3 1, b\nwhole")), 0644));
  EXPECT_EQ(take_last_votes(*files_, path_), (LastVotes{{"b", {{7, NodeId{2}}, 3, {NodeId{1}}}}}));
  ASSERT_TRUE(keep_last_votes(*files_, path_, {}));
  EXPECT_EQ(take_last_votes(*files_, path_), LastVotes{});
}

TEST(LastVotes, OnAFullDiskTheNodelistsAreStillKnown) {
  membership::MemoryFiles files;
  const LastVotes votes{{"x", {{7, NodeId{1}}, 3, {NodeId{1}, NodeId{2}}}}};
  ASSERT_TRUE(keep_last_votes(files, "/state/votes", votes));
  files.full = true;
  EXPECT_EQ(take_last_votes(files, "/state/votes"), nodelists(votes));
  EXPECT_EQ(take_last_votes(files, "/state/votes"), LastVotes{}) << "the ring may be out of date by now";
}

TEST_F(LastVotesFile, WhatIsNotWholeIsNotBelieved) {
  const std::string whole = "7 2 0 1,2, a\n8 1 0 1, b\nwhole";
  ASSERT_TRUE(files_->make_directory(folder_ + "/state", 0755));
  for (std::size_t size = 0; size < whole.size(); ++size) {
    ASSERT_TRUE(files_->write_atomic(path_, as_bytes(whole.substr(0, size)), 0644));
    EXPECT_EQ(take_last_votes(*files_, path_), LastVotes{}) << size;
  }
  for (const char* bad : {"x 2 0 1, a\nwhole", "7 99999999999 0 1, a\nwhole", "7 2\nwhole", "7 2 a\nend"}) {
    ASSERT_TRUE(files_->write_atomic(path_, as_bytes(bad), 0644));
    EXPECT_EQ(take_last_votes(*files_, path_), LastVotes{}) << bad;
  }
}

TEST(LastVotes, AnUnnumberedFileOpensWholeAndVersion1OnlyAppendsToIt) {
  membership::MemoryFiles files;
  const std::string old = fixtures::content("votes");
  ASSERT_TRUE(files.write_atomic("/votes", as_bytes(old), 0644));
  EXPECT_TRUE(check_last_votes_format(files, "/votes"));
  const LastVotes votes = take_last_votes(files, "/votes");
  EXPECT_EQ(votes, (LastVotes{{"fixture", {{1, NodeId{1}}, 0, {NodeId{1}, NodeId{2}}}}}));
  ASSERT_TRUE(keep_last_votes(files, "/votes", votes));
  EXPECT_EQ(as_text(files.files["/votes"].content), old + "\nsystole-votes 1\n");
}

TEST(LastVotes, ThoseOfRelease030OpenWhole) {
  membership::MemoryFiles files;
  const std::string stored = fixtures::of_release_030("votes");
  ASSERT_TRUE(files.write_atomic("/votes", as_bytes(stored), 0644));
  EXPECT_TRUE(check_last_votes_format(files, "/votes"));
  const LastVotes votes = take_last_votes(files, "/votes");
  EXPECT_EQ(votes, (LastVotes{{"fixture", {{2, NodeId{1}}, 0, {NodeId{1}, NodeId{2}}}}}));
  ASSERT_TRUE(keep_last_votes(files, "/votes", votes));
  EXPECT_EQ(as_text(files.files["/votes"].content), stored);
}

TEST(LastVotes, ANewerFormatIsRefusedAndUnchanged) {
  for (const std::string text : {"systole-votes 2\nanything", "7 2 0 1, a\nwhole\nsystole-votes 2\n"}) {
    membership::MemoryFiles files;
    ASSERT_TRUE(files.write_atomic("/votes", as_bytes(text), 0644));
    const auto checked = check_last_votes_format(files, "/votes");
    ASSERT_FALSE(checked);
    EXPECT_THAT(checked.error().message, testing::HasSubstr("/votes has format version 2"));
    EXPECT_EQ(take_last_votes(files, "/votes"), LastVotes{});
    EXPECT_EQ(as_text(files.files["/votes"].content), text);
  }
}

}  // namespace
}  // namespace systole::qdevice
