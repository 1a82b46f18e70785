#include "cli/fencing/events.h"

#include <gtest/gtest.h>

namespace systole::cli {
namespace {

TEST(FenceEventsTest, HealthNeverAdvisesToConfirmAMember) {
  FenceEvent event{"n1",  "reboot", "", "", "controller on n2", "n1 was missed and is a member again",
                   false, 100};
  ClusterInfo info;
  info.nodes.push_back({.id = 1, .name = "n1", .member = true});
  EXPECT_TRUE(history_findings({event}, info).empty());
  event.failed_attempts = {"level 1 device bmc failed"};
  EXPECT_EQ(history_findings({event}, info).at(0).grade, Finding::Grade::kNote);

  event.reason = "timed out";
  EXPECT_EQ(history_findings({event}, info).at(0).grade, Finding::Grade::kWrong);
  EXPECT_EQ(history_findings({event}, info).at(0).remedy.find("--confirm"), std::string::npos);
  info.nodes[0].member = false;
  EXPECT_NE(history_findings({event}, info).at(0).remedy.find("--confirm"), std::string::npos);
}

}  // namespace
}  // namespace systole::cli
