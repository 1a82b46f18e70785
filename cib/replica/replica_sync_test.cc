// Replicas that meet: whose document is taken, and what becomes of the others.
#include "cib/document/author.h"
#include "cib/replica/ancestry.h"
#include "cib/replica/wire.h"
#include "cib/testing/replica_test_bus.h"

namespace systole::cib {
namespace {

TEST(ReplicaSync, AJoiningNodeTakesTheNewerDocument) {
  TestBus bus(3);
  bus.view({1, 2});
  bus.run();
  bus.submit(1, make_primitive("a"));
  bus.run();
  bus.view({1, 2, 3});
  bus.run();
  EXPECT_EQ(bus.digest(3), bus.digest(1));
  EXPECT_EQ(bus.node(1).joined, std::vector<NodeId>{NodeId{3}});
  EXPECT_EQ(bus.node(3).joined, std::vector<NodeId>{NodeId{3}});
}

TEST(ReplicaSync, ARestartedNodeJoinsThoughItsConfigurationIsTheSame) {
  TestBus bus(2);
  bus.view({1, 2});
  bus.run();
  bus.submit(1, make_primitive("a"));
  bus.run();
  bus.crash(2);
  bus.start(2);
  EXPECT_EQ(bus.node(2).replica->document().configuration_digest(),
            bus.node(1).replica->document().configuration_digest());
  bus.view({1, 2});
  bus.run();
  EXPECT_EQ(bus.node(1).joined, std::vector<NodeId>{NodeId{2}});
}

TEST(ReplicaSync, ALoserOfASplitGivesWayAndIsKeptWithANote) {
  TestBus bus(3);
  bus.view({1, 2, 3});
  bus.run();
  bus.view({1, 2});
  bus.view({3});
  bus.run();
  bus.submit(1, make_primitive("a"));
  bus.submit(1, make_primitive("b"));
  bus.submit(3, make_primitive("c"));
  bus.run();
  bus.view({1, 2, 3});
  bus.run();
  EXPECT_EQ(bus.digest(3), bus.digest(1));
  EXPECT_EQ(bus.resources(3), "a b ");
  EXPECT_EQ(bus.node(1).joined, std::vector<NodeId>{NodeId{3}});
  const auto& disk = bus.node(3).journal.disk;
  const auto loser = std::find_if(disk.begin(), disk.end(), [](const JournalEntry& e) {
    return e.note.find("gave way") != std::string::npos;
  });
  ASSERT_NE(loser, disk.end());
  EXPECT_NE(loser->document.find("id=\"c\""), std::string::npos);
}

TEST(ReplicaSync, WhatAMajorityAcknowledgedBeatsAHigherVersionOfAMinority) {
  for (const bool restarted : {false, true}) {
    SCOPED_TRACE(restarted);
    TestBus bus(3);
    bus.view({1, 2, 3}, true);
    bus.run();
    bus.view({1, 2}, true);
    bus.view({3});
    bus.run();
    bus.submit(1, make_primitive("a"));
    for (const char* id : {"c", "d", "e"}) bus.submit(3, make_primitive(id));
    bus.run();
    ASSERT_GT(bus.node(3).replica->version(), bus.node(1).replica->version());
    for (const unsigned id : {1U, 2U, 3U}) {
      if (!restarted) continue;
      bus.crash(id);
      bus.start(id);
    }
    bus.view({1, 2, 3}, true);
    bus.run();
    EXPECT_EQ(bus.resources(3), "a ");
    EXPECT_EQ(bus.digest(3), bus.digest(1));
  }
}

// The ring's count begins anew with the disks: who was not installed again has the greater one.
TEST(ReplicaSync, AnAdministratorsEpochCountsMoreThanAnyMajority) {
  for (const bool raised : {false, true}) {
    TestBus bus(3);
    bus.view({1, 2}, true);
    bus.run();
    bus.submit(1, make_primitive("restored"));
    if (raised) {
      Op op;
      op.kind = Op::Kind::kModify;
      op.xml = R"(<cib admin_epoch="1"/>)";
      bus.submit(1, std::move(op));
    }
    bus.run();
    bus.view({3}, true);
    bus.run();
    bus.submit(3, make_primitive("old"));
    bus.run();
    bus.view({1, 2, 3}, true);
    bus.run();
    for (const unsigned id : {1U, 3U}) EXPECT_EQ(bus.resources(id), raised ? "restored " : "old ");
  }
}

// Who was not in it, and who has been restarted since, hears of it with the document.
TEST(ReplicaSync, TheLastViewWithAMajorityIsKnownToAllWhoShareTheDocument) {
  TestBus bus(4);
  bus.view({1, 2, 3, 4}, true);
  bus.run();
  bus.view({2, 3, 4}, true);
  bus.run();
  const RingId last = bus.node(2).view.id;
  bus.crash(1);
  bus.start(1);
  EXPECT_LT(bus.node(1).replica->last_majority(), last);
  bus.view({1, 2});
  bus.run();
  for (const unsigned id : {1U, 2U}) EXPECT_EQ(bus.node(id).replica->last_majority(), last);
}

// Nodes 4 and 5 do not know what became of the others, and who comes to them has forgotten its status:
// nothing may be believed of who is not there.
TEST(ReplicaSync, WhatAnOlderMajoritySawGivesWayToWhoWasInALaterOne) {
  TestBus bus(5);
  bus.view({1, 2, 3, 4, 5}, true);
  bus.run();
  Op op;
  op.kind = Op::Kind::kCreate;
  op.section = "status";
  op.xml = R"(<node_state id="3" uname="n3" crmd="offline"/>)";
  bus.submit(4, std::move(op));
  bus.run();
  bus.view({4, 5});
  bus.view({1, 2, 3}, true);
  bus.run();
  const RingId last = bus.node(1).view.id;
  bus.crash(1);
  bus.start(1);
  EXPECT_EQ(bus.node(1).replica->last_majority(), last);
  bus.view({1, 4, 5}, true);
  bus.run();
  EXPECT_FALSE(bus.node(4).replica->document().root().child("status").child("node_state"));
}

// What a lone member makes of the rest of an ending view is not the majority's, though that view was quorate.
TEST(ReplicaSync, WhatAMinorityMakesOfAnEndingViewIsNotTheMajoritys) {
  TestBus bus(3);
  bus.view({1, 2, 3}, true);
  bus.run();
  bus.transitional({1, 2});
  bus.transitional({3});
  bus.submit(1, make_primitive("a"));
  ASSERT_TRUE(bus.order_one(1, {1, 2}));
  for (const char* id : {"c", "d", "e"}) {
    bus.submit(3, make_primitive(id));
    ASSERT_TRUE(bus.order_one(3, {3}));
  }
  while (bus.world.step()) {
  }
  ASSERT_EQ(bus.resources(3), "c d e ");
  for (const unsigned id : {1U, 2U, 3U}) {  // The power fails before the next view.
    bus.crash(id);
    bus.start(id);
  }
  bus.view({1, 2, 3}, true);
  bus.run();
  EXPECT_EQ(bus.resources(3), "a ");
}

TEST(ReplicaSync, TheSameVersionWithOtherContentIsDecidedAlikeByAll) {
  TestBus bus(3);
  for (const unsigned n : {1U, 2U, 3U}) bus.view({n});
  bus.run();
  bus.submit(1, make_primitive("a"));
  bus.submit(2, make_primitive("b"));
  bus.submit(3, make_primitive("b"));
  bus.run();
  bus.view({1, 2, 3});
  bus.run();
  EXPECT_EQ(bus.digest(1), bus.digest(2));
  EXPECT_EQ(bus.digest(1), bus.digest(3));
  EXPECT_EQ(bus.resources(1), "b ");  // Most have it.
}

TEST(ReplicaSync, ABigDocumentGoesInParts) {
  TestBus bus(2);
  bus.view({1});
  bus.run();
  Op op = make_primitive("big");
  op.xml =
      "<primitive id=\"big\" class=\"lsb\" type=\"x\" description=\"" + std::string(3 << 20, 'x') + "\"/>";
  const auto& answer = bus.submit(1, op);
  bus.run();
  ASSERT_TRUE(answer && *answer) << answer->error().message;
  bus.view({1, 2});
  bus.run();
  EXPECT_EQ(bus.digest(1), bus.digest(2));
  EXPECT_LT(bus.longest_frame, membership::Membership::kMaxMessage);
}

// Each quote is one byte here and six in what is written.
TEST(ReplicaSync, ADocumentThatGrowsWhenItIsWrittenIsTakenOver) {
  TestBus bus(2);
  bus.view({1});
  bus.run();
  Op op = status_change("9", "online");
  op.xml = "<node_state id=\"9\" uname='" + std::string(kMaxDocument / 6 + 1, '"') + "'/>";
  const auto& answer = bus.submit(1, op);
  ASSERT_TRUE(answer && !*answer);
  ASSERT_TRUE(bus.node(1).replica->apply_local(op));  // As others may still send it.
  ASSERT_GT(bus.node(1).replica->document().serialize().size(), kMaxDocument);
  bus.view({1, 2});
  bus.run();
  EXPECT_TRUE(bus.node(2).replica->synced());
  EXPECT_EQ(bus.digest(1), bus.digest(2));
}

TEST(ReplicaSync, ADivergedReplicaIsFoundAndRepairedFromTheMajority) {
  TestBus bus(3);
  bus.view({1, 2, 3});
  bus.run();
  // Node 3 alone changes its status without a message: what a bug would do.
  ASSERT_TRUE(bus.node(1).replica->apply_local(status_change("9", "online")));
  ASSERT_TRUE(bus.node(2).replica->apply_local(status_change("9", "online")));
  ASSERT_TRUE(bus.node(3).replica->apply_local(status_change("9", "offline")));
  const auto& answer = bus.submit(1, make_primitive("a"));
  bus.run();
  EXPECT_TRUE(answer && *answer);
  EXPECT_EQ(bus.digest(3), bus.digest(1));
  EXPECT_EQ(bus.digest(2), bus.digest(1));
  EXPECT_NE(bus.node(3).replica->document().serialize().find("crmd=\"online\""), std::string::npos);
  EXPECT_EQ(bus.node(1).joined, std::vector<NodeId>{NodeId{3}});
  EXPECT_TRUE(bus.logged(1, "diverged") || bus.logged(3, "diverged"));
}

TEST(ReplicaSync, ADivergenceIsRepairedHoweverOftenThereWasOneLongAgo) {
  TestBus bus(2);
  bus.view({1, 2});
  bus.run();
  for (int i = 0; i < 8; ++i) {
    ASSERT_TRUE(bus.node(1).replica->apply_local(status_change("9", std::to_string(i))));
    ASSERT_TRUE(bus.node(2).replica->apply_local(status_change("9", "other" + std::to_string(i))));
    bus.submit(1, make_primitive("a" + std::to_string(i)));
    bus.run();
    EXPECT_EQ(bus.digest(2), bus.digest(1)) << i;
    bus.world.advance(std::chrono::minutes(10));
  }
}

// As a document could have it before text was refused: written and read again it is another one.
TEST(ReplicaSync, ADocumentThatIsReadAsAnotherOneIsTakenAsItIsRead) {
  TestBus bus(3);
  bus.view({1, 2});
  bus.run();
  Op op = status_change("9", "online");
  op.xml = "<node_state id=\"9\"><![CDATA[x]]></node_state>";
  for (const unsigned id : {1U, 2U}) ASSERT_TRUE(bus.node(id).replica->apply_local(op));
  bus.view({1, 2, 3});
  bus.run();
  for (const unsigned id : {1U, 2U, 3U}) EXPECT_TRUE(bus.node(id).replica->synced()) << bus.last_words(id);
  EXPECT_EQ(bus.digest(3), bus.digest(1));
  EXPECT_EQ(bus.digest(3), bus.digest(2));
}

TEST(ReplicaSync, WhoCannotTakeOverTheDocumentLeavesTheOthersTheirDc) {
  TestBus bus(3);
  bus.view({2, 3});
  bus.run();
  bus.submit(2, make_primitive("a"));
  bus.run();
  bus.node(1).garbles_sync = true;
  bus.view({1, 2, 3});
  bus.run();
  EXPECT_NE(bus.node(1).gave_up, "");
  for (const unsigned id : {2U, 3U}) {
    EXPECT_EQ(bus.node(id).gave_up, "");
    EXPECT_TRUE(bus.node(id).replica->synced());
  }
}

TEST(ReplicaSync, WhoHasADocumentThatMostCannotTakeOverLeaves) {
  TestBus bus(3);
  bus.view({1});
  bus.run();
  bus.submit(1, make_primitive("a"));
  bus.run();
  for (const unsigned id : {2U, 3U}) bus.node(id).garbles_sync = true;
  bus.view({1, 2, 3});
  bus.run();
  EXPECT_NE(bus.node(1).gave_up, "");
  for (const unsigned id : {2U, 3U}) EXPECT_EQ(bus.node(id).gave_up, "");
}

// After some attempts nobody asks for another one for a minute, which ends for each at its own time.
TEST(ReplicaSync, MembersBeginARoundTogetherWhateverTheirClocksSay) {
  TestBus bus(3);
  bus.view({1, 2, 3});
  bus.run();
  const auto diverge = [&](int i) {
    for (const unsigned id : {1U, 2U, 3U})
      ASSERT_TRUE(bus.node(id).replica->apply_local(status_change("9", fmt::format("{}{}", i, id == 1))));
  };
  bus.hears_later = Milliseconds(5);
  for (int i = 0; i < 5; ++i) {
    diverge(i);
    bus.submit(2, status_change("8", std::to_string(i)));
    bus.run();
  }
  bus.hears_later = {};
  diverge(5);
  bus.world.advance(Seconds(45));
  for (int i = 0; i < 4000; ++i) {
    bus.submit(2, status_change("8", fmt::format("later{}", i)));
    at_once(bus, {1, 2, 3});
    bus.world.advance(Milliseconds(4));
  }
  bus.run();
  for (const unsigned id : {1U, 2U, 3U}) {
    EXPECT_TRUE(bus.node(id).replica->synced()) << bus.last_words(id);
    EXPECT_EQ(bus.digest(id), bus.digest(2));
  }
}

TEST(ReplicaSync, AnUnsavedMajorityStaysNotedUntilALaterMarkIsOnTheDisk) {
  TestBus bus(3);
  FakeJournal& journal = bus.node(1).journal;
  journal.full = true;
  bus.view({1, 2}, true);
  bus.run();
  const RingId noted = journal.unsaved_majority;
  ASSERT_NE(noted, RingId{});
  bus.crash(1);
  bus.start(1);
  bus.hold_disks = true;
  bus.view({1, 3}, true);
  bus.run();
  EXPECT_EQ(journal.unsaved_majority, noted);

  bus.hold_disks = journal.full = false;
  journal.release();
  bus.run();
  EXPECT_EQ(journal.unsaved_majority, RingId{});
}

// Node 3 still calls node 2 down, and only node 1 was there when it came back.
TEST(ReplicaSync, AStatusIsErasedIfAFullDiskHasLostALaterMajority) {
  for (const bool witnessed : {false, true}) {
    SCOPED_TRACE(witnessed);
    TestBus bus(3);
    bus.view({1, 3}, true);
    bus.run();
    bus.node(1).journal.full = true;
    bus.submit(3, make_primitive("a"));
    bus.submit(3, status_change("2", "offline"));
    bus.run();
    bus.view({3});
    bus.view({1, 2}, true);
    bus.run();
    bus.crash(1);
    bus.start(1);
    bus.view(witnessed ? std::vector{1U, 2U, 3U} : std::vector{1U, 3U}, true);
    bus.run();
    EXPECT_EQ(bus.node(3).replica->document().section("status").first_child().empty(), !witnessed);
    EXPECT_EQ(bus.resources(1), "a ");
    EXPECT_EQ(bus.digest(1), bus.digest(3));
    EXPECT_EQ(std::ranges::count(bus.node(3).joined, NodeId{3}), 1);

    bus.submit(3, status_change("2", "online"));
    bus.node(1).journal.full = false;
    bus.run();
    bus.view({1, 3}, true);
    bus.run();
    EXPECT_FALSE(bus.node(3).replica->document().section("status").first_child().empty()) << "erased again";
    EXPECT_EQ(bus.node(1).journal.unsaved_majority, RingId{});
  }
}

// A quorum device has given its vote to node 1 alone, which has added "late", and then to node 2 alone.
class ContinuedCib : public ::testing::Test {
 protected:
  void SetUp() override {
    bus_.shares = true;
    for (const unsigned id : {1U, 2U, 3U}) restart(id);
    meet({1, 2, 3});
    change(1, make_primitive("early"));
    meet({1});
    change(1, make_primitive("late"));
    change(1, status_change("3", "offline"));
    meet({2});
    change(2, status_change("3", "online"));
  }
  void meet(const std::vector<unsigned>& members, bool majority = true) {
    bus_.view(members, majority);
    bus_.run();
  }
  void change(unsigned id, Op op) {
    bus_.submit(id, std::move(op));
    bus_.run();
  }
  void restart(unsigned id) {
    bus_.crash(id);
    bus_.start(id);
  }
  std::string state_of_third(unsigned id) {
    return bus_.node(id).replica->document().section("status").first_child().attribute("crmd").value();
  }
  std::size_t dropped() { return bus_.node(1).replica->dropped_changes().size(); }

  TestBus bus_{3};
};

TEST_F(ContinuedCib, WinsWithTheStatusOfTheLaterMajority) {
  const int synced = bus_.node(2).synced;
  meet({1, 2});
  EXPECT_EQ(bus_.resources(2), "early late ");
  EXPECT_EQ(state_of_third(1), "online");
  EXPECT_EQ(bus_.digest(1), bus_.digest(2));
  EXPECT_EQ(bus_.node(2).synced, synced + 1) << "the DC must not plan with the older configuration";
  EXPECT_EQ(bus_.node(2).joined, (std::vector{NodeId{1}, NodeId{2}}));
  EXPECT_EQ(dropped(), 0U);
  for (const unsigned id : {1U, 2U}) restart(id);
  meet({2, 3});
  EXPECT_EQ(bus_.resources(3), "early late ");
}

TEST_F(ContinuedCib, WinsLongAfterAndAcrossARestartAndAFullDisk) {
  bus_.node(1).journal.full = true;
  meet({1});
  bus_.node(1).journal.full = false;
  bus_.run();
  restart(1);
  for (int i = 0; i < 20; ++i) meet({2, 3});
  meet({1, 2, 3});
  EXPECT_EQ(bus_.resources(3), "early late ");
}

TEST_F(ContinuedCib, LosesOnceTheOtherSideHasChangedAnythingEvenIfThatWasUndone) {
  Op removal = make_primitive("other");
  removal.kind = Op::Kind::kDelete;
  meet({1});
  for (const char* id : {"a", "b"}) change(1, make_primitive(id));
  meet({2});
  change(2, make_primitive("other"));
  change(2, removal);
  meet({1, 2});
  EXPECT_EQ(bus_.resources(1), "early ");
  EXPECT_EQ(dropped(), 3U);
}

TEST_F(ContinuedCib, LosesInAViewWithAMemberOfThePreviousRelease) {
  bus_.level = 3;
  meet({1, 2});
  EXPECT_EQ(bus_.resources(1), "early ");
  EXPECT_EQ(bus_.digest(1), bus_.digest(2));
  EXPECT_EQ(dropped(), 1U);
}

TEST_F(ContinuedCib, AChangeThatNoMajorityHasSeenDoesNotCome) {
  meet({3}, false);
  change(3, make_primitive("without-quorum"));
  meet({2, 3});
  EXPECT_EQ(bus_.resources(3), "early ");
  EXPECT_EQ(bus_.node(3).replica->dropped_changes().size(), 1U);
}

TEST_F(ContinuedCib, InAMinorityItDoesNotOutrankALaterChangeOfTheMajority) {
  meet({1});
  change(1, make_primitive("later"));
  meet({2, 3});
  bus_.crash(2);
  change(3, make_primitive("acknowledged"));
  bus_.start(2);
  meet({1, 2}, false);
  EXPECT_EQ(bus_.resources(2), "early late later ");
  meet({1, 2, 3});
  EXPECT_EQ(bus_.resources(1), "early acknowledged ");
}

TEST_F(ContinuedCib, AChangeThatIsStillPendingIsNotAppliedTwice) {
  meet({1});
  bus_.hold_disks = true;
  const auto& answer = bus_.submit(1, counting_change());
  bus_.run();
  const std::string counted = bus_.counter(1);
  meet({2});
  meet({1, 2});
  bus_.hold_disks = false;
  for (const unsigned id : {1U, 2U}) bus_.node(id).journal.release();
  bus_.run();
  ASSERT_TRUE(answer.has_value());
  EXPECT_TRUE(answer->has_value());
  EXPECT_EQ(bus_.counter(2), counted);
}

// Over Corosync: nodes 1 and 3 have added "acknowledged". Then node 2 alone has had quorum, by their votes.
class FewDaemons : public ContinuedCib {
 protected:
  void SetUp() override {
    bus_.shares = bus_.over_corosync = true;
    for (const unsigned id : {1U, 2U, 3U}) restart(id);
    meet({1, 2, 3});
    change(1, make_primitive("early"));
    meet({1, 3});
    change(1, make_primitive("acknowledged"));
    change(1, status_change("3", "offline"));
    meet({2});
    change(2, status_change("3", "online"));
  }
  void change_alone() {
    for (const char* id : {"a", "b", "c"}) change(2, make_primitive(id));
  }
};

TEST_F(FewDaemons, TheirChangesGiveWayToAMajoritysButTheirStatusStays) {
  change_alone();
  meet({1, 2});
  EXPECT_EQ(bus_.resources(2), "early acknowledged ");
  EXPECT_EQ(state_of_third(1), "online");
  EXPECT_EQ(bus_.digest(1), bus_.digest(2));
  EXPECT_EQ(dropped(), 3U);
  EXPECT_TRUE(bus_.logged(2, "lacks changes that were made with a majority"));
  meet({1, 2, 3});
  EXPECT_EQ(bus_.resources(3), "early acknowledged ");
  EXPECT_EQ(dropped(), 3U);
}

TEST_F(FewDaemons, AlsoAfterRestartsAndFurtherViews) {
  for (const char* id : {"a", "b", "c"}) {
    change(2, make_primitive(id));
    for (const unsigned node : {1U, 2U}) restart(node);
    meet({2});
  }
  restart(2);
  meet({1, 2}, false);
  for (const unsigned node : {1U, 2U}) restart(node);
  meet({1, 2});
  EXPECT_EQ(bus_.resources(2), "early acknowledged ");
}

TEST_F(FewDaemons, TheirChangesStayIfTheyLackedNothing) {
  meet({1, 2, 3});
  bus_.node(1).log.clear();
  meet({1, 3});  // A later majority, which changes nothing.
  meet({2});
  change_alone();
  meet({1, 2, 3});
  EXPECT_EQ(bus_.resources(1), "early acknowledged a b c ");
  EXPECT_EQ(dropped(), 0U);
  EXPECT_FALSE(bus_.logged(1, "lacks changes"));
}

TEST_F(FewDaemons, TheirChangesComeAfterAMajorityThatHasChangedNothing) {
  meet({1, 2, 3});
  meet({2});
  change_alone();
  meet({1, 3});
  meet({1, 2, 3});
  EXPECT_EQ(bus_.resources(1), "early acknowledged a b c ");
}

TEST_F(FewDaemons, AHigherAdminEpochStillWins) {
  change_alone();
  change(2, {.kind = Op::Kind::kModify, .xml = "<cib admin_epoch=\"1\"/>"});
  meet({1, 2});
  EXPECT_EQ(bus_.resources(1), "early a b c ");
  EXPECT_EQ(dropped(), 1U);
}

TEST_F(FewDaemons, WithAMemberOfThePreviousReleaseTheLaterQuorumWins) {
  change_alone();
  bus_.level = 3;
  meet({1, 2});
  EXPECT_EQ(bus_.resources(1), "early a b c ");
  EXPECT_EQ(bus_.digest(1), bus_.digest(2));
  EXPECT_EQ(dropped(), 1U);
}

TEST_F(FewDaemons, WhatAnAgentHasWrittenThereStaysEvenAfterARestart) {
  Op mark = make_primitive("by-agent");
  mark.client = "crm_attribute " + with_agent_remark("", "pgsql");
  change(2, mark);
  restart(2);
  meet({2});
  change_alone();
  meet({1, 2, 3});
  EXPECT_EQ(bus_.resources(1), "early by-agent a b c ");
  EXPECT_EQ(dropped(), 1U);
}

TEST_F(FewDaemons, AMarkOfThePreviousReleaseOverrulesNothing) {
  bus_.level = 3;
  meet({2});
  change_alone();
  bus_.level = membership::kLevels.newest;
  meet({2});
  meet({1});
  change(1, make_primitive("later"));
  restart(2);
  meet({1, 2, 3});
  EXPECT_EQ(bus_.resources(2), "early acknowledged later ");
}

TEST_F(FewDaemons, AllTheirChangesAreReportedHoweverManyTheyAre) {
  const std::size_t many = Ancestry::kLength + 8;
  for (std::size_t i = 0; i < many; ++i) bus_.submit(2, make_primitive(fmt::format("r{}", i)));
  bus_.run();
  meet({1, 2, 3});
  EXPECT_EQ(bus_.resources(2), "early acknowledged ");
  EXPECT_EQ(dropped(), many);
}

TEST(MajorityMark, IsReadAsItIsWritten) {
  const MajorityMark plain{{7, NodeId{2}}, 9}, enough{{7, NodeId{2}}, 9, Daemons::kEnough},
      backed{{7, NodeId{2}}, 9, Daemons::kFew, {{5, NodeId{1}}, 4}};
  EXPECT_EQ(plain.text(), "7.2.9");
  EXPECT_EQ(enough.text(), "7.2.9.enough");
  EXPECT_EQ(backed.text(), "7.2.9.5.1.4");
  for (const MajorityMark& mark : {plain, enough, backed}) EXPECT_EQ(MajorityMark::parse(mark.text()), mark);
  for (const char* text : {"", "7.2", "7.2.", "x.2.9"})
    EXPECT_EQ(MajorityMark::parse(text), std::nullopt) << text;
  EXPECT_LT(backed, plain);
}

}  // namespace
}  // namespace systole::cib
