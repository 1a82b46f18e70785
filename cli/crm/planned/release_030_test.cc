// What release 0.3.0 has stored (tests/fixtures/README.md) opens whole.
#include <gmock/gmock.h>

#include "cli/crm/planned/roll_job.h"
#include "tests/fixtures/fixtures.h"

namespace systole::crm::roll {
namespace {

TEST(Release030, TheJobOfARollOpensWhole) {
  const std::string stored = fixtures::of_release_030("roll-job");
  const auto job = Job::from(stored);
  ASSERT_TRUE(job);
  EXPECT_EQ(job->command, "systemctl pass command; test ! -e /srv/broken");
  EXPECT_EQ(job->stage, Job::Stage::kRunning);
  EXPECT_EQ(job->last, cib::roll::Record::from(fixtures::of_release_030("roll-progress")));
  EXPECT_EQ(job->text(), stored);
}

}  // namespace
}  // namespace systole::crm::roll
