#include "cli/fencing/fire.h"

#include <gmock/gmock.h>

namespace systole::cli {
namespace {

// The devices "san" and "san2" cut the node's access, and all others its power.
ipc::FenceCheck::Target target_with_levels(const std::vector<std::vector<std::string>>& levels) {
  ipc::FenceCheck::Target target;
  for (const std::vector<std::string>& ids : levels) {
    ipc::FenceCheck::Level& level = *target.add_levels();
    for (const std::string& id : ids) {
      auto& device = *level.add_devices();
      device.set_id(id);
      device.set_fabric(id == "san" || id == "san2");
    }
  }
  return target;
}

TEST(FireTest, ATargetMayKeepRunningIfOnlyFabricDevicesFencedIt) {
  EXPECT_TRUE(only_fabric(target_with_levels({{"pdu"}, {"san"}}), "san"));
  EXPECT_TRUE(only_fabric(target_with_levels({{"san", "san2"}}), "san,san2"));
}

TEST(FireTest, AFabricLevelThatWasNotUsedDoesNotExcuseAPowerDevice) {
  EXPECT_FALSE(only_fabric(target_with_levels({{"pdu-san-rack"}, {"san"}}), "pdu-san-rack"));
  EXPECT_FALSE(only_fabric(target_with_levels({{"san", "pdu"}, {"san"}}), "san,pdu"));
  EXPECT_FALSE(only_fabric(target_with_levels({{"pdu"}, {}}), "pdu"));
  EXPECT_FALSE(only_fabric(target_with_levels({{"san"}}), "watchdog"));
  EXPECT_FALSE(only_fabric(target_with_levels({{"san"}}), ""));
}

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
