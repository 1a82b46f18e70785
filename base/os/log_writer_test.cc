#include "base/os/log_writer.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <thread>

#include "base/os/fd.h"
#include "base/time.h"

namespace systole {
namespace {

class LogWriterTest : public ::testing::Test {
 protected:
  void SetUp() override {
    folder_ = std::filesystem::temp_directory_path() / fmt::format("systole-log-writer-{}", getpid());
    std::filesystem::create_directories(folder_);
  }
  void TearDown() override { std::filesystem::remove_all(folder_); }
  std::string path() const { return folder_ / "log"; }
  static std::string content(const std::string& path) {
    std::ifstream file(path);
    return {std::istreambuf_iterator<char>(file), {}};
  }
  std::filesystem::path folder_;
};

TEST_F(LogWriterTest, TheJournalGetsEachLineOnceWithItsPriorityAndFields) {
  const Fd journal(::socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0));
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  path().copy(address.sun_path, sizeof address.sun_path - 1);
  ASSERT_EQ(::bind(journal.get(), reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
  {
    LogWriter writer({"", true, true, path()}, "n1");
    writer.start();
    Logger(writer.sink(), "dc").about("n2", "web").notice("one\nPRIORITY=0");
  }
  using namespace std::string_literals;
  std::string entry(1000, '\0');
  entry.resize(
      static_cast<std::size_t>(std::max<ssize_t>(::read(journal.get(), entry.data(), entry.size()), 0)));
  EXPECT_TRUE(entry.starts_with("PRIORITY=5\n")) << entry;
  EXPECT_TRUE(
      entry.ends_with("SYSTOLE_NODE\n\2\0\0\0\0\0\0\0n2\nSYSTOLE_RESOURCE\n\3\0\0\0\0\0\0\0web\n"
                      "MESSAGE\n\x1b\0\0\0\0\0\0\0[dc] notice: one\nPRIORITY=0\n"s))
      << entry;
  EXPECT_LT(::read(journal.get(), entry.data(), entry.size()), 0);
}

TEST_F(LogWriterTest, WhatIsSaidIsThereWhenTheWriterHasEnded) {
  {
    LogWriter writer({path()}, "n1");
    const Logger log(writer.sink(), "test");
    log.notice("before");
    EXPECT_NE(content(path()).find("n1 base_test["), std::string::npos);
    writer.start();
    for (int i = 0; i < 1000; ++i) log.info("line {}", i);
  }
  const std::string text = content(path());
  EXPECT_LT(text.find("[test] notice: before"), text.find("[test] info: line 0\n"));
  EXPECT_NE(text.find("[test] info: line 999\n"), std::string::npos);
}

// A pipe that nobody reads is a file that stands still.
TEST_F(LogWriterTest, AFileThatStandsStillHoldsUpNobodyAndWhatIsMissingIsCounted) {
  ASSERT_EQ(::mkfifo(path().c_str(), 0600), 0);
  const Fd reader(::open(path().c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  std::string text;
  const auto read = [&] {
    char some[65536];
    for (ssize_t n = 0; (n = ::read(reader.get(), some, sizeof some)) > 0;)
      text.append(some, static_cast<std::size_t>(n));
  };
  {
    LogWriter writer({path()}, "n1");
    const Logger log(writer.sink(), "test");
    writer.start();
    // Nothing reads the pipe yet, so a logger that waited for it would never get past these lines.
    for (int i = 0; i < 50'000; ++i) log.info("line {}", i);
    log.error("what is wrong");
    const auto until = std::chrono::steady_clock::now() + Seconds(20);
    const auto has = [&text](const char* what) { return text.find(what) != std::string::npos; };
    while (!(has("log lines were dropped") && has("what is wrong")) &&
           std::chrono::steady_clock::now() < until) {
      read();
      std::this_thread::sleep_for(Milliseconds(1));
    }
  }
  read();
  EXPECT_NE(text.find("log lines were dropped"), std::string::npos);
  EXPECT_NE(text.find("[test] error: what is wrong"), std::string::npos);
}

TEST_F(LogWriterTest, EachTargetHasAllLines) {
  ::testing::internal::CaptureStderr();
  {
    LogWriter writer({path(), true}, "n1");
    const Logger log(writer.sink(), "test");
    log.notice("before");
    writer.start();
    log.notice("after");
  }
  const std::string text = ::testing::internal::GetCapturedStderr();
  EXPECT_NE(text.find("[test] notice: before\n"), std::string::npos);
  EXPECT_NE(text.find("[test] notice: after\n"), std::string::npos);
  EXPECT_EQ(content(path()), text);
}

TEST_F(LogWriterTest, StandardErrorIsWrittenAtOnceBeforeTheStart) {
  ::testing::internal::CaptureStderr();
  const LogWriter writer({"", true, false, ""}, "n1");
  Logger(writer.sink(), "test").notice("before");
  EXPECT_NE(::testing::internal::GetCapturedStderr().find("[test] notice: before\n"), std::string::npos);
}

// Says more than a pipe holds, and ends as a daemon does: by exit(), which flushes streams.
[[noreturn]] void say_much_and_exit(const LogTargets& targets) {
  ::alarm(30);  // A failure, rather than a test that never ends.
  {
    LogWriter writer(targets, "n1");
    const Logger log(writer.sink(), "test");
    writer.start();
    for (int i = 0; i < 5000; ++i) log.info("line {}", i);
  }
  std::exit(0);
}

TEST_F(LogWriterTest, ATargetThatStandsStillHoldsUpNeitherTheOthersNorTheEnd) {
  EXPECT_EXIT(
      {
        int full[2];  // Nobody reads it.
        if (::pipe2(full, O_CLOEXEC) != 0 || ::dup2(full[1], STDERR_FILENO) < 0) ::_exit(1);
        say_much_and_exit({path(), true});
      },
      ::testing::ExitedWithCode(0), "");
  EXPECT_NE(content(path()).find("[test] info: line 4999\n"), std::string::npos);
}

TEST_F(LogWriterTest, AFileThatStandsStillDoesNotHoldUpTheEnd) {
  ASSERT_EQ(::mkfifo(path().c_str(), 0600), 0);
  const Fd reader(::open(path().c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  EXPECT_EXIT(say_much_and_exit({path()}), ::testing::ExitedWithCode(0), "");
}

TEST_F(LogWriterTest, TheLastWordBeforeAnAbortIsWritten) {
  EXPECT_EXIT(
      {
        LogWriter writer({path()}, "n1");
        const Logger log(writer.sink(), "test");
        writer.start();
        for (int i = 0; i < 5000; ++i) log.info("line {}", i);
        log.critical("the end");
        std::abort();
      },
      ::testing::KilledBySignal(SIGABRT), "");
  EXPECT_NE(content(path()).find("[test] critical: the end"), std::string::npos);
}

}  // namespace
}  // namespace systole
