// What release 0.3.0 has stored (tests/fixtures/README.md) opens whole.
#include <gmock/gmock.h>

#include "cib/reading/replication.h"
#include "cib/reading/roll.h"
#include "tests/fixtures/fixtures.h"

namespace systole::cib {
namespace {

TEST(Release030, ThePostgreSqlRecordOpensWholeFromTheCibAndFromTheDataDirectory) {
  const std::string stored = fixtures::of_release_030("postgresql/record");
  const auto record = replication::Record::from(stored);
  ASSERT_TRUE(record);
  EXPECT_EQ(record->primary, "n1");
  EXPECT_EQ(record->holders.size(), 2U);
  EXPECT_EQ(record->text(), stored);
  EXPECT_EQ(replication::Record::from(fixtures::of_release_030("postgresql/systole.record")), record);
}

TEST(Release030, ThePostgreSqlReportsOpenWhole) {
  for (const std::string role : {"primary", "replica"}) {
    const std::string stored = fixtures::of_release_030("postgresql/" + role + "-report");
    const auto report = replication::Report::from(stored);
    ASSERT_TRUE(report) << role;
    EXPECT_EQ(report->is_primary(), role == "primary");
    EXPECT_EQ(report->promotable, role == "replica");
    EXPECT_EQ(report->text(), stored);
  }
}

TEST(Release030, TheProgressOfARollOpensWhole) {
  const std::string stored = fixtures::of_release_030("roll-progress");
  const auto record = roll::Record::from(stored);
  ASSERT_TRUE(record);
  EXPECT_EQ(record->node(), "n1");
  EXPECT_EQ(record->phase, roll::Phase::kAway);
  EXPECT_EQ(record->text(), stored);
}

}  // namespace
}  // namespace systole::cib
