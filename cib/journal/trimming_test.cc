// What a long journal keeps, and what it drops.
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <thread>

#include "cib/journal/inspection.h"
#include "cib/journal/notes.h"
#include "cib/journal/sqlite_journal.h"
#include "cib/journal/sqlite_store.h"
#include "cib/ops/ops.h"

namespace systole::cib {
namespace {

class JournalTrimming : public ::testing::Test {
 protected:
  static constexpr std::int64_t kWholeEvery = 500;  // The rows 1, 501, 1001 and so on have a document.

  void SetUp() override { std::filesystem::create_directories(directory_); }
  void TearDown() override { std::filesystem::remove_all(directory_); }

  SqliteStore attach() const { return SqliteStore::attach(path_, SqliteStore::Mode::kWrite).value(); }

  // Row N gives a resource the description "N". With a note, it repeats the row before it.
  JournalEntry next(const std::string& note = "") {
    JournalEntry entry{.note = note};
    const bool whole = rows_++ % kWholeEvery == 0;
    if (note.empty()) {
      Op op;
      op.kind = rows_ == 1 ? Op::Kind::kCreate : Op::Kind::kModify;
      op.xml = fmt::format(R"(<primitive id="r" class="lsb" type="dummy" description="{}"/>)", rows_);
      entry.patch = apply(document_, op).value().patch;
    }
    entry.version = document_.version();
    entry.digest = document_.configuration_digest();
    if (whole) entry.document = document_.serialize();
    return entry;
  }
  void add(SqliteStore& store, std::size_t count, const std::string& note = "") {
    std::vector<JournalEntry> entries(count);
    std::vector<const JournalEntry*> batch;
    batch.reserve(count);
    for (JournalEntry& entry : entries) batch.push_back(&(entry = next(note)));
    ASSERT_TRUE(store.append(batch));
  }
  static void trim_all(SqliteStore& store) {
    while (store.trim()) store.checkpoint();
  }
  std::int64_t first_row() const {
    bool complete = false;
    return SqliteStore::attach(path_, SqliteStore::Mode::kReadOnly)
        .value()
        .rows(0, 1, false, complete)
        .at(0)
        .sequence;
  }
  Result<std::pair<std::string, std::string>> sides(std::int64_t sequence) {
    Result<std::pair<std::string, std::string>> found;
    SqliteJournal(path_, timers_, Logger())  // Its end waits for the reader.
        .inspect(
            [&](JournalReader& reader) {
              return (found = entry_sides(reader, sequence)).transform([](const auto&) {});
            },
            [](const Result<void>&) {});
    return found;
  }

  struct Posts : Timers {
    Id after(Duration /*delay*/, std::function<void()> /*task*/) override { return 1; }
    void cancel(Id /*id*/) override {}
    void post(std::function<void()> task) override { task(); }
  };
  Posts timers_;  // Runs a task on the thread that posts it.
  const std::string directory_ = fmt::format("{}/systole-trimming-{}", ::testing::TempDir(), ::getpid());
  const std::string path_ = directory_ + "/journal.sqlite";
  Document document_ = Document::empty();
  std::int64_t rows_ = 0;
};

TEST_F(JournalTrimming, KeepsTheWholeDocumentBeforeTheOldestShownEntryEvenIfThatIsWhole) {
  SqliteStore store = attach();
  add(store, kShownEntries + 1000);  // The oldest that is shown is 1001.
  trim_all(store);
  EXPECT_EQ(first_row(), 501);
  const auto oldest = sides(1001);
  ASSERT_TRUE(oldest);
  EXPECT_NE(oldest->first.find(R"(description="1000")"), std::string::npos);
  EXPECT_NE(oldest->second.find(R"(description="1001")"), std::string::npos);
  // An undo of the oldest row would otherwise delete the whole configuration.
  const auto without_past = sides(501);
  ASSERT_FALSE(without_past);
  EXPECT_EQ(without_past.error().code, Errc::kNotFound);
}

TEST_F(JournalTrimming, MarksOfAMajorityPushNoChangeOutUntilTheyReachTheirOwnLimit) {
  SqliteStore store = attach();
  add(store, 1000);
  add(store, 2 * kShownEntries, kMajorityNote);
  trim_all(store);
  EXPECT_EQ(first_row(), 1);
  add(store, 81'000, kMajorityNote);  // The newest 100,000 begin at 2001.
  trim_all(store);
  EXPECT_EQ(first_row(), 1501);
}

TEST_F(JournalTrimming, DropsInStepsAndUsesThePagesAgain) {
  SqliteStore store = attach();
  add(store, kShownEntries + 3000);
  store.checkpoint();
  const auto size = std::filesystem::file_size(path_);
  EXPECT_TRUE(store.trim());
  EXPECT_EQ(first_row(), 513);
  trim_all(store);
  EXPECT_EQ(first_row(), 2501);
  add(store, 2000);
  store.checkpoint();
  EXPECT_EQ(std::filesystem::file_size(path_), size);
}

TEST_F(JournalTrimming, ALongJournalOpensWholeAndIsTrimmedByItsThread) {
  {
    SqliteStore store = attach();
    add(store, kShownEntries + 2200);
  }
  {
    SqliteJournal journal(path_, timers_, Logger());
    const auto loaded = journal.load();
    ASSERT_TRUE(loaded && loaded->document && loaded->damage.empty());
    EXPECT_EQ(journal.history(2 * kShownEntries).value().size(), kShownEntries + 2200);
    JournalEntry entry = next();
    entry.document = document_.serialize();
    journal.append(entry, {});
    for (int i = 0; i < 6000 && first_row() != 2001; ++i) std::this_thread::sleep_for(Milliseconds(10));
    EXPECT_EQ(first_row(), 2001);
    EXPECT_EQ(journal.history(kShownEntries).value().back().sequence, 2202);
  }
  const auto oldest = sides(2202);
  ASSERT_TRUE(oldest);
  EXPECT_NE(oldest->first.find(R"(description="2201")"), std::string::npos);
  const auto again = SqliteJournal(path_, timers_, Logger()).load();
  ASSERT_TRUE(again && again->document && again->damage.empty());
  EXPECT_EQ(again->document->configuration_digest(), document_.configuration_digest());
}

TEST_F(JournalTrimming, NoChangeSeemsToHaveCreatedTheConfigurationWhenTheForkOfAMergeIsDropped) {
  {
    SqliteStore store = attach();
    add(store, 1);
    JournalEntry winner{.version = document_.version()};
    winner.digest = document_.configuration_digest();
    winner.document = document_.serialize();
    add(store, kShownEntries + 1000);
    trim_all(store);
    JournalEntry loser = next(superseded_note(winner.version, "n2", winner.version));
    loser.document = document_.serialize();
    ASSERT_TRUE(store.append({&loser, &winner}));
  }
  ASSERT_EQ(first_row(), 1001);
  Result<std::vector<DroppedChange>> dropped;
  SqliteJournal(path_, timers_, Logger())
      .inspect(
          [&](JournalReader& reader) {
            dropped = find_dropped_changes(reader, reader.history(2 * kShownEntries).value(), 1, {});
            return Result<void>();
          },
          [](const Result<void>&) {});
  ASSERT_EQ(dropped.value().size(), kShownEntries);
  EXPECT_NE(dropped->front().before.find(R"(description="1001")"), std::string::npos);
  EXPECT_NE(dropped->front().after.find(R"(description="1002")"), std::string::npos);
}

}  // namespace
}  // namespace systole::cib
