// What release 0.3.0 has stored (tests/fixtures/README.md) opens whole.
#include <gmock/gmock.h>

#include "controller/availability/encoding.h"
#include "controller/availability/fenced_nodes.h"
#include "controller/fencing/fence_history.h"
#include "controller/health/ledger.h"
#include "controller/local/crash_record.h"
#include "controller/local/resource_records.h"
#include "controller/local/started_format.h"
#include "membership/testing/memory_files.h"
#include "tests/fixtures/fixtures.h"

namespace systole::controller {
namespace {

// A node's /run with these fixtures in it.
void fill_run(membership::MemoryFiles& files, const Paths& paths, const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    ASSERT_TRUE(std::filesystem::exists(fixtures::path("../7153e374/" + name))) << name;
    files.files[paths.run + "/" + name] = {to_bytes(fixtures::of_release_030(name))};
  }
}

TEST(Release030, AStartRecordOpensWhole) {
  membership::MemoryFiles files;
  const Paths paths;
  fill_run(files, paths, {"started/web.started"});
  ASSERT_TRUE(check_started_format(files, paths.started()));
  const ResourceRecords records(files, paths.started(), Logger());
  ASSERT_NE(records["web"].started, nullptr);
  EXPECT_EQ(records["web"].started->type(), "Dummy");
  EXPECT_EQ(records["web"].started->parameters().at("fake"), "one");
}

TEST(Release030, AMarkSaysThatItsResourceMayHaveBeenStartedByHand) {
  membership::MemoryFiles files;
  const Paths paths;
  fill_run(files, paths, {"started-by-hand/web"});
  const ResourceRecords records(files, paths.started(), Logger());
  EXPECT_FALSE(records["web"].is_unused());
  EXPECT_TRUE(records["db"].is_unused());
}

TEST(Release030, ACrashDuringAnActionKeepsTheNextDaemonAwayForTheRestOfItsTime) {
  membership::MemoryFiles files;
  const Paths paths;
  fill_run(files, paths, {"crashes", "started-unfinished/web.action"});
  const ResourceRecords records(files, paths.started(), Logger());
  EXPECT_EQ(records["web"].unfinished->parameters().at("op_sleep"), "10");
  CrashRecord crashes(files, paths, Logger());
  EXPECT_TRUE(crashes.follows_crash());
  const Time noted{Milliseconds(2316284)};
  const auto absence = crashes.note_start(noted + Seconds(5));
  ASSERT_TRUE(absence);
  EXPECT_EQ(absence->time, Seconds(20));
  EXPECT_EQ(absence->reason, "the daemon crashed before the start of web had succeeded");
}

TEST(Release030, TheIncidentsOfHealthAlertsOpenWhole) {
  const std::string stored = fixtures::of_release_030("health-alerts");
  const auto incidents = health::parse_incidents(stored);
  ASSERT_TRUE(incidents);
  health::Ledger ledger;
  ledger.merge(*incidents);
  EXPECT_EQ(ledger.all().size(), 3U);
  EXPECT_EQ(ledger.ongoing().size(), 2U);
  EXPECT_EQ(health::incidents_text(ledger.all()), stored);
}

TEST(Release030, TheFencingHistoryOpensWholeWithItsCauses) {
  const std::string stored = fixtures::of_release_030("fencing-history");
  FenceHistory history;
  ASSERT_TRUE(history.merge(stored));
  EXPECT_EQ(std::ranges::count(history.events(), true, &ipc::FenceOutcome::has_cause), 2);
  EXPECT_EQ(history.text(), stored);
}

TEST(Release030, TheAvailabilityRecordOpensWholeWithTheFencingOfALostNode) {
  const auto stored =
      availability::read_file("availability", to_bytes(fixtures::of_release_030("availability")));
  ASSERT_TRUE(stored);
  EXPECT_EQ(stored->damaged_bytes, 0U);
  EXPECT_TRUE(std::ranges::any_of(stored->record.states().at("app"), [](const auto& entry) {
    return availability::fencing_of(*entry).has_value();
  }));
  for (const char* node : {"#node n2", "#node n3"})
    EXPECT_TRUE(stored->record.events().contains(node)) << node;
}

}  // namespace
}  // namespace systole::controller
