// What a drill predicts, and how it judges what has happened.
#include <gmock/gmock.h>

#include "admin/edit/configuration.h"
#include "admin/edit/put_objects.h"
#include "admin/edit/read_objects.h"
#include "admin/findings/planned_work.h"
#include "admin/operations/disruption/drill_verdict.h"
#include "cib/reading/nodes.h"
#include "pengine/xml.h"

namespace systole::crm::drill {
namespace {

using testing::ElementsAre, testing::HasSubstr, testing::IsEmpty;

// Three members, of which n1 runs the drill. A loss takes 9 s to notice, and the device needs 0.5 s.
class DrillPrediction : public testing::Test {
 protected:
  DrillPrediction() {
    cluster_.info.local_node = "n1";
    cluster_.info.expected_votes = 3;
    fencing_.set_enabled(true);
    fencing_.set_usual_detection_ms(9000);
    for (const char* node : {"n1", "n2", "n3"}) {
      pengine::inject_node(cluster_.document, node, true, true);
      cluster_.info.nodes.push_back(
          {.name = node, .votes = 1, .member = true, .local = node == std::string("n1")});
      ipc::FenceCheck::Target& target = *fencing_.add_targets();
      target.set_node(node);
      target.set_member(true);
      target.mutable_forecast()->set_executor("n1");
      target.mutable_forecast()->set_measured(true);
      target.mutable_forecast()->set_device_ms(500);
    }
    pengine::inject_quorum(cluster_.document, true);
    configure(
        "primitive pdu stonith:x params pcmk_host_list=n1,n2,n3\nlocation at pdu inf: n1\n"
        "primitive web Dummy op monitor interval=10s\nlocation home web 50: n3");
  }

  void configure(const std::string& text) {
    Configuration configuration(cluster_.document.root());
    const auto read = read_objects(text, false);
    ASSERT_THAT(read.errors, IsEmpty());
    ASSERT_TRUE(put_objects(configuration, read.objects, Configuration::Put::kUpdate, nullptr));
    pengine::Situation situation{cluster_.document.clone()};
    pengine::settle(situation, now_);
    cluster_.document = std::move(situation.document);
  }
  void attribute(const std::string& node, const std::string& name, const std::string& value) {
    const pugi::xml_node state = cib::node_state(cluster_.document, node);
    pugi::xml_node all = state.child("transient_attributes");
    if (!all) all = pengine::element(state, "transient_attributes", {{"id", node}});
    pengine::element(pengine::element(all, "instance_attributes", {{"id", node + name}}), "nvpair",
                     {{"id", node + "-" + name}, {"name", name}, {"value", value}});
  }
  Prediction predicted(Trial::Kind kind, const char* target) const {
    auto prediction = predict({kind, target}, cluster_, fencing_, now_);
    EXPECT_TRUE(prediction) << prediction.error().message;
    return prediction.value_or(Prediction());
  }
  static Forecast of_web(const std::vector<Forecast>& all) {
    const auto found = std::ranges::find(all, "web", &Forecast::service);
    return found == all.end() ? Forecast() : *found;
  }

  cli::Readiness cluster_;
  ipc::FenceCheck fencing_;
  WallTime now_{Seconds(1'800'000'000)};
};

TEST_F(DrillPrediction, ARequestedFencingHasNoTimeToNotice) {
  EXPECT_EQ(predicted(Trial::Kind::kFence, "n3").notice, Milliseconds(500));
  EXPECT_EQ(predicted(Trial::Kind::kCut, "n3").notice, Milliseconds(9500));
  cluster_.info.engine.emplace();
  EXPECT_EQ(predicted(Trial::Kind::kFence, "n3").notice, Milliseconds(9500)) << "Corosync has to notice it";
}

TEST_F(DrillPrediction, TheMoveBackAfterTheCleanupIsPredicted) {
  EXPECT_FALSE(of_web(predicted(Trial::Kind::kKill, "web").back).interrupted);
  configure("location second web 20: n2\nrsc_defaults migration-threshold=1");
  const Prediction prediction = predicted(Trial::Kind::kKill, "web");
  EXPECT_THAT(of_web(prediction.services).nodes, ElementsAre("n2"));
  EXPECT_TRUE(of_web(prediction.back).interrupted);
  EXPECT_THAT(of_web(prediction.back).nodes, ElementsAre("n3"));
}

TEST_F(DrillPrediction, AReturningNodeMeasuresWhatItMeasuresNow) {
  for (const char* node : {"n1", "n2", "n3"}) attribute(node, "pingd", "1");
  configure("location reached web rule -inf: not_defined pingd or pingd lte 0");
  EXPECT_THAT(of_web(predicted(Trial::Kind::kFence, "n3").back).nodes, ElementsAre("n3"));
  configure("rsc_defaults resource-stickiness=100");
  const Forecast stays = of_web(predicted(Trial::Kind::kFence, "n3").back);
  EXPECT_FALSE(stays.interrupted || stays.may_pause);
}

TEST_F(DrillPrediction, APromotableCloneLeavesOnlyTiesAndItsOwnPrimaryInDoubt) {
  for (const char* node : {"n1", "n2", "n3"}) attribute(node, "master-db", node[1] == '3' ? "10" : "5");
  configure("primitive db Stateful op monitor interval=10s\nclone dbs db meta promotable=true");
  const Prediction tied = predicted(Trial::Kind::kFence, "n3");
  EXPECT_EQ(of_web(tied.services).also.size(), 1U);
  EXPECT_EQ(std::ranges::find(tied.services, "db", &Forecast::service)->also.size(), 1U);
  configure("location second web 20: n2");
  const Forecast web = of_web(predicted(Trial::Kind::kFence, "n3").services);
  EXPECT_THAT(web.nodes, ElementsAre("n2"));
  EXPECT_THAT(web.also, IsEmpty());
}

TEST_F(DrillPrediction, AllKillsNothingThatOnlyMeasures) {
  configure(
      "primitive reach ocf:pacemaker:ping op monitor interval=5s\nclone reaches reach\n"
      "primitive app Dummy op monitor interval=5s\nprimitive mail ocf:heartbeat:MailTo\ngroup g app mail");
  std::vector<std::string> killed;
  for (const Trial& each : all_trials(cluster_, now_))
    if (each.kind == Trial::Kind::kKill) killed.push_back(each.target);
  EXPECT_THAT(killed, ElementsAre("web", "app"));
}

TEST_F(DrillPrediction, AHarmOrAServiceThatStaysDownRefusesTheFailureUnlessItIsExcused) {
  configure("primitive web Dummy op monitor interval=10s on-fail=stop");
  const Prediction stops = predicted(Trial::Kind::kKill, "web");
  const cli::Tolerance excused{{"web"}};
  EXPECT_EQ(check_is_survived(stops, {}, cluster_.document, {}).error().message, "web would stop");
  cli::Findings findings{{cli::Finding::Grade::kNote, "check", "unknown", "", cli::Finding::Kind::kUnknown}};
  EXPECT_TRUE(check_is_survived(stops, findings, cluster_.document, excused));
  findings.push_back({cli::Finding::Grade::kWrong, "failover", "no vote", "", cli::Finding::Kind::kNoQuorum});
  EXPECT_EQ(check_is_survived(stops, findings, cluster_.document, excused).error().message, "no vote");
}

TEST_F(DrillPrediction, OnlyAMembersAttributeKeepsOthersOut) {
  attribute("n2", cib::drill::kAttribute, "9999999999");
  EXPECT_EQ(cli::planned_work_findings(cluster_.document, now_).size(), 1U);
  cib::node_state(cluster_.document, "n2").append_attribute("remote_node") = true;
  EXPECT_THAT(cli::planned_work_findings(cluster_.document, now_), IsEmpty());
}

ipc::Availability record_of_web(std::int64_t begin_ms, std::int64_t end_ms, const char* node, bool planned) {
  ipc::Availability record;
  record.add_resources()->set_id("web");
  record.mutable_resources(0)->set_state(ipc::Availability::UP);
  ipc::Availability::Outage& outage = *record.mutable_resources(0)->add_outages();
  outage.set_begin_ms(begin_ms);
  outage.set_end_ms(end_ms);
  outage.set_down_ms(end_ms - begin_ms);
  outage.set_recovered_on(node);
  outage.set_planned(planned);
  return record;
}

TEST(DrillVerdict, OnlyTheActionsMayTakeLongerThanPredicted) {
  const auto judged = [](Milliseconds notice, std::int64_t down_ms) {
    const Prediction prediction{"n2", {{"web", true, false, {"n1"}, notice + Milliseconds(100)}}, notice};
    return compare({Trial::Kind::kFence, "n2"}, prediction, record_of_web(1000, 1000 + down_ms, "n1", false),
                   1000)
        .at(0)
        .disagreement;
  };
  EXPECT_EQ(judged(Milliseconds(500), 4000), "");
  EXPECT_THAT(judged(Milliseconds(500), 19'100), HasSubstr("longer"));
  EXPECT_THAT(judged(Seconds(11), 19'100), HasSubstr("longer"));
}

TEST(DrillVerdict, TheReturnIsComparedLikeTheRecovery) {
  const auto judged = [](bool moves, const ipc::Availability& record, const char* present) {
    const Prediction prediction{.returns = true,
                                .back = {{"web", moves, false, {moves ? "n2" : "n1"}, Seconds(1)}}};
    const auto rows = compare_return(prediction, record, {{"web", {present}, {}}}, {1000, 5000});
    return rows.empty() ? "no row" : rows.front().disagreement;
  };
  const ipc::Availability recovery = record_of_web(2000, 3000, "n1", false);
  EXPECT_EQ(judged(false, recovery, "n1"), "no row");
  EXPECT_EQ(judged(true, recovery, "n1"), "it runs on n1");
  EXPECT_EQ(judged(true, recovery, "n2"), "") << "a live migration";
  EXPECT_EQ(judged(true, record_of_web(4000, 4500, "n2", true), "n2"), "");
  EXPECT_THAT(judged(true, record_of_web(6000, 26'000, "n2", true), "n2"), HasSubstr("longer"));
  EXPECT_THAT(judged(false, record_of_web(6000, 7000, "n2", false), "n2"),
              HasSubstr("no outage was predicted"));
}

TEST(DrillVerdict, EachDifferenceFromThePredictionIsADisagreement) {
  auto state = ipc::Availability::UP;
  const auto judged = [&](bool interrupted, std::int64_t end_ms, const char* node, bool planned = false) {
    ipc::Availability record;
    record.add_resources()->set_id("web");
    record.mutable_resources(0)->set_state(state);
    ipc::Availability::Outage& outage = *record.mutable_resources(0)->add_outages();
    outage.set_begin_ms(1000);
    outage.set_end_ms(end_ms);
    outage.set_down_ms(end_ms - 1000);
    outage.set_recovered_on(node);
    outage.set_planned(planned);
    const auto rows = compare({Trial::Kind::kFence, "n2"},
                              {"n2", {{"web", interrupted, false, {"n1"}, Seconds(2)}}}, record, 1000);
    return rows.empty() ? "" : rows.front().disagreement;
  };
  EXPECT_EQ(judged(true, 10'000, "n1"), "");
  EXPECT_THAT(judged(true, 10'001, "n1"), HasSubstr("longer"));
  EXPECT_THAT(judged(true, 2000, "n2"), HasSubstr("another node"));
  EXPECT_EQ(judged(true, 2000, ""), "");  // A clone.
  EXPECT_THAT(judged(true, 0, ""), HasSubstr("not come back"));
  EXPECT_THAT(judged(false, 2000, "n1"), HasSubstr("no outage was predicted"));
  EXPECT_EQ(judged(false, 2000, "n2", true), "");
  state = ipc::Availability::UNKNOWN;  // While the fenced node joins again.
  EXPECT_EQ(judged(true, 2000, ""), "");
  for (const auto gone : {ipc::Availability::PLANNED, ipc::Availability::DELETED}) {
    state = gone;
    EXPECT_THAT(judged(true, 2000, ""), HasSubstr("not come back"));
  }
}

TEST(DrillVerdict, AKillWithoutAnOutageOnRecordIsNotAsPredicted) {
  ipc::Availability record;
  record.add_resources()->set_id("web");
  const auto rows = [&](bool interrupted) {
    return compare({Trial::Kind::kKill, "web"}, {"n1", {{"web", interrupted, true, {"n1"}, Seconds(2)}}},
                   record, 1000);
  };
  EXPECT_THAT(rows(true).at(0).disagreement, HasSubstr("no outage is on record"));
  EXPECT_TRUE(rows(false).empty());  // A clone that keeps an instance.
}

}  // namespace
}  // namespace systole::crm::drill
