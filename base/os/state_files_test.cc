#include "base/os/state_files.h"

#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>

#include "base/os/asio_runtime.h"

namespace systole {
namespace {

class StateFilesTest : public ::testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::create_directories(directory_);
    ASSERT_TRUE(write("old text\n"));
  }
  void TearDown() override { std::filesystem::remove_all(directory_); }

  Result<void> write(std::string_view text) { return files_->write_atomic(path_, as_bytes(text), 0640); }
  std::string read() { return std::string(as_text(files_->read(path_).value())); }
  std::string read_plainly() { return std::string(as_text(posix_files()->read(path_).value())); }
  // The name of the file's replacement is taken.
  void refuse_new_files() { std::filesystem::create_directory(path_ + ".new"); }
  // No byte can be written to any file, as on a full copy-on-write file system.
  Result<void> write_without_blocks(std::string_view text) {
    const auto handler = std::signal(SIGXFSZ, SIG_IGN);
    rlimit before{};
    getrlimit(RLIMIT_FSIZE, &before);
    const rlimit none{0, before.rlim_max};
    setrlimit(RLIMIT_FSIZE, &none);
    auto written = write(text);
    setrlimit(RLIMIT_FSIZE, &before);
    std::signal(SIGXFSZ, handler);
    return written;
  }
  bool has_attributes() { return ::setxattr(path_.c_str(), "user.test", "", 0, 0) == 0; }

  const std::string directory_ =
      std::filesystem::temp_directory_path() / fmt::format("systole-state-files-{}", ::getpid());
  const std::string path_ = directory_ + "/state";
  const std::unique_ptr<Files> files_ = state_files({path_});
};

TEST_F(StateFilesTest, WithoutRoomAFileIsOverwrittenInPlace) {
  refuse_new_files();
  for (const char* text : {"new text\n", "a longer text\n", "short\n"}) {
    ASSERT_TRUE(write(text));
    EXPECT_EQ(read(), text);
    EXPECT_EQ(read_plainly(), text);
  }
}

TEST_F(StateFilesTest, APowerLossBetweenResizingAndWritingLeavesAWholeText) {
  std::filesystem::resize_file(path_, 20);
  EXPECT_EQ(read(), "old text\n");
}

TEST_F(StateFilesTest, MoreThanASectorIsNeverOverwrittenBecauseItCouldTear) {
  refuse_new_files();
  const std::string text(513, 'x');
  const bool written = write(text).has_value();
  EXPECT_EQ(read_plainly(), "old text\n");
  EXPECT_EQ(read(), written ? text : "old text\n");
}

TEST_F(StateFilesTest, OtherFilesAndMissingOnesStillFail) {
  refuse_new_files();
  EXPECT_FALSE(state_files({directory_ + "/other"})->write_atomic(path_, as_bytes("new\n"), 0640));
  EXPECT_EQ(read(), "old text\n");
  std::filesystem::remove(path_);
  EXPECT_FALSE(write("new\n"));
}

TEST_F(StateFilesTest, WhereOverwritingFailsAnAttributeHoldsTheContentUntilThereIsRoom) {
  if (!has_attributes()) GTEST_SKIP() << "this file system has no extended attributes";
  ASSERT_TRUE(write_without_blocks("a longer text\n"));
  EXPECT_EQ(read(), "a longer text\n");
  EXPECT_EQ(read_plainly(), "old text\n");
  ASSERT_TRUE(write("with room\n"));
  EXPECT_EQ(read_plainly(), "with room\n");
}

TEST_F(StateFilesTest, AnAttributeDoesNotHideALaterWrite) {
  if (!has_attributes()) GTEST_SKIP() << "this file system has no extended attributes";
  ASSERT_TRUE(write_without_blocks("first\n"));
  ASSERT_TRUE(posix_files()->write_atomic(path_, as_bytes("by an earlier release\n"), 0640));
  EXPECT_EQ(read(), "by an earlier release\n");
  ASSERT_TRUE(write_without_blocks("second\n"));
  refuse_new_files();
  ASSERT_TRUE(write("overwritten\n"));
  EXPECT_EQ(read(), "overwritten\n");
}

}  // namespace
}  // namespace systole
