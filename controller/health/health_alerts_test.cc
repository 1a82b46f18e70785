#include "controller/health/health_alerts.h"

#include <fmt/chrono.h>
#include <gmock/gmock.h>

#include "cib/reading/sickness.h"
#include "controller/health/trial.h"
#include "controller/records/attributes.h"
#include "controller/testing/cluster_fixture.h"

namespace systole::controller::health {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

class HealthAlertsTest : public ClusterTest {
 protected:
  using Variables = std::map<std::string, std::string>;

  // What the daemon of one node has beside it.
  struct Life : Processes {
    Life(HealthAlertsTest& owner, const std::string& name)
        : test(owner),
          node(owner.cluster->node(name)),
          timers(owner.cluster->loop),
          random(node.self()),
          ports{.clock = &owner.cluster->loop, .timers = &timers, .random = &random, .processes = this},
          alerts(ports, Logger(), node, [] { return Variables(); }),
          health(ports, Logger(), node, alerts, [this](Extras extras, const Checked& done) {
            ++test.checks[node.name()];
            timers.after(test.check_takes, [this, extras, done] { done(test.health_on(node, extras)); });
          }) {}

    Id start(ProcessSpec spec, std::function<void(ProcessResult)> done) override {
      Variables call(spec.environment.begin(), spec.environment.end());
      call["path"] = spec.argv.at(0);
      call["from"] = node.name();
      const bool refused = test.refuses && test.refuses(call);
      if (!refused) test.received.push_back(call);
      timers.after(test.agent_takes,
                   [done, refused] { done({.code = refused ? 7 : 0, .errors = "refused\n"}); });
      return 1;
    }
    void kill(Id, int) override {}

    HealthAlertsTest& test;
    Node& node;
    LifeTimers timers;
    TestRandom random;
    Ports ports;
    Alerts alerts;
    HealthAlerts health;
  };

  void begin(const std::vector<std::string>& names = {"n1", "n2", "n3"}) {
    start(3, false);
    for (const std::string& name : names) lives[name] = std::make_unique<Life>(*this, name);
    add_alert("pager", "only");
    pass(5);
  }
  void add_alert(const std::string& id, const std::string& health, const std::string& more = "") {
    const std::string alert =
        fmt::format(R"(<alert id="{0}" path="/bin/{0}"><meta_attributes id="{0}-m">)"
                    R"(<nvpair id="{0}-h" name="select-health" value="{1}"/>{2}</meta_attributes></alert>)",
                    id, health, more);
    cluster->configure("alerts", std::exchange(has_alerts, true) ? alert : "<alerts>" + alert + "</alerts>");
  }
  void boot(const std::string& name) {
    cluster->boot(name);
    lives[name] = std::make_unique<Life>(*this, name);
  }
  void crash(const std::string& name) {
    lives.at(name)->timers.end();
    cluster->crash(name);
    lives.erase(name);
  }
  void pass(int seconds) { cluster->run_for(Seconds(seconds)); }
  void pass_until(const std::function<bool()>& condition) {
    for (int i = 0; i < 60'000 && !condition(); ++i) cluster->run_for(Milliseconds(1));
    ASSERT_TRUE(condition());
  }

  Result<std::vector<Finding>> health_on(Node& node, Extras extras) const {
    if (broken.contains(node.name())) return fail(Errc::kIo, "it crashed");
    std::vector<Finding> findings;
    findings.reserve(down.size());
    for (const std::string& id : down)
      findings.push_back({.area = "resource",
                          .kind = "not-running",
                          .object = id,
                          .text = id + " is down",
                          .follows = id.starts_with("site") ? "resource/not-running/store" : ""});
    for (const auto& each : node.config().nodes)
      if (std::ranges::count(node.view().members, each.id, &NodeLife::node) == 0)
        findings.push_back({"nodes", "node-absent", each.name, "", each.name + " is lost"});
    if (!node.quorum().quorate) findings.push_back({"quorum", "no-quorum", "", "", "no quorum"});
    if (extras.host && full_disks.contains(node.name()))
      findings.push_back({"disk", "disk-full", "/", node.name(), "full"});
    return findings;
  }
  // "STATE KIND OBJECT HOST" of each call since the last time.
  std::vector<std::string> news(const std::string& path = "/bin/pager") {
    std::vector<std::string> lines;
    for (std::size_t& i = read[path]; i < received.size(); ++i) {
      if (received[i]["path"] != path) continue;
      std::string& line = lines.emplace_back();
      for (const char* name : {"health_state", "health_kind", "health_object", "node"})
        if (const std::string& value = received[i][std::string("CRM_alert_") + name]; !value.empty())
          line += (line.empty() ? "" : " ") + value;
    }
    return lines;
  }
  // By id, the states that were received for it.
  std::multiset<std::string> stories() {
    std::map<std::string, std::string> by_id;
    for (Variables& call : received)
      by_id[call["CRM_alert_health_id"]] += call["CRM_alert_health_state"] + ";";
    std::multiset<std::string> all;
    for (const auto& [id, story] : by_id) all.insert(story);
    return all;
  }

  std::map<std::string, std::unique_ptr<Life>> lives;
  std::set<std::string> down, full_disks, broken;
  std::function<bool(Variables&)> refuses;
  Duration agent_takes = Milliseconds(20), check_takes = Milliseconds(30);
  std::vector<Variables> received;
  std::map<std::string, std::size_t> read, checks;
  bool has_alerts = false;
};

TEST_F(HealthAlertsTest, AnOutageIsAnnouncedOnceAndOnlyToThoseThatAsk) {
  begin();
  add_alert("old", "false");
  const cib::Version before = cluster->node("n1").cib().version();
  down = {"db"};
  pass(60);
  EXPECT_THAT(news(), ElementsAre("begin not-running db"));
  down.clear();
  pass(60);
  EXPECT_THAT(news(), ElementsAre("end not-running db"));
  EXPECT_THAT(stories(), ElementsAre("begin;end;"));
  EXPECT_EQ(received[0]["from"], "n3");
  EXPECT_EQ(received[1]["CRM_alert_timestamp_epoch"], received[1]["CRM_alert_health_until"]);
  EXPECT_NEAR(
      std::stod(received[1]["CRM_alert_health_until"]) - std::stod(received[1]["CRM_alert_health_since"]), 60,
      6);
  EXPECT_EQ(cluster->node("n1").cib().version(), before);
}

TEST_F(HealthAlertsTest, OnlyAlertmanagerGetsAnOpenIncidentAgainEachMinute) {
  begin();
  cluster->configure(
      "alerts",
      R"(<alert id="am" path="/bin/am"><meta_attributes id="am-m"><nvpair id="am-h" name="select-health" )"
      R"(value="only"/></meta_attributes><instance_attributes id="am-i"><nvpair id="am-f" )"
      R"(name="webhook_format" value="alertmanager"/></instance_attributes></alert>)");
  down = {"db"};
  pass(20);
  EXPECT_THAT(news("/bin/am"), ElementsAre("begin not-running db"));
  pass(120);
  EXPECT_THAT(news("/bin/am"), ElementsAre("begin not-running db", "begin not-running db"));
  EXPECT_EQ(received.back()["CRM_alert_health_id"], received.front()["CRM_alert_health_id"]);

  int refusals = 0;
  refuses = [&](Variables&) { return ++refusals > 0; };
  pass(60);
  EXPECT_EQ(refusals, 1) << "a repetition is not tried again";
  refuses = nullptr;
  pass(60);
  EXPECT_THAT(news("/bin/am"), ElementsAre("begin not-running db"));

  down.clear();
  pass(200);
  EXPECT_THAT(news("/bin/am"), ElementsAre("end not-running db"));
  EXPECT_THAT(news(), ElementsAre("begin not-running db", "end not-running db"));

  down = {"db"};
  pass(20);
  crash("n1");
  crash("n2");
  pass(30);
  news("/bin/am");
  pass(60);
  EXPECT_THAT(news("/bin/am"), ElementsAre("begin no-quorum")) << "the others may have ended the rest";
}

TEST_F(HealthAlertsTest, AnAlertListsWhatItsCauseAffectsAndTheNextAnnouncerKnowsThat) {
  begin();
  down = {"store"};
  for (int i = 10; i < 22; ++i) down.insert(fmt::format("site{}", i));
  pass(20);
  EXPECT_THAT(news(), ElementsAre("begin not-running store"));
  EXPECT_THAT(received[0]["CRM_alert_summary"],
              testing::AllOf(HasSubstr("store is down. This also affects site10, site11,"),
                             testing::EndsWith("site19 and 2 more")));
  EXPECT_THAT(received[0]["CRM_alert_health_affects"], testing::EndsWith("site20 site21"));
  crash("n3");
  pass(30);
  down.clear();
  pass(30);
  EXPECT_THAT(news(), ElementsAre("begin node-absent n3", "end not-running store"));
}

TEST_F(HealthAlertsTest, WhatIsStillWrongAtTheEndOfASilenceIsAnnounced) {
  begin();
  const std::time_t end = epoch_seconds(cluster->node("n1").local_now()) + 100;
  add_alert("quiet", "only",
            fmt::format(R"(<nvpair id="silence" name="silent-until" value="{:%FT%T}Z"/>)", fmt::gmtime(end)));
  down = {"db", "web"};
  pass(30);
  down = {"db"};
  pass(60);
  EXPECT_THAT(news("/bin/quiet"), IsEmpty());
  pass(30);
  EXPECT_THAT(news("/bin/quiet"), ElementsAre("begin not-running db"));
}

TEST_F(HealthAlertsTest, ALateRecipientIsNotToldOfEffectsThatAreOver) {
  begin();
  down = {"store", "site1", "site2"};
  pass(20);
  down.erase("site1");
  pass(20);
  add_alert("late", "only");
  pass(20);
  EXPECT_THAT(news("/bin/late"), ElementsAre("begin not-running store"));
  EXPECT_EQ(received.back()["CRM_alert_health_affects"], "site2");
}

TEST_F(HealthAlertsTest, AnEndWaitsForARecipientThatIsSilentForMoreThanADay) {
  begin();
  const std::time_t now = epoch_seconds(cluster->node("n1").local_now());
  add_alert("quiet", "only",
            fmt::format(R"(</meta_attributes><meta_attributes id="later"><rule id="later-rule" score="0">)"
                        R"(<date_expression id="later-date" operation="gt" start="{:%FT%T}Z"/></rule>)"
                        R"(<nvpair id="silence" name="silent-until" value="{:%FT%T}Z"/>)",
                        fmt::gmtime(now + 30), fmt::gmtime(now + 87'000)));
  down = {"db"};
  pass(60);
  down.clear();
  pass(86'800);
  EXPECT_THAT(news("/bin/quiet"), ElementsAre("begin not-running db"));
  pass(200);
  EXPECT_THAT(news("/bin/quiet"), ElementsAre("end not-running db"));
}

TEST_F(HealthAlertsTest, NothingIsCheckedUnlessAnAlertAsks) {
  start();
  lives["n1"] = std::make_unique<Life>(*this, "n1");
  add_alert("old", "false");
  add_alert("off", "true", R"(<nvpair id="e" name="enabled" value="false"/>)");
  pass(100);
  EXPECT_THAT(checks, IsEmpty());
}

TEST_F(HealthAlertsTest, TheLossOfTheDcOrOfTheAnnouncerRepeatsNoBeginningAndLosesNoEnd) {
  begin();
  down = {"db"};
  pass(20);
  news();
  for (const std::string lost : {"n1", "n3"}) {
    crash(lost);
    pass(30);
    EXPECT_THAT(news(), ElementsAre("begin node-absent " + lost));
    boot(lost);
    pass(30);
    EXPECT_THAT(news(), ElementsAre("end node-absent " + lost));
  }
  down.clear();
  pass(30);
  EXPECT_THAT(news(), ElementsAre("end not-running db"));
  EXPECT_EQ(received.back()["from"], "n2") << "a node that returns does not take over";
}

TEST_F(HealthAlertsTest, ACallThatDiesWithItsNodeIsRepeatedWithTheSameId) {
  begin();
  down = {"db"};
  pass_until([this] { return !received.empty(); });
  crash("n3");
  down.clear();
  pass(1);
  boot("n3");
  pass(60);
  EXPECT_THAT(stories(), ElementsAre("begin;begin;end;"));
}

TEST_F(HealthAlertsTest, ARestartOfTheWholeClusterKeepsOpenIncidents) {
  begin();
  down = {"db", "web"};
  pass(20);
  for (const char* name : {"n1", "n2", "n3"}) crash(name);
  down = {"db"};
  for (const char* name : {"n1", "n2", "n3"}) boot(name);
  pass(60);
  EXPECT_THAT(news(),
              UnorderedElementsAre("begin not-running db", "begin not-running web", "end not-running web"));
}

TEST_F(HealthAlertsTest, ANodeThatReturnsWithAnOldLedgerRepeatsNothing) {
  begin();
  down = {"db"};
  pass(20);
  crash("n3");
  down.clear();
  pass(60);
  boot("n3");
  pass(60);
  EXPECT_THAT(stories(), ElementsAre("begin;end;", "begin;end;"));
  EXPECT_EQ(lives["n3"]->health.ledger().digest(), lives["n1"]->health.ledger().digest());
}

TEST_F(HealthAlertsTest, ANodeThatIsAloneForAMomentAfterItsStartRepeatsNothing) {
  begin();
  down = {"db"};
  pass_until([this] { return !received.empty(); });
  cluster->run_for(Milliseconds(200));
  crash("n1");  // Its disk has the incident, but not that the recipient was told.
  down.clear();
  pass(60);
  cluster->partition({{"n1"}, {"n2", "n3"}});
  boot("n1");
  pass(5);
  cluster->partition({{"n1", "n2", "n3"}});
  pass(60);
  EXPECT_THAT(stories(), ElementsAre("begin;end;", "begin;end;"));
}

TEST_F(HealthAlertsTest, ANodeThatStaysAloneAfterItsStartSendsWhatItOwes) {
  begin();
  refuses = [](Variables&) { return true; };
  down = {"db"};
  pass(20);
  for (const char* name : {"n1", "n2", "n3"}) crash(name);
  refuses = nullptr;
  boot("n1");
  pass(30);
  EXPECT_THAT(news(), UnorderedElementsAre("begin not-running db", "begin no-quorum"));
}

TEST_F(HealthAlertsTest, AMinoritySaysOnlyThatItHasNoQuorumAndTheMergeEndsThat) {
  begin();
  cluster->partition({{"n1", "n2"}, {"n3"}});
  down = {"db"};
  pass(60);
  EXPECT_THAT(news(),
              UnorderedElementsAre("begin node-absent n3", "begin not-running db", "begin no-quorum"));
  cluster->partition({{"n1", "n2", "n3"}});
  pass(60);
  EXPECT_THAT(news(), UnorderedElementsAre("end node-absent n3", "end no-quorum"));
}

TEST_F(HealthAlertsTest, EachPartitionsIncidentGetsItsEnd) {
  begin();
  cluster->partition({{"n1"}, {"n2"}, {"n3"}});
  pass(60);
  cluster->partition({{"n1", "n2", "n3"}});
  pass(60);
  EXPECT_THAT(stories(), ElementsAre("begin;end;", "begin;end;", "begin;end;"));
}

TEST_F(HealthAlertsTest, AHostsFindingLastsWhileTheHostIsAway) {
  begin();
  full_disks = {"n1"};
  pass(60);
  EXPECT_THAT(news(), ElementsAre("begin disk-full / n1"));
  crash("n1");
  full_disks.clear();
  pass(120);
  EXPECT_THAT(news(), ElementsAre("begin node-absent n1"));
  boot("n1");
  pass(60);
  EXPECT_THAT(news(), UnorderedElementsAre("end node-absent n1", "end disk-full / n1"));
}

TEST_F(HealthAlertsTest, FiveHundredOutagesWaitForAReceiverThatIsDown) {
  begin();
  add_alert("other", "only");
  refuses = [](Variables& call) { return call["path"] == "/bin/pager"; };
  for (int i = 0; i < 500; ++i) down.insert(fmt::format("r{}", i));
  pass(30);
  EXPECT_EQ(news("/bin/other").size(), 500U);
  EXPECT_THAT(lives["n3"]->health.warnings(),
              ElementsAre(testing::Pair(recipient_key("pager", ""),
                                        HasSubstr("/bin/pager exited with status 7: refused"))));
  down.clear();
  pass(40);
  crash("n3");
  boot("n3");
  pass(10);
  received.clear();
  refuses = {};
  pass(90);
  EXPECT_EQ(received.size(), 1000U);
  EXPECT_EQ(stories().count("begin;end;"), 500U);
  for (const auto& [name, life] : lives) EXPECT_THAT(life->health.warnings(), IsEmpty());
}

TEST_F(HealthAlertsTest, AnAlertThatIsAlwaysRefusedBlocksNoOtherAndIsGivenUpAfterItsEnd) {
  begin();
  refuses = [](Variables& call) { return call["CRM_alert_health_object"] == "bad"; };
  down = {"bad"};
  pass(600);
  down = {"db"};
  pass(70);
  EXPECT_THAT(news(), ElementsAre("begin not-running db"));
  EXPECT_THAT(lives["n3"]->health.warnings(), testing::SizeIs(1));
  pass(25 * 3600);
  EXPECT_THAT(lives["n3"]->health.warnings(), IsEmpty());
}

TEST_F(HealthAlertsTest, ANewRecipientLearnsWhatIsOpenButNotWhatIsOver) {
  begin();
  down = {"db", "web"};
  pass(20);
  down = {"db"};
  pass(30);
  add_alert("other", "true");
  pass(5);
  EXPECT_THAT(news("/bin/other"), ElementsAre("begin not-running db"));
}

TEST_F(HealthAlertsTest, MembersThatDoNotGreetAreLeftOut) {
  begin({"n2"});
  down = {"db"};
  pass(20);
  EXPECT_THAT(news(), ElementsAre("begin not-running db"));
}

TEST_F(HealthAlertsTest, ACheckThatFailsIsAnnouncedEndsNothingAndIsTakenOver) {
  begin();
  down = {"db"};
  pass(20);
  news();
  broken = {"n3"};
  down = {"db", "web"};
  pass(60);
  EXPECT_THAT(news(), ElementsAre("begin not-running web", "begin daemon-warning health-check n3"));
  EXPECT_THAT(lives["n3"]->health.warnings(),
              ElementsAre(testing::Pair("health-check", "Alerts cannot check health on n3: it crashed")));
  broken = {"n1", "n2", "n3"};
  pass(60);
  EXPECT_THAT(news(), UnorderedElementsAre("begin daemon-warning health-check n1",
                                           "begin daemon-warning health-check n2"));
  broken.clear();
  pass(60);
  EXPECT_THAT(news(),
              UnorderedElementsAre("end daemon-warning health-check n1", "end daemon-warning health-check n2",
                                   "end daemon-warning health-check n3"));
  for (const auto& [name, life] : lives) EXPECT_THAT(life->health.warnings(), IsEmpty());
}

TEST_F(HealthAlertsTest, AnAnnouncerWhoseExecutorIsSilentIsReplaced) {
  begin();
  Node& announcer = cluster->node("n3");
  auto op = attribute_op(announcer.cib().document(), announcer.config(), "n3", cib::kSickAttribute,
                         cib::Sickness{.executor_silent = true}.text(), false);
  ASSERT_TRUE(op);
  announcer.cib().submit(std::move(*op), [](const Result<cib::Applied>&) {});
  pass(1);
  down = {"db"};
  pass(20);
  ASSERT_THAT(news(), ElementsAre("begin not-running db"));
  EXPECT_EQ(received.back()["from"], "n2");
}

TEST_F(HealthAlertsTest, SlowChecksTakeAFifthOfTheTimeHoweverOftenTheCibChanges) {
  begin();
  check_takes = Seconds(4);
  checks.clear();
  for (int i = 0; i < 200; ++i) {
    cluster->node("n2").set_attribute("n2", "load", std::to_string(i), false, [](const Result<void>&) {});
    pass(1);
  }
  EXPECT_NEAR(static_cast<double>(checks["n3"] - checks["n1"]), 10, 1);
  EXPECT_NEAR(static_cast<double>(checks["n1"]), 6, 1);
}

TEST_F(HealthAlertsTest, ATestReportsEachRecipient) {
  begin();
  add_alert("old", "false");
  add_alert("bad", "true");
  add_alert("off", "true", R"(<nvpair id="e" name="enabled" value="false"/>)");
  refuses = [](Variables& call) { return call["path"] == "/bin/bad"; };
  std::vector<std::string> outcomes;
  const auto test = [&](const std::string& alert) {
    Life& life = *lives["n1"];
    send_test_alerts(life.node, life.alerts, life.random, alert,
                     [&](const Result<std::vector<Trial>>& trials) {
                       if (!trials) return outcomes.push_back(trials.error().message);
                       for (const Trial& each : *trials) outcomes.push_back(each.alert + ": " + each.failure);
                     });
    pass(1);
    return std::exchange(outcomes, {});
  };
  EXPECT_THAT(test(""),
              ElementsAre("pager: ", "old: ", "bad: Alert bad failed: /bin/bad exited with status 7: refused",
                          "off: Alert off is disabled or silent"));
  EXPECT_THAT(news(), ElementsAre("begin test n1", "end test n1"));
  EXPECT_THAT(news("/bin/old"), ElementsAre("n1"));
  for (Variables& call : received) EXPECT_EQ(call["CRM_alert_test"], "true");
  EXPECT_THAT(lives["n1"]->alerts.failures(), IsEmpty());
  EXPECT_THAT(test("old"), ElementsAre("old: "));
  EXPECT_THAT(test("none"), ElementsAre("there is no alert none"));
}

TEST_F(HealthAlertsTest, AReusedHostSetsItsIncidentsAside) {
  cluster = std::make_unique<TestCluster>(3);
  boot("n3");
  pass(1);
  configure_fencing(false);
  add_alert("pager", "only");
  full_disks = {"n3"};
  pass(120);
  const std::vector<const Incident*> incidents = lives.at("n3")->health.ledger().all();
  ASSERT_THAT(incidents, testing::Not(IsEmpty()));
  const std::string former = incidents.front()->id;
  crash("n3");
  full_disks.clear();
  has_alerts = false;
  for (const char* name : {"n1", "n2"}) boot(name);
  pass(1);
  configure_fencing(false);
  add_alert("mail", "only");
  pass(5);
  boot("n3");
  pass(5);
  for (const auto& [name, life] : lives) {
    EXPECT_EQ(life->health.ledger().find(former), nullptr) << name;
    EXPECT_EQ(life->health.announces(), name == "n2") << name;
  }
  crash("n3");
  boot("n3");
  pass(1);
  const cib::Replica& replica = cluster->node("n3").cib();
  EXPECT_THAT(replica.loaded_record("health-alerts.set-aside-" + replica.last_set_aside()),
              HasSubstr(former));
  EXPECT_THAT(replica.loaded_record("health-alerts"), testing::Not(HasSubstr(former)));
}

}  // namespace
}  // namespace systole::controller::health
