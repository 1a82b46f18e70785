// tests/system/test_failed_devices.py has the tries themselves.
#include "controller/fencing/device_retries.h"

#include <gmock/gmock.h>

namespace systole::controller {
namespace {

TEST(DeviceRetryPauses, TheyGrowFasterForAnAgentThatMayHaveAWrongPassword) {
  const auto pauses = [](bool tells_refusals) {
    std::vector<std::int64_t> seconds;
    for (const unsigned round : {0U, 1U, 2U, 3U, 4U, 5U, 1000000U})
      seconds.push_back(retry_pause(round, tells_refusals).count());
    return seconds;
  };
  EXPECT_THAT(pauses(true), testing::ElementsAre(10, 20, 40, 80, 160, 300, 300));
  EXPECT_THAT(pauses(false), testing::ElementsAre(60, 900, 1800, 1800, 1800, 1800, 1800));
}

}  // namespace
}  // namespace systole::controller
