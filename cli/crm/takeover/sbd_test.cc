#include "cli/crm/takeover/sbd.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace systole::crm::takeover {
namespace {

using membership::Provider;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const std::string kDiskSettings = "SBD_DEVICE=/dev/sdb\nSBD_PACEMAKER=yes\n SBD_PACEMAKER=\"no\"\n";
const std::string kDogSettings = "SBD_WATCHDOG_DEV=/dev/watchdog\nSBD_WATCHDOG_TIMEOUT=5\n";
const std::string kReadySettings = kDiskSettings + "SBD_SYNC_RESOURCE_STARTUP=no\n#SBD_PACEMAKER=yes\n";

Conversion checked_sbd(const char* agent, const char* timeout, const SbdHost& host,
                       Provider provider = Provider::kCorosync, Moment moment = Moment::kBeforeSwitch) {
  const std::string xml = fmt::format(
      R"(<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>
<cluster_property_set id="o"><nvpair id="w" name="stonith-watchdog-timeout" value="{}"/></cluster_property_set>
</crm_config><nodes/><resources><primitive id="pill" class="stonith" type="{}"/></resources><constraints/>
</configuration><status/></cib>)",
      timeout, agent);
  Conversion conversion{cib::Document::parse(xml).value()};
  membership::ClusterConfig config;
  config.provider = provider;
  config.quorum.enabled = true;
  config.quorum.last_man_standing = true;
  check_sbd(host, config, moment, conversion);
  return conversion;
}

TEST(SbdTakeover, ADiskNeedsAnSbdThatRunsWheneverSystoleDoes) {
  for (const char* agent : {"fence_sbd", "external/sbd"}) {
    EXPECT_THAT(checked_sbd(agent, "0", {kReadySettings, true}).errors, IsEmpty());
    EXPECT_THAT(checked_sbd(agent, "0", {kReadySettings, true}).doublings, IsEmpty());
    EXPECT_THAT(checked_sbd(agent, "0", {kReadySettings, true}, Provider::kRing).doublings,
                ElementsAre(HasSubstr("To keep Corosync")));
    EXPECT_THAT(checked_sbd(agent, "0", {kReadySettings, true, true}).doublings,
                ElementsAre(HasSubstr("not required")));
    EXPECT_THAT(checked_sbd(agent, "0", {kReadySettings, false}).doublings,
                ElementsAre(HasSubstr("not running")));
    EXPECT_THAT(checked_sbd(agent, "0", {kDiskSettings, true}).errors,
                ElementsAre(HasSubstr("SBD_SYNC_RESOURCE_STARTUP=no")));
  }
}

TEST(SbdTakeover, AnSbdThatSystoleHasStartedNeedsNoCorosync) {
  EXPECT_THAT(
      checked_sbd("fence_sbd", "0", {kReadySettings, true}, Provider::kRing, Moment::kAfterSwitch).errors,
      IsEmpty());
}

TEST(SbdTakeover, WithoutADiskSbdMustGiveUpTheWatchdog) {
  for (const char* timeout : {"10s", "-1"}) {
    const Conversion before = checked_sbd("ipmi", timeout, {kDogSettings, true}, Provider::kRing);
    EXPECT_THAT(before.errors, IsEmpty());
    EXPECT_THAT(before.warnings, ElementsAre(HasSubstr("sbd holds the watchdog")));
    EXPECT_EQ(
        checked_sbd("ipmi", timeout, {kDogSettings, true}, Provider::kRing, Moment::kAfterSwitch).errors,
        before.warnings);
  }
  EXPECT_THAT(checked_sbd("ipmi", "10s", {kDogSettings, false}, Provider::kRing, Moment::kAfterSwitch).errors,
              IsEmpty());
  EXPECT_THAT(checked_sbd("ipmi", "0", {kDogSettings, true}).errors,
              testing::Contains(HasSubstr("SBD_PACEMAKER=no")));
}

TEST(SbdTakeover, AWatchdogThatWillNotBeArmedIsAnErrorUnlessADeviceCanFence) {
  EXPECT_THAT(checked_sbd("fence_watchdog", "10s", {}).errors, ElementsAre(HasSubstr("names no device")));
  for (const auto& [wait, timeout] : {std::pair("10s", "10"), std::pair("10s", "abc"), std::pair("-1", "")})
    EXPECT_THAT(
        checked_sbd("fence_watchdog", wait, {kDogSettings + "SBD_WATCHDOG_TIMEOUT=" + timeout}).errors,
        ElementsAre(HasSubstr("SBD_WATCHDOG_TIMEOUT")));
  EXPECT_THAT(checked_sbd("fence_watchdog", "10s", {kDogSettings}).errors,
              ElementsAre(HasSubstr("last_man_standing")));
  const Conversion with_disk = checked_sbd("fence_sbd", "10s", {kReadySettings, true});
  EXPECT_THAT(with_disk.errors, IsEmpty());
  EXPECT_THAT(with_disk.warnings, ElementsAre(HasSubstr("no effect"), HasSubstr("only disk")));
}

TEST(SbdTakeover, OneDiskIsASinglePointOfFailure) {
  const auto warnings = [](const char* agent, const std::string& disks, bool running) {
    return checked_sbd(agent, "0", {kReadySettings + "SBD_DEVICE=" + disks, running}).warnings;
  };
  const auto warns = ElementsAre(HasSubstr("only disk, /dev/sdc, is a single point of failure"));
  EXPECT_THAT(warnings("fence_sbd", "/dev/sdc", true), warns);
  EXPECT_THAT(warnings("external/sbd", "\"/dev/sdc;\"", true), warns);
  EXPECT_THAT(warnings("ipmi", "/dev/sdc", true), warns);  // sbd resets the node without a device too.
  EXPECT_THAT(warnings("ipmi", "/dev/sdc", false), IsEmpty());
  EXPECT_THAT(warnings("fence_sbd", "\"/dev/sdc;/dev/sdd;/dev/sde\"", true), IsEmpty());
}

}  // namespace
}  // namespace systole::crm::takeover
