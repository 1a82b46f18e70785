// Health's verdicts on services and fencing devices, as time passes.
#include "admin/findings/readiness.h"
#include "admin/findings/weak_spots.h"
#include "admin/testing/verdicts.h"

namespace systole::cli {
namespace {

using testing::AllOf, testing::ElementsAre, testing::HasSubstr, testing::IsEmpty, testing::Not;

TEST_F(Verdicts, ASecretOnARemoteNodeIsNotTakenForMissingSoftware) {
  configure(
      "primitive r1 ocf:pacemaker:remote\nprimitive app Dummy params passwd=lrm://\nprimitive plain Dummy");
  pugi::xml_node state = document_.root().child("status").append_child("node_state");
  for (const auto& [name, value] :
       {std::pair("id", "r1"), {"uname", "r1"}, {"remote_node", "true"}, {"in_ccm", "true"}})
    state.append_attribute(name) = value;
  for (const char* resource : {"app", "plain"}) {
    result(resource, "monitor", "r1", 5);
    put(entry("r1", resource + std::string("_last_0")), "exit-reason", "run `cibsecret sync`");
  }
  const Findings findings = agent_findings(document_, input_.now);
  ASSERT_EQ(findings.size(), 2U);
  EXPECT_EQ(
      findings[0].sentence(),
      "app cannot run on r1, because only members get the parameters that cibsecret hides. Remedy: ban it "
      "there with resource-discovery=never; or unstash its secrets, and then: crm resource refresh app r1");
  EXPECT_THAT(findings[1].remedy, HasSubstr("install it there"));
}

TEST_F(Verdicts, AStartExcusesAServiceForItsTimeoutAndThoseBeforeIt) {
  run("primitive fs Dummy op start timeout=100s\nprimitive app Dummy\ngroup g fs app meta "
      "target-role=Stopped\n"
      "location home g 10: n1");
  expect_wrong({});
  configure("group g fs app meta target-role=Started");
  EXPECT_THAT(text(), HasSubstr("note   resource app is down: it has yet to be started on n1"));
  begin("fs", "start", "n1");
  pass(100);
  expect_wrong({});
  pass(10);
  expect_wrong({"not-running fs"});
  pass(20);
  expect_wrong({"not-running app", "not-running fs"});
  EXPECT_THAT(text(), HasSubstr("but the start of fs on n1 has not ended"));
  pass(200);
  expect_wrong({"not-running app", "not-running fs", "stuck-action fs"});
  result("fs", "start", "n1");
  expect_wrong({});
  settle();
  EXPECT_THAT(text(), Not(HasSubstr("is down")));
}

TEST_F(Verdicts, WorkThatTheDcNeverBeginsIsWrongWhateverElseHappens) {
  run("primitive other Dummy");
  configure("primitive app Dummy");
  expect_wrong({});
  pass(60);
  result("other", "start", "n2");
  result("other", "stop", "n2");
  expect_wrong({"not-running app"});
}

TEST_F(Verdicts, AMoveAndARecoveryAreHealthyAtEveryStepInSpiteOfOldFailures) {
  configure(
      "primitive app Dummy op monitor interval=10s\nlocation home app 10: n1\nlocation next app 5: n2\n"
      "property start-failure-is-fatal=false");
  result("app", "start", "n1", 1);
  result("app", "stop", "n1");
  settle();
  pass(3600);
  expect_wrong({});
  const auto step = [&](const char* task, const char* node) {
    begin("app", task, node);
    pass(19);
    expect_wrong({});
    result("app", task, node);
    expect_wrong({});
  };
  configure("location next app 50: n2");
  step("stop", "n1");
  step("start", "n2");
  settle();
  pass(3600);
  result("app", "monitor", "n2", 7, 10'000);
  expect_wrong({});
  step("stop", "n2");
  step("start", "n2");
}

TEST_F(Verdicts, AStartThatHasFailedExcusesNeitherItsServiceNorWhatFollowsIt) {
  run("primitive fs Dummy\nprimitive app Dummy\ngroup g fs app meta target-role=Stopped\nlocation home g 10: "
      "n1");
  configure("group g fs app meta target-role=Started");
  result("fs", "start", "n1", 1);
  for (const char* id : {"fs_last_0", "fs_last_failure_0"})
    put(entry("n1", id), "exit-reason", "bad superblock");
  expect_wrong({"not-running app", "not-running fs"});
  EXPECT_THAT(text(), HasSubstr("app is down: the start of fs on n1 has failed (bad superblock)"));
}

TEST_F(Verdicts, AServiceIsNotUpAgainBecauseItsFailedStopHasExpired) {
  run("primitive app Dummy op monitor interval=10s meta failure-timeout=20s\nlocation home app 10: n1");
  result("app", "stop", "n1", 1);
  pass(30);
  const auto outages = [&] {
    return std::ranges::count(health(), Finding::Kind::kNotRunning, &Finding::kind);
  };
  EXPECT_EQ(outages(), 1) << text();
  result("app", "monitor", "n1", 0, 10'000);
  EXPECT_EQ(outages(), 0) << text();
}

TEST_F(Verdicts, APromotionThatIsRetriedIsWrongAtEveryStep) {
  run_database();
  expect_wrong({});
  result("ip", "stop", "n1");
  for (int lap = 0; lap < 3; ++lap) {
    result("pg", "promote", "n1", 1);
    put(entry("n1", "pg_last_failure_0"), "exit-reason", "timeline has diverged");
    for (const char* task : {"demote", "stop", "start", "promote"}) {
      SCOPED_TRACE(task);
      expect_wrong({"no-primary pg", "not-running ip"});
      begin("pg", task, "n1");
      pass(15);
      expect_wrong({"no-primary pg", "not-running ip"});
      EXPECT_THAT(
          text(),
          HasSubstr("pg has no primary: the promotion of pg on n1 has failed (timeline has diverged)"));
      if (task != std::string_view("promote")) result("pg", task, "n1");
    }
  }
  result("pg", "start", "n1");
  result("pg", "monitor", "n1", 1, 12'000);
  expect_wrong({"no-primary pg", "not-running ip"});
  result("pg", "start", "n1");
  result("pg", "promote", "n1");
  expect_wrong({});
}

TEST_F(Verdicts, AnAgentThatAllowsNoPromotionIsQuoted) {
  configure(kDatabase);
  settle();
  for (const char* node : {"n1", "n2"}) put(entry(node, "pg_monitor_12000"), "exit-reason", "no position");
  EXPECT_THAT(text(), HasSubstr("a few monitors; on n1, n2, the agent says: no position"));
  pass(100);
  expect_wrong({"no-primary pg", "not-running ip"});
  EXPECT_THAT(text(), HasSubstr("); on n1, n2, the agent says: no position"));
  // A monitor is recorded only when its result changes, so its reason may be long out of date.
  result("pg", "promote", "n3");
  result("pg", "demote", "n3");
  EXPECT_THAT(text(), AllOf(HasSubstr("pg has no primary"), Not(HasSubstr("no position"))));
}

TEST_F(Verdicts, ARedisCloneThatWouldEmptyItsReplicasIsNamed) {
  configure("primitive redis ocf:heartbeat:redis\nclone cache redis meta promotable=true");
  EXPECT_THAT(text(), AllOf(HasSubstr("cache lacks migration-threshold=1 failure-timeout=60s, so a Redis"),
                            HasSubstr("crm resource meta cache set migration-threshold 1")));
  EXPECT_TRUE(has_finding(health(), Finding::Kind::kEmptiesReplicas, "cache"));
  configure("rsc_defaults migration-threshold=1");
  EXPECT_THAT(text(), HasSubstr("cache lacks failure-timeout=60s, so Redis stays down"));
  configure("rsc_defaults failure-timeout=10min");
  EXPECT_THAT(text(), HasSubstr("crm resource param redis set wait_last_known_master true"));
  configure("primitive redis ocf:heartbeat:redis params wait_last_known_master=true");
  EXPECT_FALSE(std::ranges::contains(health(), Finding::Kind::kEmptiesReplicas, &Finding::kind));
}

TEST_F(Verdicts, AFirstPromotionGetsAFewMonitorsAndNoMore) {
  configure(kDatabase);
  expect_wrong({});
  settle();
  pass(60);
  expect_wrong({});
  EXPECT_THAT(text(), HasSubstr("note   resource pg has no primary: it runs, and its agent has yet"));
  pass(10);
  expect_wrong({"no-primary pg", "not-running ip"});
  EXPECT_THAT(text(), AllOf(HasSubstr("its agent allows no promotion"), HasSubstr("check the replication"),
                            Not(HasSubstr("changes that would help"))));
  begin("pg", "start", "n3");
  expect_wrong({"no-primary pg", "not-running ip"});
  result("pg", "start", "n3");
  expect_wrong({"no-primary pg", "not-running ip"});
  score("n1", "100");
  score("n2", "10");
  settle();
  expect_wrong({});
}

TEST_F(Verdicts, APrimaryNeedsAReplicaThatCouldTakeOver) {
  run_database();
  score("n2", "-INFINITY");
  expect_wrong({"no-takeover pg"});
  EXPECT_THAT(text(),
              AllOf(HasSubstr("from the primary on n1"), HasSubstr("the promotion score on n2 is -INFINITY"),
                    HasSubstr("the replica on n3 has no promotion score")));
  result("pg", "start", "n2");
  pass(60);
  expect_wrong({});
  pass(1);
  expect_wrong({"no-takeover pg"});
  score("n3", "0");
  EXPECT_THAT(text(), Not(HasSubstr("take over")));
}

TEST_F(Verdicts, APrimaryThatIsAloneOnPurposeIsANote) {
  run_database();
  run("node n3 attributes standby=on\nlocation never db role=Promoted -inf: n2");
  expect_wrong({});
  EXPECT_THAT(text(), HasSubstr("constraint never forbids a promotion on n2"));
  run("node n2 attributes standby=on");
  expect_wrong({});
  EXPECT_THAT(
      text(),
      HasSubstr("note   resource no replica of pg could take over from the primary on n1: no replica runs"));
  run("clone db pg meta promotable=true clone-max=1");
  EXPECT_THAT(text(), Not(HasSubstr("take over")));
}

TEST_F(Verdicts, AReplicaThatFailuresKeepAwayCannotTakeOver) {
  configure(std::string(kDatabase) + "location two db -inf: n3");
  score("n1", "100");
  settle({{"pg", "start", "n2", 0, 1}});
  pass(61);
  expect_wrong({"no-takeover pg", "too-many-failures pg"});
}

TEST_F(Verdicts, ACrashLoopNeedsThreeCloseFailuresAndEndsByItself) {
  run("primitive app Dummy op monitor interval=5s\nlocation home app inf: n1");
  const auto fail = [&](std::initializer_list<int> seconds_ago) {
    result("app", "monitor", "n1", 7, 5000);
    std::string times;
    for (const int ago : seconds_ago) times += fmt::format("{} ", epoch_seconds(input_.now) - ago);
    put(entry("n1", "app_last_failure_0"), "earlier-failures", times);
  };
  fail({10});
  expect_wrong({});
  settle();
  fail({10, 3000});
  expect_wrong({});
  settle();
  fail({10, 20});
  expect_wrong({"crash-loop app", "not-running app"});  // Its restart pauses for a second.
  settle();
  pass(31);
  expect_wrong({"crash-loop app"});
  pass(1);
  expect_wrong({});
}

TEST_F(Verdicts, SlowStopsDoNotHideACrashLoop) {
  run("primitive app Dummy op monitor interval=5s op stop timeout=100s\n"
      "primitive proxy Dummy op stop timeout=100s\ngroup g app proxy\nlocation home g 10: n1");
  result("app", "monitor", "n1", 7, 5000);
  const std::int64_t now = epoch_seconds(input_.now);
  put(entry("n1", "app_last_failure_0"), "earlier-failures", fmt::format("{} {}", now - 190, now - 380));
  expect_wrong({"crash-loop app"});
  settle();
  pass(250);
  expect_wrong({"crash-loop app"});
  pass(1);
  expect_wrong({});
}

TEST_F(Verdicts, AFailoverIsExcusedUntilItsFencingFailsOrTakesTooLong) {
  run("primitive app Dummy\nlocation home app 10: n3");
  pengine::inject_node(document_, "n3", false, false);
  input_.info.nodes[2].member = false;
  const std::vector<std::string> node{"node-absent n3", "unclean n3"};
  input_.fencing = {{.target = "n3", .action = "reboot", .since = epoch_seconds(input_.now)}};
  pass(60);
  expect_wrong(node);
  EXPECT_THAT(text(), HasSubstr("note   resource app is down: it waits for the fencing of n3"));
  pass(30);
  expect_wrong({node[0], "not-running app", node[1]});
  input_.fencing = {{.target = "n3", .action = "reboot", .since = epoch_seconds(input_.now)},
                    {.target = "n3", .action = "reboot", .completed = epoch_seconds(input_.now)}};
  expect_wrong({"fencing-failed n3", node[0], "not-running app", node[1]});
  const Findings findings = health();
  const Finding& failed = *std::ranges::find(findings, Finding::Kind::kFencingFailed, &Finding::kind);
  EXPECT_THAT(failed.fixes, ElementsAre(testing::Field(&Fix::object, "pdu")));
}

TEST_F(Verdicts, AServiceThatNothingWillBringBackIsWrong) {
  run("primitive alone Dummy op monitor interval=10s\nprimitive ignored Dummy op monitor interval=10s "
      "on-fail=ignore\n"
      "primitive stuck Dummy op monitor interval=10s on-fail=block\n"
      "location home { alone ignored stuck } 10: n1");
  run("primitive alone Dummy op monitor interval=10s meta is-managed=false");
  expect_wrong({});
  for (const char* id : {"alone", "ignored", "stuck"}) result(id, "monitor", "n1", 7, 10'000);
  expect_wrong({"blocked stuck", "not-running alone", "not-running ignored"});
  pass(10);
  result("ignored", "monitor", "n1", 0, 10'000);
  expect_wrong({"blocked stuck", "not-running alone"});
}

TEST_F(Verdicts, StoppingAllResourcesIsOneFinding) {
  run("primitive a Dummy\nprimitive b Dummy\nproperty stop-all-resources=true");
  expect_wrong({"not-running "});
}

TEST_F(Verdicts, AShutdownLockKeepsAServiceDown) {
  run("primitive app Dummy\nlocation home app 10: n3\nproperty shutdown-lock=true");
  result("app", "stop", "n3");
  put(entry("n3", "app_last_0").parent(), "shutdown-lock", epoch_seconds(input_.now));
  pengine::inject_node(document_, "n3", false, false);
  put(cib::node_state(document_, "n3"), "expected", "down");
  expect_wrong({"not-running app"});
  EXPECT_THAT(text(), HasSubstr("shutdown-lock"));
}

TEST_F(Verdicts, ADateRuleExcusesOnlyWhatItKeepsOffAllNodes) {
  run("primitive night Dummy\nlocation closed night rule -inf: date gt 2001-01-01\n"
      "primitive app Dummy\nlocation busy app rule -inf: date gt 2001-01-01 and #uname eq n1");
  expect_wrong({});
  run("node n2 attributes standby=on\nnode n3 attributes standby=on");
  expect_wrong({"not-running app"});
}

TEST_F(Verdicts, ADateRuleDoesNotExcuseALostConnectivityOfTheOtherNodes) {
  run("primitive app Dummy\nlocation busy app rule -inf: date gt 2001-01-01 and #uname eq n1\n"
      "node n1 attributes site=a\nlocation others app rule -inf: #uname ne n1 and not_defined site");
  expect_wrong({});
  run("location others app rule -inf: #uname ne n1 and not_defined pingd");
  expect_wrong({"not-running app"});
}

TEST_F(Verdicts, ARemoteNodeThatCannotBeReachedTakesItsServicesDown) {
  configure(
      "primitive far ocf:pacemaker:remote\nprimitive app Dummy\nlocation there app rule -inf: #uname ne far\n"
      "property stonith-enabled=false");
  expect_wrong({"fencing-disabled "});
  settle({{"far", "start", "n1", 0, 1}, {"far", "start", "n2", 0, 1}, {"far", "start", "n3", 0, 1}});
  pass(3600);
  expect_wrong({"fencing-disabled ", "not-running app", "not-running far"});
  EXPECT_THAT(text(), HasSubstr("far is down and has failed on all nodes"));
}

TEST_F(Verdicts, AServiceDoesNotWaitForASecondAttemptToReachAFencedRemoteNode) {
  run("primitive far ocf:pacemaker:remote params reconnect_interval=60s meta target-role=Stopped\n"
      "primitive app Dummy meta target-role=Stopped\nlocation home app 10: far");
  pugi::xml_node state = cib::node_state(document_, "far");
  if (!state) state = document_.section("status").append_child("node_state");
  for (const char* name : {"id", "uname"}) put(state, name, "far");
  put(state, "remote_node", "true");
  put(state, "node_fenced", "1");
  configure(
      "primitive far ocf:pacemaker:remote params reconnect_interval=60s meta target-role=Started\n"
      "primitive app Dummy meta target-role=Started");
  const auto actions_on_far = [&] {
    return std::ranges::count(pengine::schedule(document_, {.now = input_.now}).graph.actions, "far",
                              &pengine::Action::node);
  };
  EXPECT_GT(actions_on_far(), 0);
  result("far", "start", "n1", 5);  // That member lacks the key.
  EXPECT_GT(actions_on_far(), 0);
  result("far", "start", "n2", 1);
  EXPECT_EQ(actions_on_far(), 0);
  settle();
  EXPECT_GT(entry("far", "app_last_0").attribute("call-id").as_int(),
            0);  // It was connected, and then probed.
}

TEST_F(Verdicts, ABundleIsUpWhileOneReplicaIs) {
  configure(
      "primitive app Dummy\nbundle box podman image=x replicas=3 network control-port=3123 primitive app");
  expect_wrong({});
  settle();
  run("node n3 attributes standby=on");
  expect_wrong({});
  run("location nowhere box rule -inf: defined #uname");
  EXPECT_THAT(wrong(), testing::Contains("not-running app"));
}

TEST_F(Verdicts, WithoutADcOnlyThatIsSaid) {
  configure("primitive app Dummy");
  pass(3600);
  input_.info.dc.clear();
  expect_wrong({"no-dc "});
}

TEST_F(Verdicts, TheHistoryIsReadByTheClockOfTheDc) {
  run("primitive app Dummy\nlocation home app 10: n1");
  begin("app", "stop", "n1");
  pass(600);
  input_.info.clock_ahead_ms["n1"] = -600'000;
  expect_wrong({"clock-differs n1"});
}

TEST_F(Verdicts, LongListsAreFoldedOnlyInTheText) {
  std::string groups;
  for (int i = 10; i < 40; ++i)
    groups += fmt::format(
        "primitive a{0} Dummy\nprimitive b{0} Dummy\ngroup g{0} a{0} b{0}\nlocation l{0} g{0} 9: n3\n", i);
  run(groups);
  pengine::inject_node(document_, "n3", false, false);
  EXPECT_EQ(std::ranges::count(health(), Finding::Kind::kNotRunning, &Finding::kind), 60);
  EXPECT_THAT(text(), HasSubstr("WRONG  resource a10 is down: it waits for the fencing of n3\n"
                                "                and likewise 59 others: b10, 2 in g11, 2 in g12,"));
  EXPECT_THAT(text(), Not(HasSubstr("a11")));
}

constexpr const char* kSites =
    "primitive store Dummy\nprimitive fs Dummy\nprimitive app Dummy\ngroup g fs app\n"
    "order og Mandatory: store g\nprimitive site Dummy\ncolocation with inf: site store\n";

TEST_F(Verdicts, WhatNeedsAFailedResourceFollowsItUnlessItHasFailedItself) {
  configure(std::string(kSites) + "primitive own Dummy\ncolocation own-with inf: own store");
  std::vector<pengine::InjectedOp> failing;
  for (const char* node : {"n1", "n2", "n3"}) {
    failing.push_back({"store", "start", node, 0, 1});
    result("own", "start", node, 1);
    result("own", "stop", node);
  }
  settle(failing);
  const std::string store = "resource/not-running/store";
  for (const int seconds : {0, 3600}) {
    pass(seconds);
    expect_causes({{"not-running store", ""},
                   {"not-running own", ""},
                   {"not-running fs", store},
                   {"not-running app", store},
                   {"not-running site", store}});
  }
}

TEST_F(Verdicts, TheFirstEffectStandsForAResourceThatWasStopped) {
  run(kSites);
  run("primitive store Dummy meta target-role=Stopped");
  const std::string first = "resource/not-running/site";
  expect_causes({{"not-running site", ""}, {"not-running fs", first}, {"not-running app", first}});
}

TEST_F(Verdicts, ALostNodeExplainsItsServicesUntilItsFencingFailsOrIsOverdue) {
  run("primitive app Dummy\nlocation home app 10: n3");
  lose("n3", false);
  input_.fencing = {{.target = "n3", .action = "reboot", .since = epoch_seconds(input_.now)}};
  expect_causes({{"node-absent n3", ""}, {"unclean n3", "nodes/node-absent/n3"}});
  pass(100);
  expect_causes({{"node-absent n3", ""}, {"unclean n3", ""}, {"not-running app", "fencing/unclean/n3"}});
  input_.fencing = {{.target = "n3", .action = "reboot", .completed = epoch_seconds(input_.now)}};
  const std::string failed = "fencing/fencing-failed/n3";
  expect_causes({{"node-absent n3", ""},
                 {"fencing-failed n3", ""},
                 {"unclean n3", failed},
                 {"not-running app", failed}});
}

TEST_F(Verdicts, QuorumThatIsIgnoredDoesNotExplainAnOverdueFencing) {
  run("primitive app Dummy\nlocation home app 10: n3\nproperty no-quorum-policy=ignore");
  lose("n3", false);
  input_.info.quorate = false;
  pengine::inject_quorum(document_, false);
  input_.fencing = {{.target = "n3", .action = "reboot", .since = epoch_seconds(input_.now)}};
  pass(100);
  EXPECT_EQ(causes().at("not-running app"), "fencing/unclean/n3") << text();
}

TEST_F(Verdicts, AnAbsentNodeExplainsOnlyWhatCouldRunThere) {
  run("primitive dns Dummy\nlocation only dns rule -inf: #uname ne n3\n"
      "primitive never Dummy\nlocation nowhere never rule -inf: defined #uname");
  lose("n3", true);
  expect_causes(
      {{"node-absent n3", ""}, {"not-running dns", "nodes/node-absent/n3"}, {"not-running never", ""}});
  EXPECT_THAT(text(), HasSubstr("dns is down: on n1, location constraint only"));
}

TEST_F(Verdicts, WithoutQuorumTheServicesFollowThat) {
  run(kSites);
  for (const char* node : {"n2", "n3"}) lose(node, true);
  input_.info.quorate = false;
  pengine::inject_quorum(document_, false);
  run("");
  for (const auto& [topic, cause] : causes())
    EXPECT_EQ(cause, topic.starts_with("not-running") ? "quorum/no-quorum/" : "") << topic;
  EXPECT_EQ(causes().size(), 7U) << text();
}

TEST_F(Verdicts, TheNodeOfARollIsANoteUntilItIsOverdue) {
  run("primitive app Dummy\nlocation home app 10: n1");
  input_.info.votes = input_.info.threshold = 2;
  input_.info.expected_votes = 3;
  roll(cib::roll::Phase::kAway);
  shut_down("n3");
  settle();
  expect_wrong({});
  EXPECT_THAT(text(), AllOf(HasSubstr("note   nodes    n3 is away for its turn in the roll"),
                            Not(HasSubstr("cluster start")), Not(HasSubstr("bring the missing"))));
  pass(700);
  expect_causes({{"roll ", ""}, {"node-absent n3", "roll/roll/"}});
  roll(cib::roll::Phase::kAway, "it failed");
  const Findings findings = health();
  EXPECT_THAT(std::ranges::find(findings, Finding::Kind::kRoll, &Finding::kind)->fixes,
              ElementsAre(testing::Field(&Fix::kind, Fix::Kind::kResumeRoll),
                          testing::Field(&Fix::kind, Fix::Kind::kAbandonRoll)));
}

TEST_F(Verdicts, ARollExcusesNoOtherNodeNoCrashAndNoOutage) {
  run("primitive dns Dummy\nlocation only dns rule -inf: #uname ne n3");
  const cib::Document whole = document_.clone();
  roll(cib::roll::Phase::kAway);
  shut_down("n3");
  shut_down("n2");
  settle();
  expect_causes({{"node-absent n2", ""}, {"not-running dns", "roll/roll/"}});
  roll(cib::roll::Phase::kChecking);
  EXPECT_THAT(wrong(), testing::Contains("node-absent n3"));
  document_ = whole.clone();
  roll(cib::roll::Phase::kAway);
  lose("n3", false);
  EXPECT_THAT(wrong(), testing::IsSupersetOf({"node-absent n3", "unclean n3"}));
}

TEST_F(Verdicts, ARollWaitsForTheLinksThatHealthExcuses) {
  input_.info.local_id = 1;
  input_.info.links = {{.peer = 2, .up = false}, {.peer = 3, .up = false}};
  roll(cib::roll::Phase::kAway);
  expect_wrong({"link-down n2:0"});
  EXPECT_EQ(std::ranges::count(objections_of(health(), document_, input_.now), Finding::Kind::kLinkDown,
                               &Finding::kind),
            2);
}

TEST_F(Verdicts, ASilenceIsANoteUntilItsEnd) {
  configure("alert a /bin/a meta silent-until=2027-01-15T09:00Z\nalert b /bin/b meta enabled=false");
  EXPECT_THAT(text(),
              AllOf(HasSubstr("note   alerts   alert a is silent until"), HasSubstr("alert b is disabled")));
  expect_wrong({});
  pass(3600);
  EXPECT_THAT(text(), Not(HasSubstr("is silent")));
  configure("alert a /bin/a meta silent-until=2h");
  expect_wrong({"bad-option a"});
}

TEST_F(Verdicts, AnAgentThatTheEarlyQueryDoesNotKnowIsANoteUntilSomeoneDecides) {
  const auto use = [this](const std::string& agent, const std::string& more = "") {
    configure(fmt::format("primitive pdu stonith:{} params pcmk_host_list=n1,n2,n3 {}", agent, more));
    return text();
  };
  EXPECT_THAT(use("fence_vmware_rest"), AllOf(HasSubstr("does not ask pdu, because fence_vmware_rest might"),
                                              HasSubstr("crm resource param pdu set pcmk_early_query true")));
  expect_wrong({});
  for (const char* agent : {"fence_ipmilan", "fence_virsh", "fence_scsi"})
    EXPECT_THAT(use(agent), Not(HasSubstr("pcmk_early_query"))) << agent;
  for (const char* decision : {"pcmk_early_query=true", "pcmk_early_query=false"})
    EXPECT_THAT(use("fence_vmware_rest", decision), Not(HasSubstr("pcmk_early_query"))) << decision;
  EXPECT_THAT(use("fence_scsi", "pcmk_early_query=true"),
              HasSubstr("pcmk_early_query has no effect for pdu"));
}

TEST_F(Verdicts, ADeviceThatFailedToStartIsStillTried) {
  configure("primitive app Dummy\nlocation home app 10: n1\nlocation away pdu 10: n2");
  settle({{"pdu", "start", "n2", 0, 1}});
  expect_wrong({});
  EXPECT_THAT(text(), AllOf(HasSubstr("note   fencing  device pdu has failed on n2 (start at"),
                            Not(HasSubstr("ok     fencing"))));
  result("pdu", "start", "n3", 1);
  input_.outages = {{Finding::Grade::kGood, "outage", "if n1 is lost", "", Finding::Kind::kOther, "n1"}};
  expect_wrong({"device-failed pdu"});
  EXPECT_THAT(text(), AllOf(HasSubstr("the cluster will still try it, and has no other way to fence n1\n"),
                            HasSubstr("note   outage")));
  EXPECT_THAT(pengine::what_if(document_, input_.now, {"n1 dies"})->dead_ends,
              testing::Contains(HasSubstr("n1 cannot be fenced: the start of device pdu has failed on n2")));
  const auto fails = pengine::what_if(document_, input_.now, {"n1 dies", "device pdu fails"});
  EXPECT_THAT(fails->dead_ends, AllOf(testing::Contains(HasSubstr("n1 cannot be fenced")),
                                      Not(testing::Contains(HasSubstr("not settled")))));
}

TEST_F(Verdicts, TwoNodesDoNotShareABmcOrAnOutlet) {
  const auto devices = [&](const char* agent, const char* first, const char* second) {
    run(
        fmt::format("primitive d1 stonith:{0} params ip=192.0.2.1 pcmk_host_list=n1 {1}\n"
                    "primitive d2 stonith:{0} params ip=192.0.2.1 pcmk_host_list=n2 {2}",
                    agent, first, second));
    return wrong();
  };
  EXPECT_THAT(devices("ipmi", "", ""), ElementsAre("miswired n2"));
  EXPECT_THAT(text(), HasSubstr("d1 for n1 and d2 for n2 both switch the machine at 192.0.2.1"));
  EXPECT_THAT(devices("pdu", "plug=3", "plug=3"), ElementsAre("miswired n2"));
  EXPECT_THAT(devices("pdu", "plug=3", "plug=4"), IsEmpty());
  EXPECT_THAT(devices("ipmi", "ipport=6231", "ipport=6232"), IsEmpty());
  EXPECT_THAT(devices("redfish", "systems_uri=/1", "systems_uri=/2"), IsEmpty());
  EXPECT_THAT(devices("fence_virsh", "", ""), IsEmpty());
}

}  // namespace
}  // namespace systole::cli
