// One small cluster for each rule of docs/design/scheduler.md, "Placement".
#include "pengine/placement/placement.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>

namespace systole::pengine::engine {
namespace {

using Pairs = std::vector<std::pair<std::string, std::string>>;

std::string set_of(const std::string& tag, const Pairs& pairs) {
  static int serial = 0;
  std::string xml = fmt::format(R"(<{} id="s{}">)", tag, ++serial);
  for (const auto& [name, value] : pairs)
    xml += fmt::format(R"(<nvpair id="s{}" name="{}" value="{}"/>)", ++serial, name, value);
  return xml + "</" + tag + ">";
}

std::string primitive(const std::string& id, const Pairs& meta = {}, const Pairs& needs = {}) {
  return fmt::format(R"(<primitive id="{}" class="ocf" provider="pacemaker" type="Dummy">{}{}</primitive>)",
                     id, set_of("meta_attributes", meta), set_of("utilization", needs));
}

std::string collection(const std::string& tag, const std::string& id, const std::string& content,
                       const Pairs& meta = {}) {
  return fmt::format(R"(<{0} id="{1}">{2}{3}</{0}>)", tag, id, set_of("meta_attributes", meta), content);
}

// Three nodes, n1 to n3, that are online.
class Placing : public testing::Test {
 protected:
  void add(const std::string& xml) { resources_ += xml; }
  void constrain(const std::string& tag, const std::string& rest) {
    constraints_ += fmt::format(R"(<{} id="c{}" {}/>)", tag, ++constraint_count_, rest);
  }
  void locate(const std::string& id, const std::string& node, const std::string& score) {
    constrain("rsc_location", fmt::format(R"(rsc="{}" node="{}" score="{}")", id, node, score));
  }
  void colocate(const std::string& id, const std::string& with, const std::string& score,
                const std::string& more = "") {
    constrain("rsc_colocation",
              fmt::format(R"(rsc="{}" with-rsc="{}" score="{}" {})", id, with, score, more));
  }
  void run_on(const std::string& id, const std::string& node, const std::string& task = "start") {
    history_[node] += fmt::format(
        R"(<lrm_resource id="{0}" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="{0}_last_0" )"
        R"(operation_key="{0}_{1}_0" operation="{1}" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" )"
        R"(call-id="5" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>)"
        R"(</lrm_resource>)",
        id, task);
  }
  // The clone "db-clone", active everywhere and promoted on n1.
  void add_database(int n1, int n2, int n3, Pairs meta = {}) {
    meta.emplace_back("promotable", "true");
    add(collection("clone", "db-clone", primitive("db"), meta));
    for (const auto& [node, score] : {std::pair{"n1", n1}, {"n2", n2}, {"n3", n3}}) {
      run_on("db", node, node == std::string("n1") ? "promote" : "start");
      attributes_[node].emplace_back("master-db", std::to_string(score));
    }
  }

  std::string document() {
    std::string nodes, status;
    for (const std::string node : {"n1", "n2", "n3"}) {
      nodes += fmt::format(R"(<node id="{0}" uname="{0}">{1}</node>)", node,
                           set_of("utilization", capacity_[node]));
      status += fmt::format(
          R"(<node_state id="{0}" uname="{0}" in_ccm="true" crmd="online" join="member" expected="member">)"
          R"(<transient_attributes id="{0}">{1}</transient_attributes>)"
          R"(<lrm id="{0}"><lrm_resources>{2}</lrm_resources></lrm></node_state>)",
          node,
          set_of("instance_attributes", attributes_[node]) + set_of("utilization", transient_capacity_[node]),
          history_[node]);
    }
    return fmt::format(
        R"(<cib have-quorum="{}" dc-uuid="n1"><configuration><crm_config>{}</crm_config><nodes>{}</nodes>)"
        "<resources>{}</resources><constraints>{}</constraints></configuration><status>{}</status></cib>",
        quorate_, set_of("cluster_property_set", properties_), nodes, resources_, constraints_, status);
  }

  // "a=n1 b=- db:0=n2*": all primitives as configured; * is promoted.
  std::string placed() {
    cluster_ = read_cluster(cib::Document::parse(document()).value(), {});
    placement_ = place(cluster_, {.reasons = true});
    std::string text;
    for (const ResourceId id : cluster_.config.resources.ids()) {
      if (!cluster_.config[id].is_primitive()) continue;
      const Assignment& assignment = placement_[id];
      text += fmt::format(" {}={}{}", cluster_.config[id].id,
                          assignment.node ? cluster_.config[assignment.node].name : "-",
                          assignment.role == Role::kPromoted ? "*" : "");
      expect_terms_add_up(id);
    }
    return text.substr(1);
  }

  void expect_terms_add_up(ResourceId id) const {
    const Account& account = placement_.accounts[id];
    Table<NodeId, int> sums(account.nodes.size());
    for (const Term& term : account.terms)
      if (term.node) sums[term.node] = add_scores(sums[term.node], term.score);
    for (const NodeId node : sums.ids())
      EXPECT_EQ(sums[node], account.nodes[node].score) << cluster_.config[id].id;
  }

  const Assignment& of(std::string_view id) const { return placement_[cluster_.config.find_resource(id)]; }
  int score(std::string_view id, std::string_view node) const {
    return placement_.accounts[cluster_.config.find_resource(id)]
        .nodes[cluster_.config.find_node(node)]
        .score;
  }

  Pairs properties_{{"stonith-enabled", "false"}};
  std::map<std::string, Pairs> attributes_, capacity_, transient_capacity_;
  bool quorate_ = true;
  Cluster cluster_;
  Placement placement_;

 private:
  std::string resources_, constraints_;
  std::map<std::string, std::string> history_;
  int constraint_count_ = 0;
};

TEST_F(Placing, ASickNodeKeepsWhatItRunsAndGetsOnlyWhatNoHealthyNodeCanTake) {
  attributes_["n1"].emplace_back("#sick", "format=1 disk=hangs");
  for (const char* id : {"stays", "new", "away", "base", "tied"}) {
    add(primitive(id));
    locate(id, "n1", "INFINITY");
    locate(id, "n3", "-INFINITY");
  }
  add(collection("clone", "all", primitive("each")));
  run_on("stays", "n1");
  run_on("away", "n2");
  colocate("tied", "base", "INFINITY");
  locate("tied", "n2", "-INFINITY");
  EXPECT_EQ(placed(), "stays=n1 new=n2 away=n2 base=n1 tied=n1 each:0=n3 each:1=n2 each:2=n1");
  properties_.emplace_back("sick-node-remedy", "false");
  EXPECT_TRUE(placed().starts_with("stays=n1 new=n1 away=n1"));
}

TEST_F(Placing, AvoidingASickNodeDoesNotDriveAnotherResourceFromItsOnlyNode) {
  attributes_["n3"].emplace_back("#sick", "format=1 disk=hangs");
  for (const char* id : {"a", "b"}) {
    add(primitive(id));
    locate(id, "n1", "-INFINITY");
  }
  locate("b", "n3", "-INFINITY");
  colocate("b", "a", "-INFINITY");
  run_on("b", "n2");
  EXPECT_EQ(placed(), "a=n3 b=n2");
}

TEST_F(Placing, ASickNodeIsPromotedOnlyIfItsAgentRatesNoHealthyCopyAsHigh) {
  add_database(-1, 100, 100);
  EXPECT_EQ(placed(), "db:0=n1 db:1=n2* db:2=n3");
  attributes_["n2"].emplace_back("#sick", "format=1 disk=hangs");
  EXPECT_EQ(placed(), "db:0=n1 db:1=n2 db:2=n3*");
  attributes_["n3"] = {{"master-db", "99"}};
  EXPECT_EQ(placed(), "db:0=n1 db:1=n2* db:2=n3");
  attributes_["n1"] = {{"master-db", "100"}, {"#sick", "format=1 disk=hangs"}};
  attributes_["n3"] = {{"master-db", "100"}};
  EXPECT_EQ(placed(), "db:0=n1* db:1=n2 db:2=n3");
}

TEST_F(Placing, TiesGoByLoadThenCurrentNodeThenName) {
  for (const char* id : {"a", "b", "c", "d"}) add(primitive(id));
  run_on("c", "n1");
  run_on("d", "n3");
  EXPECT_EQ(placed(), "a=n1 b=n2 c=n3 d=n3");
  EXPECT_EQ(of("a").choice, Choice::kName);
  EXPECT_EQ(of("c").choice, Choice::kLoad);
  EXPECT_EQ(of("d").choice, Choice::kCurrent);
}

TEST_F(Placing, StickinessIsWeighedAgainstLocation) {
  add(primitive("a", {{"resource-stickiness", "100"}}) + primitive("b", {{"resource-stickiness", "100"}}));
  run_on("a", "n2");
  run_on("b", "n2");
  locate("a", "n3", "99");
  locate("b", "n3", "101");
  EXPECT_EQ(placed(), "a=n2 b=n3");
}

TEST_F(Placing, AnOptInClusterUsesOnlyNamedNodes) {
  properties_.emplace_back("symmetric-cluster", "false");
  add(primitive("a") + primitive("b"));
  locate("a", "n3", "0");
  EXPECT_EQ(placed(), "a=n3 b=-");
}

TEST_F(Placing, ExclusiveDiscoveryBansTheOtherNodes) {
  add(primitive("a"));
  constrain("rsc_location", R"(rsc="a" node="n2" score="0" resource-discovery="exclusive")");
  locate("a", "n1", "100");
  EXPECT_EQ(placed(), "a=n2");
}

TEST_F(Placing, NodesInStandbyOrUnhealthyTakeNothing) {
  properties_.emplace_back("node-health-strategy", "migrate-on-red");
  attributes_ = {{"n1", {{"standby", "true"}}}, {"n2", {{"#health-disk", "red"}}}};
  add(primitive("a") + primitive("b") + primitive("c", {{"allow-unhealthy-nodes", "true"}}));
  EXPECT_EQ(placed(), "a=n3 b=n3 c=n2");
}

TEST_F(Placing, TheMigrationThresholdBansANode) {
  add(primitive("a", {{"migration-threshold", "2"}}) + primitive("b", {{"migration-threshold", "3"}}));
  for (const std::string id : {"a", "b"}) {
    run_on(id, "n1");
    locate(id, "n1", "INFINITY");
    attributes_["n1"].emplace_back("fail-count-" + id + "#monitor_1000", "2");
  }
  EXPECT_EQ(placed(), "a=n2 b=n1");
}

TEST_F(Placing, WhatIsUnmanagedStaysAsItIs) {
  add(primitive("a", {{"is-managed", "false"}, {"target-role", "Stopped"}}) +
      primitive("b", {{"is-managed", "false"}}));
  run_on("a", "n3");
  locate("a", "n3", "-INFINITY");
  EXPECT_EQ(placed(), "a=n3 b=-");
}

TEST_F(Placing, AMissingTicketStopsOrDemotes) {
  add(primitive("a"));
  add_database(5, 5, 5);
  constrain("rsc_ticket", R"(rsc="a" ticket="t")");
  constrain("rsc_ticket", R"(rsc="db-clone" rsc-role="Promoted" ticket="t" loss-policy="demote")");
  EXPECT_EQ(placed(), "a=- db:0=n1 db:1=n2 db:2=n3");
  EXPECT_EQ(of("a").obstacle, Obstacle::kTicket);
}

TEST_F(Placing, AFrozenCloneGetsNoFurtherInstanceOrPrimary) {
  add(collection("clone", "web-clone", primitive("web")));
  run_on("web", "n2");
  add_database(5, 5, 5, {{"promoted-max", "2"}});
  constrain("rsc_ticket", R"(rsc="web-clone" ticket="t" loss-policy="freeze")");
  constrain("rsc_ticket", R"(rsc="db-clone" rsc-role="Promoted" ticket="t" loss-policy="freeze")");
  EXPECT_EQ(placed(), "web:0=n2 web:1=- web:2=- db:0=n1* db:1=n2 db:2=n3");
}

TEST_F(Placing, AStoppedPrimaryIsNamedThroughTheChain) {
  add(primitive("c") + primitive("b") + primitive("a", {{"target-role", "Stopped"}}) + primitive("d"));
  colocate("c", "b", "INFINITY");
  colocate("b", "a", "INFINITY");
  colocate("d", "a", "100");
  EXPECT_EQ(placed(), "c=- b=- a=- d=n1");
  EXPECT_EQ(of("c").obstacle, Obstacle::kPrimary);
  EXPECT_EQ(of("c").blocker, cluster_.config.find_resource("a"));
}

TEST_F(Placing, WishesAreWeightedAlongTheChain) {
  add(primitive("a") + primitive("b") + primitive("c"));
  locate("b", "n2", "100");
  locate("c", "n3", "1000");
  colocate("b", "a", "500000");
  colocate("c", "b", "500000");
  EXPECT_EQ(placed(), "a=n3 b=n3 c=n3");
  EXPECT_EQ(score("a", "n2"), 50);
  EXPECT_EQ(score("a", "n3"), 250);
}

TEST_F(Placing, NoWishTakesTheLastNodeAndPriorityIsHeardFirst) {
  add(primitive("a") + primitive("b") + primitive("c", {{"priority", "1"}}));
  locate("a", "n3", "-INFINITY");
  locate("b", "n2", "-INFINITY");
  locate("c", "n1", "-INFINITY");
  colocate("b", "a", "INFINITY");
  colocate("c", "a", "INFINITY");
  EXPECT_EQ(placed(), "a=n2 b=- c=n2");
}

TEST_F(Placing, APrimaryLeavesTheOnlyNodeOfWhatAvoidsIt) {
  add(primitive("a") + primitive("b"));
  locate("a", "n1", "50");
  locate("b", "n2", "-INFINITY");
  locate("b", "n3", "-INFINITY");
  colocate("b", "a", "-INFINITY");
  EXPECT_EQ(placed(), "a=n2 b=n1");
}

TEST_F(Placing, WhatAvoidsAGroupAlsoAvoidsTheMembersThatFollowAnUnmanagedOne) {
  add(collection("group", "g", primitive("a") + primitive("b", {{"is-managed", "false"}}) + primitive("c")) +
      primitive("x"));
  run_on("a", "n3");
  run_on("b", "n2");
  locate("a", "n3", "INFINITY");
  locate("x", "n2", "100");
  colocate("x", "g", "-INFINITY");
  EXPECT_EQ(placed(), "a=n3 b=n2 c=n2 x=n1");
}

TEST_F(Placing, WithoutInfluenceAnActivePrimaryStays) {
  add(primitive("a") + primitive("b"));
  run_on("a", "n1");
  locate("b", "n1", "-INFINITY");
  colocate("b", "a", "INFINITY", R"(influence="false")");
  EXPECT_EQ(placed(), "a=n1 b=-");
}

TEST_F(Placing, ANodeAttributeWidensThePlace) {
  attributes_ = {{"n1", {{"rack", "1"}}}, {"n2", {{"rack", "2"}}}, {"n3", {{"rack", "1"}}}};
  add(primitive("a") + primitive("b"));
  locate("a", "n1", "INFINITY");
  colocate("b", "a", "INFINITY", R"(node-attribute="rack")");
  EXPECT_EQ(placed(), "a=n1 b=n3");
}

TEST_F(Placing, ALoopOfColocationsEnds) {
  add(primitive("a") + primitive("b"));
  locate("a", "n2", "5");
  colocate("a", "b", "INFINITY");
  colocate("b", "a", "INFINITY");
  EXPECT_EQ(placed(), "a=n2 b=n2");
}

// `other` needs `b` placed while `a`, which `b` follows, waits for `other`.
class GroupInALoop : public Placing {
 protected:
  GroupInALoop() {
    add(collection("group", "g", primitive("a") + primitive("b") + primitive("c")) + primitive("other"));
    colocate("g", "other", "10");
    colocate("other", "b", "-10");
  }
};

TEST_F(GroupInALoop, StaysTogether) { EXPECT_EQ(placed(), "a=n1 b=n1 c=n1 other=n2"); }

TEST_F(GroupInALoop, AvoidsWhatItsFirstMemberCannotHave) {
  locate("a", "n1", "-INFINITY");
  EXPECT_EQ(placed(), "a=n2 b=n2 c=n2 other=n3");
}

TEST_F(GroupInALoop, IsNotMovedIfItIsSplitAlready) {
  run_on("a", "n2");
  run_on("b", "n1");
  EXPECT_EQ(placed(), "a=n2 b=n1 c=n1 other=n2");
}

TEST_F(Placing, NothingInALoopRunsWithoutItsPrimary) {
  add(primitive("a", {{"target-role", "Stopped"}}) + primitive("b"));
  colocate("a", "b", "INFINITY");
  colocate("b", "a", "INFINITY");
  EXPECT_EQ(placed(), "a=- b=-");
}

TEST_F(Placing, ExponentiallyManyChainsOfWishesEnd) {
  constexpr int kCount = 40;
  for (int i = 0; i < kCount; ++i) {
    add(primitive(fmt::format("r{}", i)));
    for (int j = std::max(0, i - 3); j < i; ++j)
      colocate(fmt::format("r{}", i), fmt::format("r{}", j), "INFINITY");
  }
  locate("r39", "n3", "1");
  EXPECT_TRUE(placed().starts_with("r0=n3 r1=n3"));
}

TEST_F(Placing, StickinessAddsUpInAGroupAndItsLocationCountsOnce) {
  add(collection("group", "g", primitive("a") + primitive("b") + primitive("c"),
                 {{"resource-stickiness", "10"}}));
  for (const char* id : {"a", "b", "c"}) run_on(id, "n2");
  locate("g", "n3", "25");
  EXPECT_EQ(placed(), "a=n2 b=n2 c=n2");
  EXPECT_EQ(score("a", "n2"), 30);
  EXPECT_EQ(score("a", "n3"), 25);
}

TEST_F(Placing, AMemberThatIsNotCriticalStopsInsteadOfMovingTheGroup) {
  add(collection("group", "g", primitive("a") + primitive("b", {{"critical", "false"}})) + primitive("x"));
  run_on("a", "n1");
  locate("b", "n1", "-INFINITY");
  colocate("x", "g", "INFINITY");
  EXPECT_EQ(placed(), "a=n1 b=- x=-");
}

TEST_F(Placing, AGroupFollowsThePrimaryOfALaterMember) {
  add(collection("group", "g", primitive("a") + primitive("b")) + primitive("x"));
  locate("x", "n3", "1");
  colocate("b", "x", "INFINITY");
  EXPECT_EQ(placed(), "a=n3 b=n3 x=n3");
}

TEST_F(Placing, AnInstanceStaysIfAnotherCanTakeTheBetterNode) {
  add(collection("clone", "c", primitive("x"), {{"clone-max", "2"}}));
  run_on("x", "n1");
  locate("c", "n3", "50");
  EXPECT_EQ(placed(), "x:0=n1 x:1=n3");
  run_on("x", "n2");
  EXPECT_EQ(placed(), "x:0=n1 x:1=n3");
}

TEST_F(Placing, UniqueInstancesWithoutStickinessEvenOut) {
  add(collection("clone", "c", primitive("x"),
                 {{"globally-unique", "true"}, {"clone-node-max", "3"}, {"resource-stickiness", "0"}}));
  for (const char* id : {"x:0", "x:1", "x:2"}) run_on(id, "n2");
  EXPECT_EQ(placed(), "x:0=n2 x:1=n1 x:2=n3");
}

TEST_F(Placing, ACloneIsKeptFromAllInstancesOfOneThatItAvoids) {
  add(collection("clone", "c", primitive("x"), {{"clone-max", "2"}}));
  add(collection("clone", "d", primitive("y"), {{"interleave", "true"}}));
  colocate("d", "c", "-INFINITY");
  EXPECT_EQ(placed(), "x:0=n1 x:1=n2 y:0=n3 y:1=- y:2=-");
}

TEST_F(Placing, AnInterleavedInstanceNeedsACompletePartner) {
  add(collection("clone", "c",
                 collection("group", "g", primitive("a") + primitive("b", {{"target-role", "Stopped"}})),
                 {{"clone-max", "1"}}));
  add(collection("clone", "d", primitive("y"), {{"interleave", "true"}, {"clone-max", "1"}}));
  colocate("d", "c", "INFINITY");
  EXPECT_EQ(placed(), "a:0=n1 b:0=- y:0=-");
}

TEST_F(Placing, TheHighestScoresArePromotedAndATieChangesNothing) {
  add_database(5, 5, 9, {{"promoted-max", "2"}});
  EXPECT_EQ(placed(), "db:0=n1* db:1=n2 db:2=n3*");
}

TEST_F(Placing, ANegativeScoreIsNeverPromoted) {
  add_database(-1, -1, -1);
  locate("db-clone", "n1", "100");
  EXPECT_EQ(placed(), "db:0=n1 db:1=n2 db:2=n3");
}

TEST_F(Placing, PromotionHearsWhatNeedsThePromotedRole) {
  add_database(10, 5, 5);
  add(primitive("ip"));
  locate("ip", "n2", "50");
  colocate("ip", "db-clone", "INFINITY", R"(with-rsc-role="Promoted")");
  EXPECT_EQ(placed(), "db:0=n1 db:1=n2* db:2=n3 ip=n2");
  EXPECT_EQ(of("db:1").promotion_score, 105);
}

TEST_F(Placing, PromotionFollowsItsPrimary) {
  add_database(10, 5, 5);
  add(primitive("ip"));
  locate("ip", "n3", "1");
  colocate("db-clone", "ip", "INFINITY", R"(rsc-role="Promoted")");
  EXPECT_EQ(placed(), "db:0=n1 db:1=n2 db:2=n3* ip=n3");
}

TEST_F(Placing, InstancesGoFirstWhereTheyCanBePromoted) {
  add(collection("clone", "c", primitive("x"), {{"promotable", "true"}, {"clone-max", "1"}}));
  add(collection("clone", "d", primitive("y"), {{"clone-max", "1"}}));
  locate("d", "n3", "1");
  colocate("c", "d", "INFINITY", R"(rsc-role="Promoted")");
  attributes_["n3"] = {{"master-x", "0"}};
  EXPECT_EQ(placed(), "x:0=n3* y:0=n3");
}

TEST_F(Placing, PromotionBesideACloneHonoursTheNodeAttribute) {
  add_database(10, 5, 5);
  add(collection("clone", "d", primitive("y"), {{"clone-max", "1"}}));
  locate("d", "n1", "-INFINITY");
  colocate("db-clone", "d", "INFINITY", R"(rsc-role="Promoted" node-attribute="rack")");
  for (const char* node : {"n1", "n2"}) attributes_[node].emplace_back("rack", "1");
  EXPECT_EQ(placed(), "db:0=n1* db:1=n2 db:2=n3 y:0=n2");
}

TEST_F(Placing, OfTwoClonesThePromotableOneIsHeardFirst) {
  add(primitive("p") + collection("clone", "a", primitive("x")) +
      collection("clone", "z", primitive("y"), {{"promotable", "true"}}));
  for (const char* node : {"n2", "n3"}) locate("a", node, "-INFINITY");
  for (const char* node : {"n1", "n3"}) locate("z", node, "-INFINITY");
  for (const char* clone : {"a", "z"}) colocate(clone, "p", "INFINITY");
  EXPECT_EQ(placed(), "p=n2 x:0=- x:1=- x:2=- y:0=n2 y:1=- y:2=-");
}

TEST_F(Placing, AnInstanceThatIsActiveTwiceTakesNoSeatFromAHealthyOne) {
  add(collection("clone", "c", primitive("x"), {{"globally-unique", "true"}, {"clone-max", "2"}}));
  run_on("x:0", "n1");
  run_on("x:0", "n2");
  run_on("x:1", "n1");
  EXPECT_EQ(placed(), "x:0=n2 x:1=n1");
}

TEST_F(Placing, OfSeveralPromotedInstancesTheBestAttractsAGroupOnce) {
  add_database(5, 1, 9, {{"promoted-max", "2"}});
  add(collection("group", "g", primitive("a") + primitive("b")));
  colocate("b", "db-clone", "INFINITY", R"(with-rsc-role="Promoted")");
  EXPECT_EQ(placed(), "db:0=n1* db:1=n2 db:2=n3* a=n3 b=n3");
  EXPECT_EQ(score("a", "n3"), score("db:2", "n3"));
  EXPECT_EQ(score("b", "n3"), 0);
}

TEST_F(Placing, AScoreThatOnlyPinsThePrimaryAttractsNothing) {
  add_database(5, 1, 9, {{"is-managed", "false"}});
  add(primitive("ip"));
  colocate("ip", "db-clone", "INFINITY", R"(with-rsc-role="Promoted")");
  placed();
  EXPECT_EQ(score("ip", "n1"), 0);
}

TEST_F(Placing, PromotionBesideACloneTakesOverItsPreferences) {
  add_database(10, 5, 5);
  add(collection("clone", "d", primitive("y")));
  locate("d", "n3", "100");
  colocate("db-clone", "d", "INFINITY", R"(rsc-role="Promoted")");
  placed();
  EXPECT_EQ(of("db:2").role, Role::kPromoted);
  EXPECT_EQ(of("db:2").promotion_score, 105);
}

TEST_F(Placing, WhatIsUnmanagedKeepsItsCapacityFromANewcomerOfHigherPriority) {
  properties_.emplace_back("placement-strategy", "utilization");
  capacity_ = {{"n1", {{"cpu", "2"}}}, {"n2", {{"cpu", "2"}}}};
  add(primitive("a", {{"is-managed", "false"}}, {{"cpu", "1"}}) +
      primitive("b", {{"priority", "9"}}, {{"cpu", "2"}}));
  run_on("a", "n1");
  EXPECT_EQ(placed(), "a=n1 b=n2");
}

TEST_F(Placing, ATransientCapacityReplacesTheConfiguredOne) {
  properties_.emplace_back("placement-strategy", "utilization");
  capacity_ = {{"n1", {{"cpu", "4"}}}, {"n2", {{"cpu", "1"}, {"memory", "1"}}}};
  transient_capacity_ = {{"n1", {{"cpu", "1"}}}, {"n2", {{"cpu", "2"}}}};
  add(primitive("a", {}, {{"cpu", "2"}, {"memory", "1"}}) + primitive("b", {}, {{"cpu", "2"}}));
  EXPECT_EQ(placed(), "a=n2 b=-");
}

TEST_F(Placing, WhatMustBeTogetherGoesWhereAllOfItFits) {
  properties_.emplace_back("placement-strategy", "utilization");
  capacity_ = {{"n1", {{"cpu", "2"}}}, {"n2", {{"cpu", "3"}}}};
  add(primitive("a", {}, {{"cpu", "2"}}) + primitive("b", {}, {{"cpu", "1"}}) +
      primitive("c", {}, {{"cpu", "3"}}));
  colocate("b", "a", "INFINITY");
  EXPECT_EQ(placed(), "a=n2 b=n2 c=-");
}

TEST_F(Placing, DislikeOfACloneThatRunsEverywhereMovesNothing) {
  add(collection("clone", "c", primitive("p")) + primitive("a") + primitive("b") + primitive("d"));
  for (const auto& [id, node] : Pairs{{"a", "n1"}, {"b", "n2"}, {"d", "n3"}}) {
    colocate(id, "c", "-10");
    run_on(id, node);
  }
  placed();
  EXPECT_EQ(of("a").node, cluster_.config.find_node("n1"));
  EXPECT_EQ(of("b").node, cluster_.config.find_node("n2"));
  EXPECT_EQ(of("d").node, cluster_.config.find_node("n3"));
}

TEST_F(Placing, DislikeOfACloneDoesNotMakeAnotherPrimaryMove) {
  add(primitive("a") + collection("clone", "c", primitive("p")) + primitive("b"));
  colocate("a", "c", "-100");
  colocate("a", "b", "500");
  run_on("a", "n1");
  run_on("b", "n1");
  placed();
  EXPECT_EQ(of("b").node, cluster_.config.find_node("n1"));
}

TEST_F(Placing, WhatIsActiveGetsCapacityFirst) {
  properties_.emplace_back("placement-strategy", "utilization");
  capacity_ = {{"n1", {{"cpu", "1"}}}};
  add(primitive("a", {}, {{"cpu", "1"}}) + primitive("b", {}, {{"cpu", "1"}}));
  run_on("b", "n1");
  EXPECT_EQ(placed(), "a=- b=n1");
}

TEST_F(Placing, RoomIsKeptForWhatADependentCloneNeeds) {
  properties_.emplace_back("placement-strategy", "minimal");
  capacity_ = {{"n1", {{"cpu", "2"}}}, {"n2", {{"cpu", "3"}}}};
  add(primitive("a", {}, {{"cpu", "1"}}) + primitive("b", {}, {{"cpu", "1"}}) +
      collection("clone", "c", primitive("p", {}, {{"cpu", "1"}})));
  colocate("c", "a", "INFINITY");
  colocate("c", "b", "INFINITY");
  placed();
  EXPECT_EQ(of("a").node, cluster_.config.find_node("n2"));
}

TEST_F(Placing, NoRoomIsKeptForACloneThatFollowsWithOneRole) {
  properties_.emplace_back("placement-strategy", "minimal");
  capacity_ = {{"n1", {{"cpu", "1"}}}, {"n2", {{"cpu", "2"}}}};
  add(primitive("a", {}, {{"cpu", "1"}}) +
      collection("clone", "c", primitive("p", {}, {{"cpu", "1"}}), {{"promotable", "true"}}));
  colocate("c", "a", "INFINITY", R"(rsc-role="Promoted")");
  placed();
  EXPECT_EQ(of("a").node, cluster_.config.find_node("n1"));
}

TEST_F(Placing, BalancedTakesTheMostRoomAndMinimalTheFirstNode) {
  capacity_ = {{"n1", {{"cpu", "2"}}}, {"n2", {{"cpu", "9"}}}};
  add(primitive("a", {}, {{"cpu", "1"}}) + primitive("b", {}, {{"cpu", "1"}}));
  properties_.emplace_back("placement-strategy", "balanced");
  EXPECT_EQ(placed(), "a=n2 b=n2");
  properties_.back().second = "minimal";
  EXPECT_EQ(placed(), "a=n1 b=n1");
}

TEST_F(Placing, AGuestNodeIsUsableOnlyWithItsContainer) {
  add(primitive("a") + primitive("b") + primitive("vm", {{"remote-node", "up"}}) +
      primitive("off", {{"remote-node", "down"}, {"target-role", "Stopped"}}));
  locate("a", "up", "100");
  locate("b", "down", "100");
  placed();
  EXPECT_EQ(of("a").node, cluster_.config.find_node("up"));
  EXPECT_EQ(of("up").node, of("vm").node);
  EXPECT_EQ(cluster_.config[of("b").node].kind, Node::Kind::kCluster);
}

TEST_F(Placing, ABundlesReplicaStaysTogether) {
  add(collection(
      "bundle", "b",
      R"(<podman image="i" replicas="1"/><network ip-range-start="192.0.2.1"/>)" + primitive("x")));
  locate("b", "n2", "1");
  EXPECT_EQ(placed(), "x:0=b-0 b-ip-192.0.2.1=n2 b-podman-0=n2 b-0=n2");
}

TEST_F(Placing, WithoutQuorumThePolicyDecides) {
  quorate_ = false;
  add(primitive("a") + primitive("b", {{"requires", "nothing"}}));
  run_on("a", "n1");
  run_on("b", "n2");
  add_database(5, 9, 5);
  properties_.emplace_back("no-quorum-policy", "stop");
  EXPECT_EQ(placed(), "a=- b=n2 db:0=- db:1=- db:2=-");
  EXPECT_EQ(of("a").obstacle, Obstacle::kNoQuorum);
  properties_.back().second = "demote";
  EXPECT_EQ(placed(), "a=- b=n2 db:0=n1 db:1=n2 db:2=n3");
  properties_.back().second = "freeze";
  EXPECT_EQ(placed(), "a=n1 b=n2 db:0=n1* db:1=n2 db:2=n3");
}

}  // namespace
}  // namespace systole::pengine::engine
