// Options that make the DC wait, and attribute names that map to one id.
#include "controller/records/attributes.h"
#include "controller/testing/cluster_fixture.h"

namespace systole::controller {
namespace {

std::string property_set(const std::string& name, const std::string& value) {
  return fmt::format(
      R"(<cluster_property_set id="set-{0}"><nvpair id="{0}" name="{0}" value="{1}"/></cluster_property_set>)",
      name, value);
}

TEST_F(ClusterTest, TransitionDelayPostponesThePlan) {
  start();
  cluster->configure("crm_config", property_set("transition-delay", "5s"));
  ASSERT_TRUE(cluster->settle());
  cluster->primitive("r");
  cluster->run_for(Seconds(4));
  EXPECT_EQ(cluster->where("r"), Names{});
  cluster->run_for(Seconds(8));
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
}

TEST_F(ClusterTest, ANodeThatStartsAloneIsDcAfterDcDeadtime) {
  start();
  cluster->configure("crm_config", property_set("dc-deadtime", "1min"));
  ASSERT_TRUE(cluster->settle());
  for (const char* node : {"n1", "n2", "n3"}) cluster->crash(node);
  cluster->boot("n2");
  cluster->run_for(Seconds(58));
  EXPECT_EQ(cluster->node("n2").status().dc, "");
  cluster->run_for(Seconds(4));
  EXPECT_EQ(cluster->node("n2").status().dc, "n2");
}

TEST_F(ClusterTest, AMonitorThatStartsHoursLaterHoldsNothingUp) {
  start();
  cluster->configure(
      "resources",
      R"(<primitive id="r" class="ocf" provider="pacemaker" type="Dummy"><operations>)"
      R"(<op id="m" name="monitor" interval="86400000" start-delay="7200000"/></operations></primitive>)");
  ASSERT_TRUE(cluster->settle());
  cluster->run_for(Seconds(3600));
  cluster->primitive("other");
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->where("other"), Names{"n1"});
  cluster->dies("n1", "r");
  cluster->run_for(Seconds(3500));
  EXPECT_EQ(count("n1 r start"), 1U);
  cluster->run_for(Seconds(200));
  EXPECT_EQ(count("n1 r start"), 2U);
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
}

TEST_F(ClusterTest, AttributesWhoseNamesGiveOneIdAreKeptApart) {
  start();
  const auto names = {"a#b", "a:b", "a.b", "a.b-2"};
  for (const bool permanent : {false, true}) {
    for (const char* name : names) {
      cluster->node("n2").set_attribute("n2", name, name, permanent,
                                        [](const Result<void>& set) { EXPECT_TRUE(set); });
      ASSERT_TRUE(cluster->settle());
    }
    for (const char* name : names)
      EXPECT_EQ(attribute_value(cluster->node("n1").cib().document(), "n2", name, permanent), name);
  }
}

}  // namespace
}  // namespace systole::controller
