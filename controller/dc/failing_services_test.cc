// The rule for a service that keeps failing, with whole nodes and the real scheduler.
#include "pengine/analysis/whatif.h"

#include "controller/testing/service_fixture.h"

namespace systole::controller {
namespace {

using std::chrono::minutes;

class FailingServices : public ServiceTest {
 protected:
  void breaks(const std::string& what, const Nodes& nodes = {"n1", "n2", "n3"}) {
    for (const std::string& node : nodes) cluster->failing.insert(fmt::format("{} {}", node, what));
  }
  // The nodes of its starts, without those that repeat the one before.
  std::string route(const std::string& id) const {
    std::string nodes;
    for (const auto& [call, time] : calls)
      if (call.ends_with(" " + id + " start") && !nodes.ends_with(call.substr(0, 3)))
        nodes += call.substr(0, 3);
    return nodes;
  }
  std::string in_order(const std::string& id) {
    return prefers(id, "n1", "30") + prefers(id, "n2", "20") + prefers(id, "n3");
  }
  std::string database(const Pairs& options = {}, const Pairs& of_clone = {{"promotable", "true"}}) {
    return clone("db", service("db", options, true), of_clone);
  }
  void load_proxy(const std::string& more = "", const std::string& constraints = "") {
    load(clone("web", checked("web"), {{"interleave", "true"}}) + service("vip") + more,
         with("vip", "webs") + after("vip", "webs") + prefers("vip", "n3", "20") + prefers("vip", "n2") +
             constraints);
  }
};

TEST_F(FailingServices, AfterTheThirdFailureTheGroupMovesAndStaysUntilACleanup) {
  load_and_settle("<group id=\"g\">" + service("ip") + service("app") + "</group>", in_order("g"));
  breaks("app monitor", {"n1"});
  cluster->run_for(minutes(30));
  EXPECT_EQ(calls_of("n1 app start"), 2U);
  EXPECT_EQ(route("ip"), "n2 ");
  cluster->failing.clear();
  cluster->node("n1").cleanup("app", "n1", [](const auto&) {});
  cluster->run_for(Seconds(5));
  EXPECT_EQ(cluster->where("app"), Nodes{"n1"});
}

TEST_F(FailingServices, FailuresWithTenGoodMinutesBetweenThemMoveNothing) {
  load_and_settle(service("app"), in_order("app"));
  for (int i = 0; i < 4; ++i) {
    cluster->dies("n1", "app");
    EXPECT_LT(until("n1 app start"), Seconds(2));
    cluster->run_for(minutes(11));
  }
}

TEST_F(FailingServices, WhatFailsEverywhereHasGrowingPausesTriesEachNodeAndReturnsByItself) {
  load_and_settle(service("app"), in_order("app"));
  breaks("app monitor");
  cluster->takes["app monitor"] = Milliseconds(400);  // Failures are dated in whole seconds.
  cluster->run_for(minutes(9));
  EXPECT_EQ(route("app"), "n1 n2 n3 ");
  std::vector<std::int64_t> pauses;
  const std::vector<Time> starts = times("n3 app start");
  for (std::size_t i = 3; i < 11; ++i) pauses.push_back((starts.at(i) - starts.at(i - 1)) / Seconds(1));
  const auto about = [](int seconds) {
    return testing::AllOf(testing::Ge(seconds - 2), testing::Le(seconds + 1));
  };
  EXPECT_THAT(pauses, testing::ElementsAre(about(1), about(2), about(4), about(8), about(16), about(32),
                                           about(60), about(60)));
  cluster->run_for(minutes(28));
  EXPECT_EQ(route("app"), "n1 n2 n3 n1 n2 n3 ");
  cluster->failing.clear();
  cluster->run_for(Seconds(62));
  calls.clear();
  EXPECT_EQ(cluster->where("app").size(), 1U);
  cluster->run_for(minutes(30));
  EXPECT_THAT(calls, testing::IsEmpty());
}

TEST_F(FailingServices, TheTimeThatItHasWorkedCountsAsItsPause) {
  load_and_settle(service("app"), prefers("app", "n1", "INFINITY"));
  for (int i = 0; i < 12; ++i) {
    cluster->dies("n1", "app");
    EXPECT_LT(until("n1 app start"), Seconds(2)) << i;
    cluster->run_for(minutes(2));
  }
}

TEST_F(FailingServices, AThresholdKeepsItsMeaningAndStartsThatFailByTheirCheckDoNotUseItUp) {
  load_and_settle(
      service("app", {{"migration-threshold", "5"}}) + checked("web", {{"migration-threshold", "2"}}),
      in_order("app") + prefers("web", "n1", "INFINITY") + prefers("web", "n2"));
  breaks("app monitor", {"n1"});
  breaks(check_of("web"));
  cluster->run_for(minutes(9));
  EXPECT_EQ(calls_of("n1 app start"), 4U);
  EXPECT_EQ(route("web"), "n1 n2 n3 ");
  cluster->failing.clear();
  cluster->run_for(Seconds(62));
  EXPECT_EQ(cluster->where("web"), Nodes{"n3"});
  EXPECT_TRUE(cluster->settle(Seconds(1)));
}

TEST_F(FailingServices, TheDefaultTimeoutOfACheckedStartDoublesWhenAllNodesHaveFailed) {
  breaks(check_of("app"));
  load(fmt::format(R"(<primitive id="app" class="ocf" provider="pacemaker" type="Dummy">{}</primitive>)",
                   meta("app", {{"health-check", check_of("app")}})));
  until("app start");
  for (const int seconds : {120, 120, 120, 240})
    EXPECT_EQ(until("app stop", minutes(5)) / Seconds(10), seconds / 10);
}

TEST_F(FailingServices, AnOptionalOrderWaitsForOneTryOnEachNode) {
  breaks(check_of("app"));
  load(checked("app") + service("next"), R"(<rsc_order id="o" first="app" then="next" kind="Optional"/>)");
  EXPECT_EQ(until("next start") / Seconds(45), 3);
}

TEST_F(FailingServices, APrimaryRestartsInPlaceAlsoIfItsRecoveryIsInterrupted) {
  const auto scores = [](const char* n3) {
    return prefers("dbs", "n1", "10", "Promoted") + prefers("dbs", "n2", "10", "Promoted") +
           prefers("dbs", "n3", n3, "Promoted");
  };
  load_and_settle(database(), scores("20"));
  load_and_settle("", scores("10"));
  cluster->takes["db stop"] = Seconds(2);
  cluster->dies("n3", "db");
  until("db stop");
  load(service("other"));
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(calls_of("n3 db promote"), 1U);
  EXPECT_EQ(calls_of("db promote"), 1U);
}

TEST_F(FailingServices, APrimaryKeepsItsRoleAmongEqualsThroughPausesAndBesideAFormerPrimary) {
  const auto scores = [](const char* n1, const char* n3) {
    return prefers("dbs", "n1", n1, "Promoted") + prefers("dbs", "n2", "10", "Promoted") +
           prefers("dbs", "n3", n3, "Promoted");
  };
  load_and_settle(database(), scores("20", "10"));
  cluster->dies("n1", "db");
  until("n1 db promote");
  load_and_settle("", scores("10", "20"));
  load_and_settle("", scores("10", "10"));
  for (std::size_t crashes = 1; crashes <= 6; ++crashes) {
    cluster->dies("n3", "db");
    until("db promote");
    cluster->run_for(Seconds(2));
    EXPECT_EQ(calls_of("n3 db promote"), crashes);
  }
  EXPECT_EQ(calls_of("db promote"), 6U);
}

TEST_F(FailingServices, AFormerPrimaryThatKeepsFailingDoesNotHoldUpALaterFailover) {
  const auto scores = [](const char* n2, const char* n3) {
    return prefers("dbs", "n1", "10", "Promoted") + prefers("dbs", "n2", n2, "Promoted") +
           prefers("dbs", "n3", n3, "Promoted");
  };
  load_and_settle(database({{"health-check", check_of("db")}}), scores("10", "20"));
  breaks(check_of("db"), {"n3"});
  until("n3 db start");
  load("", scores("20", "10"));
  cluster->run_for(minutes(3));
  EXPECT_EQ(calls_of("n2 db promote"), 1U);
  cluster->takes["db demote"] = Seconds(2);
  load("", scores("-INFINITY", "10"));
  cluster->run_for(Seconds(1));
  load(service("other"));
  cluster->run_for(Seconds(3));
  EXPECT_EQ(calls_of("n1 db promote"), 1U);
}

TEST_F(FailingServices, ACheckedPrimaryThatIsDeclaredFailedRestartsInPlace) {
  const auto scores = [](const char* n3) {
    return prefers("dbs", "n1", "10", "Promoted") + prefers("dbs", "n2", "10", "Promoted") +
           prefers("dbs", "n3", n3, "Promoted");
  };
  load_and_settle(database({{"health-check", check_of("db")}}), scores("20"));
  load_and_settle("", scores("10"));
  cluster->takes["db stop"] = Seconds(2);
  ASSERT_TRUE(cluster->node("n3").declare_failed("db", ""));
  until("db stop");
  load(service("other"));
  ASSERT_TRUE(cluster->settle());
  EXPECT_EQ(calls_of("n3 db promote"), 1U);
  EXPECT_EQ(calls_of("db promote"), 1U);
}

TEST_F(FailingServices, AnAddressDoesNotReturnToAnInstanceThatKeepsFailingItsCheck) {
  load_and_settle(clone("web", checked("web", {{"health-check-failures", "10"}})) + service("vip"),
                  with("vip", "webs") + prefers("vip", "n3"));
  for (int crashes = 0; crashes < 3; ++crashes) {
    cluster->dies("n3", "web");
    cluster->run_for(Seconds(10));
  }
  calls.clear();
  breaks(check_of("web"), {"n3"});
  cluster->run_for(Seconds(30));
  EXPECT_EQ(calls_of("vip start"), 0U);
}

TEST_F(FailingServices, ACheckThatIsRemovedWhileTheAgentRunsIsNotAwaited) {
  breaks(check_of("app"));
  cluster->takes["app start"] = Seconds(5);
  load(checked("app") + service("next"), after("next", "app"));
  cluster->run_for(Seconds(2));
  cluster->change({.kind = cib::Op::Kind::kDeleteAll, .xpath = "//nvpair[@name='health-check']"});
  EXPECT_LT(until("next start"), Seconds(10));
  EXPECT_EQ(calls_of("app stop"), 0U);
}

TEST_F(FailingServices, AReplicaThatWorksIsPromotedBeforeAnEqualOneThatRestarts) {
  load_and_settle(database({{"health-check", check_of("db")}}), prefers("dbs", "n1", "10", "Promoted") +
                                                                    prefers("dbs", "n2", "10", "Promoted") +
                                                                    prefers("dbs", "n3", "20", "Promoted"));
  for (const auto& [broken, good] : {std::pair("n1", "n2"), {"n2", "n1"}}) {
    breaks(check_of("db"), {broken});
    until(fmt::format("{} db start", broken));
    cluster->run_for(Seconds(1));
    load("", prefers("dbs", "n3", "-INFINITY", "Promoted"));
    EXPECT_LT(until(fmt::format("{} db promote", good)), Seconds(2));
    cluster->failing.clear();
    load("", prefers("dbs", "n3", "20", "Promoted"));
    cluster->run_for(minutes(1));
  }
}

TEST_F(FailingServices, AnAddressStaysUntilTheCheckHasFailedOftenEnough) {
  load_and_settle(clone("web", checked("web", {{"health-check-failures", "10"}})) + service("vip"),
                  with("vip", "webs") + prefers("vip", "n3"));
  breaks(check_of("web"), {"n3"});
  cluster->run_for(Seconds(10));
  EXPECT_EQ(calls_of("vip stop"), 0U);
}

TEST_F(FailingServices, RemovingACheckEndsTheWaitOfAStart) {
  breaks(check_of("app"));
  load(checked("app") + service("next"), after("next", "app"));
  cluster->run_for(Seconds(5));
  cluster->change({.kind = cib::Op::Kind::kDeleteAll, .xpath = "//nvpair[@name='health-check']"});
  EXPECT_LT(until("next start"), Seconds(1));
  EXPECT_EQ(calls_of("app stop"), 0U);
}

TEST_F(FailingServices, AnyOtherFailedStartBansTheNode) {
  breaks("app start");
  load(service("app"), in_order("app"));
  cluster->run_for(minutes(30));
  EXPECT_EQ(calls_of("app start"), 3U);
}

TEST_F(FailingServices, ItDoesNotMoveIfThatWouldLeaveADependentDown) {
  load_and_settle(service("app") + service("tied"), in_order("app") + with("tied", "app") +
                                                        prefers("tied", "n2", "-INFINITY") +
                                                        prefers("tied", "n3", "-INFINITY"));
  breaks("app monitor", {"n1"});
  cluster->run_for(minutes(15));
  EXPECT_EQ(route("app"), "n1 ");
  EXPECT_EQ(calls_of("tied stop"), 0U);
}

TEST_F(FailingServices, WhatMustBeWithItDoesNotStartDuringItsPause) {
  load_and_settle(service("app") + service("tied"), prefers("app", "n1", "INFINITY") + with("tied", "app"));
  breaks("app monitor");
  cluster->run_for(minutes(5));
  until("app stop");
  cluster->dies("n1", "tied");
  until("tied start");
  EXPECT_GE(times("app start").back(), times("tied stop").back());
}

TEST_F(FailingServices, NoHealthyPrimaryIsDemotedForWhatRunsBesideIt) {
  load_and_settle(database() + checked("app"),
                  primary_in_order("dbs") + with("app", "dbs", "Promoted") + after("app", "dbs", "promote"));
  breaks(check_of("app"));
  cluster->run_for(minutes(35));
  EXPECT_EQ(route("app"), "n1 ");
  EXPECT_EQ(calls_of("db demote"), 0U);
  Node& node = cluster->node("n1");
  pengine::Present present;
  present.memory.down["app"] = {1, {{"start", "app", "n1"}}};
  const pengine::WhatIf foreseen =
      pengine::what_if(node.cib().document(), node.local_now(), {"n3 dies"}, present).value();
  EXPECT_TRUE(foreseen.settled);
  EXPECT_THAT(foreseen.still_down, testing::ElementsAre("app"));
  EXPECT_THAT(std::ranges::find(foreseen.services, "db", &pengine::ServiceOutcome::id)->promoted_after,
              testing::ElementsAre("n1"));
}

TEST_F(FailingServices, APrimaryThatCrashesRestartsInPlaceUnlessAReplicaIsKnownToBeInSync) {
  load_and_settle(database(), primary_in_order("dbs"));
  for (int i = 0; i < 6; ++i) {
    cluster->dies("n1", "db");
    until("db promote");
    cluster->run_for(Seconds(2));
  }
  EXPECT_EQ(calls_of("n1 db promote"), 6U);
  EXPECT_EQ(calls_of("db promote"), 6U);
}

TEST_F(FailingServices, WhatIfForeseesWhatAFailingCheckDoes) {
  load_and_settle(database({{"health-check", check_of("db")}}) + checked("app") + service("plain"),
                  primary_in_order("dbs") + in_order("app"));
  Node& node = cluster->node("n1");
  const auto ask = [&](const std::string& event) {
    return pengine::what_if(node.cib().document(), node.local_now(), {event});
  };
  const auto outcome = [&](const std::string& id, const std::string& how) {
    const pengine::WhatIf foreseen = ask(fmt::format("{} fails {}", id, how)).value();
    EXPECT_TRUE(foreseen.settled);
    return *std::ranges::find(foreseen.services, id, &pengine::ServiceOutcome::id);
  };
  EXPECT_THAT(outcome("app", "its check").after, testing::ElementsAre("n2"));
  EXPECT_THAT(outcome("db", "its check on n1").promoted_after, testing::IsEmpty());
  EXPECT_THAT(outcome("db", "its check on n2").promoted_after, testing::ElementsAre("n1"));
  EXPECT_THAT(outcome("db", "for good on n1").promoted_after, testing::ElementsAre("n2"));
  EXPECT_FALSE(ask("plain fails its check"));
}

TEST_F(FailingServices, APrimaryThatFailsItsCheckKeepsItsRoleThroughFailedStarts) {
  load_and_settle(database({{"health-check", check_of("db")}}), primary_in_order("dbs"));
  breaks(check_of("db"), {"n1"});
  cluster->run_for(minutes(25));
  EXPECT_EQ(calls_of("db promote"), 0U);
  cluster->failing.clear();
  EXPECT_LT(until("n1 db promote"), Seconds(62));
}

TEST_F(FailingServices, AnInstanceThatWasNoPrimaryAndFailsItsCheckIsPassedOver) {
  breaks(check_of("db"), {"n1"});
  load(database({{"health-check", check_of("db")}}), primary_in_order("dbs"));
  EXPECT_LT(until("n2 db promote"), Seconds(50));
}

TEST_F(FailingServices, AClockThatIsSetBackDoesNotKeepItDown) {
  load_and_settle(service("app"), in_order("app"));
  breaks("app monitor");
  cluster->takes["app monitor"] = Milliseconds(400);
  cluster->run_for(minutes(1));
  for (const char* node : {"n1", "n2", "n3"}) cluster->clock_is_wrong(node, -minutes(60));
  cluster->run_for(minutes(20));
  cluster->failing.clear();
  cluster->run_for(Seconds(62));
  EXPECT_EQ(cluster->where("app").size(), 1U);
}

TEST_F(FailingServices, AHealthyPrimaryGivesWayOnlyToAnInstanceThatHasPassedItsCheck) {
  load_and_settle(database({{"health-check", check_of("db")}}), primary_in_order("dbs"));
  breaks(check_of("db"), {"n1"});
  cluster->crash("n1");
  until("n2 db promote");
  cluster->boot("n1");
  cluster->run_for(Seconds(30));
  EXPECT_EQ(calls_of("n2 db demote"), 0U);
  cluster->failing.clear();
  EXPECT_LT(until("n1 db promote"), Seconds(2));
}

TEST_F(FailingServices, NoPauseLeavesAServiceWithoutItsPrimaryForTheSakeOfAThreshold) {
  load_and_settle(database({{"migration-threshold", "10"}}), primary_in_order("dbs"));
  breaks("db promote", {"n1"});
  cluster->dies("n1", "db");
  cluster->run_for(minutes(8));
  EXPECT_EQ(calls_of("n1 db promote"), 9U);
  for (const Time demoted : times("n2 db demote"))
    EXPECT_THAT(times("n2 db promote"),
                testing::Contains(testing::AllOf(testing::Gt(demoted), testing::Lt(demoted + Seconds(1)))));
}

TEST_F(FailingServices, NothingWaitsForAGuestThatKeepsFailingIfItCanRunElsewhere) {
  breaks(check_of("vm"));
  load(checked("vm", {{"remote-node", "guest"}}) + service("app"),
       prefers("app", "guest", "20") + prefers("app", "n1"));
  EXPECT_LT(until("app start"), Seconds(50));
  cluster->run_for(minutes(25));
  EXPECT_EQ(calls_of("app stop"), 0U);
}

TEST_F(FailingServices, APromotionThatKeepsFailingPassesOnForGood) {
  breaks("db promote", {"n1"});
  load(database(), primary_in_order("dbs"));
  cluster->run_for(minutes(30));
  EXPECT_EQ(calls_of("n1 db promote"), 3U);
  EXPECT_EQ(calls_of("n2 db promote"), calls_of("n2 db demote") + 1);
  EXPECT_LT(times("db demote").back() - times("db promote").front(), Seconds(2));
  EXPECT_EQ(cluster->where("db").size(), 3U);
}

TEST_F(FailingServices, AnAddressDoesNotWaitForAnInstanceThatIsTried) {
  breaks(check_of("web"), {"n3"});
  load_proxy();
  EXPECT_LT(until("n2 vip start"), Seconds(2));
  until("n3 web start");
  cluster->run_for(Seconds(2));
  Node& node = cluster->node("n1");
  const auto foreseen =
      pengine::what_if(node.cib().document(), node.local_now(), {"n2 dies"}, {}).value().services;
  for (const char* id : {"vip", "web"})
    EXPECT_THAT(std::ranges::find(foreseen, id, &pengine::ServiceOutcome::id)->after,
                testing::ElementsAre("n1"))
        << id;
  cluster->crash("n2");
  EXPECT_LT(until("n1 vip start"), Seconds(2));
  EXPECT_EQ(calls_of("n3 vip start"), 0U);
}

TEST_F(FailingServices, TheRestartsOfOneInstanceStopNothingElse) {
  for (const std::string& fault : {check_of("web"), std::string("web monitor")}) {
    load_proxy(service("lb") + clone("be", service("be")) +
                   clone("side", service("side"), {{"interleave", "true"}}) + service("last"),
               after("lb", "webs") + prefers("lb", "n3", "INFINITY") + after("bes", "webs") +
                   after("sides", "webs") + after("last", "sides") + prefers("last", "n3", "INFINITY"));
    cluster->run_for(minutes(12));
    ASSERT_EQ(cluster->where("vip"), Nodes{"n3"}) << fault;
    breaks(fault, {"n3"});
    cluster->run_for(minutes(1));
    calls.clear();
    cluster->run_for(minutes(15));
    EXPECT_GT(calls_of("n3 web start"), 5U) << fault;
    for (const char* other : {"vip", "lb", "be", "last", "n1 side", "n2 side"})
      EXPECT_EQ(calls_of(fmt::format("{} stop", other)), 0U) << other;
    EXPECT_EQ(cluster->where("vip"), Nodes{"n2"});
    EXPECT_EQ(cluster->where("be").size(), 3U);
    EXPECT_EQ(cluster->where("last"), Nodes{"n3"});
    cluster->failing.clear();
    cluster->node("n1").cleanup("web", "n3", [](const auto&) {});
  }
}

TEST_F(FailingServices, APromotionDoesNotWaitForAReplicaThatIsTried) {
  load_and_settle(database({{"health-check", check_of("db")}}, {{"promotable", "true"}, {"notify", "true"}}),
                  primary_in_order("dbs"));
  breaks(check_of("db"), {"n3"});
  until("n3 db start");
  until("n3 db start");
  cluster->run_for(Seconds(2));
  cluster->crash("n1");
  EXPECT_LT(until("n2 db promote"), Seconds(2));
  EXPECT_LT(until("n3 db start"), Seconds(2));
}

TEST_F(FailingServices, WhatIfKnowsThatTheNextFailureMovesIt) {
  load_and_settle(service("app"), in_order("app"));
  const auto after_failure = [&] {
    Node& node = cluster->node("n1");
    const auto outcome = pengine::what_if(node.cib().document(), node.local_now(), {"app fails"}, {});
    return std::ranges::find(outcome.value().services, "app", &pengine::ServiceOutcome::id)->after;
  };
  for (const char* node : {"n1", "n1", "n2"}) {
    EXPECT_THAT(after_failure(), testing::ElementsAre(node));
    cluster->dies("n1", "app");
    cluster->run_for(Seconds(70));
    EXPECT_EQ(cluster->where("app"), Nodes{node});
  }
}

}  // namespace
}  // namespace systole::controller
