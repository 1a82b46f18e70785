// The rules of docs/design/scheduler.md, "Configuration".
#include "pengine/observed/cases.h"

namespace systole::pengine::engine {
namespace {

using testing::HasSubstr;

class Configuring : public ClusterCase {
 protected:
  void four() { resources_ = primitive("a") + primitive("b") + primitive("c") + primitive("d"); }
  static std::string members(const std::string& attributes, std::string_view ids) {
    std::string xml = "<resource_set " + attributes + ">";
    for (const char each : ids) xml += fmt::format(R"(<resource_ref id="{}"/>)", each);
    return xml + "</resource_set>";
  }
  // "ab bc": first and then, or dependent and primary.
  std::string pairs() {
    const Configuration& config = read();
    std::string text;
    for (const Order& o : config.orders) text += " " + config[o.first].id + config[o.then].id;
    for (const Colocation& c : config.colocations)
      text += " " + config[c.dependent].id + config[c.primary].id;
    return text.empty() ? text : text.substr(1);
  }
};

TEST_F(Configuring, OwnOptionsWinOverTemplateParentAndDefaults) {
  sections_ = "<rsc_defaults>" +
              meta({{"priority", "1"},
                    {"resource-stickiness", "1"},
                    {"migration-threshold", "1"},
                    {"failure-timeout", "1"}}) +
              "</rsc_defaults>";
  resources_ = fmt::format(
      R"(<template id="t" {}>{}</template><group id="g">{}<primitive id="a" template="t">{}</primitive></group>)",
      kDummy, meta({{"priority", "3"}, {"resource-stickiness", "3"}}),
      meta({{"priority", "2"}, {"resource-stickiness", "2"}, {"migration-threshold", "2"}}),
      meta({{"priority", "4"}}));
  const Configuration& config = read();
  const Settings& settings = config.settings(id("a"));
  EXPECT_EQ(std::tuple(settings.priority, settings.stickiness, settings.migration_threshold,
                       settings.failure_timeout),
            std::tuple(4, 3, 2, Seconds(1)));
  EXPECT_EQ(config.definition(id("a")).agent.type, "Dummy");
}

TEST_F(Configuring, ACloneHasAStickyInstanceForEachNode) {
  resources_ = clone("<group id=\"g\">" + primitive("a") + "</group>") + primitive("far", "", kRemote);
  const Configuration& config = read();
  EXPECT_EQ(config[id("c")].children.size(), 4U);
  EXPECT_EQ(config[id("a:3")].parent, id("g:3"));
  EXPECT_EQ(config.settings(id("a:3")).stickiness, 1);
  EXPECT_TRUE(config.anonymous(id("a:3")));
}

TEST_F(Configuring, OnlyAgentsWithParametersCanBeUnique) {
  for (const bool ocf : {true, false}) {
    resources_ =
        clone(primitive("a", "", ocf ? kDummy : R"(class="lsb" type="x")"), {{"clone-node-max", "2"}});
    const Configuration& config = read();
    EXPECT_EQ(config.arrangement(id("c")).unique, ocf);
  }
}

TEST_F(Configuring, AMasterElementIsPromotable) {
  resources_ = "<master id=\"m\">" + meta({{"target-role", "Master"}}) + primitive("a") + "</master>";
  const Configuration& config = read();
  EXPECT_TRUE(config.promotable(id("a")));
  EXPECT_EQ(problems(), "");
}

TEST_F(Configuring, WhatIsRequiredFollowsFencingAndUnfencing) {
  resources_ = primitive("a");
  const auto needs = [&](const char* name) {
    const Configuration& config = read();
    return config.settings(id(name)).needs;
  };
  EXPECT_EQ(needs("a"), Requires::kFencing);
  resources_ += primitive("disk", meta({{"provides", "unfencing"}}), R"(class="stonith" type="y")");
  EXPECT_EQ(needs("a"), Requires::kUnfencing);
  EXPECT_EQ(needs("disk"), Requires::kQuorum);
  properties_ = {{"stonith-enabled", "false"}};
  EXPECT_EQ(needs("a"), Requires::kQuorum);
}

TEST_F(Configuring, AReplicaIsAnAddressAContainerAConnectionAndAnInstance) {
  resources_ = R"(<bundle id="b"><podman image="i" replicas="2"/><network ip-range-start="192.0.2.254"/>)" +
               primitive("a") + "</bundle>";
  const Configuration& config = read();
  const Replica& second = config[id("b")].replicas.at(1);
  EXPECT_EQ(config[second.ip].id, "b-ip-192.0.3.1");
  EXPECT_EQ(config[second.inner].id, "a:1");
  EXPECT_EQ(config[node("b-1")].container, id("b-podman-1"));
  EXPECT_EQ(parameters(config, second.connection, {}).get("addr"), "192.0.3.1");
}

TEST_F(Configuring, AProbeMayTakeAsLongAsTheMostFrequentMonitor) {
  resources_ = primitive("a", op(R"(name="monitor" interval="60" timeout="9")") +
                                  op(R"(name="monitor" interval="10" timeout="7")"));
  const Configuration& config = read();
  EXPECT_EQ(call_timeout(config, {id("a"), {}, "monitor"}), Seconds(7));
  EXPECT_EQ(call_timeout(config, {id("a"), {}, "start"}), Seconds(20));
}

TEST_F(Configuring, AnIntervalOriginBecomesAStartDelay) {
  for (const char* origin : {"1970-01-01 00:01:00Z", "1970-01-02 00:01:00Z"}) {
    resources_ =
        primitive("a", op(fmt::format(R"(name="monitor" interval="600" interval-origin="{}")", origin)));
    const Configuration& config = read();
    EXPECT_EQ(call_options(config, {id("a"), {}, "monitor", Seconds(600)}).get("start-delay"), "260000")
        << origin;
  }
}

TEST_F(Configuring, ADemotionFailsLikeThePromotedMonitorAndAStopFences) {
  resources_ = clone(primitive("a", op(R"(name="monitor" interval="9" role="Promoted" on-fail="standby")")),
                     {{"promotable", "true"}});
  const Configuration& config = read();
  EXPECT_EQ(on_fail(config, {id("a"), {}, "demote"}), OnFail::kStandby);
  EXPECT_EQ(on_fail(config, {id("a"), {}, "stop"}), OnFail::kFence);
  properties_ = {{"stonith-enabled", "false"}};
  read();
  EXPECT_EQ(on_fail(config, {id("a"), {}, "stop"}), OnFail::kBlock);
}

TEST_F(Configuring, OrderSetsMeetAtTheirEnds) {
  four();
  constraints_ = "<rsc_order id=\"o\">" + members("", "ab") + members("", "cd") + "</rsc_order>";
  EXPECT_EQ(pairs(), "ab cd bc");
  constraints_ =
      "<rsc_order id=\"o\">" + members(R"(sequential="false")", "ab") + members("", "cd") + "</rsc_order>";
  EXPECT_EQ(pairs(), "cd ac bc");
  constraints_ = "<rsc_order id=\"o\">" + members(R"(sequential="false" require-all="false")", "ab") +
                 members("", "c") + "</rsc_order>";
  EXPECT_EQ(pairs(), "");
  EXPECT_EQ(cluster_.config.any_orders.at(0).first, (std::vector{id("a"), id("b")}));
}

TEST_F(Configuring, ColocationSetsChainAndNegativeOnesSeparateAll) {
  four();
  const auto with = [&](const char* score, const std::string& sets) {
    constraints_ = fmt::format(R"(<rsc_colocation id="k" score="{}">{}</rsc_colocation>)", score, sets);
    return pairs();
  };
  EXPECT_EQ(with("INFINITY", members("", "ab") + members("", "cd")), "ba dc ad");
  EXPECT_EQ(with("INFINITY", members(R"(ordering="listed")", "abc")), "ab bc");
  EXPECT_EQ(with("-INFINITY", members("", "abc")), "ba ca cb");
  EXPECT_EQ(with("INFINITY", members("", "abxc")), "ba");
  EXPECT_THAT(problems(), HasSubstr("'k' is cut short: there is no resource 'x'"));
}

TEST_F(Configuring, ATagStandsForEachOfItsResources) {
  four();
  sections_ = R"(<tags><tag id="t"><obj_ref id="b"/><obj_ref id="c"/></tag></tags>)";
  constraints_ = R"(<rsc_order id="o" first="a" then="t"/>)";
  EXPECT_EQ(pairs(), "ab ac");
}

TEST_F(Configuring, NodeNamesCompareWithoutCase) {
  four();
  constraints_ =
      R"(<rsc_location id="l" rsc="a" node="N2" score="5"/><rsc_location id="m" rsc="b"><rule id="r" score="5">)"
      R"(<expression attribute="#uname" operation="eq" value="N2"/></rule></rsc_location>)";
  ASSERT_EQ(read().locations.size(), 2U);
  for (const Location& location : cluster_.config.locations)
    EXPECT_EQ(location.scores.at(0).node, node("n2"));
}

TEST_F(Configuring, ANodeWithoutTheScoreAttributeIsBanned) {
  four();
  attributes_["n1"] = {{"a-rank", "7"}};
  constraints_ = R"x(<rsc_location id="l" rsc-pattern="^(a)$"><rule id="r" score-attribute="%1-rank">)x"
                 R"(<expression attribute="#uname" operation="defined"/></rule></rsc_location>)";
  const std::vector<NodeScore>& scores = read().locations.at(0).scores;
  EXPECT_EQ(scores.at(0).score, 7);
  EXPECT_EQ(scores.at(1).score, -kInfinity);
}

TEST_F(Configuring, WhatIsClonedCanBeNamedOnceItHasAHistory) {
  resources_ = clone(primitive("a"));
  constraints_ = R"(<rsc_location id="l" rsc="a" node="n2" score="5"/>)";
  EXPECT_TRUE(read().locations.empty());
  EXPECT_THAT(problems(), HasSubstr("'a' is inside c"));
  ran("a", "n1", "start");
  read();
  EXPECT_EQ(cluster_.config.locations.at(0).resource, id("c"));
}

TEST_F(Configuring, LoopsAndExcessAreNamed) {
  resources_ = primitive("a", meta({{"container", "b"}})) +
               primitive("b", meta({{"container", "a"}}) + R"(<operations id-ref="lost"/>)");
  constraints_ =
      R"(<rsc_location id="l" rsc="a"><rule id="r" score="1"><rule id-ref="r"/><rule id-ref="r"/></rule></rsc_location>)"
      R"(<rsc_location id="m" rsc-pattern="((a{900}){900}){900}" node="n1" score="1"/>)";
  read();
  for (const char* said : {"container 'a' is ignored because it closes a loop", "operations 'lost'",
                           "Rule 'r' is never true", "'m' is ignored"})
    EXPECT_THAT(problems(), HasSubstr(said));
}

}  // namespace
}  // namespace systole::pengine::engine
