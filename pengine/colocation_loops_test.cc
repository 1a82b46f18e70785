// Mandatory colocations that form a loop. The verifier judges every plan that is made here.
#include <random>

#include "pengine/analysis/simulate.h"
#include "pengine/dependencies/scenario.h"

namespace systole::pengine::engine::scenario {
namespace {

Scenario& colocate(Scenario& s, const std::string& dependent, const std::string& primary,
                   const std::string& score, const std::string& more) {
  return s.constrain(
      fmt::format(R"(<rsc_colocation id="{0}-with-{1}" rsc="{0}" with-rsc="{1}" score="{2}" {3}/>)",
                  dependent, primary, score, more));
}

constexpr const char* kWithPromoted = R"(with-rsc-role="Promoted")";

// `ip` must be with the promoted instance of `dbs`, which is best on n1, then on n3.
Scenario address_of_database() {
  Scenario s;
  s.add(s.primitive("ip") +
        Scenario::collection("clone", "dbs", s.primitive("db"), {{"promotable", "true"}}));
  s.attribute('1', "master-db", "9").attribute('2', "master-db", "5").attribute('3', "master-db", "7");
  return colocate(s, "ip", "dbs", "INFINITY", kWithPromoted);
}

// Every instance must be with `ip`, too.
Scenario mutual() { return address_of_database().colocate("dbs", "ip", "INFINITY"); }
Scenario mutual_running() { return mutual().runs("db", "12").record("db", '1', "promote").runs("ip", "1"); }

TEST(ColocationLoops, OnlyTheInstanceBesideThePrimaryStarts) {
  EXPECT_EQ(mutual().plan().steps(), (Names{"start db n1", "promote db n1", "start ip n1"}));
}

TEST(ColocationLoops, AnInstanceStopsWhenItsPrimaryLeaves) {
  EXPECT_EQ(mutual_running().attribute('2', "master-db", "99").plan().steps(),
            (Names{"stop ip n1", "demote db n1", "stop db n1", "promote db n2", "start ip n2"}));
}

TEST(ColocationLoops, WhatBreaksOneAlreadyStaysButIsNotRestarted) {
  EXPECT_EQ(mutual_running().plan().steps(), Names{});
  EXPECT_EQ(mutual_running().fails("db", '2').plan().steps(), Names{"stop db n2"});
  Scenario s = mutual_running();
  s.add(s.primitive("gate")).only_on("gate", "3").order("gate", "dbs");
  const Outline plan = s.plan();
  EXPECT_TRUE(plan.has("stop db n2") && plan.has("start db n1"));
  EXPECT_FALSE(plan.has("start db n2"));
}

TEST(ColocationLoops, ARoleAndItsAddressFailOverTogether) {
  Scenario s = address_of_database().runs("db", "123").record("db", '1', "promote").runs("ip", "1");
  colocate(s, "dbs", "ip", "INFINITY", R"(rsc-role="Promoted")");
  EXPECT_EQ(s.plan().steps(), Names{});
  EXPECT_EQ(s.only_on("ip", "23").plan().steps(),
            (Names{"stop ip n1", "demote db n1", "promote db n3", "start ip n3"}));
}

// An instance's promotion score counts only on nodes that have been probed.
TEST(ColocationLoops, AMutualLoopFailsOverInOneTransition) {
  Scenario s = mutual().runs("db", "1").record("db", '1', "promote").runs("ip", "1").only_on("ip", "3");
  const Outline plan = s.plan();
  EXPECT_TRUE(plan.has("promote db n3") && plan.has("start ip n3"));
}

TEST(ColocationLoops, OfTwoThatContradictEachOtherTheOneThatIsNeededRuns) {
  Scenario s = address_of_database().attribute('1', "rack", "a").attribute('2', "rack", "a");
  colocate(s, "dbs", "ip", "-INFINITY", R"(node-attribute="rack")");
  EXPECT_EQ(s.plan().steps(), (Names{"start db n1", "start db n2", "start db n3", "promote db n1"}));
}

TEST(ColocationLoops, ClonesRunWhereBothCanAndTheirDependentsFindThem) {
  Scenario s;
  s.add(Scenario::collection("clone", "as", s.primitive("a"), {{"clone-max", "1"}}) +
        Scenario::collection("clone", "bs", s.primitive("b")) + s.primitive("web"));
  s.colocate("as", "bs", "INFINITY").colocate("bs", "as", "INFINITY").colocate("web", "bs", "INFINITY");
  EXPECT_EQ(s.plan().steps(), (Names{"start a n1", "start b n1", "start web n1"}));
}

TEST(ColocationLoops, StoppingOneStopsTheOther) {
  Scenario s;
  s.add(s.primitive("a", {{"target-role", "Stopped"}}) + s.primitive("b")).runs("a", "1").runs("b", "1");
  s.colocate("a", "b", "INFINITY").colocate("b", "a", "INFINITY");
  EXPECT_EQ(s.plan().steps(), (Names{"stop a n1", "stop b n1"}));
}

// Alone, the clone would be promoted on n2, and `fs` could not follow it there.
TEST(ColocationLoops, AHealthyLoopIsNotStoppedForAPreference) {
  Scenario s = address_of_database().attribute('2', "master-db", "99");
  s.add(s.primitive("fs")).runs("db", "1").record("db", '1', "promote").runs("ip", "1").runs("fs", "1");
  colocate(s, "dbs", "fs", "INFINITY", R"(influence="false")");
  colocate(s, "fs", "ip", "INFINITY", R"(node-attribute="rack" influence="false")");
  EXPECT_EQ(s.only_on("fs", "1").plan().steps(), Names{});
}

// Two to four resources of any kind in a ring of colocations, in any state.
class RandomLoop {
 public:
  explicit RandomLoop(unsigned seed) : random_(seed) {
    const int count = 2 + pick(3);
    for (int i = 0; i < count; ++i) add_resource(fmt::format("r{}", i));
    for (int i = 0; i < count; ++i) tie(i, (i + 1) % count);
    if (count > 2 && pick(2) == 0) tie(0, 2);
    for (const char node : {'1', '2', '3'}) s_.attribute(node, "rack", pick(2) == 0 ? "a" : "b");
    if (pick(4) == 0) s_.attribute(any_node(), "standby", "on");
    // An order restarts one of them.
    if (pick(4) == 0) s_.add(s_.primitive("gate")).order("gate", fmt::format("r{}", pick(count)));
  }
  std::string xml() { return s_.xml(); }

 private:
  int pick(int below) { return static_cast<int>(random_() % static_cast<unsigned>(below)); }
  char any_node() { return static_cast<char>('1' + pick(3)); }

  void add_resource(const std::string& id) {
    const int kind = pick(4);
    const std::string inner = kind == 0 ? id : id + "x";
    promotable_.push_back(kind == 3);
    if (kind == 0) s_.add(s_.primitive(id));
    if (kind == 1) s_.add(Scenario::collection("group", id, s_.primitive(inner) + s_.primitive(id + "y")));
    if (kind >= 2)
      s_.add(Scenario::collection(
          "clone", id, s_.primitive(inner),
          {{"promotable", kind == 3 ? "true" : "false"}, {"clone-max", std::to_string(1 + pick(3))}}));
    for (const char node : {'1', '2', '3'})
      if (kind == 3 && pick(4) > 0) s_.attribute(node, "master-" + inner, std::to_string(1 + pick(9)));
    if (pick(3) == 0) s_.only_on(id, std::string{any_node(), any_node()});
    if (pick(2) == 0) return;
    const char node = any_node();
    s_.runs(inner, std::string{node});
    if (kind == 3 && pick(2) == 0) s_.record(inner, node, "promote");
  }

  void tie(int dependent, int primary) {
    static constexpr const char* kScores[] = {"INFINITY", "INFINITY", "INFINITY", "-INFINITY", "100"};
    std::string more;
    if (promotable_[static_cast<std::size_t>(dependent)] && pick(2) == 0) more += R"(rsc-role="Promoted" )";
    if (promotable_[static_cast<std::size_t>(primary)] && pick(2) == 0)
      more += R"(with-rsc-role="Promoted" )";
    if (pick(5) == 0) more += R"(node-attribute="rack" )";
    if (pick(5) == 0) more += R"(influence="false" )";
    colocate(s_, fmt::format("r{}", dependent), fmt::format("r{}", primary), kScores[pick(5)], more);
  }

  std::mt19937 random_;
  Scenario s_;
  std::vector<bool> promotable_;
};

TEST(ColocationLoops, AnyLoopIsKeptAndComesToRest) {
  constexpr unsigned kSeeds = 1000;
  constexpr int kMostPlans = 6;
  unsigned busy = 0;
  for (unsigned seed = 0; seed < kSeeds; ++seed) {
    SCOPED_TRACE(seed);
    cib::Document document = *cib::Document::parse(RandomLoop(seed).xml());
    int plans = 0;
    for (; plans < kMostPlans; ++plans) {
      const Plan plan = schedule(document);
      if (std::ranges::all_of(plan.decisions, &Decision::blocked)) break;
      document = std::move(simulate(document, plan, {}).after);
    }
    EXPECT_LT(plans, kMostPlans) << RandomLoop(seed).xml();
    busy += plans > 0 ? 1 : 0;
  }
  EXPECT_GT(busy, kSeeds / 2);
}

}  // namespace
}  // namespace systole::pengine::engine::scenario
