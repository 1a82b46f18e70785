#include "cli/fencing/fire.h"

#include <gmock/gmock.h>

namespace systole::cli {
namespace {

TEST(FireTest, ALevelThatWasNotUsedIsNotReportedAsGood) {
  FireObservation seen{"n2", "", {.device = "bmc", .succeeded = true}, {"n2"}, false, "pdu-a,pdu-b"};
  EXPECT_EQ(judge_fire(seen).at(0).grade, Finding::Grade::kWrong);
  EXPECT_THAT(judge_fire(seen).at(0).text, testing::HasSubstr("pdu-a,pdu-b was not tested"));
  seen.event.device = seen.first_level;
  EXPECT_EQ(judge_fire(seen).at(0).grade, Finding::Grade::kGood);
}

TEST(FireTest, ItIsRefusedWhileAMemberJoinsOrLeaves) {
  pengine::NodeStatus node;
  node.name = "n3";
  node.shutdown = true;
  EXPECT_TRUE(check_membership_rests({node}));  // It has left.
  node.online = true;
  EXPECT_THAT(check_membership_rests({node}).error().message, testing::HasSubstr("n3 is leaving"));
  node.shutdown = false;
  EXPECT_TRUE(check_membership_rests({node}));
  node.pending = true;
  EXPECT_THAT(check_membership_rests({node}).error().message, testing::HasSubstr("n3 is joining"));
}

}  // namespace
}  // namespace systole::cli
