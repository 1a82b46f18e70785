// The DC records the stop of a promotable instance whose node does not answer. There is no fencing.
#include "controller/testing/cluster_fixture.h"

namespace systole::controller {
namespace {

class UnansweredStop : public ClusterTest {
 protected:
  // A node waits for ever for an agent with the timeout 0, and the DC for a minute.
  void SetUp() override {
    start(3, false);
    use_the_scheduler();
    cluster->cloned.insert("db");
    for (const int node : {1, 2, 3}) give(node, "master-db", std::to_string(node));
    cluster->configure("resources", R"(<clone id="dbs">
        <meta_attributes id="dbs-m"><nvpair id="dbs-p" name="promotable" value="true"/></meta_attributes>
        <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"><operations>
          <op id="db-s" name="stop" interval="0" timeout="0"/></operations></primitive></clone>)");
    ASSERT_TRUE(cluster->settle());
    ASSERT_EQ(count("n3 db promote"), 1U);
    cluster->fails_next("n3", "db", "demote", 1);
  }
  void give(int node, const char* name, const std::string& value) {
    cluster->change({.kind = cib::Op::Kind::kModify,
                     .section = "nodes",
                     .xml = fmt::format(R"(<node id="{0}"><instance_attributes id="nodes-{0}">)"
                                        R"(<nvpair id="nodes-{0}-{1}" name="{1}" value="{2}"/>)"
                                        "</instance_attributes></node>",
                                        node, name, value)});
  }
  void wait_for_the_dcs_record() {
    cluster->run_for(Seconds(90));
    ASSERT_NE(cluster->query("n2", "//lrm_rsc_op[@exit-reason='the node did not answer']"), "");
  }
};

TEST_F(UnansweredStop, AfterAFailedDemotionNothingIsPromoted) {
  cluster->hanging.insert("n3 db stop");
  give(2, "master-db", "1000");
  wait_for_the_dcs_record();
  EXPECT_EQ(count("n2 db promote"), 0U);
}

TEST_F(UnansweredStop, AFailedDemotionFromWhichItHasRecoveredDoesNotCount) {
  give(2, "master-db", "1000");
  ASSERT_TRUE(cluster->settle());
  ASSERT_EQ(count("n2 db promote"), 1U);
  cluster->hanging.insert("n3 db stop");
  give(3, "standby", "on");
  wait_for_the_dcs_record();
  EXPECT_EQ(count("n2 db demote"), 0U);
}

}  // namespace
}  // namespace systole::controller
