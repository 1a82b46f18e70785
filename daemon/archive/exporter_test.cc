#include "daemon/archive/exporter.h"

#include <gmock/gmock.h>

#include "cib/testing/replica_test_bus.h"
#include "membership/testing/memory_files.h"

namespace systole::daemon {
namespace {

class ExporterTest : public testing::Test {
 protected:
  void change(const std::string& resource) {
    ASSERT_TRUE(cib::apply(document_, cib::make_primitive(resource)));
    exporter_.export_soon();
  }
  // What the next start would find if the daemon ended now.
  cib::ExportState found() {
    const auto content = files_.read("/c/cib.xml");
    return cib::examine_export(content ? std::optional(std::string(as_text(*content))) : std::nullopt, false,
                               cib::ExportRecord::parse(journal_.records[cib::ExportRecord::kKey]), document_)
        .state;
  }
  void pass(Seconds time) {
    world_.advance(time);
    while (world_.step()) EXPECT_EQ(found(), cib::ExportState::kUnchanged);
  }
  std::string exported() { return std::string(as_text(files_.files["/c/cib.xml"].content)); }

  cib::FakeWorld world_;
  const bool hold_ = false;
  cib::FakeJournal journal_{world_, hold_};
  membership::MemoryFiles files_;
  cib::Document document_ = cib::Document::empty();
  bool must_wait_ = false;
  std::vector<std::string> set_aside_;
  Exporter exporter_{
      {world_,
       {},
       journal_,
       std::make_shared<controller::CibExport>(files_, Logger(), "/c", cib::ExportState::kUnchanged),
       [this](std::function<void()> work, std::function<void()> done) {
         world_.post(std::move(work));
         world_.post(std::move(done));
       },
       [this]() -> const cib::Document& { return document_; },
       [this] { return must_wait_; },
       [] { return cib::ExportRecord{}; },
       [this](const cib::Document& file) { set_aside_.push_back(file.serialize()); }}};
};

TEST_F(ExporterTest, AnEarlierExportThatIsPutBackCountsAsReplaced) {
  change("a");
  pass(Exporter::kDelay);
  const auto backup = files_.files.at("/c/cib.xml");
  change("b");
  pass(Exporter::kDelay);
  files_.files["/c/cib.xml"] = backup;
  EXPECT_EQ(found(), cib::ExportState::kReplaced);
}

TEST_F(ExporterTest, AFileThatIsReplacedWhileTheDaemonRunsIsSetAsideAndWrittenAgain) {
  change("a");
  pass(Exporter::kDelay);
  const auto backup = files_.files.at("/c/cib.xml");
  change("b");
  for (int i = 0; i < 3; ++i) pass(Exporter::kLookEvery);
  EXPECT_THAT(set_aside_, testing::IsEmpty());

  files_.files["/c/cib.xml"] = backup;
  for (int i = 0; i < 3; ++i) {
    world_.advance(Exporter::kLookEvery);
    while (world_.step()) continue;
  }
  EXPECT_EQ(found(), cib::ExportState::kUnchanged);
  EXPECT_THAT(set_aside_, testing::ElementsAre(testing::Not(testing::HasSubstr(R"(id="b")"))));

  files_.files["/c/cib.xml"] = backup;
  bool finished = false;
  exporter_.finish([&] { finished = true; });
  while (world_.step()) continue;
  EXPECT_TRUE(finished);
  EXPECT_EQ(found(), cib::ExportState::kUnchanged);
  EXPECT_EQ(set_aside_.size(), 2U);
}

TEST_F(ExporterTest, AfterAFullDiskTheNewestVersionIsWrittenWithoutAnotherChange) {
  change("a");
  pass(Exporter::kDelay);
  files_.full = true;
  for (const char* resource : {"b", "last"}) {
    change(resource);
    pass(Exporter::kRetry);
    EXPECT_THAT(exporter_.warning(), testing::StartsWith("Could not save cib.xml"));
  }
  files_.full = false;
  pass(Exporter::kRetry);
  EXPECT_EQ(exporter_.warning(), "");
  EXPECT_THAT(exported(), testing::HasSubstr(R"(id="last")"));
  EXPECT_FALSE(files_.status("/c/cib.xml.previous"));
}

TEST_F(ExporterTest, TheLastChangeIsExportedAtTheEndUnlessTheFileMayStillBeLoaded) {
  int finished = 0;
  must_wait_ = true;
  change("a");
  pass(Seconds(3));
  exporter_.finish([&] { ++finished; });
  EXPECT_EQ(finished, 1);
  EXPECT_FALSE(files_.status("/c/cib.xml"));
  must_wait_ = false;
  exporter_.finish([&] { ++finished; });
  pass(Seconds(0));
  EXPECT_EQ(finished, 2);
  EXPECT_THAT(exported(), testing::HasSubstr(R"(id="a")"));
}

}  // namespace
}  // namespace systole::daemon
