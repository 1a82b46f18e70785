#include "controller/left_attributes.h"

#include "controller/records/attributes.h"
#include "controller/testing/cluster_fixture.h"

namespace systole::controller {
namespace {

// Every node has pingd and a promotion score. The last one is the primary of db.
class RestartInMaintenance : public ClusterTest {
 protected:
  void begin(unsigned nodes, bool fencing = true) {
    start(nodes, fencing);
    use_the_scheduler();
    cluster->cloned.insert("db");
    cluster->configure(
        "resources",
        R"(<clone id="c"><meta_attributes id="cm"><nvpair id="p" name="promotable" value="true"/>)"
        R"(</meta_attributes><primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/>)"
        R"(</clone>)");
    for (unsigned i = nodes; i > 0; --i) {
      set(fmt::format("n{}", i), "master-db", std::to_string(10 * i));
      set(fmt::format("n{}", i), "pingd", "1");
    }
    ASSERT_EQ(count(fmt::format("n{} db promote", nodes)), 1U);
    maintenance(true);
    cluster->ran.clear();
  }
  void rest() {
    cluster->run_for(Seconds(30));
    ASSERT_TRUE(cluster->settle());
  }
  void set(const std::string& node, const std::string& name, const std::string& value) {
    cluster->node("n1").set_attribute(node, name, value, false, [](const auto&) {});
    rest();
  }
  void maintenance(bool on) {
    cib::Op op;
    op.kind = cib::Op::Kind::kModify;
    op.section = "crm_config";
    op.allow_create = true;
    op.xml = fmt::format(R"(<cluster_property_set id="cib-bootstrap-options">)"
                         R"(<nvpair id="m" name="maintenance-mode" value="{}"/></cluster_property_set>)",
                         on);
    cluster->change(std::move(op));
    rest();
  }
  void stop(const std::string& node) {
    cluster->node(node).shutdown();
    cluster->run_for(Seconds(60));
    ASSERT_FALSE(cluster->up(node));
  }
  void boot(const std::string& node) {
    cluster->boot(node);
    rest();
  }
  std::string attributes(const std::string& node) {
    const auto value = [&](const char* name) {
      return attribute_value(cluster->node("n1").cib().document(), node, name, false).value_or("-");
    };
    return value("pingd") + " " + value("master-db");
  }
  void expect_nothing_moves() {
    maintenance(false);
    for (const std::string& action : cluster->ran)
      EXPECT_TRUE(action.ends_with(" monitor") || action.ends_with(" notify")) << action;
  }
};

TEST_F(RestartInMaintenance, EachDaemonInTurnKeepsItsAttributes) {
  begin(3, false);
  for (const char* node : {"n3", "n1", "n2", "n3"}) {
    stop(node);
    boot(node);
  }
  EXPECT_EQ(attributes("n1") + ", " + attributes("n3"), "1 10, 1 30");
  expect_nothing_moves();
}

TEST_F(RestartInMaintenance, AllDaemonsAtOnceKeepTheirs) {
  begin(3);
  for (const char* node : {"n3", "n2", "n1"}) stop(node);
  for (const char* node : {"n3", "n2"}) cluster->boot(node);
  cluster->run_for(Seconds(60));
  boot("n1");
  EXPECT_EQ(attributes("n1") + ", " + attributes("n2") + ", " + attributes("n3"), "1 10, 1 20, 1 30");
  expect_nothing_moves();
}

TEST_F(RestartInMaintenance, AClusterOfOneKeepsThem) {
  begin(1, false);
  stop("n1");
  boot("n1");
  EXPECT_EQ(attributes("n1"), "1 10");
  expect_nothing_moves();
}

TEST_F(RestartInMaintenance, AnUnhealthyNodeStaysUnhealthy) {
  begin(3);
  set("n2", "#health-disk", "red");
  stop("n2");
  boot("n2");
  EXPECT_EQ(attribute_value(cluster->node("n1").cib().document(), "n2", "#health-disk", false).value_or("-"),
            "red");
}

TEST_F(RestartInMaintenance, ARebootErasesThem) {
  begin(3);
  stop("n3");
  cluster->crash("n3");
  boot("n3");
  EXPECT_EQ(attributes("n3"), "- -");
}

TEST_F(RestartInMaintenance, SoDoesARestartThatHasStoppedTheServices) {
  begin(3);
  stop("n2");
  boot("n2");
  maintenance(false);
  stop("n2");
  boot("n2");
  EXPECT_EQ(attributes("n2"), "- -");
}

TEST_F(RestartInMaintenance, SoDoesAFencingThatTheHostHasOutlived) {
  begin(3);
  stop("n3");
  cluster->fence_lies = true;
  maintenance(false);
  ASSERT_EQ(cluster->fenced, std::vector<std::string>{"n3"});
  boot("n3");
  EXPECT_EQ(attributes("n3"), "- -");
}

TEST_F(RestartInMaintenance, AnOldScoreDoesNotDeposeANewerPrimaryAlsoAfterAStartAlone) {
  begin(3, false);
  stop("n2");
  maintenance(false);
  set("n3", "master-db", "");
  ASSERT_EQ(count("n1 db promote"), 1U);
  cluster->partition({{"n1", "n3"}, {"n2"}});
  maintenance(true);
  boot("n2");
  cluster->partition({{"n1", "n2", "n3"}});
  rest();
  maintenance(false);
  EXPECT_EQ(attributes("n2"), "1 -");
  EXPECT_EQ(count("n1 db demote"), 0U);
}

}  // namespace
}  // namespace systole::controller
