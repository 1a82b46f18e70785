// What the DC writes about nodes, as tables of documents before and after.
#include "controller/records/node_states.h"

#include <gtest/gtest.h>

#include "controller/dc/cluster_properties.h"
#include "controller/dc/dc.h"
#include "controller/majority.h"
#include "controller/messages.pb.h"
#include "controller/records/attributes.h"
#include "controller/records/cleanup.h"
#include "controller/records/properties.h"
#include "controller/records/results.h"

namespace systole::controller {
namespace {

membership::ClusterConfig three() {
  membership::ClusterConfig config;
  config.totem.cluster_name = "web";
  for (unsigned i = 1; i <= 3; ++i) config.nodes.push_back({NodeId{i}, fmt::format("n{}", i), {}, 1});
  return config;
}

membership::View view(std::vector<std::pair<unsigned, std::uint64_t>> lives) {
  membership::View v;
  v.id = {5, NodeId{lives.front().first}};
  for (const auto& [id, incarnation] : lives) v.members.push_back({NodeId{id}, Incarnation{incarnation}});
  return v;
}

membership::Quorum quorate(std::uint64_t overtaken = 0) {
  membership::Quorum quorum;
  quorum.quorate = true;
  quorum.overtaken = overtaken;
  return quorum;
}

std::string attribute(const cib::Document& d, const std::string& node, const char* name) {
  return node_state(d, node).attribute(name).value();
}

// Applies, and says that it could be.
void make(cib::Document& d, const std::optional<cib::Op>& op) {
  ASSERT_TRUE(op);
  const auto applied = cib::apply(d, *op);
  ASSERT_TRUE(applied) << applied.error().message;
}

// A document in which n1..n3 are members with incarnation 10*id and have a history.
cib::Document running() {
  cib::Document d = cib::Document::empty();
  make(d, view_update(d, view({{1, 10}, {2, 20}, {3, 30}}), quorate(), {}, three()));
  for (unsigned i = 1; i <= 3; ++i) {
    const std::string lrm = fmt::format(
        R"(<lrm id="{0}"><lrm_resources><lrm_resource id="r" class="ocf" provider="p" type="D">)"
        R"(<lrm_rsc_op id="r_last_0"/><lrm_rsc_op id="r_last_failure_0" operation="start" interval="0"/></lrm_resource></lrm_resources></lrm>)",
        i);
    const std::string attributes = fmt::format(
        R"(<transient_attributes id="{0}"><instance_attributes id="status-{0}"><nvpair id="status-{0}-f" name="fail-count-r#start_0" value="1"/>)"
        R"(<nvpair id="status-{0}-x" name="x" value="y"/></instance_attributes></transient_attributes>)",
        i);
    make(d,
         own_state(fmt::format("n{}", i), {NodeId{i}, Incarnation{10 * i}}, "3.16.1", true, lrm, attributes));
  }
  return d;
}

TEST(ViewUpdate, MembersOfAnEmptyDocumentAreEnteredAsJoining) {
  cib::Document d = cib::Document::empty();
  make(d, view_update(d, view({{1, 10}, {3, 30}}), quorate(), {}, three()));
  EXPECT_EQ(attribute(d, "n1", "join"), "pending");
  EXPECT_EQ(attribute(d, "n3", "in_ccm"), "true");
  EXPECT_EQ(attribute(d, "n3", "incarnation"), "30");
  EXPECT_FALSE(node_state(d, "n2"));
  EXPECT_STREQ(d.root().attribute("have-quorum").value(), "1");
  EXPECT_STREQ(d.root().attribute("dc-uuid").value(), "1");
  EXPECT_EQ(joining_nodes(d), (std::vector<std::string>{"n1", "n3"}));
}

TEST(ViewUpdate, AMemberThatSpokeForItselfStaysOneAndNothingChangesTwice) {
  const cib::Document d = running();
  EXPECT_EQ(attribute(d, "n2", "join"), "member");
  EXPECT_TRUE(joining_nodes(d).empty());
  EXPECT_FALSE(view_update(d, view({{1, 10}, {2, 20}, {3, 30}}), quorate(), {}, three()));
}

TEST(ViewUpdate, ANodeThatLeftWithoutLeaveIsLostAndExpected) {
  cib::Document d = running();
  make(d, view_update(d, view({{1, 10}, {2, 20}}), quorate(), {}, three()));
  EXPECT_EQ(attribute(d, "n3", "in_ccm"), "false");
  EXPECT_EQ(attribute(d, "n3", "crmd"), "offline");
  EXPECT_EQ(attribute(d, "n3", "expected"), "member");
  EXPECT_TRUE(node_state(d, "n3").child("lrm"));
  EXPECT_FALSE(forget_departed(d, view({{1, 10}, {2, 20}})));
}

TEST(ViewUpdate, ANewLifeAndAnotherHistoryBothJoinAnew) {
  cib::Document d = running();
  make(d, view_update(d, view({{1, 10}, {2, 21}, {3, 30}}), quorate(), {NodeId{3}}, three()));
  EXPECT_EQ(attribute(d, "n1", "join"), "member");
  EXPECT_EQ(attribute(d, "n2", "join"), "pending");
  EXPECT_EQ(attribute(d, "n3", "join"), "pending");
}

TEST(ViewUpdate, ANodeToldToGoIsNotExpectedBackByAnotherView) {
  cib::Document d = running();
  make(d, leaving("n3", NodeId{3}));
  EXPECT_EQ(attribute(d, "n3", "expected"), "down");
  make(d, view_update(d, view({{1, 10}, {3, 30}}), quorate(), {}, three()));
  EXPECT_EQ(attribute(d, "n3", "expected"), "down");
  make(d, view_update(d, view({{1, 10}}), {}, {}, three()));
  EXPECT_EQ(attribute(d, "n3", "expected"), "down");
  EXPECT_EQ(attribute(d, "n3", "crmd"), "offline");
  make(d, forget_departed(d, view({{1, 10}})));
  EXPECT_FALSE(node_state(d, "n3").child("transient_attributes"));
  EXPECT_TRUE(node_state(d, "n3").child("lrm"));  // What was unmanaged runs on there.
  EXPECT_TRUE(node_state(d, "n2").child("transient_attributes"));
  EXPECT_FALSE(forget_departed(d, view({{1, 10}})));
  // And is a member again in its next life.
  make(d, view_update(d, view({{1, 10}, {3, 31}}), quorate(), {NodeId{3}}, three()));
  EXPECT_EQ(attribute(d, "n3", "expected"), "member");
}

TEST(ViewUpdate, WhereAnotherPartitionRanThingsMeanwhileNobodyAbsentIsTrustedToBeDown) {
  cib::Document d = running();
  make(d, view_update(d, view({{1, 10}}), quorate(), {}, three()));
  make(d, confirmed_down(d, "n2", NodeId{2}));
  make(d, view_update(d, view({{1, 10}}), quorate(7), {}, three()));
  EXPECT_EQ(attribute(d, "n2", "expected"), "member");
  EXPECT_EQ(attribute(d, "n1", "expected"), "member");
  make(d, confirmed_down(d, "n2", NodeId{2}));
  EXPECT_FALSE(view_update(d, view({{1, 10}}), quorate(7), {}, three())) << "once is enough";
  make(d, view_update(d, view({{1, 10}}), quorate(9), {}, three()));
  EXPECT_EQ(attribute(d, "n2", "expected"), "member");
}

TEST(ViewUpdate, ThatAMemberHasHadNoQuorumIsSaidUntilItHas) {
  cib::Document d = running();
  make(d, own_state("n2", {NodeId{2}, Incarnation{20}}, "3.16.1", false, "", ""));
  EXPECT_EQ(attribute(d, "n2", "had-quorum"), "false");
  make(d, view_update(d, view({{1, 10}, {2, 20}, {3, 30}}), quorate(), {}, three()));
  EXPECT_EQ(attribute(d, "n2", "had-quorum"), "true");
  EXPECT_EQ(attribute(d, "n1", "had-quorum"), "");
}

TEST(ConfirmedDown, ErasesWhatRanThereAndOnlyForTheLifeThatWasShot) {
  cib::Document d = running();
  make(d, view_update(d, view({{1, 10}, {2, 20}}), quorate(), {}, three()));
  EXPECT_FALSE(needs_confirmation(d, {NodeId{3}, Incarnation{29}}, "n3"));
  EXPECT_FALSE(needs_confirmation(d, {NodeId{3}, Incarnation{0}}, "n3"));
  ASSERT_TRUE(needs_confirmation(d, {NodeId{3}, Incarnation{30}}, "n3"));
  make(d, confirmed_down(d, "n3", NodeId{3}));
  EXPECT_EQ(attribute(d, "n3", "expected"), "down");
  EXPECT_FALSE(node_state(d, "n3").first_child());
  EXPECT_FALSE(needs_confirmation(d, {NodeId{3}, Incarnation{0}}, "n3"));
}

TEST(ConfirmedDown, EntersANodeThatNobodyHasSeen) {
  cib::Document d = cib::Document::empty();
  ASSERT_TRUE(needs_confirmation(d, {NodeId{3}, Incarnation{0}}, "n3"));
  make(d, confirmed_down(d, "n3", NodeId{3}));
  EXPECT_EQ(attribute(d, "n3", "crmd"), "offline");
  EXPECT_FALSE(node_state(d, "n1") || node_state(d, "n2"));
}

// A configuration of Pacemaker's has the host's name where corosync.conf has none.
TEST(CheckNames, RefusesAnAddressInPlaceOfAName) {
  cib::Document d = cib::Document::empty();
  make(d, node_entries(d, three()));
  auto config = three();
  EXPECT_TRUE(check_names(d, config));
  config.nodes[1].addresses = {"10.0.0.2"};
  config.nodes[1].name = "renamed";
  EXPECT_TRUE(check_names(d, config));
  config.nodes[1].name = "10.0.0.2";
  const auto refused = check_names(d, config);
  ASSERT_FALSE(refused);
  EXPECT_NE(refused.error().message.find("add  name: n2"), std::string::npos) << refused.error().message;
}

// They would be taken for lost, and fenced.
TEST(Newcomers, AreThoseTheClusterHasNeverHad) {
  const auto names = [](const cib::Document& d, const membership::View& v) {
    std::string all;
    for (const auto& node : newcomers(d, v, three())) all += node.name;
    return all;
  };
  cib::Document d = cib::Document::empty();
  EXPECT_EQ(names(d, view({{1, 10}})), "") << "who knows what ran before the first start";
  d.section("nodes").append_child("node").append_attribute("id") = "1";
  EXPECT_EQ(names(d, view({{1, 10}})), "n2n3");
  EXPECT_EQ(names(d, view({{1, 10}, {3, 30}})), "n2");
  make(d, confirmed_down(d, "n2", NodeId{2}));
  EXPECT_EQ(names(d, view({{1, 10}})), "n3");
  d.section("nodes").append_child("node").append_attribute("id") = "3";
  EXPECT_EQ(names(d, view({{1, 10}})), "") << "it was configured, and may have been started";
  cib::Document renumbered = cib::Document::empty();
  pugi::xml_node old = renumbered.section("nodes").append_child("node");
  old.append_attribute("id") = "167772163";
  old.append_attribute("uname") = "n3";
  EXPECT_EQ(names(renumbered, view({{1, 10}})), "n2") << "n3 has run under another number";
}

TEST(History, IsRewrittenByWhatSaysAnythingAnewOfItAndNotByWhatErases) {
  const std::string n2 = "/cib/status/node_state[@id='2']";
  const struct {
    cib::Op::Kind kind;
    std::string xpath, xml;
    bool rewrites;
  } cases[] = {
      {cib::Op::Kind::kDelete, n2, "", false},
      {cib::Op::Kind::kDelete, n2 + "/lrm/lrm_resources/lrm_resource", "", false},
      {cib::Op::Kind::kDelete, n2 + "//lrm_rsc_op[@id='r_last_failure_0']", "", false},
      {cib::Op::Kind::kModify, n2, R"(<node_state id="2" crmd="offline"/>)", false},
      {cib::Op::Kind::kModify, n2 + "//nvpair[@name='x']", R"(<nvpair value="z"/>)", false},
      {cib::Op::Kind::kModify, n2 + "//lrm_rsc_op", R"(<lrm_rsc_op rc-code="7"/>)", true},
      {cib::Op::Kind::kCreate, n2 + "//lrm_resource", R"(<lrm_rsc_op id="r_monitor_10"/>)", true},
      {cib::Op::Kind::kCreate, "/cib/status",
       R"(<node_state id="4"><lrm id="4"><lrm_resources><lrm_resource id="r"><lrm_rsc_op id="r_last_0"/>)"
       R"(</lrm_resource></lrm_resources></lrm></node_state>)",
       true},
  };
  for (const auto& [kind, xpath, xml, rewrites] : cases) {
    cib::Document d = running();
    cib::Op op;
    op.kind = kind;
    op.xpath = xpath;
    op.xml = xml;
    const auto applied = cib::apply(d, op);
    ASSERT_TRUE(applied) << xpath << ": " << applied.error().message;
    ASSERT_NE(applied->patch, "") << xpath;
    EXPECT_EQ(rewrites_history(applied->patch), rewrites) << applied->patch;
  }
}

TEST(Properties, AreReadWithTheBootstrapSetFirst) {
  const auto d = cib::Document::parse(
      R"(<cib><configuration><crm_config><cluster_property_set id="other"><nvpair id="a" name="x" value="1"/>)"
      R"(<nvpair id="b" name="y" value="2"/></cluster_property_set><cluster_property_set id="cib-bootstrap-options">)"
      R"(<nvpair id="c" name="x" value="3"/><nvpair id="d" name="stonith-enabled" value="Off"/></cluster_property_set>)"
      R"(</crm_config><nodes/><resources/><constraints/></configuration><status/></cib>)");
  ASSERT_TRUE(d);
  EXPECT_EQ(property(*d, "x"), "3");
  EXPECT_EQ(property(*d, "y"), "2");
  EXPECT_FALSE(property(*d, "z"));
  EXPECT_FALSE(property_is(*d, "stonith-enabled", true));
}

TEST(Properties, AreReadWithRulesScoresAndAliases) {
  const auto d = cib::Document::parse(
      R"(<cib><configuration><crm_config><cluster_property_set id="low" score="1">)"
      R"(<nvpair id="a" name="fencing-enabled" value="true"/></cluster_property_set>)"
      R"(<cluster_property_set id="high" score="2"><rule id="r" score="0">)"
      R"(<date_expression id="e" operation="lt" end="2020-01-01"/></rule>)"
      R"(<nvpair id="b" name="fencing-enabled" value="false"/></cluster_property_set>)"
      R"(</crm_config><nodes/><resources/><constraints/></configuration><status/></cib>)");
  ASSERT_TRUE(d);
  EXPECT_FALSE(property_is(*d, "stonith-enabled", true, WallTime(Seconds(1'500'000'000))));  // 2017
  EXPECT_TRUE(property_is(*d, "stonith-enabled", false, WallTime(Seconds(1'700'000'000))));  // 2023
}

TEST(Properties, IntervalsInAllTheirSpellings) {
  const std::pair<const char*, std::int64_t> good[] = {
      {"10", 10'000},      {"10s", 10'000},      {"250ms", 250},    {"5min", 300'000},
      {"5m", 300'000},     {"1h", 3'600'000},    {"PT10S", 10'000}, {"PT1H30M", 5'400'000},
      {"P1D", 86'400'000}, {" 15min ", 900'000}, {"0", 0},          {"P5M", 12'960'000'000}};
  for (const auto& [text, ms] : good) EXPECT_EQ(parse_interval(text), Milliseconds(ms)) << text;
  for (const char* bad : {"", "s", "-5", "10x", "P", "PT", "PT5", "99999999999999999999"}) {
    EXPECT_FALSE(parse_interval(bad)) << bad;
  }
}

TEST(ClusterProperties, ArePutBackWhenMissingAndLeftAloneWhenThere) {
  cib::Document d = cib::Document::empty();
  make(d, property_update(d, three(), false));
  EXPECT_EQ(property(d, "cluster-infrastructure"), "corosync");
  EXPECT_EQ(property(d, "cluster-name"), "web");
  EXPECT_EQ(property(d, "have-watchdog"), "false");
  EXPECT_EQ(property(d, "dc-version"), kDcVersion);
  EXPECT_STREQ(d.root().attribute("crm_feature_set").value(), "3.16.2");
  EXPECT_FALSE(property_update(d, three(), false));
  make(d, node_entries(d, three()));
  EXPECT_STREQ(d.section("nodes").find_child_by_attribute("node", "id", "2").attribute("uname").value(),
               "n2");
  EXPECT_FALSE(node_entries(d, three()));
}

TEST(NodeEntries, FollowTheNamesInTheConfiguration) {
  const auto names = [](const cib::Document& d) {
    std::string all;
    for (const pugi::xml_node node : d.section("nodes").children("node"))
      all += fmt::format("{}={} ", node.attribute("id").value(), node.attribute("uname").value());
    return all;
  };
  cib::Document d = cib::Document::empty();
  make(d, node_entries(d, three()));
  membership::ClusterConfig renamed = three();
  renamed.nodes[2].name = "web3";
  make(d, node_entries(d, renamed));
  EXPECT_EQ(names(d), "1=n1 2=n2 3=web3 ");
  EXPECT_FALSE(node_entries(d, renamed));
  std::swap(renamed.nodes[0].name, renamed.nodes[2].name);
  make(d, node_entries(d, renamed));
  EXPECT_EQ(names(d), "1=web3 2=n2 3=n1 ");
  // Of a CIB that came from elsewhere: the entry is somebody's.
  renamed.nodes.erase(renamed.nodes.begin());
  renamed.nodes[0].name = "web3";
  EXPECT_FALSE(node_entries(d, renamed));
}

TEST(NodeAttributes, AreSetCountedAndDeletedInBothPlaces) {
  cib::Document d = running();
  for (const bool permanent : {false, true}) {
    const auto set = [&](const std::string& value) {
      const auto op = attribute_op(d, three(), "n2", "pingd", value, permanent);
      ASSERT_TRUE(op);
      ASSERT_TRUE(cib::apply(d, *op));
    };
    set("100");
    EXPECT_EQ(attribute_value(d, "n2", "pingd", permanent), "100");
    set("++");
    set("+=9");
    EXPECT_EQ(attribute_value(d, "n2", "pingd", permanent), "110");
    EXPECT_EQ(attribute_values(d, "pingd", permanent), (std::map<std::string, std::string>{{"n2", "110"}}));
    set("");
    EXPECT_FALSE(attribute_value(d, "n2", "pingd", permanent));
  }
  EXPECT_FALSE(attribute_op(d, three(), "nobody", "a", "b", false));
  EXPECT_EQ(counted("INFINITY", "++"), "INFINITY");
  EXPECT_EQ(counted("5", "-INFINITY"), "-INFINITY");
  EXPECT_EQ(counted("5", "-=7"), "-2");
}

TEST(Cleanup, ErasesHistoryAndCountsOfWhatIsAsked) {
  cib::Document d = running();
  wire::Cleanup what;
  what.set_resource("r");
  what.set_node("n2");
  const auto applied = cib::apply(d, cleanup_op(d, what).value());
  ASSERT_TRUE(applied);
  EXPECT_EQ(erased_histories(applied->patch, "2"), (std::map<std::string, bool>{{"r", true}}));
  EXPECT_TRUE(erased_histories(applied->patch, "1").empty());
  EXPECT_FALSE(node_state(d, "n2").child("lrm").child("lrm_resources").first_child());
  EXPECT_FALSE(attribute_value(d, "n2", "fail-count-r#start_0", false));
  EXPECT_EQ(attribute_value(d, "n2", "x", false), "y");
  EXPECT_TRUE(node_state(d, "n1").child("lrm").child("lrm_resources").first_child());
  EXPECT_FALSE(cleanup_op(d, what));
}

TEST(Cleanup, OfFailuresOnlyLeavesWhatDidNotFail) {
  cib::Document d = running();
  wire::Cleanup what;
  what.set_failures_only(true);
  what.set_operation("monitor");
  what.set_interval_ms(10000);
  EXPECT_FALSE(cleanup_op(d, what));
  what.set_operation("start");
  what.set_interval_ms(0);
  make(d, cleanup_op(d, what));
  EXPECT_FALSE(cleanup_op(d, what));
}

TEST(Cleanup, ThatIsTooLongForOneXPathIsMadeOfSeveral) {
  struct Case {
    unsigned resources;  // On each of three nodes.
    std::string node;
    std::size_t parts;
  };
  for (const Case& c : {Case{10, "", 1}, Case{300, "", 3}, Case{300, "n2", 1}, Case{900, "", 901}}) {
    cib::Document d = running();
    for (pugi::xml_node state : d.section("status").children("node_state")) {
      for (unsigned i = 0; i < c.resources; ++i)
        append_history(state, state.attribute("id").value(), fmt::format("resource{}", i),
                       {"ocf", "heartbeat", "Dummy"}, {});
    }
    wire::Cleanup what;
    what.set_node(c.node);
    const std::vector<wire::Cleanup> parts = cleanup_parts(d, what);
    EXPECT_EQ(parts.size(), c.parts) << c.resources << c.node;
    for (const wire::Cleanup& part : parts) make(d, cleanup_op(d, part));
    EXPECT_FALSE(cleanup_op(d, what)) << c.resources << c.node;
  }
}

TEST(Dc, IsTheLowestMemberAndActsAtOnceWithQuorumOrAfterDcDeadtime) {
  EXPECT_EQ(dc_of(view({{2, 1}, {3, 1}})), NodeId{2});
  EXPECT_FALSE(dc_of({}));
  Seen seen;
  seen.started = Time(Seconds(100));
  EXPECT_EQ(may_act_at(seen), seen.started + kDcDeadtime);
  seen.quorate_since = Time(Seconds(101));
  EXPECT_EQ(may_act_at(seen), Time(Seconds(101)));
}

TEST(Dc, HalfOfTheVotesExcludesTheOtherHalfOnlyWhereSomethingDecides) {
  membership::Quorum quorum;
  quorum.quorate = true;  // Without a quorum provider both halves are.
  quorum.votes = 2;
  quorum.expected_votes = 4;
  EXPECT_FALSE(excludes_others(quorum));
  quorum.by_tie_breaker = true;
  EXPECT_TRUE(excludes_others(quorum));
  quorum.two_node = true;
  EXPECT_FALSE(excludes_others(quorum));
  quorum.votes = 3;
  EXPECT_TRUE(excludes_others(quorum));
  quorum.quorate = false;
  EXPECT_FALSE(excludes_others(quorum));
}

TEST(Majority, HasFewDaemonsOnlyIfNodesWithoutADaemonVoteAndCouldBeAMajority) {
  const auto has_few = [](unsigned daemons, const membership::Quorum& quorum) {
    membership::View view;
    for (unsigned id = 1; id <= daemons; ++id) view.members.push_back({NodeId{id}, Incarnation{1}});
    Majority majority;
    majority.on_view(view, {});
    EXPECT_EQ(majority.daemons(quorum, {}), cib::Daemons::kUncounted) << "on Systole's own ring";
    return majority.daemons(quorum, {.provider = membership::Provider::kCorosync}) == cib::Daemons::kFew;
  };
  EXPECT_TRUE(has_few(1, {.votes = 2, .expected_votes = 3}));
  EXPECT_TRUE(has_few(2, {.votes = 5, .expected_votes = 5}));
  EXPECT_FALSE(has_few(2, {.votes = 3, .expected_votes = 3}));
  EXPECT_FALSE(has_few(1, {.votes = 2, .expected_votes = 2}));
  EXPECT_FALSE(has_few(2, {.votes = 4, .expected_votes = 4}));
  EXPECT_FALSE(has_few(1, {.votes = 1, .expected_votes = 1}));
  EXPECT_FALSE(has_few(1, {.votes = 3, .expected_votes = 3, .device_votes = 1, .device_casts = true}));
  EXPECT_FALSE(has_few(1, {.votes = 4, .expected_votes = 7, .device_votes = 3, .device_casts = true}));
  EXPECT_TRUE(has_few(1, {.votes = 5, .expected_votes = 7, .device_votes = 3, .device_casts = true}));
}

}  // namespace
}  // namespace systole::controller
