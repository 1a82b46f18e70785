// The journal's format version and file permissions, and journals that an earlier release wrote.
#include <gmock/gmock.h>
#include <sqlite3.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/os/asio_runtime.h"
#include "cib/journal/inspection.h"
#include "cib/journal/sqlite_journal.h"
#include "cib/merge/ancestry.h"
#include "cib/replica/dropped_list.h"
#include "tests/fixtures/fixtures.h"

namespace systole::cib {
namespace {

class JournalFormat : public ::testing::Test {
 protected:
  using Perms = std::filesystem::perms;
  static constexpr Perms kOwnerOnly = Perms::owner_read | Perms::owner_write;

  void SetUp() override { std::filesystem::create_directories(directory_); }
  void TearDown() override {
    journal_.reset();
    std::filesystem::remove_all(directory_);
  }

  void install(const std::string& fixture) {
    fixtures::write_file(path_, fixtures::content(fixture + "/journal.sqlite"));
    if (const std::string wal = fixtures::content(fixture + "/journal.sqlite-wal"); !wal.empty())
      fixtures::write_file(path_ + "-wal", wal + std::string(8192, '\0'));
  }
  Result<Journal::Loaded> load() {
    journal_.reset();
    journal_ = std::make_unique<SqliteJournal>(path_, runtime_.timers(), Logger());
    return journal_->load();
  }
  // With `crash`, the change stays in the write-ahead log.
  void execute(const char* sql, bool crash = false) {
    sqlite3* db = nullptr;
    ASSERT_EQ(sqlite3_open(path_.c_str(), &db), SQLITE_OK);
    sqlite3_db_config(db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, crash ? 1 : 0, nullptr);
    EXPECT_EQ(sqlite3_exec(db, sql, nullptr, nullptr, nullptr), SQLITE_OK) << sqlite3_errmsg(db);
    sqlite3_close(db);
  }
  std::map<std::string, std::pair<Perms, std::string>> snapshot() const {
    std::map<std::string, std::pair<Perms, std::string>> files;
    for (const auto& file : std::filesystem::directory_iterator(directory_))
      files[file.path().filename()] = {file.status().permissions(), fixtures::read_file(file.path())};
    return files;
  }
  void expect_refused_as_version_2() {
    const auto before = snapshot();
    const auto loaded = load();
    journal_.reset();
    ASSERT_FALSE(loaded);
    EXPECT_EQ(loaded.error().code, Errc::kUnsupported);
    EXPECT_THAT(loaded.error().message, testing::HasSubstr(path_ + " has format version 2"));
    EXPECT_THAT(loaded.error().message, testing::HasSubstr("only version 1"));
    EXPECT_TRUE(snapshot() == before);
  }
  void expect_whole(const std::string& fixture, std::size_t entries) {
    const auto loaded = load();
    ASSERT_TRUE(loaded && loaded->document);
    EXPECT_THAT(loaded->damage, testing::IsEmpty());
    EXPECT_EQ(to_xml(loaded->document->section("configuration"), true), fixtures::content(fixture + ".xml"));
    EXPECT_EQ(journal_->history(100).value().size(), entries);
  }

  const std::filesystem::path directory_ =
      std::filesystem::temp_directory_path() / fmt::format("systole-format-{}", getpid());
  const std::string path_ = directory_ / "journal.sqlite";
  AsioRuntime runtime_;
  std::unique_ptr<SqliteJournal> journal_;
};

TEST_F(JournalFormat, AnUnnumberedJournalOpensWholeAndGetsVersion1) {
  install("stopped");
  expect_whole("stopped", 6);
  journal_.reset();
  EXPECT_EQ(fixtures::read_file(path_).substr(60, 4), std::string("\0\0\0\1", 4));
  expect_whole("stopped", 6);
}

TEST_F(JournalFormat, AnUnnumberedJournalOfAKilledDaemonOpensWhole) {
  install("killed");
  expect_whole("killed", 8);
}

TEST_F(JournalFormat, ThatOfRelease030OpensWhole) {
  install("../7153e374/stopped");
  expect_whole("../7153e374/stopped", 6);
}

TEST_F(JournalFormat, ThatOfAKilledDaemonOfRelease030OpensWhole) {
  install("../7153e374/killed");
  expect_whole("../7153e374/killed", 7);
}

TEST_F(JournalFormat, TheAncestryTheDroppedChangeAndTheMajorityOfRelease030OpenWhole) {
  install("../7153e374/stopped");
  fixtures::write_file(directory_ / "majority", fixtures::of_release_030("majority"));
  const auto loaded = load();
  ASSERT_TRUE(loaded && loaded->document);
  EXPECT_EQ(loaded->unsaved_majority, (RingId{65, NodeId{1}}));

  const std::string stored = loaded->records.at("ancestry");
  pugi::xml_document xml;
  ASSERT_TRUE(xml.load_string(stored.c_str()));
  const auto ancestry = Ancestry::from_xml(xml.document_element());
  ASSERT_TRUE(ancestry);
  EXPECT_EQ(ancestry->to_xml(), stored);
  EXPECT_TRUE(ancestry->passes_through(*loaded->document));

  DroppedList dropped(runtime_.timers(), Logger(), *journal_, [](const std::string&) {});
  dropped.start(loaded->records, journal_->history(100).value());
  ASSERT_EQ(dropped.changes().size(), 1U);
  EXPECT_EQ(dropped.changes()[0].summary, "added nvpair cib-bootstrap-options-minor");
}

TEST_F(JournalFormat, EveryEntryOfAnUnnumberedJournalCanBeShown) {
  install("killed");
  ASSERT_TRUE(load());
  std::map<std::int64_t, std::string> patches;
  journal_->inspect(
      [&](JournalReader& reader) {
        const auto entries = reader.history(100);
        for (const JournalEntry& entry : entries.value())
          patches[entry.sequence] = entry_difference(reader, entry.sequence).value();
        return entry_difference(reader, 99).transform([](const std::string&) {});
      },
      [&](const Result<void>& missing) {
        EXPECT_TRUE(!missing && missing.error().code == Errc::kNotFound);
        runtime_.stop();
      });
  runtime_.run();
  EXPECT_EQ(patches.size(), 8U);
  EXPECT_THAT(patches[6], testing::HasSubstr(R"(name="minor" value="1")")) << "the CIB that gave way";
  EXPECT_THAT(patches[7], testing::HasSubstr(R"(name="major" value="1")")) << "the CIB that replaced it";
  EXPECT_EQ(patches[9], "") << "a rejoin that changed nothing";
}

TEST_F(JournalFormat, ANewerJournalIsRefusedAndUnchanged) {
  install("stopped");
  execute("ALTER TABLE entry RENAME COLUMN note TO remark; PRAGMA user_version = 2");
  expect_refused_as_version_2();
}

TEST_F(JournalFormat, ANewerVersionInTheWriteAheadLogIsRefusedAndUnchanged) {
  install("stopped");
  execute("PRAGMA user_version = 2", true);
  ASSERT_EQ(fixtures::read_file(path_), fixtures::content("stopped/journal.sqlite"));
  expect_refused_as_version_2();
}

TEST_F(JournalFormat, AnSqlErrorIsNotTreatedAsDamage) {
  install("stopped");
  execute("ALTER TABLE entry RENAME COLUMN note TO remark");
  const std::string before = fixtures::read_file(path_);
  const auto loaded = load();
  ASSERT_FALSE(loaded);
  EXPECT_EQ(loaded.error().code, Errc::kIo);
  EXPECT_THAT(loaded.error().message, testing::HasSubstr(path_));
  EXPECT_EQ(snapshot().size(), 1U);
  EXPECT_TRUE(fixtures::read_file(path_) == before);
}

TEST_F(JournalFormat, NewFilesAreReadableByTheOwnerOnly) {
  const mode_t mask = ::umask(0);
  EXPECT_TRUE(load());
  ::umask(mask);
  EXPECT_TRUE(snapshot().contains("journal.sqlite-wal"));
  for (const auto& [name, file] : snapshot()) EXPECT_EQ(file.first, kOwnerOnly) << name;
}

TEST_F(JournalFormat, ExistingFilesAndDamagedCopiesBecomeReadableByTheOwnerOnly) {
  install("killed");
  fixtures::write_file(path_, "not a database");
  for (const char* suffix : {"-shm", ".damaged-1", ".damaged-1-wal"})
    fixtures::write_file(path_ + suffix, "");
  for (const auto& [name, file] : snapshot())
    std::filesystem::permissions(directory_ / name, kOwnerOnly | Perms::group_read);
  ASSERT_TRUE(load());
  for (const auto& [name, file] : snapshot()) EXPECT_EQ(file.first, kOwnerOnly) << name;
}

TEST_F(JournalFormat, RecordsSurviveARestartAndARepair) {
  install("stopped");
  ASSERT_TRUE(load());
  const auto stored = [](const Result<void>& result) { EXPECT_TRUE(result); };
  journal_->store({{"a", "1"}, {"b'", "2"}}, stored);
  journal_->store({{"a", "3"}}, stored);
  const Journal::Records expected{{"a", "3"}, {"b'", "2"}};
  EXPECT_EQ(load().value().records, expected);
  journal_.reset();
  execute("UPDATE entry SET author = 'forged'");
  EXPECT_THAT(load().value().damage, testing::Not(testing::IsEmpty()));
  EXPECT_EQ(load().value().records, expected);
}

}  // namespace
}  // namespace systole::cib
