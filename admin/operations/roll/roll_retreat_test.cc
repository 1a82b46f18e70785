// Which services a roll sends back when it halts, and when those preferences end.
#include "admin/operations/roll/roll_retreat.h"

#include <gmock/gmock.h>

#include "admin/operations/roll/roll_proof.h"
#include "pengine/analysis/whatif.h"
#include "pengine/dependencies/scenario.h"

namespace systole::crm::roll {
namespace {

using pengine::engine::scenario::Pairs, pengine::engine::scenario::Scenario;
using testing::ElementsAre;

// `web` has failed on n3, which it likes best. It likes n1 least.
Scenario failing(const Pairs& meta = {{"resource-stickiness", "100"}}) {
  Scenario s;
  s.add(s.primitive("web", meta)).runs("web", "3").fails("web", '3');
  for (const char node : {'2', '3'})
    s.constrain(fmt::format(R"(<rsc_location id="on-{0}" rsc="web" node="n{0}" score="{0}0"/>)", node));
  return s;
}

// A roll halts after it has updated n3 and n2.
struct Halt {
  explicit Halt(Scenario scenario) : document(cib::Document::parse(scenario.xml()).value()) {
    for (const Failure& failure : failures_of(document, pengine::cluster_status(document, {})))
      setback.failures.push_back(failure.key);
  }
  std::string add() { return add_retreats(document, setback, {}); }
  std::vector<std::string> nodes_of_web() const {
    pengine::Situation situation{document.clone()};
    pengine::settle(situation, {});
    return pengine::find_service(pengine::services_of(situation.document, {}), "web")->nodes;
  }
  bool has_preference() const {
    return !Configuration(document.root()).find("systole-roll-back-web").empty();
  }

  cib::Document document;
  Setback setback{.updated = {"n3", "n2"}};
};

TEST(RollRetreat, AFailingServiceGoesToANodeWithoutTheUpdateOnce) {
  Halt halt(failing());
  EXPECT_THAT(halt.nodes_of_web(), ElementsAre("n3"));
  EXPECT_EQ(halt.add(), ", so web goes back to n1");
  EXPECT_THAT(halt.nodes_of_web(), ElementsAre("n1"));
  EXPECT_EQ(halt.add(), "");
}

TEST(RollRetreat, AServiceThatFailsItsCheckGoesBeforeItsMonitorHasFailed) {
  Scenario s;
  s.add(s.primitive("web", {{"resource-stickiness", "100"}})).runs("web", "3");
  Halt halt(s.record("web", '3', "monitor", 0, 0, 5, R"(failed-checks="2")"));
  EXPECT_EQ(halt.add(), ", so web goes back to n1");
}

TEST(RollRetreat, AFailureThatWasAcceptedMovesNothingOnceTheServiceRunsAgain) {
  Halt halt(failing().runs("web", "3"));
  Halt accepted(failing().runs("web", "3"));
  accepted.setback.failures.clear();
  EXPECT_EQ(accepted.add(), "");
  EXPECT_EQ(halt.add(), ", so web goes back to n1");
}

TEST(RollRetreat, NothingIsLeftThatHasNoEffectOrDoesHarm) {
  Scenario needed = failing();
  needed.add(needed.primitive("cache")).runs("cache", "3").only_on("cache", "3");
  const Scenario scenarios[] = {
      failing().attribute('1', "standby", "on"), failing().only_on("web", "23"),
      failing().constrain(R"(<rsc_location id="m" rsc="web" node="n3" score="INFINITY"/>)"),
      needed.colocate("cache", "web", "INFINITY")};
  for (const Scenario& scenario : scenarios) {
    Halt halt(scenario);
    EXPECT_EQ(halt.add(), "") << &scenario - scenarios;
    EXPECT_FALSE(halt.has_preference()) << &scenario - scenarios;
  }
}

TEST(RollRetreat, NothingThatIsTiedToAPrimaryIsSentBack) {
  for (const char* score : {"INFINITY", "50"}) {
    Scenario s = failing();
    s.add(s.collection("clone", "dbs", s.primitive("db"), {{"promotable", "true"}}));
    s.runs("db", "123").record("db", '3', "promote").attribute('3', "master-db", "10");
    s.constrain(fmt::format(
        R"(<rsc_colocation id="c" rsc="web" with-rsc="dbs" with-rsc-role="Promoted" score="{}"/>)", score));
    EXPECT_EQ(Halt(s).add(), "") << score;
    EXPECT_EQ(Halt(s.attribute('1', "master-db", "5")).add(), "") << score;
  }
}

TEST(RollRetreat, ThePreferenceEndsWhenItsNodeIsEmptiedOrWithTheRoll) {
  using cib::roll::Phase, cib::roll::Record;
  const auto outlasts = [](const std::optional<Record>& record) {
    Halt halt(failing());
    EXPECT_NE(halt.add(), "");
    end_retreats(Configuration(halt.document.root()), record);
    return halt.has_preference();
  };
  const std::vector<std::string> nodes{"n3", "n2", "n1"};
  EXPECT_TRUE(outlasts(Record{.nodes = nodes, .turn = 0, .phase = Phase::kEmptying}));
  EXPECT_TRUE(outlasts(Record{.nodes = nodes, .turn = 2, .phase = Phase::kChecking}));
  EXPECT_FALSE(outlasts(Record{.nodes = nodes, .turn = 2, .phase = Phase::kEmptying}));
  EXPECT_FALSE(outlasts(std::nullopt));
}

}  // namespace
}  // namespace systole::crm::roll
