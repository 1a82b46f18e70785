#include "controller/attributes/dampener.h"

#include "controller/records/attributes.h"
#include "controller/records/remote_states.h"
#include "controller/testing/cluster_fixture.h"

namespace systole::controller {
namespace {

class DampenerTest : public ClusterTest {
 protected:
  using Values = std::map<std::string, std::string>;

  void SetUp() override {
    start(3, false);
    cluster->node("n1").on_change([this](const cib::Change&) {
      if (seen.empty() || seen.back() != in_cib()) seen.push_back(in_cib());
    });
  }
  void change(const std::string& node, const std::string& value, unsigned delay_s,
              wire::AttributeChange::Kind kind = wire::AttributeChange::DAMPENED) {
    wire::AttributeChange request;
    request.set_kind(kind);
    request.set_name("pingd");
    request.set_node(node);
    request.set_value(value);
    request.set_delay_ms(delay_s * 1000);
    const auto answered = std::make_shared<bool>(false);
    cluster->node(node).dampener().request(request,
                                           [=](const Result<void>& r) { *answered = r.has_value(); });
    cluster->run_for(Milliseconds(100));
    EXPECT_TRUE(*answered);
  }
  // As the member n2 asks for a remote node, which `node` stands for.
  void change_with_own_delay(const std::string& node, const std::string& value, unsigned delay_s) {
    wire::AttributeChange request;
    request.set_name("pingd");
    request.set_node(node);
    request.set_value(value);
    request.set_own_delay_ms(delay_s * 1000);
    cluster->node("n2").dampener().request(request, [](const Result<void>& r) { EXPECT_TRUE(r); });
    cluster->run_for(Milliseconds(100));
  }
  Values in_cib() { return attribute_values(cluster->node("n1").cib().document(), "pingd", false); }

  std::vector<Values> seen;
};

TEST_F(DampenerTest, WhatAllNodesSeeIsWrittenInOneUpdate) {
  for (const char* value : {"1", "0", ""}) {
    for (const char* node : {"n3", "n1", "n2"}) {
      change(node, value, 5);
      cluster->run_for(Seconds(3));
    }
    cluster->run_for(Seconds(3));
  }
  const std::vector<Values> expected{
      {{"n1", "1"}, {"n2", "1"}, {"n3", "1"}}, {{"n1", "0"}, {"n2", "0"}, {"n3", "0"}}, {}};
  EXPECT_EQ(seen, expected);
}

TEST_F(DampenerTest, TheDelayBelongsToTheAttributeAndReachesNewMembers) {
  change("n1", "", 5, wire::AttributeChange::DELAY);
  cluster->crash("n3");
  ASSERT_TRUE(cluster->settle());
  cluster->boot("n3");
  ASSERT_TRUE(cluster->settle());
  ASSERT_TRUE(cluster->node("n3").dampener().handles("pingd", false));
  change("n3", "+=2", 0);
  change("n3", "++", 0);
  cluster->run_for(Seconds(4));
  EXPECT_EQ(in_cib(), Values{});
  change("n2", "", 0, wire::AttributeChange::DELAY);
  EXPECT_EQ(in_cib(), (Values{{"n3", "3"}}));
  EXPECT_FALSE(cluster->node("n1").dampener().handles("pingd", false));
}

TEST_F(DampenerTest, RepeatingTheValueAndTheDelayDoesNotPutOffTheWrite) {
  for (int turn = 0; turn < 6; ++turn) {
    change("n1", "", 5, wire::AttributeChange::DELAY);
    change("n1", "7", 5);
    cluster->run_for(Seconds(1));
  }
  EXPECT_EQ(in_cib(), (Values{{"n1", "7"}}));
}

TEST_F(DampenerTest, AFlappingNodeDoesNotHoldBackTheOthersForEver) {
  change("n1", "7", 5);
  for (int turn = 0; turn < 5 * Dampener::kMostDelays; ++turn) {
    change("n2", std::to_string(turn), 5);
    cluster->run_for(Seconds(1));
  }
  EXPECT_EQ(in_cib()["n1"], "7");
}

TEST_F(DampenerTest, AValuesOwnDelayHoldsBackNoOtherValue) {
  change_with_own_delay("n3", "3", 60);
  change("n1", "1", 0);
  EXPECT_EQ(in_cib(), (Values{{"n1", "1"}}));
  cluster->run_for(Seconds(58));
  EXPECT_EQ(in_cib(), (Values{{"n1", "1"}}));
  cluster->run_for(Seconds(3));
  EXPECT_EQ(in_cib(), (Values{{"n1", "1"}, {"n3", "3"}}));
  EXPECT_FALSE(cluster->node("n1").dampener().handles("pingd", false));
}

TEST_F(DampenerTest, ValuesWithTheirOwnDelaysAreWrittenTogetherWhenTheFirstIsDue) {
  change_with_own_delay("n2", "2", 5);
  cluster->run_for(Seconds(3));
  change_with_own_delay("n3", "3", 600);
  cluster->run_for(Seconds(3));
  EXPECT_EQ(seen.back(), (Values{{"n2", "2"}, {"n3", "3"}}));
  EXPECT_EQ(std::ranges::count(seen, Values{{"n2", "2"}}), 0);
}

TEST_F(DampenerTest, AValuesOwnDelayNeitherShortensNorLengthensTheAttributes) {
  change("n1", "1", 5);
  change_with_own_delay("n2", "2", 1);
  change_with_own_delay("n3", "3", 600);
  cluster->run_for(Seconds(4));
  EXPECT_EQ(in_cib(), Values{});
  cluster->run_for(Seconds(2));
  EXPECT_EQ(in_cib().size(), 3U);
}

TEST_F(DampenerTest, AValueWithItsOwnDelayEndsWithTheFencingOfItsNode) {
  cluster->configure("status", R"(<node_state id="far" uname="far" remote_node="true" remote-life="1"/>)");
  change_with_own_delay("far", "1", 5);
  ASSERT_EQ(cluster->node("n1").dampener().waiting().size(), 1U);
  cluster->change(remote_fenced(cluster->node("n1").cib().document(), "far", 0, 1).value());
  cluster->run_for(Seconds(10));
  EXPECT_EQ(in_cib(), Values{});
}

TEST_F(DampenerTest, ValuesOutliveTheirWriterButNotTheirNode) {
  change("n2", "2", 20);
  change("n3", "3", 20);
  cluster->crash("n2");
  cluster->run_for(Seconds(21));
  EXPECT_EQ(in_cib(), (Values{{"n3", "3"}}));
}

TEST_F(DampenerTest, ADeletionWinsOverAWriteThatIsUnderWay) {
  for (int offset_us = -3000; offset_us <= 3000; offset_us += 250) {
    change("n1", "1", 1);
    change("n2", "2", 1);
    cluster->run_for(Milliseconds(900) + std::chrono::microseconds(offset_us));
    change("n2", "", 0, wire::AttributeChange::IMMEDIATE);
    cluster->run_for(Seconds(10));
    ASSERT_EQ(in_cib(), (Values{{"n1", "1"}})) << offset_us;
    change("n1", "", 0, wire::AttributeChange::IMMEDIATE);
  }
}

}  // namespace
}  // namespace systole::controller
