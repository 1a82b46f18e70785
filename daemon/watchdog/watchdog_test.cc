#include <gmock/gmock.h>
#include <linux/watchdog.h>

#include <filesystem>
#include <fstream>
#include <thread>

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
      {{{"SBD_WATCHDOG_DEV", "dev/dog"}}, "absolute"},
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

// Plain files in place of the kernel's.
struct FakeHost {
  FakeHost() {
    std::filesystem::create_directories(directory);
    for (const std::string& file : {files.kernel_log, files.sysrq_trigger}) std::ofstream(file).flush();
  }
  ~FakeHost() { std::filesystem::remove_all(directory); }
  FakeHost(const FakeHost&) = delete;
  FakeHost& operator=(const FakeHost&) = delete;

  bool is_reset_within(Seconds time) const {
    const Time end = std::chrono::steady_clock::now() + time;
    while (std::ifstream(files.sysrq_trigger).get() != 'b') {
      if (std::chrono::steady_clock::now() > end) return false;
      std::this_thread::sleep_for(Milliseconds(20));
    }
    return true;
  }

  static inline int count = 0;
  std::string directory = fmt::format("{}/watchdog-{}-{}", testing::TempDir(), ::getpid(), ++count);
  ResetFiles files{directory + "/timer", directory + "/kmsg", directory + "/sysrq"};
};

// On a busy machine the process that opens the device may be late.
Result<stonith::WatchdogTimes> arm_patiently(LinuxWatchdog& watchdog) {
  auto armed = watchdog.arm();
  for (int i = 0; i < 60 && !armed && armed.error().code == Errc::kTimeout; ++i) armed = watchdog.arm();
  return armed;
}

// A driver whose timer starts with the first keepalive, as that of ipmi_watchdog does.
struct Driver {
  LinuxWatchdog watchdog(const FakeHost& host, Seconds wanted = Seconds(7)) {
    return {"/dev/null", wanted, host.files,
            [this](int, unsigned long request, void* argument) { return ioctl(request, argument); },
            action_file};
  }
  Result<Milliseconds> arm() {
    const FakeHost host;
    LinuxWatchdog device = watchdog(host);
    const auto times = arm_patiently(device);
    EXPECT_TRUE(!times || device.disarm());
    return times.transform([](const stonith::WatchdogTimes& armed) { return armed.timeout; });
  }

  int ioctl(unsigned long request, void* argument) {
    if (request == WDIOC_GETSUPPORT) {
      watchdog_info& info = *static_cast<watchdog_info*>(argument);
      info.options = options;
      std::ranges::copy(identity, std::begin(info.identity));
    }
    if (request == WDIOC_SETTIMEOUT) timeout = *static_cast<int*>(argument);
    if (request == WDIOC_GETTIMEOUT) *static_cast<int*>(argument) = timeout;
    if (request == WDIOC_SETPRETIMEOUT && !is_stubborn) pretimeout = *static_cast<int*>(argument);
    if (request == WDIOC_GETPRETIMEOUT) *static_cast<int*>(argument) = pretimeout;
    errno = EBUSY;
    if (request == WDIOC_SETOPTIONS && is_stubborn) return -1;
    if (request != WDIOC_KEEPALIVE) return 0;
    counting = works;
    errno = EIO;
    return works ? 0 : -1;
  }

  std::string identity;
  unsigned options = 0;
  bool works = true, counting = false;
  bool is_stubborn = false;  // It keeps its pretimeout, and has nowayout.
  int timeout = 10, pretimeout = 0;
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
    const FakeHost host;
    LinuxWatchdog watchdog(path, Seconds(5), host.files);
    const auto armed = arm_patiently(watchdog);
    ASSERT_FALSE(armed) << path;
    EXPECT_THAT(armed.error().message, testing::HasSubstr(why));
  }
}

TEST(LinuxWatchdog, ReportsAndDropsAPretimeout) {
  for (const bool stubborn : {false, true}) {
    const FakeHost host;
    Driver driver{.identity = "IPMI", .is_stubborn = stubborn, .pretimeout = 9};
    LinuxWatchdog watchdog = driver.watchdog(host, Seconds(12));
    EXPECT_EQ(arm_patiently(watchdog).value().survival(), Seconds(3));
    EXPECT_EQ(watchdog.drop_pretimeout(), !stubborn);
    EXPECT_EQ(watchdog.disarm().has_value(), !stubborn);
  }
}

TEST(LinuxWatchdog, AHostThatOutlivesItsWatchdogIsResetWhetherTheDaemonHangsOrEnds) {
  const FakeHost hung, ended;
  Driver driver{"IPMI"};
  const Time began = std::chrono::steady_clock::now();
  LinuxWatchdog unfed = driver.watchdog(hung, Seconds(1));
  ASSERT_TRUE(arm_patiently(unfed));
  {
    LinuxWatchdog left = driver.watchdog(ended, Seconds(1));
    ASSERT_TRUE(arm_patiently(left));
  }
  ASSERT_TRUE(hung.is_reset_within(Seconds(60)));
  EXPECT_GE(std::chrono::steady_clock::now() - began, Seconds(1));
  EXPECT_TRUE(ended.is_reset_within(Seconds(60)));
  EXPECT_GT(std::filesystem::file_size(ended.files.kernel_log), 0U);
}

TEST(LinuxWatchdog, EachFeedingPutsTheBackupTimerOffAndDisarmingStopsIt) {
  for (const bool nowayout : {false, true}) {
    const FakeHost host;
    Driver driver{.identity = "IPMI", .is_stubborn = nowayout};
    LinuxWatchdog watchdog = driver.watchdog(host);
    const BackupTimer timer(host.files.timer);
    ASSERT_TRUE(arm_patiently(watchdog));
    const Time first = timer.deadline().value();
    std::this_thread::sleep_for(Milliseconds(10));
    watchdog.feed();
    EXPECT_GT(timer.deadline().value(), first);
    EXPECT_EQ(watchdog.disarm().has_value(), !nowayout);
    EXPECT_FALSE(timer.deadline());
  }
}

constexpr Time kFed{Seconds(100)};

TEST(BackupTimer, ExpiresAfterTheWatchdogAndBeforeTheOthersHaveWaited) {
  const FakeHost host;
  BackupTimer timer(host.files.timer);
  for (const Seconds timeout : {Seconds(1), Seconds(2), Seconds(5), Seconds(3600)}) {
    timer.restart(kFed, timeout);
    EXPECT_FALSE(timer.expires(kFed + timeout));
    EXPECT_TRUE(timer.expires(kFed + 2 * timeout - Milliseconds(500)));
    EXPECT_FALSE(timer.deadline());
  }
}

TEST(BackupTimer, OnlyTheFeedingOfASuccessorCallsAResetOff) {
  const FakeHost host;
  BackupTimer first(host.files.timer);
  first.restart(kFed, Seconds(5));
  first.on_daemon_ended();
  BackupTimer second(host.files.timer);
  EXPECT_TRUE(first.deadline());
  EXPECT_FALSE(second.deadline()) << "the file may be from another boot";
  second.restart(kFed + Seconds(4), Seconds(5));
  EXPECT_FALSE(first.deadline());
  EXPECT_TRUE(second.deadline());
}

// The daemons of two releases share the file during an upgrade, so its layout must never change.
TEST(BackupTimer, ItsFileIsTheDeadlineInNanoseconds) {
  const FakeHost host;
  BackupTimer timer(host.files.timer);
  timer.restart(kFed, Seconds(5));
  std::int64_t stored = 0;
  ASSERT_EQ(std::filesystem::file_size(host.files.timer), sizeof(stored));
  std::ifstream file(host.files.timer, std::ios::binary);
  file.read(reinterpret_cast<char*>(&stored), sizeof(stored));
  EXPECT_EQ(stored, 106'000'000'000);
}

TEST(BackupTimer, WithoutItsFileItEndsWithTheDaemon) {
  BackupTimer timer("/no/such/directory/timer");
  timer.restart(kFed, Seconds(5));
  EXPECT_TRUE(timer.deadline());
  timer.on_daemon_ended();
  EXPECT_FALSE(timer.deadline());
}

}  // namespace
}  // namespace systole::daemon
