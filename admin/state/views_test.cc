#include "admin/findings/services.h"
#include "admin/state/service_states.h"
#include "admin/testing/verdicts.h"
#include "cib/tree/marks.h"
#include "pengine/analysis/survey.h"
#include "report/explain_text.h"
#include "report/status/cluster_votes.h"
#include "report/whatif_text.h"

namespace systole::cli {
namespace {

using testing::AllOf, testing::ElementsAre, testing::HasSubstr, testing::IsEmpty, testing::Not;

// The other views must say what health says.
class Views : public Verdicts {
 protected:
  std::string explained(const std::string& resource) {
    return report::explanation_text(
        pengine::explain(document_, input_.now, resource, {.memory = input_.info.memory}).value());
  }
  pengine::WhatIf what_if(const std::vector<std::string>& events) {
    return pengine::what_if(document_, input_.now, events, present()).value();
  }
  pengine::Service service(const std::string& id) { return service_in(document_, id); }
  pengine::Service service_in(const cib::Document& document, const std::string& id) {
    return *pengine::find_service(pengine::services_of(document, input_.now), id);
  }
  std::string surveyed() {
    return report::survey_text(pengine::survey(document_, input_.now, {.present = present()}), false);
  }
  pengine::Present present() const { return {{}, input_.info.memory}; }
  std::int64_t seconds() const { return epoch_seconds(input_.now); }
  void fail_checks(const std::string& node, int count) {
    const pugi::xml_node op = entry(node, "web_monitor_10000");
    put(op, "degraded", "true");
    put(op, "failed-checks", count);
    put(op, "failing-for", 15'000);
    put(op, "last-rc-change", seconds());
    put(op, "exit-reason", "its health check fails: No answer");
  }
};

TEST_F(Views, AServiceWhoseFailureIsIgnoredIsDownUntilItsMonitorPasses) {
  run("primitive web Dummy op monitor interval=10s on-fail=ignore\nlocation home web 10: n1");
  EXPECT_THAT(surveyed(), HasSubstr("web fails for good  web"));
  ASSERT_TRUE(pengine::inject_op(
      document_,
      {"web", "monitor", "n1", 10'000, 7, entry("n1", "web_monitor_10000").attribute("op-digest").value()},
      input_.now));
  expect_wrong({"not-running web"});
  EXPECT_THAT(explained("web"),
              HasSubstr("web has failed on n1, and is to stay there; the cluster ignores that failure."));
  EXPECT_THAT(surveyed(), HasSubstr("Not running even now: web\n"));
  EXPECT_THAT(report::what_if_text(what_if({"n3 dies"})), HasSubstr("Down now, and still down then: web\n"));
  EXPECT_FALSE(states_of(pengine::cluster_status(document_, input_.now)).at("web").active);
  EXPECT_THAT(service("web").occupied, ElementsAre("n1"));

  result("web", "monitor", "n1", 0, 10'000);
  expect_wrong({});
  EXPECT_THAT(explained("web"), HasSubstr("web runs on n1, and is to stay there."));
  EXPECT_THAT(what_if({"n3 dies"}).still_down, IsEmpty());
}

TEST_F(Views, AServiceDoesNotRunWhileItStartsStopsOrHasFailed) {
  run("primitive web Dummy op monitor interval=10s\nlocation home web 10: n1");
  const auto expect_down = [&](const char* headline) {
    EXPECT_THAT(text(), HasSubstr("web is down"));
    EXPECT_THAT(explained("web"), HasSubstr(headline));
    EXPECT_THAT(service("web").nodes, IsEmpty()) << headline;
    EXPECT_THAT(service("web").occupied, ElementsAre("n1")) << headline;
    EXPECT_THAT(what_if({"n3 dies"}).still_down, IsEmpty()) << headline;
  };
  const cib::Document running = document_.clone();
  begin("web", "start", "n1");
  expect_down("web is starting on n1, and is to stay there.");
  document_ = running.clone();
  begin("web", "stop", "n1");
  expect_down("web is stopping on n1");
  document_ = running.clone();
  result("web", "monitor", "n1", 7, 10'000);
  expect_down("web has failed on n1, and is to restart there.");
}

TEST_F(Views, AServiceDoesNotRunOnALostNode) {
  run("primitive web Dummy\nlocation home web 10: n3\nlocation next web 5: n2");
  lose("n3", false);
  EXPECT_THAT(text(), HasSubstr("web is down"));
  EXPECT_THAT(explained("web"), HasSubstr("web was last seen on the lost node n3, and is to run on n2."));
  EXPECT_THAT(service("web").occupied, IsEmpty());
}

TEST_F(Views, AServiceThatAStoppedNodeHasLeftRunningOutlastsItsReturn) {
  run("primitive web Dummy\nlocation home web 10: n3");
  run("property maintenance-mode=true");
  const pugi::xml_node state = cib::node_state(document_, "n3");
  lose("n3", false);
  put(state, "expected", "down");
  EXPECT_THAT(service("web").nodes, ElementsAre("n3"));
  EXPECT_THAT(report::what_if_text(what_if({"n3 returns"})), HasSubstr("Every service that ran runs again"));
}

TEST_F(Views, ADatabaseWithoutAPrimaryDoesNotSurvive) {
  run(kDatabase);
  expect_wrong({"no-primary pg", "not-running ip"});
  EXPECT_THAT(surveyed(), HasSubstr("Not running even now: ip pg (promoted)\n"));
  EXPECT_THAT(what_if({"n3 dies"}).still_down, ElementsAre("ip", "pg (promoted)"));
}

TEST_F(Views, WhatIsStoppedOnPurposeIsNotCalledDown) {
  run("primitive web Dummy meta target-role=Stopped");
  expect_wrong({});
  EXPECT_THAT(what_if({"n3 dies"}).still_down, IsEmpty());
}

TEST_F(Views, AMovedPrimaryIsNotExpectedToReturn) {
  run_database();
  configure("location cli-prefer-db db role=Started inf: n2");
  const auto primary_after = [&](const std::vector<std::string>& events) {
    document_ = what_if({events.front()}).end->clone();
    return service_in(*what_if({events.back()}).end, "pg").promoted;
  };
  EXPECT_THAT(primary_after({"n2 standby", "n2 online"}), ElementsAre("n2"));
  document_ = what_if({"n2 online"}).end->clone();
  cib::tree::add_mark(document_.section("constraints").find_child_by_attribute("id", "cli-prefer-db"));
  EXPECT_THAT(primary_after({"n2 standby", "n2 online"}), ElementsAre("n1"));
}

TEST_F(Views, TheAdvisedPreferenceReplacesOneThatWasAdvisedBefore) {
  run("primitive web Dummy\nlocation prefer-web-n1 web 1: n1\nlocation prefer-web-n2 web 5: n2");
  EXPECT_THAT(
      explained("web"),
      AllOf(HasSubstr("crm configure delete prefer-web-n1; crm configure location prefer-web-n1 web 6: n1"),
            HasSubstr("\n        crm configure location prefer-web-n3 web 6: n3")));
}

TEST_F(Views, AMemberFollowsItsGroupAndABundlesPrimitiveItsContainer) {
  run("primitive fs Dummy\nprimitive app Dummy\ngroup g fs app");
  EXPECT_THAT(explained("app"), AllOf(HasSubstr("it follows fs"), Not(HasSubstr("the only node"))));
  const std::string home = service("app").nodes.at(0);
  run(fmt::format("location pinned app rule -inf: #uname ne {}", home));
  EXPECT_THAT(explained("app"), AllOf(HasSubstr("the only node"), Not(HasSubstr("it follows"))));
  const std::string bundle = R"(<bundle id="store"><podman image="x"/><network control-port="3122"/>
      <primitive id="kv" class="ocf" provider="pacemaker" type="Dummy"/></bundle>)";
  document_.section("resources").append_buffer(bundle.data(), bundle.size());
  settle();
  EXPECT_THAT(explained("kv"),
              AllOf(HasSubstr("it runs only inside the containers"), Not(HasSubstr("location constraint"))));
}

TEST_F(Views, AHungServiceIsANoteAfterOneFailedCheckAndDownAfterTwo) {
  run("primitive web Dummy op monitor interval=10s\nlocation home web 10: n1");
  fail_checks("n1", 1);
  expect_wrong({});
  EXPECT_THAT(text(), AllOf(HasSubstr("web is degraded on n1"), Not(HasSubstr("causes no recovery"))));
  EXPECT_THAT(service("web").nodes, ElementsAre("n1"));
  fail_checks("n1", 2);
  expect_wrong({"not-running web"});
  const Findings findings = health();
  const Finding& down = *std::ranges::find(findings, Finding::Kind::kNotRunning, &Finding::kind);
  EXPECT_EQ(down.text, "web is down: on n1, its health check fails: No answer");
  EXPECT_EQ(down.since, input_.now - Seconds(15));
  EXPECT_THAT(explained("web"),
              HasSubstr("web has failed on n1, and is to stay there; its health check fails."));
  EXPECT_THAT(what_if({"n3 dies"}).still_down, ElementsAre("web"));
  EXPECT_THAT(surveyed(), HasSubstr("Not running even now: web\n"));
}

TEST_F(Views, AFailedCheckOutlastsAMaintenanceThatHasEndedItsMonitor) {
  run("primitive web Dummy op monitor interval=10s\nlocation home web 10: n1");
  pass(60);
  input_.info.memory.down["web"] = {
      seconds() - 20, {{pengine::kCheckTask, "web", "n1", "its health check fails", seconds() - 20}}};
  expect_wrong({});
  run("property maintenance-mode=true");
  expect_wrong({"not-running web"});
}

TEST_F(Views, AReplicaWhoseCheckFailsCannotTakeOver) {
  run_database();
  for (const char* node : {"n2", "n3"}) {
    put(entry(node, "pg_monitor_12000"), "degraded", "true");
    put(entry(node, "pg_monitor_12000"), "failed-checks", 2);
  }
  expect_wrong({"no-takeover pg"});
  EXPECT_THAT(service_in(*what_if({"n1 standby"}).end, "pg").promoted, IsEmpty());
}

TEST_F(Views, AFailureInMaintenanceIsNoDeadEnd) {
  run("primitive web Dummy op monitor interval=10s meta maintenance=false");
  run("property maintenance-mode=true");
  EXPECT_TRUE(what_if({"web fails"}).settled);
}

TEST_F(Views, ExplainAdvisesWhatWorksAfterOnFailStopAndInAnUnmanagedGroup) {
  run("primitive st Dummy op monitor interval=10s on-fail=stop\nlocation home st 10: n1");
  result("st", "monitor", "n1", 7, 10'000);
  settle();
  EXPECT_THAT(explained("st"), HasSubstr("crm resource cleanup st"));
  run("primitive a Dummy\nprimitive b Dummy\ngroup g a b meta is-managed=false");
  EXPECT_THAT(explained("a"),
              AllOf(HasSubstr("crm resource manage a"), Not(HasSubstr("crm resource manage b"))));
}

TEST_F(Views, ACloneIsDownWhenEveryInstanceHasFailedTwoChecks) {
  run("primitive web Dummy op monitor interval=10s\nclone all web");
  fail_checks("n1", 2);
  fail_checks("n2", 2);
  fail_checks("n3", 1);
  expect_wrong({});
  EXPECT_THAT(service("web").nodes, ElementsAre("n3"));
  fail_checks("n3", 2);
  expect_wrong({"not-running web"});
}

TEST_F(Views, APrimaryThatFailsItsChecksIsNone) {
  run_database();
  put(entry("n1", "pg_monitor_10000"), "failed-checks", 2);
  expect_wrong({"no-primary pg"});
  EXPECT_THAT(service("pg").promoted, IsEmpty());
}

TEST_F(Views, AStartThatKeepsFailingStaysWrongAfterItsFailureHasExpired) {
  run("primitive web Dummy op monitor interval=10s\nlocation home web 10: n1");
  begin("web", "start", "n1");
  expect_wrong({});
  pengine::Memory::Downtime& known = input_.info.memory.down["web"] = {seconds() - 100};
  expect_wrong({});
  for (const char* node : {"n2", "n3", "n1"})
    known.failures.push_back({"start", "web", node, "no disk", seconds() - 20});
  expect_wrong({"not-running web"});
  EXPECT_THAT(text(), AllOf(HasSubstr("web is down: the start of web on n1 has failed (no disk)"),
                            Not(HasSubstr("cleanup"))));
  EXPECT_THAT(explained("web"),
              AllOf(HasSubstr("web has not worked since"), HasSubstr("web is starting on n1")));
  EXPECT_THAT(what_if({"n3 standby"}).still_down, ElementsAre("web"));
  EXPECT_THAT(surveyed(), HasSubstr("Not running even now: web\n"));
  known.failures.erase(known.failures.begin());
  EXPECT_THAT(service_in(*what_if({"n3 standby"}).end, "web").nodes, ElementsAre("n2"));
}

TEST_F(Views, UnrelatedCommitsDoNotRenewTheWaitForAStart) {
  run("primitive web Dummy\nlocation home web 10: n1");
  result("web", "stop", "n1");
  input_.info.memory.down["web"] = {seconds()};
  pass(100);
  configure("property batch-limit=7");
  expect_wrong({"not-running web"});
}

TEST_F(Views, AServiceInACrashLoopIsPromisedNothingWhileItRuns) {
  run("primitive web Dummy op monitor interval=10s\nprimitive after Dummy\nprimitive before Dummy\n"
      "group g before web after\nlocation home g 10: n1");
  result("web", "monitor", "n1", 7, 10'000);
  put(entry("n1", "web_last_failure_0"), "earlier-failures",
      fmt::format("{} {}", seconds() - 3, seconds() - 6));
  settle();
  expect_wrong({"crash-loop web"});
  EXPECT_THAT(explained("web"), HasSubstr("web fails again and again on n1"));
  EXPECT_THAT(report::what_if_text(what_if({"n3 dies"})),
              AllOf(HasSubstr("Failing again and again now, which may go on: after web\n"),
                    Not(HasSubstr("Every service that ran runs again"))));
  EXPECT_THAT(surveyed(), HasSubstr("Failing again and again now: after web\n"));
}

TEST_F(Views, AFencingThatHasFailedFailsAgain) {
  run("primitive web Dummy\nlocation home web 10: n3\nlocation next web 5: n2");
  lose("n3", false);
  EXPECT_THAT(service_in(*what_if({"n2 standby"}).end, "web").nodes, ElementsAre("n1"));
  input_.info.memory.failed_fencings = {"n3"};
  const pengine::WhatIf answer = what_if({"n2 standby"});
  EXPECT_THAT(answer.still_down, ElementsAre("web"));
  EXPECT_THAT(answer.dead_ends,
              testing::Contains(HasSubstr("n3 cannot be fenced: its last fencing has failed")));
  EXPECT_THAT(report::what_if_text(answer), Not(HasSubstr("moves")));
}

TEST_F(Views, ADeviceStaysFailedWhileItRestartsAndAfterItsFailureHasExpired) {
  run("primitive web Dummy\nlocation home web 10: n1\nlocation only pdu rule -inf: #uname ne n2");
  const cib::Document working = document_.clone();
  result("pdu", "monitor", "n2", 1, 60'000);
  result("pdu", "stop", "n2");
  EXPECT_THAT(wrong(), testing::Contains("device-failed pdu"));
  begin("pdu", "start", "n2");
  EXPECT_THAT(wrong(), testing::Contains("device-failed pdu"));
  result("pdu", "start", "n2");
  EXPECT_THAT(wrong(), Not(testing::Contains("device-failed pdu")));
  document_ = working.clone();
  begin("pdu", "start", "n2");
  input_.info.memory.down["pdu"] = {seconds(), {{"start", "pdu", "n2"}}};
  EXPECT_THAT(wrong(), testing::Contains("device-failed pdu"));
}

TEST_F(Views, TheSurveyNamesADeviceThatIsAllARecoveryHas) {
  run("primitive web Dummy");
  EXPECT_THAT(surveyed(),
              HasSubstr("While device pdu is broken, the loss of n1 or n2 or n3 is not recovered from."));
  run("primitive spare stonith:x params pcmk_host_list=n1,n2");
  EXPECT_THAT(surveyed(),
              AllOf(HasSubstr("While device pdu is broken, the loss of n3 is"), Not(HasSubstr("spare is"))));
}

TEST_F(Views, ARecoveryIsNotPromisedByANodeThatWouldLackQuorum) {
  document_.section("nodes").remove_child(document_.section("nodes").last_child());
  document_.section("status").remove_child(cib::node_state(document_, "n3"));
  input_.info.nodes = {{.id = 1, .name = "n1", .votes = 1, .member = true},
                       {.id = 2, .name = "n2", .votes = 1, .member = true}};
  input_.info.two_node = true;
  input_.info.expected_votes = 2;
  run("primitive web Dummy\nlocation home web 10: n1");
  input_.outages = {{Finding::Grade::kGood, "outage", "if n1 is lost, 9 s", "", Finding::Kind::kOther, "n1"}};
  const auto after = [&](const char* event) {
    return service_in(*pengine::what_if(document_, input_.now, {event}, present_of(input_.info))->end, "web")
        .nodes;
  };
  EXPECT_THAT(after("n1 dies"), ElementsAre("n2"));
  input_.info.nodes[1].lacks_two_node = true;
  EXPECT_THAT(after("n1 dies"), IsEmpty());
  EXPECT_THAT(after("n2 dies"), ElementsAre("n1"));
  EXPECT_THAT(
      text(),
      HasSubstr("if n1 is lost, no recovery is promised: the remaining members would have no quorum"));
}

TEST_F(Views, AServiceWithoutAMonitorCountsAsRunningAndIsNoted) {
  run("primitive web Dummy\nprimitive seen Dummy op monitor interval=10s");
  expect_wrong({});
  EXPECT_THAT(text(), AllOf(HasSubstr("note   resource web counts as running, but it has no monitor"),
                            HasSubstr("crm configure monitor web 10s"), Not(HasSubstr("seen counts"))));
  EXPECT_THAT(explained("web"), HasSubstr("It has no monitor"));
  EXPECT_THAT(explained("seen"), Not(HasSubstr("It has no monitor")));
}

TEST_F(Views, AServiceOnTwoNodesIsWrongAndThenANote) {
  run("primitive web Dummy op monitor interval=10s\nlocation home web 10: n1");
  result("web", "start", "n2");
  expect_wrong({"ran-twice web"});
  EXPECT_THAT(text(), HasSubstr("web runs on n1 and n2 at once"));
  input_.info.memory.doubled = {{"web", "n2", "it also ran on n1", seconds()}};
  settle();
  expect_wrong({});
  EXPECT_THAT(text(), AllOf(HasSubstr("note   resource web was found active on n2"),
                            HasSubstr("while it also ran on n1")));
}

TEST_F(Views, AFailureThatClearsItselfNeedsNoCleanup) {
  configure("primitive web Dummy\nlocation only web rule -inf: #uname ne n1");
  settle({{"web", "start", "n1", 0, 1}});
  EXPECT_THAT(text(), HasSubstr("crm resource cleanup web"));
  put(entry("n1", "web_last_failure_0"), "clears-itself", "true");
  expect_wrong({"not-running web"});
  EXPECT_THAT(text(), AllOf(HasSubstr("tries again by itself"), Not(HasSubstr("cleanup"))));
  EXPECT_THAT(explained("web"),
              AllOf(HasSubstr("It needs no cleanup"), Not(HasSubstr("crm resource cleanup"))));
}

TEST_F(Views, AFencedNodeIsWaitedForAndNotToBeStarted) {
  lose("n3", true);
  input_.fencing = {{.target = "n3", .action = "reboot", .succeeded = true, .completed = seconds() - 20}};
  EXPECT_THAT(text(), AllOf(HasSubstr("and was fenced (reboot) at"), HasSubstr("wait until it has booted"),
                            Not(HasSubstr("start it"))));
}

TEST_F(Views, ASimulatedReloadKeepsTheRole) {
  configure("primitive pg Dummy\nclone db pg meta promotable=true");
  score("n1", "100");
  settle();
  result("pg", "reload-agent", "n1");
  EXPECT_THAT(service("pg").promoted, ElementsAre("n1"));
}

TEST_F(Views, ARemoteNodeWithAnotherReleaseIsNoted) {
  const pugi::xml_node member = cib::node_state(document_, "n1");
  put(member, "release", "0.5.0");
  put(member, "incarnation", 1);
  pugi::xml_node remote = document_.section("status").append_child("node_state");
  for (const auto& [name, value] : std::map<const char*, const char*>{
           {"id", "far"}, {"uname", "far"}, {"remote_node", "true"}, {"in_ccm", "true"}, {"release", ""}})
    put(remote, name, value);
  EXPECT_THAT(text(), HasSubstr("note   release  systole-remote on far has release 0.4.0 or older"));
  put(remote, "release", "0.5.0");
  EXPECT_THAT(text(), Not(HasSubstr("systole-remote")));
}

}  // namespace
}  // namespace systole::cli
