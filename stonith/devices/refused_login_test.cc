// What the fencer does after one of our plugins has reported a refused login.
#include <gmock/gmock.h>

#include "base/ocf.h"
#include "stonith/devices/device_runner.h"
#include "stonith/testing/test_cluster.h"

namespace systole::stonith {
namespace {

class RefusedLogin : public testing::Test {
 protected:
  RefusedLogin() {
    cluster_.files.programs.insert(fmt::format("{}/systole-fence-redfish", Paths{}.tools));
    cluster_.plant.devices["bmc"].password = "right";
  }
  void configure(const std::string& password, const std::string& type = "redfish") {
    const std::string xml = fmt::format(
        R"(<cib><configuration><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/>)"
        "</nodes><resources>{}</resources></configuration><status/></cib>",
        device("bmc", {{"pcmk_host_list", "n3"}, {"password", password}}, type));
    for (auto& [id, node] : cluster_.nodes) node->fencer->configure(cib::Document::parse(xml).value());
    cluster_.time.run(Seconds(1));
  }
  Fencer& fencer() { return *cluster_.nodes[1]->fencer; }
  bool starts() {
    int code = -1;
    fencer().device_operation("bmc", "start", Seconds(20), [&](int rc, const std::string&) { code = rc; });
    cluster_.time.run(Seconds(21));
    return code == ocf::kOk;
  }
  DeviceReply status(bool by_person) {
    DeviceReply reply;
    fencer().query(
        "bmc", "status", "n3", Seconds(10), [&](const DeviceReply& given) { reply = given; }, by_person);
    cluster_.time.run(Seconds(11));
    return reply;
  }
  // The device takes "off", and then refuses the login.
  void reboot_until_refused() {
    configure("right");
    cluster_.view({1, 2});
    fencer().on_quorum(true, true);
    cluster_.plant.devices["bmc"].refuses_on_until = cluster_.time.now() + Seconds(1);
    cluster_.fence(1, cluster_.request("n3", "reboot"));
    cluster_.time.run(Milliseconds(500));
    ASSERT_TRUE(is_off());
    cluster_.plant.devices["bmc"].password = "another";
  }
  bool is_off() const { return cluster_.plant.off.contains("bmc n3"); }
  std::size_t logins() const { return cluster_.plant.refused.size(); }

  TestCluster cluster_{3, ""};
};

TEST_F(RefusedLogin, ChecksAndQueriesLogInOnceAnHour) {
  configure("wrong");
  EXPECT_FALSE(starts());
  EXPECT_FALSE(starts());
  EXPECT_THAT(status(false).reason, testing::HasSubstr("not locked. The last login ended with 3"));
  cluster_.time.run(DeviceRunner::kLoginPause - Seconds(100));
  EXPECT_FALSE(starts());
  EXPECT_EQ(logins(), 1U);
  cluster_.time.run(Seconds(100));
  EXPECT_FALSE(starts());
  EXPECT_EQ(logins(), 2U);
}

TEST_F(RefusedLogin, ItHoldsBackTheOtherMembersToo) {
  configure("wrong");
  EXPECT_FALSE(starts());
  std::string why;
  cluster_.nodes[2]->fencer->device_operation("bmc", "start", Seconds(20),
                                              [&](int, const std::string& words) { why = words; });
  cluster_.time.run(Seconds(21));
  EXPECT_THAT(why, testing::HasSubstr("was made by n1"));
  EXPECT_EQ(logins(), 1U);
}

TEST_F(RefusedLogin, OnlyTheFirstPauseIsShortForAPasswordThatHasWorked) {
  configure("right");
  EXPECT_TRUE(starts());
  cluster_.plant.devices["bmc"].password = "another";
  EXPECT_FALSE(starts());
  cluster_.plant.devices["bmc"].password = "right";
  EXPECT_FALSE(starts());
  cluster_.time.run(DeviceRunner::kFirstLoginPause);
  EXPECT_TRUE(starts());
  cluster_.plant.devices["bmc"].password = "another";
  for (int i = 0; i < 10; ++i) {
    EXPECT_FALSE(starts());
    cluster_.time.run(DeviceRunner::kFirstLoginPause);
  }
  EXPECT_EQ(logins(), 3U);
}

TEST_F(RefusedLogin, AMemberThatHasOnlyQueriedQueriesEarlyButDoesNotCheck) {
  configure("right");
  EXPECT_TRUE(status(false).succeeded);
  cluster_.plant.devices["bmc"].password = "another";
  EXPECT_FALSE(status(false).succeeded);
  cluster_.plant.devices["bmc"].password = "right";
  cluster_.time.run(DeviceRunner::kFirstLoginPause);
  EXPECT_FALSE(starts());
  EXPECT_TRUE(status(false).succeeded);
}

TEST_F(RefusedLogin, ANodeGetsPowerAfterItsBmcHasRefusedTheLoginForAMinuteAndAHalf) {
  reboot_until_refused();
  cluster_.time.run(Seconds(90));
  EXPECT_TRUE(is_off());
  cluster_.plant.devices["bmc"].password = "right";
  cluster_.time.run(Seconds(30));
  EXPECT_FALSE(is_off());
}

TEST_F(RefusedLogin, TheRepeatedOnLogsInFourTimes) {
  reboot_until_refused();
  cluster_.time.run(Seconds(600));
  EXPECT_EQ(logins(), 4U);
}

TEST_F(RefusedLogin, ACorrectedPasswordIsUsedAtOnce) {
  configure("wrong");
  EXPECT_FALSE(starts());
  configure("right");
  EXPECT_TRUE(starts());
}

TEST_F(RefusedLogin, AFencingAlwaysTriesButOnlyOnceOnEachMember) {
  configure("wrong");
  EXPECT_FALSE(starts());
  cluster_.view({1, 2});
  cluster_.fence(1, cluster_.request("n3"));
  cluster_.time.run(Seconds(5));
  EXPECT_THAT(cluster_.plant.refused,
              testing::ElementsAre("n1 bmc monitor", "n1 bmc off n3", "n2 bmc off n3"));
  cluster_.plant.devices["bmc"].password = "wrong";
  cluster_.fence(1, cluster_.request("n3"));
  cluster_.time.run(Seconds(5));
  EXPECT_TRUE(cluster_.answers.at(1).succeeded);
  EXPECT_TRUE(starts());
}

TEST_F(RefusedLogin, APersonMayAskAndSoMayTheCheckAfterACleanup) {
  configure("wrong");
  EXPECT_FALSE(starts());
  fencer().allow_login("bmc");
  EXPECT_FALSE(starts());
  EXPECT_EQ(logins(), 2U);
  cluster_.plant.devices["bmc"].password = "wrong";
  EXPECT_FALSE(status(false).succeeded);
  EXPECT_TRUE(status(true).succeeded);
  EXPECT_TRUE(status(false).succeeded);
}

TEST_F(RefusedLogin, AnotherAgentsCheckIsRepeatedOnlyUntilItHasFailedSomewhere) {
  configure("wrong", "fence_fake");
  EXPECT_FALSE(starts());
  EXPECT_EQ(logins(), 3U);
  fencer().set_failed_devices({"bmc"});
  EXPECT_FALSE(starts());
  EXPECT_EQ(logins(), 4U);
}

TEST_F(RefusedLogin, OnlyOurPluginsAreToldTheirTime) {
  configure("right");
  EXPECT_TRUE(starts());
  EXPECT_EQ(cluster_.plant.last_environment[kFenceTimeVariable], "20000");
  configure("right", "fence_fake");
  EXPECT_TRUE(starts());
  EXPECT_FALSE(cluster_.plant.last_environment.contains(kFenceTimeVariable));
}

}  // namespace
}  // namespace systole::stonith
