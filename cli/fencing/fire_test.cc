#include "cli/fencing/fire.h"

#include <gtest/gtest.h>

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

}  // namespace
}  // namespace systole::cli
