#include "cli/fencing/events.h"

#include <gtest/gtest.h>

namespace systole::cli {
namespace {

TEST(FenceEventsTest, HealthNeverAdvisesToConfirmAMember) {
  FenceEvent event{"n1",  "reboot", "", "", "controller on n2", "n1 was missed and is a member again",
                   false, 100};
  ClusterInfo info;
  info.nodes.push_back({.id = 1, .name = "n1", .member = true});
  const auto findings = history_findings({event}, info);
  ASSERT_EQ(findings.size(), 1U);
  EXPECT_EQ(findings[0].grade, Finding::Grade::kNote);
  EXPECT_EQ(findings[0].remedy.find("--confirm"), std::string::npos);

  info.nodes[0].member = false;
  EXPECT_EQ(history_findings({event}, info).at(0).grade, Finding::Grade::kWrong);
  event.called_off = true;
  EXPECT_TRUE(history_findings({event}, info).empty());
}

}  // namespace
}  // namespace systole::cli
