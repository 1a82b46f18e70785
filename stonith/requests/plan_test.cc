// What each device is asked for, where, for how long, and what the outcome says of it.
#include "stonith/messages.h"
#include "stonith/testing/test_cluster.h"
#include "stonith/watchdog/fallback.h"

namespace systole::stonith {
namespace {

using Orders = std::vector<std::string>;

std::string two_levels(const std::string& first, const std::string& second) {
  return fmt::format(R"(<fencing-level id="l1" target="n3" index="1" devices="{}"/>)"
                     R"(<fencing-level id="l2" target="n3" index="2" devices="{}"/>)",
                     first, second);
}

const Outcome& outcome_of(TestCluster& c, const std::string& target, const std::string& action) {
  c.fence(1, c.request(target, action));
  c.time.run(Seconds(200));
  return c.answers.at(0);
}

TEST(DeviceTime, ActionAndReadBackOfEachDeviceHaveTheWholeTimeout) {
  TestCluster c(3, device("ipmi", {}) + device("a", {}) + device("b", {}), two_levels("ipmi", "a,b"));
  c.plant.devices["ipmi"].hangs = true;
  c.plant.devices["a"].time = c.plant.devices["b"].time = Seconds(19);
  c.view({1, 2});
  EXPECT_TRUE(outcome_of(c, "n3", "off").succeeded);
  EXPECT_EQ(c.plant.calls, (Orders{"n1 ipmi off n3", "n1 a off n3", "n1 b off n3"}));
}

TEST(DeviceTime, WaitingForABusyDeviceIsNotTakenFromTheTimeout) {
  TestCluster c(5, device("pdu", {}));
  c.plant.devices["pdu"].late = Seconds(18);
  c.view({1, 2, 3});
  c.fence(1, c.request("n4"));
  outcome_of(c, "n5", "off");
  EXPECT_EQ(c.plant.calls, (Orders{"n1 pdu off n4", "n1 pdu off n5"}));
  EXPECT_TRUE(c.answers.at(0).succeeded && c.answers.at(1).succeeded);
}

TEST(Attempts, AFailedLevelIsInEveryMembersOutcomeAndInAJoinersHistory) {
  TestCluster c(3, device("ipmi", {}) + device("pdu", {}), two_levels("ipmi", "pdu"));
  c.plant.devices["ipmi"].lies = true;
  c.view({1, 2});
  const Outcome outcome = outcome_of(c, "n3", "off");
  EXPECT_TRUE(outcome.succeeded);
  const std::vector<Attempt> expected{
      {1, "ipmi", "n1", "status",
       "claims success, but the node still has power (check the outlet and pcmk_host_map)"}};
  EXPECT_EQ(outcome.attempts, expected);
  EXPECT_EQ(c.nodes[2]->outcomes.at(0).attempts, expected);
  c.boot(3, 2);
  c.view({1, 2, 3});
  c.time.run(Seconds(1));
  EXPECT_EQ(c.nodes[3]->fencer->history().at(0).attempts, expected);
}

TEST(Attempts, ARejoinCallsTheRequestOffAndKeepsWhatHadFailed) {
  TestCluster c(3, device("pdu", {}));
  c.plant.devices["pdu"].hangs = true;
  c.view({1, 2});
  c.time.after(Seconds(30), [&] { c.view({1, 2, 3}); });
  EXPECT_TRUE(outcome_of(c, "n3", "off").called_off);
  const Outcome& heard = c.nodes[3]->outcomes.at(0);
  EXPECT_TRUE(heard.called_off);
  ASSERT_EQ(heard.attempts.size(), 1U);
  EXPECT_EQ(heard.attempts[0].step, "off");
}

TEST(Attempts, AMemberIsNotFencedForLackOfQuorumOnceQuorumIsBack) {
  TestCluster c(5, device("pdu", {{"pcmk_delay_base", "5s"}}));
  for (const unsigned node : {1U, 2U}) c.nodes[node]->fencer->on_quorum(false);
  c.view({1, 2});
  c.time.after(Seconds(1), [&] {
    for (const unsigned node : {1U, 2U}) c.nodes[node]->fencer->on_quorum(true);
    c.view({1, 2, 3});
  });
  EXPECT_FALSE(outcome_of(c, "n2", "off").succeeded);
  EXPECT_TRUE(c.plant.calls.empty());
}

TEST(Attempts, LongDetailsHaveTheFormOfAnOrderAndSurviveIt) {
  const Details sent{
      {{{}, std::vector<Attempt>(kMostAttempts, {2, "pdu", "n1", "off", std::string(1000, '\x80')})}}};
  const Bytes bytes = encode(sent);
  EXPECT_EQ(bytes.at(0), encode(Order{}).at(0));
  EXPECT_EQ(std::get<Details>(decode(bytes).value()).entries.at(0).attempts, sent.entries[0].attempts);
}

TEST(Unfencing, EveryDeviceThatNeedsItIsRunOnTheTarget) {
  for (const std::string& storage :
       {device("disk", {{"provides", "unfencing"}}), device("disk", {}, "fence_keys")}) {
    TestCluster c(3, device("pdu", {}) + storage, two_levels("pdu", "disk"));
    c.boot(3, 1);  // It has not read any metadata yet.
    c.view({1, 2, 3});
    EXPECT_TRUE(outcome_of(c, "n3", "on").succeeded);
    EXPECT_EQ(c.plant.calls, (Orders{"n3 pdu on n3", "n3 disk on n3"}));
  }
}

TEST(Unfencing, NoOtherNodeStandsInForTheTarget) {
  for (const bool member : {true, false}) {
    TestCluster c(3, device("disk", {{"pcmk_on_retries", "0"}}, "fence_keys"));
    c.plant.devices["disk"].fails = 1;
    if (!member) c.view({1, 2});
    EXPECT_FALSE(outcome_of(c, "n3", "on").succeeded);
    EXPECT_EQ(c.plant.calls, member ? Orders{"n3 disk on n3"} : Orders{});
  }
}

TEST(Reboot, TheAgentsOwnIsUsedWhereOffAndOnWouldBeWrong) {
  for (const auto& [name, value] : {std::pair("method", "cycle"), std::pair("pcmk_off_action", "reboot")}) {
    TestCluster c(3, device("pdu", {{name, value}}));
    c.view({1, 2});
    EXPECT_TRUE(outcome_of(c, "n3", "reboot").succeeded) << name;
    EXPECT_EQ(c.plant.calls, Orders{"n1 pdu reboot n3"}) << name;
  }
  TestCluster alone(3, device("pdu", {}));
  alone.view({1});
  EXPECT_FALSE(outcome_of(alone, "n1", "reboot").succeeded) << "it still runs";
  EXPECT_EQ(alone.plant.calls, Orders{"n1 pdu reboot n1"});
}

TEST(Reboot, ARenamedOffIsNotReadBack) {
  TestCluster c(3, device("pdu", {{"pcmk_off_action", "reboot"}}));
  c.view({1, 2});
  EXPECT_TRUE(outcome_of(c, "n3", "off").succeeded);
  EXPECT_EQ(c.plant.calls, Orders{"n1 pdu reboot n3"});
}

TEST(Reboot, NamingTheDefaultActionDoesNotSwitchOffTheReadBack) {
  TestCluster c(3, device("pdu", {{"pcmk_reboot_action", "reboot"}}));
  c.plant.devices["pdu"].lies = true;
  c.view({1, 2});
  EXPECT_FALSE(outcome_of(c, "n3", "reboot").succeeded);
}

TEST(DeviceQuery, ReadsThePowerStateAndRefusesAnythingElse) {
  TestCluster c(3, device("pdu", {{"pcmk_host_list", "n2 n3"}}));
  c.plant.off.insert("pdu n3");
  const auto ask = [&](const std::string& action, const std::string& target) {
    std::optional<DeviceReply> reply;
    c.nodes[1]->fencer->query("pdu", action, target, Seconds(1), [&](const DeviceReply& r) { reply = r; });
    c.time.run(Seconds(1));
    return reply.value();
  };
  EXPECT_EQ(ask("status", "n2").power, DeviceReply::Power::kOn);
  EXPECT_EQ(ask("status", "n3").power, DeviceReply::Power::kOff);
  EXPECT_FALSE(ask("status", "n1").succeeded);
  EXPECT_FALSE(ask("off", "n2").succeeded);
  EXPECT_TRUE(c.plant.calls.empty());
  c.plant.devices["pdu"].hangs = true;
  c.fence(1, c.request("n2"));
  c.time.run(Seconds(1));
  EXPECT_EQ(ask("status", "n3").reason, "status was not run within 1000 ms: the device was busy");
}

TEST(FencerFallback, IsUsedAfterTheDevicesHaveFailed) {
  struct Timed : Fallback {
    explicit Timed(Timers& t) : timers(t) {}
    Result<Milliseconds> time_needed(const Request&) const override { return Seconds(100); }
    Result<Milliseconds> usual_wait(const Request&) const override { return Seconds(100); }
    void fence(const Request&, std::function<void(Result<void>)> done) override {
      timers.after(Seconds(100), [done] { done({}); });
    }
    Timers& timers;
  };
  TestCluster c(3, device("pdu", {}));
  Timed fallback(c.time);
  c.nodes[1]->fencer->set_fallback(&fallback);
  c.plant.devices["pdu"].lies = true;
  c.view({1, 2});
  const Outcome outcome = outcome_of(c, "n3", "off");
  EXPECT_TRUE(outcome.succeeded);
  EXPECT_EQ(outcome.device, kWatchdogDevice);
  EXPECT_EQ(outcome.attempts.size(), 2U);
}

TEST(AgentPrograms, OurPluginsComeBeforeTheAdapter) {
  FakeFiles files;
  EXPECT_EQ(find_program("external/ssh", {}, files).error().code, Errc::kNotFound);
  files.programs = {"/usr/sbin/systole-fence-ipmi", "/usr/sbin/systole-fence-glue"};
  EXPECT_EQ(find_program("ipmi", {}, files)->path, "/usr/sbin/systole-fence-ipmi");
  for (const char* type : {"glue", "external/../x", "a/b/c", "-o", "a\nb", ""})
    EXPECT_FALSE(find_program(type, {}, files)) << type;
  const Device ssh{.id = "d", .type = "external/ssh", .parameters = {{"plugin", "other"}}};
  const auto spec = device_spec(ssh, {}, "monitor", "", {}, find_program(ssh.type, {}, files).value());
  EXPECT_EQ(spec->argv.at(0), "/usr/sbin/systole-fence-glue");
  EXPECT_EQ(spec->input, "action=monitor\nplugin=external/ssh\n");
}

}  // namespace
}  // namespace systole::stonith
