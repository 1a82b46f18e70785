#include <gmock/gmock.h>

#include "controller/records/attributes.h"
#include "controller/remote/limits.h"
#include "controller/remote/updates.h"
#include "controller/testing/remote_pair.h"

namespace systole::controller {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class RemoteConnection : public testing::Test, protected RemotePair {
 protected:
  void perform(const std::string& task, Duration then = Milliseconds(50), std::uint32_t interval_ms = 0) {
    first_->perform(order(task, ++actions_, interval_ms));
    loop.run_for(then);
  }
  void send_result(const std::function<void(wire::Update&)>& change) {
    wire::FromRemote message;
    Recorded op = pending(order("start", 1).orders(0).action(), "1:1:0:dc", 0);
    change(*message.mutable_results()->add_updates() = to_wire({op, history_entries(op)}));
    inject(true, message.SerializeAsString());
    loop.run_for(Milliseconds(20));
  }

  std::unique_ptr<Connection> first_ = connect(10);
  int actions_ = 0;
};

TEST_F(RemoteConnection, AnActionIsPendingInTheCibBeforeItRuns) {
  commit_takes = Milliseconds(100);
  perform("start", Milliseconds(99));
  EXPECT_THAT(ran, IsEmpty());
  loop.run_for(Milliseconds(2));
  EXPECT_EQ(entry("last_0"), "start -1");
  loop.run_for(Milliseconds(200));
  EXPECT_EQ(entry("last_0"), "start 0");
}

TEST_F(RemoteConnection, TheStartStateIsStoredBeforeTheNodeIsConnectedAndOnlyOnce) {
  const auto standby = [this] { return attribute_value(document, "r1", "standby", true).value_or(""); };
  first_.reset();
  document = cib::Document::empty();
  start_state = lrmd::StartState::kStandby;
  restart();
  commit_takes = Milliseconds(30);
  first_ = connect(11);
  for (int ms = 0; ms < 100; ++ms, loop.run_for(Milliseconds(1))) ASSERT_TRUE(!state() || standby() == "on");
  ASSERT_TRUE(first_->up());
  perform("start", Seconds(1));

  document = cib::Document::empty();  // As after a restart of all members, and `crm node online`.
  first_ = connect(12);
  loop.run_for(Milliseconds(100));
  EXPECT_TRUE(first_->up());
  EXPECT_EQ(standby(), "");

  for (const auto wanted : {lrmd::StartState::kStandby, lrmd::StartState::kOnline}) {
    first_.reset();
    start_state = wanted;
    restart();
    first_ = connect(13);
    loop.run_for(Milliseconds(900));
    EXPECT_EQ(standby(), wanted == lrmd::StartState::kStandby ? "on" : "off");
  }
}

TEST_F(RemoteConnection, ANodeThatKnowsNoPartsIsRefusedBeforeAnythingIsRecorded) {
  first_.reset();
  document = cib::Document::empty();
  first_ = std::make_unique<Connection>(member, RemoteAddress{"r1", "r1"}, 11, Milliseconds(50),
                                        [](const auto& opened) { EXPECT_FALSE(opened); });
  loop.run_for(Milliseconds(1));  // The member has said hello.
  wire::FromRemote message;
  message.mutable_state()->set_version(kRemoteVersion);
  inject(true, message.SerializeAsString());
  loop.run_for(Seconds(1));
  EXPECT_THAT(first_->problem(), HasSubstr("older than release 0.3.0: upgrade that package"));
  EXPECT_FALSE(state());
  EXPECT_THAT(losses, IsEmpty());
}

TEST_F(RemoteConnection, AMemberThatKnowsNoPartsIsRefused) {
  first_.reset();
  first_ = std::make_unique<Connection>(member, RemoteAddress{"r1", "r1"}, 11, Milliseconds(50),
                                        [](const auto& opened) { EXPECT_FALSE(opened); });
  wire::ToRemote message;
  message.mutable_hello()->set_newest_version(kRemoteVersion);
  message.mutable_hello()->set_node("r1");
  inject(false, message.SerializeAsString());
  loop.run_for(Seconds(1));
  EXPECT_THAT(first_->problem(), HasSubstr("the member is older than release 0.3.0"));
}

TEST_F(RemoteConnection, AnActionThatWasNotPendingInItsOwnViewDoesNotRun) {
  perform("start", Milliseconds(1));
  first_->on_view();
  loop.run_for(Seconds(1));
  EXPECT_THAT(ran, IsEmpty());
  EXPECT_EQ(entry("last_0"), "");
}

TEST_F(RemoteConnection, ALateResultDoesNotHideTheNextPendingAction) {
  commit_takes = Milliseconds(5);
  agent_takes = Milliseconds(100);
  perform("start", Milliseconds(105));
  perform("stop", Milliseconds(50));
  EXPECT_THAT(ran, ElementsAre("start", "stop"));
  EXPECT_EQ(entry("last_0"), "stop -1");
}

TEST_F(RemoteConnection, TheNextConnectionGetsTheHistoryAndWhatEndsLater) {
  agent_takes = Seconds(1);
  perform("start");
  const auto second = connect(11);
  EXPECT_THAT(losses, ElementsAre("released"));
  EXPECT_EQ(entry("last_0"), "start -1");
  loop.run_for(Seconds(1));
  EXPECT_EQ(entry("last_0"), "start 0");
  EXPECT_THAT(ran, ElementsAre("start"));
}

TEST_F(RemoteConnection, AResultOfAnEarlierConnectionIsNotRecorded) {
  perform("start", Milliseconds(5));
  commit_takes = Seconds(1);  // The first member is slow to record it.
  loop.run_for(Milliseconds(20));
  commit_takes = Milliseconds(2);
  const auto second = connect(11);
  second->perform(order("stop", 2));
  loop.run_for(Seconds(2));
  EXPECT_EQ(entry("last_0"), "stop 0");
}

TEST_F(RemoteConnection, AnOlderTokenReplacesOnlyAConnectionThatIsSilent) {
  EXPECT_THAT(connect(9)->problem(), HasSubstr("newer connection"));
  EXPECT_THAT(connect(11, "r2")->problem(), HasSubstr("in use as the node r1"));
  EXPECT_TRUE(first_->up());
  cut = true;
  loop.run_for(RemoteNode::kStaleAfter);
  cut = false;
  EXPECT_TRUE(connect(9)->up());
}

TEST_F(RemoteConnection, AMonitorThatFailedWithoutTheClusterIsForgotten) {
  perform("start");
  perform("monitor", Milliseconds(50), 1000);
  EXPECT_EQ(entry("monitor_1000"), "monitor 0");
  cut = true;
  agent_exit = 1;
  loop.run_for(Seconds(2));
  cut = false;
  const auto second = connect(11);
  EXPECT_EQ(entry("last_0") + entry("monitor_1000") + entry("last_failure_0"), "start 0");
}

TEST_F(RemoteConnection, SilenceIsALossAndTheDcIsToldOfWhatWasUnderWay) {
  first_->set_patience(Seconds(5));
  cut = true;
  perform("start", Seconds(4));
  EXPECT_THAT(losses, IsEmpty());
  loop.run_for(Seconds(3));
  EXPECT_THAT(losses, ElementsAre(HasSubstr("not answered for 5 s")));
  ASSERT_EQ(answers.size(), 1U);
  EXPECT_EQ(answers[0].status(), static_cast<int>(lrmd::OpStatus::kNotConnected));
  EXPECT_EQ(entry("last_0"), "start -1");
}

TEST_F(RemoteConnection, TheTimeInWhichTheMemberIsCutOffIsNotHeldAgainstTheNode) {
  bool alone = true;
  member.cut_off = [&] { return alone; };
  first_->set_patience(Seconds(5));
  cut = true;
  loop.run_for(Seconds(8));
  alone = false;
  loop.run_for(Seconds(8));
  EXPECT_THAT(losses, IsEmpty());
  loop.run_for(Seconds(7));
  EXPECT_THAT(losses, ElementsAre(HasSubstr("not answered")));
}

TEST_F(RemoteConnection, NorIsACutThatTheMemberCannotNotice) {
  member.unnoticed_cut = [] { return Seconds(12); };
  first_->set_patience(Seconds(5));
  cut = true;
  loop.run_for(Seconds(12));
  EXPECT_THAT(losses, IsEmpty());
  loop.run_for(Seconds(5));
  EXPECT_THAT(losses, ElementsAre(HasSubstr("not answered")));
}

TEST_F(RemoteConnection, SilenceEndsItEarlyOnlyIfADeviceThatReadOnNowReadsOff) {
  using Power = stonith::EarlyQuery::Reading::Power;
  Power reads = Power::kOn;
  member.member = "n1";
  member.power.enabled = [] { return true; };
  member.power.switches = [](const std::string&) { return std::vector{stonith::PowerSwitch{"bmc"}}; };
  member.power.ask = [&](const std::string&, const std::string&, Milliseconds, const auto& done) {
    loop.after(Milliseconds(5), [&reads, done] { done({reads, ""}); });
  };
  std::uint64_t token = 10;
  const auto is_lost = [&](Power before, Power after) {
    cut = false;
    reads = before;
    first_.reset();
    first_ = connect(++token);
    loop.run_for(Seconds(3));
    EXPECT_TRUE(first_->up());
    reads = after;
    cut = true;
    loop.run_for(Seconds(3));
    return !first_->up();
  };
  EXPECT_FALSE(is_lost(Power::kOn, Power::kOn));
  EXPECT_FALSE(is_lost(Power::kOff, Power::kOff));
  EXPECT_TRUE(is_lost(Power::kOn, Power::kOff));
}

TEST_F(RemoteConnection, RequestsWaitForTheNextConnectionAndForTheirTurn) {
  first_.reset();
  unsigned answered = 0;
  for (int i = 0; i < 1300; ++i)
    node->request("x", Seconds(30), [&](const auto& answer) { answered += answer == "to x" ? 1U : 0U; });
  first_ = connect(11);
  loop.run_for(Milliseconds(900));
  EXPECT_EQ(answered, limits::kRequestsPerSecond);
  loop.run_for(Seconds(1));
  EXPECT_EQ(answered, 1300U);
}

TEST_F(RemoteConnection, AResultThatWasNotAskedForIsIgnored) {
  send_result([](wire::Update&) {});
  EXPECT_THAT(losses, IsEmpty());
  EXPECT_EQ(entry("last_0"), "");
}

TEST_F(RemoteConnection, AResultThatCannotStandInTheCibEndsIt) {
  perform("start");
  send_result([](wire::Update& update) { update.set_task("a\x01"); });
  EXPECT_THAT(losses, ElementsAre(HasSubstr("malformed")));
}

TEST_F(RemoteConnection, AnActionWaitsUntilAllMembersKnowOfIt) {
  std::function<void()> known;
  member.when_all_know = [&](std::function<void()> then) { known = std::move(then); };
  perform("start");
  first_->on_view();
  known();
  loop.run_for(Seconds(1));
  EXPECT_THAT(ran, IsEmpty());
}

TEST_F(RemoteConnection, TheStateIsNotAskedForWhileAnActionWaits) {
  std::function<void()> known;
  member.when_all_know = [&](std::function<void()> then) { known = std::move(then); };
  perform("start");
  state().remove_attribute("in_ccm");
  first_->report_again();
  loop.run_for(Milliseconds(500));
  EXPECT_FALSE(state().attribute("in_ccm"));
  known();
  loop.run_for(Milliseconds(50));
  EXPECT_TRUE(state().attribute("in_ccm").as_bool());
}

TEST_F(RemoteConnection, ARestartedDaemonReportsWhatItsPredecessorStarted) {
  perform("start");
  first_.reset();
  restart();
  first_ = connect(11);
  loop.run_for(Milliseconds(500));
  EXPECT_TRUE(first_->up());
  EXPECT_EQ(entry("last_0"), "monitor 0");
}

TEST_F(RemoteConnection, AfterACrashAServiceThatItsProbeDoesNotFindCountsAsFailed) {
  perform("start");
  first_.reset();
  restart();
  agent_exit = 3;
  first_ = connect(11);
  loop.run_for(Milliseconds(500));
  EXPECT_THAT(cib::to_xml(state()), HasSubstr("it was running when the daemon crashed"));
}

TEST_F(RemoteConnection, ACleanupWithoutAConnectionHolds) {
  agent_exit = 1;
  perform("stop");
  EXPECT_EQ(entry("last_failure_0"), "stop 0");
  first_.reset();
  ASSERT_TRUE(cib::apply(document, {.kind = cib::Op::Kind::kDeleteAll, .xpath = "//lrm_resource"}));
  first_ = connect(11);
  EXPECT_EQ(entry("last_failure_0") + entry("last_0"), "");
}

TEST_F(RemoteConnection, ANodeThatShutsDownIsReleasedOnceItRunsNothing) {
  bool runs = true;
  member.runs_managed = [&](const std::string&) { return runs; };
  node->shutdown();
  loop.run_for(Seconds(10));
  EXPECT_FALSE(stopped);
  runs = false;
  loop.run_for(Seconds(2));
  EXPECT_TRUE(stopped);
  EXPECT_THAT(losses, ElementsAre("released"));
  EXPECT_STREQ(state().attribute("left").value(), "true");
}

TEST_F(RemoteConnection, AFloodIsNotReadUntilTheNextSecond) {
  for (unsigned i = 0; i <= limits::kMessagesPerSecond; ++i) inject(true, "");
  EXPECT_FALSE(member_reads());
  loop.run_for(Seconds(1));
  EXPECT_TRUE(member_reads());
  EXPECT_THAT(losses, IsEmpty());
}

TEST_F(RemoteConnection, AFencingCountsOnlyForTheConnectionThatItWasOrderedFor) {
  perform("start");
  EXPECT_FALSE(remote_fenced(document, "r1", 9, 1));
  ASSERT_TRUE(cib::apply(document, *remote_fenced(document, "r1", 10, 1)));
  EXPECT_EQ(entry("last_0"), "");
  EXPECT_FALSE(remote_fenced(document, "r1", 10, 2));
  first_->on_fencing();
  loop.run_for(Milliseconds(1));
  EXPECT_THAT(losses, ElementsAre(HasSubstr("was fenced")));
}

}  // namespace
}  // namespace systole::controller
