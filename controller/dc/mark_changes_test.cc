// A marked move promotes its node once, and a mark does not outlive its value.
#include "controller/dc/mark_changes.h"

#include <gmock/gmock.h>

#include "cib/tree/marks.h"
#include "controller/testing/cluster_fixture.h"
#include "pengine/analysis/whatif.h"

namespace systole::controller {
namespace {

std::string with_mark(const std::string& xml) {
  const auto parsed = cib::parse_xml(xml);
  const pugi::xml_node element = parsed->document_element();
  cib::tree::add_mark(element.child("nvpair").empty() ? element : element.child("nvpair"));
  return cib::to_xml(element);
}

// As with redis, every copy has a promotion score as soon as it runs, and a promotion does not change them.
class MarkChanges : public ClusterTest {
 protected:
  static constexpr const char* kMove =
      R"(<rsc_location id="cli-prefer-dbs" rsc="dbs" role="Started" node="n1" score="INFINITY"/>)";

  void SetUp() override {
    start();
    use_the_scheduler();
    cluster->cloned.insert("db");
    for (const int node : {1, 2, 3}) set_node_attribute(node, "master-db", std::to_string(node));
    cluster->configure("resources", R"(<clone id="dbs">
        <meta_attributes id="dbs-m"><nvpair id="dbs-p" name="promotable" value="true"/></meta_attributes>
        <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"><operations>
          <op id="db-1" name="monitor" interval="1s" role="Promoted"/></operations></primitive></clone>)");
    ASSERT_TRUE(cluster->settle());
    ASSERT_EQ(count("n3 db promote"), 1U);
  }
  void set_node_attribute(int node, const char* name, const std::string& value) {
    cluster->change({.kind = cib::Op::Kind::kModify,
                     .section = "nodes",
                     .xml = fmt::format(R"(<node id="{0}"><instance_attributes id="nodes-{0}">)"
                                        R"(<nvpair id="nodes-{0}-{1}" name="{1}" value="{2}"/>)"
                                        "</instance_attributes></node>",
                                        node, name, value)});
    ASSERT_TRUE(cluster->settle());
  }
  void move_to_n1(const std::string& constraint) {
    cluster->configure("constraints", constraint);
    ASSERT_TRUE(cluster->settle());
    ASSERT_EQ(count("n1 db promote"), 1U);
  }
  void expect_ended() {
    ASSERT_TRUE(cluster->settle());
    EXPECT_EQ(cluster->where("db"), Names({"n1", "n2", "n3"}));
    EXPECT_EQ(count("n1 db promote"), 1U);
    EXPECT_EQ(count("n3 db promote"), 2U);
    EXPECT_EQ(cluster->query("n2", "//rsc_location"), "");
  }
};

TEST_F(MarkChanges, AMoveHoldsWhileItsNodeIsThePrimary) {
  move_to_n1(with_mark(kMove));
  set_node_attribute(2, "standby", "on");
  set_node_attribute(2, "standby", "off");
  cluster->run_for(Seconds(30));
  EXPECT_EQ(count("n1 db demote"), 0U);
  EXPECT_THAT(cluster->query("n2", "//rsc_location"), testing::HasSubstr("cli-prefer-dbs"));
}

TEST_F(MarkChanges, TheRoleDoesNotReturnAfterAStandby) {
  move_to_n1(with_mark(kMove));
  set_node_attribute(1, "standby", "on");
  set_node_attribute(1, "standby", "off");
  expect_ended();
}

TEST_F(MarkChanges, TheRoleDoesNotReturnAfterACrashOfTheCopy) {
  move_to_n1(with_mark(kMove));
  cluster->dies("n1", "db");
  cluster->run_for(Seconds(5));
  expect_ended();
}

TEST_F(MarkChanges, TheRoleDoesNotReturnAfterTheLossOfItsNodeWhichWasTheDc) {
  move_to_n1(with_mark(kMove));
  cluster->crash("n1");
  ASSERT_TRUE(cluster->settle());
  cluster->boot("n1");
  expect_ended();
}

TEST_F(MarkChanges, AMoveThatWouldWaitForItsCopyEnds) {
  set_node_attribute(1, "standby", "on");
  cluster->configure("constraints", with_mark(kMove));
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(cluster->query("n2", "//rsc_location"), "");
  set_node_attribute(1, "standby", "off");
  EXPECT_EQ(count("n1 db promote"), 0U);
}

TEST_F(MarkChanges, AConstraintWithoutAMarkIsLeftAlone) {
  move_to_n1(kMove);
  set_node_attribute(1, "standby", "on");
  set_node_attribute(1, "standby", "off");
  EXPECT_EQ(count("n1 db promote"), 2U);
}

TEST_F(MarkChanges, AMarkGoesWhenAnotherToolChangesItsValue) {
  const auto set = [](const char* value) {
    return fmt::format(R"(<cluster_property_set id="o"><nvpair id="m" name="maintenance-mode" value="{}"/>)"
                       "</cluster_property_set>",
                       value);
  };
  cluster->configure("crm_config", with_mark(set("true")));
  ASSERT_TRUE(cluster->settle());
  EXPECT_THAT(cluster->query("n2", "//nvpair[@id='m']"), testing::HasSubstr("systole-mark"));
  for (const char* value : {"false", "true"}) {
    cluster->change({.kind = cib::Op::Kind::kModify, .section = "crm_config", .xml = set(value)});
    ASSERT_TRUE(cluster->settle());
  }
  EXPECT_THAT(cluster->query("n2", "//nvpair[@id='m']"),
              testing::AllOf(testing::HasSubstr("true"), testing::Not(testing::HasSubstr("systole-mark"))));
}

// box-0 runs on n1 and is promoted, and box-1 runs on n2.
TEST(MarkChangesOfBundles, OnlyTheMoveOfThePrimaryEnds) {
  for (const char* target : {"box-1", "n2"}) {
    auto document = cib::Document::parse(R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1"
        num_updates="0"><configuration><crm_config><cluster_property_set id="o">
        <nvpair id="s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
        <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/>
          <node id="box-0" uname="box-0" type="remote"><instance_attributes id="a0">
            <nvpair id="s0" name="master-db" value="10"/></instance_attributes></node>
          <node id="box-1" uname="box-1" type="remote"><instance_attributes id="a1">
            <nvpair id="s1" name="master-db" value="1"/><nvpair id="away" name="standby" value="off"/>
          </instance_attributes></node></nodes>
        <resources><bundle id="box"><podman image="x" replicas="2" promoted-max="1"/><network control-port="3122"/>
          <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/></bundle></resources>
        <constraints/></configuration><status/></cib>)");
    ASSERT_TRUE(document);
    pengine::Situation situation{std::move(*document)};
    cib::Document& live = situation.document;
    for (const char* node : {"n1", "n2"}) pengine::inject_node(live, node, true, true);
    pengine::inject_quorum(live, true);
    const auto plan = [&] {
      MarkChange change = mark_change(live, pengine::schedule(live), {});
      EXPECT_TRUE(!change.op || cib::apply(live, *change.op));
      pengine::settle(situation, {});
      return change.ended;
    };
    plan();
    const std::string moves =
        with_mark(
            R"(<rsc_location id="cli-prefer-box" rsc="box" role="Started" node="n1" score="INFINITY"/>)") +
        with_mark(fmt::format(
            R"(<rsc_location id="cli-prefer-role" rsc="box" role="Promoted" node="{}" score="INFINITY"/>)",
            target));
    live.section("constraints")
        .append_buffer(moves.data(), moves.size(), pugi::parse_default | pugi::parse_comments);
    EXPECT_THAT(plan(), testing::IsEmpty()) << target;
    EXPECT_THAT(plan(), testing::IsEmpty()) << target;
    live.section("nodes").select_node(".//nvpair[@id='away']").node().attribute("value") = "on";
    EXPECT_THAT(plan(), testing::ElementsAre("cli-prefer-role")) << target;
  }
}

}  // namespace
}  // namespace systole::controller
