#include <gmock/gmock.h>

#include "agents/vrrp/script_queue.h"

namespace systole::agents::vrrp {
namespace {

using testing::HasSubstr;
using enum State;

Settings settings_with(Environment more) {
  for (std::string& entry : more) entry.insert(0, "OCF_RESKEY_");
  more.emplace_back("OCF_RESKEY_name=vrrp-DB");
  return settings_in(more).value();
}

class RouterTest : public testing::Test {
 protected:
  // With priority 128, the skew time is 500 ms.
  static constexpr Milliseconds kMasterDown{3500};

  std::string after(Duration time) {
    now_ += time;
    std::vector<std::string> words;
    for (const Change& change : router_.advance(now_))
      words.emplace_back(change.outlasted_rival ? "RIVAL" : name_of(change.state));
    return fmt::to_string(fmt::join(words, " "));
  }
  std::string track(const std::string& attribute, int value) {
    router_.track(attribute, value, now_);
    return after({});
  }
  std::string see(std::optional<State> state, Tracked tracked = {}, std::string yielded = "") {
    router_.see({{"n2", {state, false, std::move(tracked), std::move(yielded)}}});
    return after({});
  }
  void become_backup() {
    track("load", 1);
    ASSERT_EQ(track("check", 1), "BACKUP");
    after(kMasterDown);
    ASSERT_TRUE(router_.may_hold());
  }
  void become_master() {
    become_backup();
    router_.promote();
    ASSERT_EQ(after({}), "MASTER");
  }

  Time now_{};
  Settings settings_ =
      settings_with({"priority=128", "fault_attributes=check", "weight_attributes=load=-60"});
  Router router_{settings_, kInit, now_};
};

TEST_F(RouterTest, WithoutAVerdictABackupYieldsOnlyToAMasterWithAGoodOne) {
  become_backup();
  router_.miss({"load"}, {"load"});
  see(kMaster, {{"load", 1}});
  EXPECT_FALSE(router_.may_hold());
  see(kMaster, {{"check", 1}});
  EXPECT_TRUE(router_.may_hold());
  see(kMaster, {{"load", 0}});
  EXPECT_TRUE(router_.may_hold());
  see(kBackup, {{"load", 1}});
  EXPECT_TRUE(router_.may_hold());
  see(kMaster, {{"load", 1}});
  router_.see({});
  EXPECT_TRUE(router_.may_hold());
}

TEST_F(RouterTest, ATrackerThatIsNotToRunIsNeitherAwaitedNorRemembered) {
  router_.miss({"check"}, {});
  EXPECT_EQ(after(Seconds(60)), "");
  router_.miss({"check"}, {"check"});
  EXPECT_EQ(after({}), "BACKUP");
  router_.miss({}, {});
  EXPECT_EQ(track("check", 0), "FAULT");
  router_.miss({"check"}, {});
  EXPECT_EQ(after({}), "");
  router_.miss({"check"}, {"check"});
  EXPECT_EQ(after({}), "BACKUP");
}

TEST_F(RouterTest, ListensAtTheStartOnceItsTrackerHasAnswered) {
  EXPECT_EQ(after(Seconds(60)), "");
  EXPECT_FALSE(router_.may_hold());
  EXPECT_EQ(track("check", 1), "BACKUP");
  EXPECT_EQ(router_.next_deadline(), now_ + kMasterDown);
  after(kMasterDown - Milliseconds(1));
  EXPECT_FALSE(router_.may_hold());
  after(Milliseconds(1));
  EXPECT_TRUE(router_.may_hold());
  EXPECT_EQ(router_.next_deadline(), std::nullopt);
}

TEST_F(RouterTest, AFailingTrackerAtTheStartIsOnlyAFault) { EXPECT_EQ(track("check", 0), "FAULT"); }

TEST_F(RouterTest, ARecoveredNodeIsBackupAndListens) {
  become_master();
  EXPECT_EQ(track("check", 0), "FAULT");
  EXPECT_TRUE(router_.is_promoted());
  router_.demote(false, now_);
  EXPECT_EQ(see(kMaster), "");
  EXPECT_EQ(track("check", 1), "BACKUP");
  EXPECT_FALSE(router_.may_hold());
  EXPECT_EQ(after(kMasterDown), "");
  router_.promote();
  EXPECT_EQ(after({}), "MASTER");
}

TEST_F(RouterTest, AFaultThatEndsBeforeTheDemotionStillGoesThroughBackup) {
  become_master();
  router_.set_links_up(false);
  EXPECT_EQ(after({}), "FAULT");
  router_.set_links_up(true);
  EXPECT_EQ(after({}), "BACKUP");
  EXPECT_EQ(after(kMasterDown), "MASTER");
}

TEST_F(RouterTest, TheListeningEndsWhenTheHolderGivesUp) {
  for (const State state : {kFault, kBackup, kStop}) {
    track("check", 0);
    see(kMaster);
    track("check", 1);
    EXPECT_FALSE(router_.may_hold());
    see(state);
    EXPECT_TRUE(router_.may_hold()) << name_of(state);
  }
}

TEST_F(RouterTest, TheListeningEndsWhenTheHolderLosesWeight) {
  see(kMaster, {{"load", 1}});
  track("check", 1);
  see(kMaster, {{"load", 0}});
  EXPECT_TRUE(router_.may_hold());
}

TEST_F(RouterTest, TheListeningGoesOnWhenTheHolderOrItsAttributesVanish) {
  see(kMaster, {{"load", 1}});
  track("check", 1);
  see(std::nullopt);
  EXPECT_FALSE(router_.may_hold());
  router_.see({});
  see(kBackup);
  EXPECT_FALSE(router_.may_hold());
}

TEST_F(RouterTest, ARisingWeightMakesOnlyABackupBesideAMasterListen) {
  become_backup();
  track("load", 0);
  track("load", 1);
  EXPECT_TRUE(router_.may_hold());
  see(kMaster);
  track("load", 0);
  EXPECT_TRUE(router_.may_hold());
  EXPECT_EQ(track("load", 1), "");
  EXPECT_FALSE(router_.may_hold());
  after(kMasterDown);
  EXPECT_TRUE(router_.may_hold());
}

TEST_F(RouterTest, ScriptsGetThePriorityWithItsWeights) {
  become_master();
  track("load", 0);
  router_.demote(false, now_);
  EXPECT_EQ(router_.advance(now_).at(0).priority, 68);
}

TEST_F(RouterTest, MasterWaitsLongerForAFormerHolderThatHasLostALink) {
  for (const bool lost_link : {false, true}) {
    router_.see({{"other", {.state = kFault, .runs_script = true, .tracked = {}, .lost_link = lost_link}}});
    EXPECT_EQ(router_.patience({kMaster}) > 3 * router_.settings().interval, lost_link);
    EXPECT_EQ(router_.patience({kBackup}), router_.skew());
  }
}

TEST_F(RouterTest, AnOrderlyStopRunsOnlyStop) {
  become_master();
  router_.demote(true, now_);
  EXPECT_EQ(after(Milliseconds(100)), "");
  router_.stop();
  EXPECT_EQ(after({}), "STOP");
}

TEST_F(RouterTest, AStopThatDoesNotComeLeavesABackup) {
  become_master();
  router_.demote(true, now_);
  EXPECT_EQ(after(*router_.next_deadline() - now_), "BACKUP");
}

TEST_F(RouterTest, OnlyTheWinnerOfAHealedSplitHearsOfTheRival) {
  become_master();
  EXPECT_EQ(see(kMaster, {}, "1"), "") << "that was before this keeper's time";
  EXPECT_EQ(see(kBackup, {}, "1"), "") << "an ordinary handover is no split";
  EXPECT_EQ(see(kBackup, {}, "2"), "RIVAL");
  router_.see({});
  EXPECT_EQ(see(kBackup), "");
  EXPECT_EQ(see(kBackup, {}, "2"), "") << "the node has only published its attributes again";
  router_.demote(false, now_);
  EXPECT_EQ(after({}), "BACKUP");
  EXPECT_EQ(see(kBackup, {}, "3"), "");
}

TEST_F(RouterTest, ANewKeeperRepeatsNoScript) {
  for (const State state : {kMaster, kBackup, kFault}) {
    router_ = Router(settings_, state, now_);
    EXPECT_EQ(after({}), "");
    EXPECT_EQ(router_.may_hold(), state == kMaster);
    EXPECT_EQ(router_.is_promoted(), state == kMaster);
  }
}

TEST(VrrpSettings, Version3ScalesTheSkewTime) {
  const Router router(settings_with({"priority=128", "version=3", "advert_int=0.1", "down_timer_adverts=4"}),
                      kBackup, {});
  EXPECT_EQ(router.next_deadline(), Time(Milliseconds(450)));
}

TEST(VrrpSettings, ABadValueIsNamed) {
  for (const std::string entry :
       {"name=a b", "priority=0", "priority=256", "version=x", "advert_int=nan", "advert_int=1s",
        "down_timer_adverts=0", "weight_attributes=a=", "weight_attributes==1"}) {
    const auto settings = settings_in({"OCF_RESKEY_" + entry, "OCF_RESKEY_name=x"});
    ASSERT_FALSE(settings) << entry;
    EXPECT_THAT(settings.error().message, HasSubstr(entry.substr(0, entry.find('='))));
  }
}

TEST(ScriptQueue, MasterWaitsForTheFormerHolderOrTheSkewTime) {
  const Time now{}, late = now + Milliseconds(500);
  ScriptQueue queue;
  for (const bool ends_in_time : {true, false}) {
    queue.add({kMaster}, {"OCF_RESKEY_notify=x"}, now, late - now);
    EXPECT_FALSE(queue.take(now, true));
    EXPECT_EQ(queue.next_deadline(), late);
    EXPECT_TRUE(ends_in_time ? queue.take(now, false) : queue.take(late, true));
    EXPECT_FALSE(queue.is_idle());
    queue.ended();
    EXPECT_TRUE(queue.is_idle());
  }
}

TEST(ScriptQueue, ASlowScriptHoldsUpTheNextOnlyForTheSkewTime) {
  const Time now{};
  const Environment scripts{"OCF_RESKEY_notify_fault=x", "OCF_RESKEY_notify=x", "OCF_RESKEY_notify_master="};
  ScriptQueue queue;
  queue.add({kFault}, scripts, now, Milliseconds(500));
  queue.add({kMaster}, scripts, now, Milliseconds(500));
  EXPECT_EQ(queue.take(now, true).value().hook, "notify_fault");
  EXPECT_FALSE(queue.take(now, false));
  EXPECT_EQ(queue.take(now + Milliseconds(20), false).value().change.state, kFault);
  EXPECT_FALSE(queue.take(now + Milliseconds(499), false));
  EXPECT_EQ(queue.take(now + Milliseconds(600), false).value().change.state, kMaster);
  EXPECT_EQ(queue.next_deadline(), std::nullopt);
}

}  // namespace
}  // namespace systole::agents::vrrp
