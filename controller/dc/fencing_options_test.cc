// Cluster properties and rules that change how the DC and the fencer fence.
#include "controller/testing/cluster_fixture.h"

namespace systole::controller {
namespace {

class FencingOptions : public ClusterTest {
 protected:
  void set(const std::string& name, const std::string& value) {
    cluster->configure("crm_config",
                       fmt::format(R"(<cluster_property_set id="set-{0}">)"
                                   R"(<nvpair id="{0}" name="{0}" value="{1}"/></cluster_property_set>)",
                                   name, value));
    ASSERT_TRUE(cluster->settle());
  }
};

TEST_F(FencingOptions, AfterTheMaximumOfAttemptsFencingWaitsForTheNextRecheck) {
  start();
  set("stonith-max-attempts", "2");
  cluster->fence_exit = 1;
  cluster->crash("n3");
  cluster->run_for(Seconds(300));
  EXPECT_EQ(cluster->node("n1").fencer().history().size(), 2U);
  cluster->fence_exit = 0;
  cluster->run_for(Seconds(900));
  EXPECT_EQ(cluster->state("n3", "expected", "n1"), "down");
}

TEST_F(FencingOptions, AfterAConfirmationTheClusterIsIdleWithoutWaitingForTheNextAttempt) {
  start();
  cluster->fence_exit = 1;
  cluster->crash("n3");
  const stonith::Fencer& fencer = cluster->node("n1").fencer();
  for (int step = 0; step < 3000 && fencer.history().size() < 6; ++step) cluster->run_for(Milliseconds(100));
  ASSERT_EQ(fencer.history().size(), 6U);  // The next attempt is half a minute away.
  bool idle = false;
  cluster->node("n2").when_idle([&idle] { idle = true; });
  cluster->run_for(Seconds(2));
  EXPECT_FALSE(idle);
  cluster->node("n2").fencer().confirm("n3", "root");
  cluster->run_for(Seconds(2));
  EXPECT_TRUE(idle);
  EXPECT_EQ(cluster->state("n3", "expected", "n1"), "down");
}

TEST_F(FencingOptions, ARuleBansADeviceWhenATransientAttributeSaysSo) {
  start();
  cluster->configure(
      "constraints",
      R"(<rsc_location id="l" rsc="fencing"><rule id="lr" score="-INFINITY">)"
      R"(<expression id="le" attribute="bmc-net" operation="eq" value="down"/></rule></rsc_location>)");
  cluster->node("n1").set_attribute("n1", "bmc-net", "down", false, [](const Result<void>&) {});
  ASSERT_TRUE(cluster->settle());
  cluster->crash("n3");
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->node("n1").fencer().history().at(0).executed_by, "n2");
}

TEST_F(FencingOptions, AParameterUnderARuleAppliesOnlyWhereTheRuleHolds) {
  start();
  cluster->configure(
      "resources",
      R"(<primitive id="pdu" class="stonith" type="fence_test"><instance_attributes id="all">)"
      R"(<nvpair id="a1" name="command" value="/bin/fence %a %n"/><nvpair id="a2" name="ip" value="near"/>)"
      R"(</instance_attributes><instance_attributes id="two" score="5"><rule id="r" score="0">)"
      R"(<expression id="e" attribute="#uname" operation="eq" value="n2"/></rule>)"
      R"(<nvpair id="b" name="ip" value="far"/></instance_attributes></primitive>)");
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->node("n1").fencer().registry().devices.at("pdu").parameters.at("ip"), "near");
  EXPECT_EQ(cluster->node("n2").fencer().registry().devices.at("pdu").parameters.at("ip"), "far");
}

}  // namespace
}  // namespace systole::controller
