#include <gmock/gmock.h>
#include <linux/watchdog.h>

#include <fstream>

#include "daemon/watchdog/linux_watchdog.h"
#include "lrmd/sbd_settings.h"
#include "lrmd/watchdog_settings.h"

namespace systole::daemon {
namespace {

TEST(WatchdogSettings, ThereIsADeviceOnlyIfOneIsNamedAndSbdHasNoDisk) {
  const lrmd::Environment::value_type device{"SBD_WATCHDOG_DEV", "/dev/dog"};
  const lrmd::WatchdogSettings named = lrmd::watchdog_settings({device, {"SBD_WATCHDOG_TIMEOUT", "7"}});
  EXPECT_EQ(named.device, "/dev/dog");
  EXPECT_EQ(named.timeout, Seconds(7));
  const std::vector<std::pair<lrmd::Environment, const char*>> refused{
      {{}, "names no device"},
      {{{"SBD_WATCHDOG_DEV", "/dev/null"}}, "names no device"},
      {{{"SBD_WATCHDOG_DEV", "dog"}}, "absolute"},
      {{device, {"SBD_DEVICE", "/dev/sdb"}}, "belongs to sbd"},
      {{device, {"SYSTOLE_SBD_DEVICE", "/dev/sdb"}}, "guards this node's slots"},
      {{device, {"SBD_WATCHDOG_TIMEOUT", "5x"}}, "SBD_WATCHDOG_TIMEOUT=5x"},
      {{device, {"SBD_WATCHDOG_TIMEOUT", "1"}}, "from 2 to"}};
  for (const auto& [environment, why] : refused) {
    EXPECT_EQ(lrmd::watchdog_settings(environment).device, "");
    EXPECT_THAT(lrmd::watchdog_settings(environment).missing, testing::HasSubstr(why));
  }
}

TEST(SbdSettings, TheDaemonReadsSlotsOnlyOnItsOwnVariable) {
  const lrmd::Environment::value_type dog{"SBD_WATCHDOG_DEV", "/dev/dog"},
      theirs{"SBD_DEVICE", "/dev/a;/dev/b"};
  const lrmd::SbdSettings as_before = lrmd::sbd_settings({dog, theirs}).value();
  EXPECT_FALSE(as_before.read_by_daemon);
  EXPECT_THAT(as_before.disks, testing::ElementsAre("/dev/a", "/dev/b"));
  EXPECT_TRUE(lrmd::sbd_settings({{"SBD_DEVICE", "nonsense"}})) << "that is sbd's business";
  const lrmd::SbdSettings own =
      lrmd::sbd_settings({dog, theirs, {"SYSTOLE_SBD_DEVICE", "/dev/c"}, {"SBD_STARTMODE", "clean"}}).value();
  EXPECT_TRUE(own.read_by_daemon && own.starts_clean);
  EXPECT_THAT(own.disks, testing::ElementsAre("/dev/c"));
  const std::vector<std::pair<lrmd::Environment, const char*>> refused{
      {{{"SYSTOLE_SBD_DEVICE", "/dev/a"}}, "names no watchdog"},
      {{dog, {"SYSTOLE_SBD_DEVICE", "/a;/b;/c;/d"}}, "one to three"},
      {{dog, {"SYSTOLE_SBD_DEVICE", "/a;/a"}}, "named twice"},
      {{dog, {"SYSTOLE_SBD_DEVICE", "sdb"}}, "absolute"},
      {{dog, {"SYSTOLE_SBD_DEVICE", "/a"}, {"SBD_STARTMODE", "never"}}, "neither always nor clean"}};
  for (const auto& [environment, why] : refused)
    EXPECT_THAT(lrmd::sbd_settings(environment).error().message, testing::HasSubstr(why));
}

// On a busy machine the process that opens the device may be late.
Result<Milliseconds> arm_patiently(LinuxWatchdog& watchdog) {
  auto armed = watchdog.arm();
  for (int i = 0; i < 60 && !armed && armed.error().code == Errc::kTimeout; ++i) armed = watchdog.arm();
  return armed;
}

// A driver whose timer starts with the first keepalive, as that of ipmi_watchdog does.
struct Driver {
  Result<Milliseconds> arm() {
    LinuxWatchdog watchdog(
        "/dev/null", Seconds(7),
        [this](int, unsigned long request, void* argument) { return ioctl(request, argument); }, action_file);
    return arm_patiently(watchdog);
  }

  int ioctl(unsigned long request, void* argument) {
    if (request == WDIOC_GETSUPPORT) {
      watchdog_info& info = *static_cast<watchdog_info*>(argument);
      info.options = options;
      std::ranges::copy(identity, std::begin(info.identity));
    }
    if (request == WDIOC_SETTIMEOUT) timeout = *static_cast<int*>(argument);
    if (request == WDIOC_GETTIMEOUT) *static_cast<int*>(argument) = timeout;
    if (request != WDIOC_KEEPALIVE) return 0;
    counting = works;
    errno = EIO;
    return works ? 0 : -1;
  }

  std::string identity;
  unsigned options = 0;
  bool works = true, counting = false;
  int timeout = 10;
  std::string action_file{};  // The parameter of ipmi_watchdog.
};

TEST(LinuxWatchdog, ADriverMustKeepCountingWhenTheDaemonIsKilled) {
  for (Driver driver : {Driver{"IPMI"}, Driver{"iTCO_wdt", WDIOF_MAGICCLOSE}}) {
    EXPECT_EQ(driver.arm().value_or(Milliseconds()), Seconds(7)) << driver.identity;
    EXPECT_TRUE(driver.counting) << driver.identity;
  }
  for (Driver driver :
       {Driver{"other", WDIOF_KEEPALIVEPING}, Driver{"IPMI card"}, Driver{std::string(32, 'I')}}) {
    const auto armed = driver.arm();
    ASSERT_FALSE(armed) << driver.identity;
    EXPECT_THAT(armed.error().message, testing::HasSubstr("stops the timer"));
  }
}

TEST(LinuxWatchdog, AnIpmiWatchdogThatResetsNothingIsRefused) {
  const std::string file = fmt::format("{}/ipmi-action-{}", testing::TempDir(), ::getpid());
  std::ofstream(file) << "power_cycle\n";
  EXPECT_TRUE((Driver{.identity = "IPMI", .action_file = file}.arm()));
  std::ofstream(file) << "none\n";
  const auto armed = Driver{.identity = "IPMI", .action_file = file}.arm();
  EXPECT_TRUE((Driver{.identity = "iTCO_wdt", .options = WDIOF_MAGICCLOSE, .action_file = file}.arm()));
  ::unlink(file.c_str());
  ASSERT_FALSE(armed);
  EXPECT_THAT(armed.error().message, testing::HasSubstr("action=none"));
}

TEST(LinuxWatchdog, ATimerThatDoesNotStartIsRefused) {
  const auto armed = Driver{.identity = "IPMI", .works = false}.arm();
  ASSERT_FALSE(armed);
  EXPECT_THAT(armed.error().message, testing::HasSubstr("could not start the timer"));
}

TEST(LinuxWatchdog, WhatIsNoWatchdogIsRefused) {
  for (const auto& [path, why] : {std::pair{"/dev/zero", "not a watchdog"}, std::pair{"/", "not a watchdog"},
                                  std::pair{"/no/such/dog", "load the watchdog's driver"}}) {
    LinuxWatchdog watchdog(path, Seconds(5));
    const auto armed = arm_patiently(watchdog);
    ASSERT_FALSE(armed) << path;
    EXPECT_THAT(armed.error().message, testing::HasSubstr(why));
  }
}

}  // namespace
}  // namespace systole::daemon
