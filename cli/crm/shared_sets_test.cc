// The shell and Pacemaker's tools on a CIB whose resources share attribute sets.
#include <gmock/gmock.h>

#include "cib/reading/counting.h"
#include "cli/crm/testing/shell_test_support.h"
#include "cli/testing/tools_test_support.h"

namespace systole::crm {
namespace {

constexpr const char* kSharedSets = R"(<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.7" epoch="5"
    num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1"><configuration>
  <crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/>
    </cluster_property_set></crm_config>
  <nodes>
    <node id="1" uname="n1"><instance_attributes id="rack"><nvpair id="r1" name="rack" value="4"/>
      </instance_attributes><utilization id="size"><nvpair id="u1" name="cpu" value="8"/></utilization></node>
    <node id="2" uname="n2"><instance_attributes id-ref="rack"/></node></nodes>
  <resources>
    <primitive id="a" class="ocf" provider="heartbeat" type="Dummy">
      <meta_attributes id="common"><nvpair id="c1" name="migration-threshold" value="3"/></meta_attributes>
      <meta_attributes id="promo"><nvpair id="p1" name="promotable" value="true"/>
        <nvpair id="p2" name="master-max" value="2"/></meta_attributes></primitive>
    <primitive id="b" class="ocf" provider="heartbeat" type="Dummy">
      <instance_attributes id="elsewhere" score="2"><rule id="on-n2" score="1">
        <expression id="e" attribute="#uname" operation="ne" value="n1"/></rule>
        <nvpair id="i1" name="fake" value="there"/></instance_attributes>
      <instance_attributes id="otherwise" score="1"><nvpair id="i2" name="fake" value="here"/></instance_attributes>
      <meta_attributes id-ref="common"/><utilization id-ref="size"/></primitive>
    <clone id="db-clone"><meta_attributes id-ref="promo"/>
      <primitive id="db" class="ocf" provider="heartbeat" type="Dummy"/></clone></resources>
  <constraints>
    <rsc_colocation id="b-with-db" rsc="b" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>
  </constraints></configuration>
  <status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
    <transient_attributes id="1"><instance_attributes id="status-1">
      <nvpair id="s1" name="fail-count-b#monitor_10000" value="1"/></instance_attributes></transient_attributes>
    <lrm id="1"><lrm_resources><lrm_resource id="b" class="ocf" provider="heartbeat" type="Dummy">
      <lrm_rsc_op id="b_last_0" operation="start" transition-key="2:1:0:u" call-id="2" rc-code="0" op-status="0"
        interval="0"/></lrm_resource></lrm_resources></lrm></node_state></status></cib>)";

class SharedSetsTest : public ShellTest {
 protected:
  void SetUp() override {
    ShellTest::SetUp();
    document_ = std::make_unique<cib::Document>(tools_.document.clone());
  }

  cli::Bench tools_{kSharedSets};
};

TEST_F(SharedSetsTest, AColocationWithAClonePromotableByReferenceIsNotCalledBroken) {
  const auto objects = [this] {
    run("configure verify");
    return console_.all.find("b-with-db does not work") != std::string::npos;
  };
  EXPECT_FALSE(objects()) << console_.all;
  cib::find_resource(*document_, "db-clone").remove_child("meta_attributes");
  EXPECT_TRUE(objects()) << console_.all;
}

TEST_F(SharedSetsTest, EveryToolShowsTheValueInEffect) {
  EXPECT_THAT(tools_.run({"crm_mon", "-1", "-f"}).out,
              testing::HasSubstr("b: migration-threshold=3 fail-count=1"));
  EXPECT_EQ(tools_.run({"crm_resource", "-r", "b", "--meta", "-g", "migration-threshold"}).out, "3\n");
  EXPECT_EQ(run_ok("resource meta b show migration-threshold"), "3\n");
  EXPECT_EQ(tools_.run({"crm_resource", "-r", "b", "-g", "fake"}).out, "here\n");
  EXPECT_EQ(run_ok("resource param b show fake"), "here\n");
  EXPECT_EQ(tools_.run({"crm_resource", "-r", "b", "--utilization", "-g", "cpu"}).out, "8\n");
  EXPECT_EQ(run_ok("resource utilization b show cpu"), "8\n");
  EXPECT_EQ(run_ok("resource meta db-clone show promoted-max"), "2\n");
  EXPECT_EQ(run_ok("node attribute n2 show rack"), "scope=nodes  name=rack value=4\n");
  run_fails("resource meta b show priority");
}

// The sums are those that the CIB operation of release 0.2.0 computes, so members of both releases agree.
TEST_F(SharedSetsTest, AllWaysOfCountingGiveOneSum) {
  const struct {
    const char *before, *step, *sum;
  } rows[] = {{"4", "++", "5"},
              {"INFINITY", "+=-5", "INFINITY"},
              {"-5", "+=INFINITY", "INFINITY"},
              {"-INFINITY", "+=5", "-999995"},
              {"5", "+=-INFINITY", "-999995"},
              {"999999", "++", "INFINITY"},
              {"-999999", "+=-7", "-INFINITY"},
              {"+5s", "+=2x", "7"},
              {"infinity", "++", "1"},
              {"red", "++", "1"},
              {"99999999999999999999", "++", "1"}};
  for (const auto& [before, step, sum] : rows) {
    SCOPED_TRACE(fmt::format("{} {}", before, step));
    EXPECT_EQ(cib::counted(before, step), sum) << "as the daemon counts an attribute";
    for (const char* lifetime : {"reboot", "forever"}) {
      const auto attribute = [&](const std::string& option, const std::string& value) {
        return tools_.run({"crm_attribute", "-N", "n1", "-l", lifetime, "-n", "x", option, value}).out;
      };
      attribute("-v", before);
      attribute("-v", fmt::format("value{}", step));
      EXPECT_EQ(attribute("-G", "-q"), fmt::format("{}\n", sum)) << lifetime;
    }
    for (const std::string& value : {std::string(before), fmt::format("value{}", step)})
      tools_.run({"cibadmin", "--modify", "-X", fmt::format(R"(<nvpair id="r1" value="{}"/>)", value)});
    EXPECT_STREQ(tools_.document.root().select_node("//nvpair[@id='r1']/@value").attribute().value(), sum);
  }
}

}  // namespace
}  // namespace systole::crm
