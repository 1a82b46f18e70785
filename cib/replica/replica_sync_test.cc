// Replicas that meet: whose document is taken, and what becomes of the others.
#include "cib/document/author.h"
#include "cib/merge/ancestry.h"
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

}  // namespace
}  // namespace systole::cib
