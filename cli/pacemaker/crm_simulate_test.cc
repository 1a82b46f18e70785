// crm_simulate as its users see it. What is expected is what Pacemaker 2.1.5 prints for the same document and
// options; tests/simulate_peer.py compares many more.
#include <gtest/gtest.h>

#include <filesystem>

#include "admin/session/host.h"
#include "cli/testing/tools_test_support.h"

namespace systole::cli {
namespace {

// db runs on n1; web is to follow it.
constexpr std::string_view kCluster = R"(<cib crm_feature_set="3.16.1" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="o">
      <nvpair id="o1" name="stonith-enabled" value="false"/>
      <nvpair id="o2" name="placement-strategy" value="balanced"/>
    </cluster_property_set></crm_config>
    <nodes>
      <node id="1" uname="n1"><utilization id="u1"><nvpair id="u11" name="cpu" value="4"/></utilization></node>
      <node id="2" uname="n2"><utilization id="u2"><nvpair id="u21" name="cpu" value="2"/></utilization></node>
    </nodes>
    <resources>
      <primitive id="db" class="ocf" provider="pacemaker" type="Dummy">
        <utilization id="u3"><nvpair id="u31" name="cpu" value="2"/></utilization>
      </primitive>
      <primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints><rsc_order id="c" first="db" then="web"/></constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1"><lrm_resources>
        <lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy">
          <lrm_rsc_op id="db_last_0" operation="start" operation_key="db_start_0" call-id="5" rc-code="0"
            op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"
            op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
        </lrm_resource>
        <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
          <lrm_rsc_op id="web_last_0" operation="monitor" operation_key="web_monitor_0" call-id="3" rc-code="7"
            op-status="0" interval="0" transition-key="2:1:7:x" transition-magic="0:7;2:1:7:x"/>
        </lrm_resource>
      </lrm_resources></lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2"><lrm_resources>
        <lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy">
          <lrm_rsc_op id="db_last_0" operation="monitor" operation_key="db_monitor_0" call-id="3" rc-code="7"
            op-status="0" interval="0" transition-key="3:1:7:x" transition-magic="0:7;3:1:7:x"/>
        </lrm_resource>
        <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
          <lrm_rsc_op id="web_last_0" operation="monitor" operation_key="web_monitor_0" call-id="4" rc-code="7"
            op-status="0" interval="0" transition-key="4:1:7:x" transition-magic="0:7;4:1:7:x"/>
        </lrm_resource>
      </lrm_resources></lrm>
    </node_state>
  </status>
</cib>)";

class CrmSimulate : public testing::Test {
 protected:
  Outcome run(std::vector<std::string> options) {
    options.insert(options.begin(), "crm_simulate");
    return Bench(kCluster).run(std::move(options));
  }
  // Of an XML result: one of its parts, as it is written.
  std::string part(std::vector<std::string> options, const std::string& element) {
    options.insert(options.end(), {"-L", "--output-as=xml"});
    const std::string out = run(std::move(options)).out, end = "</" + element + ">\n";
    const std::size_t from = out.find("  <" + element), to = out.find(end);
    return from == std::string::npos || to == std::string::npos ? out
                                                                : out.substr(from, to + end.size() - from);
  }
};

constexpr const char* kStatus = R"(Current cluster status:
  * Node List:
    * Online: [ n1 n2 ]

  * Full List of Resources:
    * db	(ocf:pacemaker:Dummy):	 Started n1
    * web	(ocf:pacemaker:Dummy):	 Stopped
)";

TEST_F(CrmSimulate, DecidesOnlyWhenAsked) {
  const std::string summary =
      fmt::format("{}\nTransition Summary:\n  * Start      web     (    n2 )\n", kStatus);
  EXPECT_EQ(run({"-L"}).out, kStatus);
  EXPECT_EQ(run({"-LR"}).out, summary);
  EXPECT_EQ(run({"-LG", "/dev/null"}).out, summary);
  EXPECT_EQ(run({"-LQ"}).out, "");
  EXPECT_EQ(run({"-L", "-u", "n2"}).out,
            fmt::format("{}\nPerforming Requested Modifications:\n  * Bringing node n2 online\n", kStatus));
}

TEST_F(CrmSimulate, RefusesATimeThatItCannotRepresent) {
  EXPECT_NE(run({"-LR", "-t", "2261-12-31"}).out.find("cluster time: 2261-12-31"), std::string::npos);
  for (const char* time : {"0001-01-01", "9999-12-31", "1700000000000"}) {
    const Outcome refused = run({"-LR", "-t", time});
    EXPECT_NE(refused.code, 0) << time;
    EXPECT_NE(refused.err.find("outside the years 1678 to 2261"), std::string::npos) << refused.err;
  }
}

TEST_F(CrmSimulate, VerifiesAPlan) {
  const Outcome verified = run({"-L", "--verify"});
  EXPECT_EQ(verified.code, 0);
  EXPECT_EQ(verified.out, run({"-LR"}).out + "\nPlan Verification:\n  * No violations\n");
}

TEST_F(CrmSimulate, ShowsWhatCapacityIsTaken) {
  EXPECT_EQ(run({"-LQU"}).out, R"(Original: n1 capacity: cpu=4
Original: n2 capacity: cpu=2
pcmk__finalize_assignment: db utilization on n1: cpu=2
pcmk__finalize_assignment: web utilization on n2:
Remaining: n1 capacity: cpu=2
Remaining: n2 capacity: cpu=2
)");
  EXPECT_EQ(part({"-s", "-U"}, "allocations_utilizations"), R"(  <allocations_utilizations>
    <capacity node="n1" comment="Original">
      <cpu>4</cpu>
    </capacity>
    <capacity node="n2" comment="Original">
      <cpu>2</cpu>
    </capacity>
    <node_weight function="pcmk__primitive_assign" node="n1" score="0" id="db"/>
    <node_weight function="pcmk__primitive_assign" node="n2" score="0" id="db"/>
    <utilization resource="db" node="n1" function="pcmk__finalize_assignment">
      <cpu>2</cpu>
    </utilization>
    <node_weight function="pcmk__primitive_assign" node="n1" score="0" id="web"/>
    <node_weight function="pcmk__primitive_assign" node="n2" score="0" id="web"/>
    <utilization resource="web" node="n2" function="pcmk__finalize_assignment"/>
    <capacity node="n1" comment="Remaining">
      <cpu>2</cpu>
    </capacity>
    <capacity node="n2" comment="Remaining">
      <cpu>2</cpu>
    </capacity>
  </allocations_utilizations>
)");
}

TEST_F(CrmSimulate, WritesModificationsAsXml) {
  EXPECT_EQ(part({"-q", "1", "-w", "0", "-u", "n2", "-d", "n1", "-g", "T", "-b", "T", "-r", "T", "-e", "T"},
                 "modifications"),
            R"(  <modifications quorum="1" watchdog="0">
    <modify_node action="Online" node="n2"/>
    <modify_node action="Offline" node="n1"/>
    <modify_ticket action="Granting" ticket="T"/>
    <modify_ticket action="Revoking" ticket="T"/>
    <modify_ticket action="Standby" ticket="T"/>
    <modify_ticket action="Activating" ticket="T"/>
  </modifications>
)");
  EXPECT_EQ(part({"-i", "db_monitor_10000@n1=7"}, "modifications"), R"(  <modifications>
    <inject_spec spec="db_monitor_10000@n1=7"/>
    <inject_attr name="fail-count-db#monitor_10000" value="value++" node_path="/node_state" cib_node="1"/>
    <inject_attr name="last-failure-db#monitor_10000" value="1700000000" node_path="/node_state" cib_node="1"/>
  </modifications>
)");
}

TEST_F(CrmSimulate, WritesTheTransitionAsXml) {
  const std::vector<std::string> failing{"-F", "web_start_0@n2=1"};
  EXPECT_EQ(part(failing, "actions"), R"(  <actions>
    <rsc_action action="start" resource="web" node="n2"/>
  </actions>
)");
  EXPECT_EQ(part(failing, "transition"), R"(  <transition>
    <rsc_action resource="web" op="start" node="n2"/>
    <inject_attr name="fail-count-web#start_0" value="value++" node_path="/node_state" cib_node="2"/>
    <inject_attr name="last-failure-web#start_0" value="1700000000" node_path="/node_state" cib_node="2"/>
  </transition>
)");
  EXPECT_NE(
      part(failing, "revised_cluster_status")
          .find(R"(<resource id="web" resource_agent="ocf:pacemaker:Dummy" role="Started" active="true" )"
                R"(orphaned="false" blocked="false" managed="true" failed="true" failure_ignored="false" )"
                R"(nodes_running_on="1">)"),
      std::string::npos);
}

TEST_F(CrmSimulate, ErrorsAreXmlToo) {
  const Outcome got = run({"-L", "-i", "nonsense", "--output-as=xml"});
  EXPECT_EQ(got.code, 64);
  EXPECT_NE(got.out.find(R"(<status code="64" message="Incorrect usage">)"), std::string::npos) << got.out;
  EXPECT_EQ(run({"-L", "--output-as=json"}).code, 64);
}

TEST_F(CrmSimulate, DrawsActionsInPacemakersColours) {
  const std::string file = testing::TempDir() + "crm_simulate_test.dot";
  const auto drawn = [&](std::vector<std::string> options) {
    options.insert(options.end(), {"-LQ", "-D", file});
    EXPECT_EQ(run(std::move(options)).code, 0);
    std::string text = read_file(file, 1 << 20).value_or("");
    std::filesystem::remove(file);
    return text;
  };
  const std::string plan = drawn({}), all = drawn({"-a"});
  for (const std::string& text : {plan, all})
    EXPECT_NE(text.find(R"("web_start_0 n2" [ style=bold color="green" fontcolor="black"])"),
              std::string::npos)
        << text;
  for (const char* line : {R"("db_start_0 n1" [ style=dashed color="blue" fontcolor="black"])",
                           R"("db_start_0 n1" -> "web_start_0 n2" [ style = dashed])"}) {
    EXPECT_EQ(plan.find(line), std::string::npos) << plan;
    EXPECT_NE(all.find(line), std::string::npos) << all;
  }
}

}  // namespace
}  // namespace systole::cli
