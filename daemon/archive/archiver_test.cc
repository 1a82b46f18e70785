#include "daemon/archive/archiver.h"

#include <gmock/gmock.h>
#include <unistd.h>

#include <filesystem>

#include "base/os/asio_runtime.h"
#include "ipc/systole.pb.h"

namespace systole::daemon {
namespace {

class ArchiverTest : public testing::Test, public Timers {
 protected:
  Id after(Duration, std::function<void()>) override { return 0; }
  void cancel(Id) override {}
  void post(std::function<void()> task) override { task(); }
  void TearDown() override { std::filesystem::remove_all(directory); }

  // Calls `meanwhile` every 5 ms until the archiver has so many warnings.
  static bool await_warnings(const Archiver& archiver, std::size_t count,
                             const std::function<void()>& meanwhile) {
    for (int looks = 0; looks < 6000 && archiver.warnings().size() != count; ++looks) {
      meanwhile();
      std::this_thread::sleep_for(Milliseconds(5));
    }
    return archiver.warnings().size() == count;
  }

  std::unique_ptr<Files> files = posix_files();
  std::string directory = fmt::format("{}archiver-{}", testing::TempDir(), ::getpid());
};

TEST_F(ArchiverTest, AnInputIsWrittenAgainHoweverBusyTheArchiverIs) {
  controller::PreparedInput input{{}, {}, cib::Document::empty().serialize()};
  input.note.limits = {-1, -1, -1};
  Paths paths;
  paths.pengine = directory + "/inputs";
  const std::string file = fmt::format("{}/{}-0.bz2", paths.pengine, controller::kInputSeries[0]);
  for (const bool busy : {false, true}) {
    std::filesystem::remove_all(directory);
    std::filesystem::create_directories(directory);
    ASSERT_TRUE(files->write_atomic(paths.pengine, {}, 0600));  // It is in the way.
    Archiver archiver(*this, *files, {}, paths, "n1", Milliseconds(300));
    const auto other_work = [&] {
      if (busy) archiver.answer({}, [](const ipc::Response&) {});
    };
    archiver.save(input);
    ASSERT_TRUE(await_warnings(archiver, 1, other_work));
    EXPECT_THAT(archiver.warnings().begin()->second, testing::StartsWith("Could not save a scheduler input"));
    std::this_thread::sleep_for(Milliseconds(50));  // The first repetition comes at once.
    std::filesystem::remove(paths.pengine);
    ASSERT_TRUE(await_warnings(archiver, 0, other_work)) << busy;
    EXPECT_TRUE(std::filesystem::is_regular_file(file));
  }
}

}  // namespace
}  // namespace systole::daemon
