#include "controller/local/crash_record.h"

#include <gtest/gtest.h>

#include "controller/local/resource_records.h"
#include "membership/testing/memory_files.h"

namespace systole::controller {
namespace {

class CrashRecordTest : public testing::Test {
 protected:
  // A daemon starts after `later`, and returns how long it has to stay away.
  Duration start(Duration later = Seconds(1)) {
    now_ += later;
    const auto absence = record().note_start(now_);
    reason_ = absence ? absence->reason : "";
    return absence ? absence->time : Duration::zero();
  }
  void run(Milliseconds fencing_takes = Seconds(25)) { record().note_running(fencing_takes); }
  CrashRecord record() { return {files_, paths_, Logger()}; }
  void begin_a_start() {
    wire::Action action;
    action.set_resource("db");
    action.set_task("start");
    ResourceRecords(files_, paths_.started(), Logger()).change("db", [&](ResourceRecord& db) {
      db.begin_change(action);
    });
  }

  membership::MemoryFiles files_;
  Paths paths_;
  Time now_{};
  std::string reason_;
};

TEST_F(CrashRecordTest, EachFurtherCrashOfALoopDoublesTheAbsenceUpToALimit) {
  for (const int seconds : {0, 0, 0, 25, 50, 100, 100}) {
    const Duration absence = start();
    EXPECT_EQ(absence, Seconds(seconds));
    now_ += absence;
    run();
  }
  EXPECT_EQ(reason_, "the daemon has crashed 6 times within 10 minutes");
  EXPECT_EQ(start(kLoopTime), Duration::zero());
}

TEST_F(CrashRecordTest, ADaemonThatIsKilledDuringItsAbsenceDoesNotProlongIt) {
  run();
  begin_a_start();
  EXPECT_EQ(start(), Seconds(25));
  EXPECT_EQ(reason_, "the daemon crashed before the start of db had succeeded");
  for (const int left : {20, 15, 10, 5, 0}) EXPECT_EQ(start(Seconds(5)), Seconds(left));
}

TEST_F(CrashRecordTest, NoDaemonWaitsForAFencingThatCannotCome) {
  begin_a_start();
  for (int crashes = 0; crashes < 5; ++crashes) {
    run({});
    EXPECT_EQ(start(), Duration::zero());
  }
}

TEST_F(CrashRecordTest, AnOrderlyEndIsNoCrash) {
  begin_a_start();
  CrashRecord leaving = record();
  leaving.note_running(Seconds(25));
  leaving.note_orderly_end();
  leaving.note_running(Seconds(30));
  EXPECT_EQ(start(), Duration::zero());
}

TEST_F(CrashRecordTest, AnEmptyOrDamagedFileStillMarksItsResource) {
  for (const std::string_view content : {"", "\xff\xff"}) {
    ASSERT_TRUE(files_.make_directory(paths_.started() + "-unfinished", 0700));
    ASSERT_TRUE(files_.write_atomic(paths_.started() + "-unfinished/db:1.action", as_bytes(content), 0600));
    EXPECT_TRUE(ResourceRecords(files_, paths_.started(), Logger())["db:1"].interrupted);
  }
}

}  // namespace
}  // namespace systole::controller
