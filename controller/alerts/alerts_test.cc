#include "controller/alerts/alerts.h"

#include <gmock/gmock.h>

#include "controller/testing/cluster_fixture.h"

namespace systole::controller {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

// /bin/hang ends only when it is killed, /bin/fail fails, and all others succeed.
struct AlertAgents : Processes {
  explicit AlertAgents(Timers& loop) : timers(loop) {}
  Id start(ProcessSpec spec, std::function<void(ProcessResult)> done) override {
    calls.emplace_back(spec.environment.begin(), spec.environment.end())["path"] = spec.argv.at(0);
    if (spec.argv[0] == "/bin/hang") {
      hanging[calls.size()] = std::move(done);
    } else {
      const bool fails = spec.argv[0] == "/bin/fail";
      timers.after(Milliseconds(5),
                   [done, fails] { done({.code = fails ? 3 : 0, .errors = "noise\nno relay\n"}); });
    }
    return calls.size();
  }
  void kill(Id id, int signal) override {
    timers.post([done = hanging.extract(id).mapped(), signal] {
      done({.end = ProcessResult::End::kKilledByUs, .code = signal});
    });
  }
  // For each call of `path`, the values of these CRM_alert_* variables that it had.
  std::vector<std::string> seen(std::initializer_list<std::string> names,
                                const std::string& path = "/bin/ok") {
    std::vector<std::string> lines;
    for (auto& call : calls) {
      if (call["path"] != path) continue;
      std::string& line = lines.emplace_back();
      for (const std::string& name : names)
        if (call.contains("CRM_alert_" + name)) line += (line.empty() ? "" : " ") + call["CRM_alert_" + name];
    }
    return lines;
  }

  Timers& timers;
  std::vector<std::map<std::string, std::string>> calls;
  std::map<Id, std::function<void(ProcessResult)>> hanging;
};

lrmd::Environment inherited_by_alerts() { return {{"PATH", "/bin"}}; }

class ClusterAlerts : public ClusterTest {
 protected:
  void watch(const std::string& node, const std::string& xml) {
    start();
    agents = std::make_unique<AlertAgents>(cluster->loop);
    alerts = std::make_unique<Alerts>(
        Ports{.clock = &cluster->loop, .timers = &cluster->loop, .processes = agents.get()}, Logger(),
        cluster->node(node), inherited_by_alerts);
    cluster->configure("alerts", "<alerts>" + xml + "</alerts>");
  }
  void settle() {
    ASSERT_TRUE(cluster->settle());
    cluster->run_for(Milliseconds(500));
  }
  void set(const std::string& name, const std::string& value, bool permanent = false) {
    cluster->node("n2").set_attribute("n2", name, value, permanent, [](const Result<void>&) {});
    settle();
  }

  std::unique_ptr<AlertAgents> agents;
  std::unique_ptr<Alerts> alerts;
};

TEST_F(ClusterAlerts, ANodeReportsItsOperationsButNoQuietProbe) {
  watch("n1", R"(<alert id="a" path="/bin/ok"/>)");
  cluster->primitive("r", Seconds(1));
  settle();
  cluster->dies("n1", "r");
  cluster->run_for(Seconds(2));
  settle();
  EXPECT_THAT(agents->seen({"rsc", "node", "task", "interval", "rc", "target_rc", "status", "desc"}),
              ElementsAre("r n1 start 0 0 0 0 ok", "r n1 monitor 1000 0 0 0 ok",
                          "r n1 monitor 1000 7 0 0 not running", "r n1 stop 0 0 0 0 ok",
                          "r n1 start 0 0 0 0 ok", "r n1 monitor 1000 0 0 0 ok"));
  EXPECT_THAT(agents->seen({"summary"}), Contains("Resource r: monitor on n1 failed: not running"));
  EXPECT_LT(std::stoi(agents->calls[0]["CRM_alert_node_sequence"]),
            std::stoi(agents->calls[1]["CRM_notify_node_sequence"]));
}

TEST_F(ClusterAlerts, EveryMemberReportsMembershipAndFencing) {
  watch("n2", R"(<alert id="a" path="/bin/ok"><select><select_nodes/><select_fencing/></select></alert>)");
  cluster->crash("n3");
  settle();
  cluster->boot("n3");
  settle();
  EXPECT_THAT(
      agents->seen({"kind", "node", "nodeid", "task", "rc", "desc"}),
      ElementsAre("node n3 3 lost", "fencing n3 off 0 Operation off of n3 by n1 for controller on n1: OK",
                  "node n3 3 member"));
}

TEST_F(ClusterAlerts, TheDcReportsSelectedAttributes) {
  watch("n1",
        R"(<alert id="all" path="/bin/default"/><alert id="a" path="/bin/ok"><select><select_attributes>)"
        R"(<attribute id="x" name="load"/></select_attributes></select></alert>)");
  set("load", "1");
  set("other", "1");
  set("load", "1");
  set("load", "2", true);
  set("load", "");
  EXPECT_THAT(agents->seen({"node", "attribute_name", "attribute_value"}),
              ElementsAre("n2 load 1", "n2 load 2", "n2 load "));
  EXPECT_THAT(agents->seen({"kind"}, "/bin/default"), testing::IsEmpty());
}

TEST_F(ClusterAlerts, AFailureIsReportedUntilTheAlertIsRemoved) {
  watch("n1", R"(<alert id="a" path="/bin/fail"><recipient id="to" value="secret-url"/></alert>)");
  cluster->primitive("r");
  settle();
  EXPECT_THAT(alerts->failures(),
              ElementsAre(testing::Pair(
                  recipient_key("a", "to"),
                  "Alert a for recipient to failed: /bin/fail exited with status 3: no relay")));
  cluster->change({.kind = cib::Op::Kind::kDelete, .xml = R"(<alert id="a"/>)"});
  EXPECT_THAT(alerts->failures(), testing::IsEmpty());
}

TEST(AlertCalls, ARecipientsSettingsOverrideTheAlerts) {
  const auto document = cib::Document::parse(R"(<cib><configuration><alerts><alert id="a" path="/bin/ok">
    <meta_attributes id="m"><nvpair id="1" name="timeout" value="15s"/><nvpair id="2" name="timestamp-format" value="%s.%3N"/></meta_attributes>
    <instance_attributes id="i"><nvpair id="3" name="tone" value="calm"/><nvpair id="4" name="CRM_alert_node" value="x"/></instance_attributes>
    <recipient id="r1" value="one"/>
    <recipient id="r2" value="two"><meta_attributes id="m2"><nvpair id="5" name="timeout" value="2s"/></meta_attributes>
      <instance_attributes id="i2"><nvpair id="6" name="tone" value="loud"/></instance_attributes></recipient>
    <recipient id="r3" value="off"><meta_attributes id="m3"><nvpair id="7" name="enabled" value="false"/></meta_attributes></recipient>
    </alert></alerts></configuration></cib>)");
  auto calls =
      alert_calls(*document, node_event("n1", NodeId{1}, true), WallTime(Milliseconds(1'800'000'000'042)), 9);
  ASSERT_EQ(calls.size(), 2U);
  EXPECT_EQ(calls[0].timeout, Seconds(15));
  EXPECT_EQ(calls[1].timeout, Seconds(2));
  EXPECT_EQ(calls[0].environment["tone"], "calm");
  for (const auto& [name, value] : lrmd::Environment{{"tone", "loud"},
                                                     {"CRM_alert_node", "n1"},
                                                     {"CRM_alert_recipient", "two"},
                                                     {"CRM_alert_timestamp", "1800000000.042"},
                                                     {"CRM_alert_timestamp_usec", "42000"},
                                                     {"CRM_alert_timestamp_epoch", "1800000000"},
                                                     {"CRM_alert_node_sequence", "9"}})
    EXPECT_EQ(calls[1].environment[name], value);
}

TEST(AlertCalls, TimestampsFollowDate) {
  const WallTime at = WallTime(Seconds(1'800'000'007)) + Duration(12'345'678);
  EXPECT_EQ(format_timestamp("%S.%06N %N %01N %% %%N %Y 100%", at), "07.012345 012345678 0 % %N 2027 100%");
  EXPECT_THAT(format_timestamp("%:z", at), testing::MatchesRegex("[+-][0-9][0-9]:[0-9][0-9]"));
}

TEST(AlertQueueTest, AHungAgentDelaysNoOtherAndItsQueueIsBounded) {
  TestLoop loop;
  AlertAgents agents(loop);
  std::vector<std::string> log;
  AlertQueue queue(
      loop, agents,
      Logger([&](Level, std::string_view, std::string_view line) { log.emplace_back(line); }, ""),
      inherited_by_alerts);
  const auto raise = [&](const std::string& name, std::size_t number) {
    queue.add({name, "", "/bin/" + name, Seconds(30), {{"CRM_alert_desc", std::to_string(number)}}});
  };
  for (std::size_t i = 0; i < AlertQueue::kMostWaiting + 11; ++i) raise("hang", i);
  for (std::size_t i = 0; i < 3; ++i) raise("ok", i);
  loop.run_for(Milliseconds(1100));
  EXPECT_THAT(agents.seen({"desc"}), ElementsAre("0", "1", "2"));
  EXPECT_THAT(agents.seen({"desc"}, "/bin/hang"), ElementsAre("0", "11"));
  EXPECT_EQ(agents.calls[0]["PATH"], "/bin");
  loop.run_for(Seconds(20));
  EXPECT_EQ(agents.hanging.size(), AlertQueue::kMostRunning);
  EXPECT_FALSE(queue.busy());
  loop.run_for(Seconds(9));
  EXPECT_THAT(log, ElementsAre(HasSubstr("dropping the oldest"),
                               "Alert hang failed: /bin/hang was killed after its timeout of 30000 ms"));
  EXPECT_THAT(agents.seen({"desc"}, "/bin/hang"), Contains("18"));
}

}  // namespace
}  // namespace systole::controller
