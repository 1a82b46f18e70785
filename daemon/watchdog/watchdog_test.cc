#include <gmock/gmock.h>

#include "daemon/watchdog/linux_watchdog.h"
#include "daemon/watchdog/settings.h"

namespace systole::daemon {
namespace {

TEST(WatchdogSettings, ThereIsADeviceOnlyIfOneIsNamedAndSbdHasNoDisk) {
  const lrmd::Environment::value_type device{"SBD_WATCHDOG_DEV", "/dev/dog"};
  const WatchdogSettings named = watchdog_settings({device, {"SBD_WATCHDOG_TIMEOUT", "7"}});
  EXPECT_EQ(named.device, "/dev/dog");
  EXPECT_EQ(named.timeout, Seconds(7));
  const std::vector<std::pair<lrmd::Environment, const char*>> refused{
      {{}, "names no device"},
      {{{"SBD_WATCHDOG_DEV", "/dev/null"}}, "names no device"},
      {{{"SBD_WATCHDOG_DEV", "dog"}}, "absolute"},
      {{device, {"SBD_DEVICE", "/dev/sdb"}}, "belongs to sbd"},
      {{device, {"SBD_WATCHDOG_TIMEOUT", "5x"}}, "SBD_WATCHDOG_TIMEOUT=5x"},
      {{device, {"SBD_WATCHDOG_TIMEOUT", "1"}}, "from 2 to"}};
  for (const auto& [environment, why] : refused) {
    EXPECT_EQ(watchdog_settings(environment).device, "");
    EXPECT_THAT(watchdog_settings(environment).missing, testing::HasSubstr(why));
  }
}

TEST(LinuxWatchdog, WhatIsNoWatchdogIsRefused) {
  for (const auto& [path, why] : {std::pair{"/dev/zero", "not a watchdog"}, std::pair{"/", "not a watchdog"},
                                  std::pair{"/no/such/dog", "load the watchdog's driver"}}) {
    LinuxWatchdog watchdog(path, Seconds(5));
    auto armed = watchdog.arm();
    for (int i = 0; i < 60 && !armed && armed.error().code == Errc::kTimeout; ++i) armed = watchdog.arm();
    ASSERT_FALSE(armed) << path;
    EXPECT_THAT(armed.error().message, testing::HasSubstr(why));
  }
}

}  // namespace
}  // namespace systole::daemon
