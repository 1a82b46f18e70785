// Several replicas over a bus that orders messages, with disks that can fail.
#include "cib/replica/replica.h"

#include "cib/replica/wire.h"
#include "cib/testing/replica_test_bus.h"

namespace systole::cib {
namespace {

TEST(Replica, AChangeReachesAllMembersAndIsAcknowledgedByTheirDisks) {
  TestBus bus(3);
  bus.view({1, 2, 3});
  bus.run();
  ASSERT_TRUE(bus.node(1).replica->synced());
  Result<Applied> answer = fail(Errc::kTimeout, "no answer");
  bus.hold_disks = true;
  bus.node(2).replica->submit(make_primitive("a"), [&](Result<Applied> r) { answer = std::move(r); });
  bus.run();
  EXPECT_FALSE(answer);  // Applied everywhere, on no disk yet.
  EXPECT_EQ(bus.node(1).replica->document().digest(), bus.node(3).replica->document().digest());
  bus.node(1).journal.release();
  bus.run();
  EXPECT_FALSE(answer);  // One disk of three.
  bus.node(3).journal.release();
  bus.run();
  ASSERT_TRUE(answer) << answer.error().message;
  EXPECT_TRUE(answer->changed_configuration);
}

TEST(Replica, AChangeThatRestsOnAnothersWaitsForTheDiskThatNobodyHadAskedAbout) {
  TestBus bus(3);
  bus.view({1, 2, 3});
  bus.run();
  bus.hold_disks = true;
  Op same = counting_change();
  same.xml =
      "<cluster_property_set id=\"s\"><nvpair id=\"s-n\" name=\"n\" value=\"7\"/></cluster_property_set>";
  const auto& first = bus.submit(1, same);
  while (bus.order_one(1) || bus.world.step()) {
  }
  bus.node(1).journal.release();
  while (bus.order_one(1) || bus.world.step()) {
  }
  EXPECT_FALSE(first);  // One disk of three.
  const auto& second = bus.submit(2, same);
  while (bus.order_one(1) || bus.order_one(2) || bus.world.step()) {
  }
  EXPECT_FALSE(second);
  bus.node(2).journal.release();
  while (bus.order_one(1) || bus.order_one(2) || bus.world.step()) {
  }
  EXPECT_TRUE(first && *first);  // Without a moment's wait: no timer has fired.
  EXPECT_TRUE(second && *second);
}

TEST(Replica, TheDcDoesNotWaitForDisksThatItChangesNothingOn) {
  TestBus bus(2);
  bus.view({1, 2});
  bus.run();
  Op update;
  update.kind = Op::Kind::kModify;
  update.xml = "<cib have-quorum=\"1\"/>";
  update.of_dc = true;
  bus.submit(1, update);
  bus.run();
  bus.hold_disks = true;
  bus.submit(2, make_primitive("a"));
  const auto& answer = bus.submit(1, update);
  bus.run();
  EXPECT_TRUE(answer && *answer);
}

TEST(Replica, AMembersWordBesideTheOrderAcknowledgesAtOnce) {
  TestBus bus(3, true);
  bus.view({1, 2, 3});
  bus.run();
  const auto& answer = bus.submit(1, make_primitive("a"));
  bus.hold_disks = true;
  ASSERT_TRUE(bus.order_one(1));
  bus.node(1).journal.release();
  while (bus.world.step()) {
  }
  EXPECT_FALSE(answer);  // One disk of three.
  bus.node(2).journal.release();
  while (bus.world.step()) {
  }
  EXPECT_FALSE(answer);
  ASSERT_TRUE(bus.tell_one());
  EXPECT_TRUE(answer && *answer);
}

TEST(Replica, AWordBesideTheOrderThatIsLostIsSaidAgainInOrder) {
  TestBus bus(3, true);
  bus.view({1, 2, 3});
  bus.run();
  const auto& answer = bus.submit(1, make_primitive("a"));
  ASSERT_TRUE(bus.order_one(1));
  while (bus.world.step() || bus.tell_one(true)) {
  }
  EXPECT_FALSE(answer);
  bus.run();
  EXPECT_TRUE(answer && *answer);
}

TEST(Replica, AsManyJournalsAsAreNeededSpeakToTheAuthorWithoutATimer) {
  TestBus bus(5, true);
  bus.view({1, 2, 3, 4, 5});
  bus.run();
  const auto& answer = bus.submit(3, make_primitive("a"));
  at_once(bus, {3});
  EXPECT_EQ(bus.words_from(), (std::vector<unsigned>{4, 5}));
  bus.tell_one();
  EXPECT_FALSE(answer);
  bus.tell_one();
  EXPECT_TRUE(answer && *answer);
}

TEST(Replica, AloneItsOwnDiskIsEnough) {
  TestBus bus(1, true);
  bus.view({1});
  bus.run();
  const auto& answer = bus.submit(1, make_primitive("a"));
  at_once(bus, {1});
  EXPECT_TRUE(answer && *answer);
}

TEST(Replica, TheAuthorsOwnDiskMayBeTheLast) {
  TestBus bus(3, true);
  bus.view({1, 2, 3});
  bus.run();
  bus.hold_disks = true;
  const auto& answer = bus.submit(1, make_primitive("a"));
  at_once(bus, {1});
  bus.node(2).journal.release();
  bus.tell_one();
  at_once(bus, {1});
  EXPECT_FALSE(answer);
  bus.node(1).journal.release();
  at_once(bus, {1});
  EXPECT_TRUE(answer && *answer);
}

// Three of five have quorum, and so may one of them with the two others. One with most votes has it alone.
TEST(Replica, TheLastDiskIsNeededWhereItsNodeMayHaveQuorumWithoutTheOtherMembers) {
  const std::pair<std::vector<unsigned>, bool> cases[] = {
      {{1, 1, 1}, false}, {{1, 1, 1, 1, 1}, true}, {{1, 1, 3}, true}, {{1, 1, 2}, true}, {{3, 1, 1}, false}};
  for (const auto& [listed, needed] : cases) {
    SCOPED_TRACE(testing::PrintToString(listed));
    std::map<NodeId, unsigned> votes;
    for (unsigned i = 0; i < listed.size(); ++i) votes[NodeId{i + 1}] = listed[i];
    TestBus bus(3, true);
    for (const unsigned id : {1U, 2U, 3U}) bus.node(id).replica->set_votes(votes);
    bus.view({1, 2, 3}, true);
    bus.run();
    bus.hold_disks = true;
    const auto& answer = bus.submit(1, make_primitive("a"));
    at_once(bus, {1});
    for (const unsigned id : {1U, 2U}) bus.node(id).journal.release();
    while (bus.tell_one()) at_once(bus, {1});
    bus.run();
    EXPECT_EQ(!answer, needed);
    bus.node(3).journal.release();
    bus.run();
    EXPECT_TRUE(answer && *answer);
  }
}

TEST(Replica, AWordOfAnotherViewAcknowledgesNothing) {
  TestBus bus(3, true);
  bus.view({1, 2, 3});
  bus.run();
  bus.hold_disks = true;
  const auto& answer = bus.submit(1, make_primitive("a"));
  ASSERT_TRUE(bus.order_one(1));
  bus.node(2).journal.release();
  while (bus.world.step()) {
  }
  bus.view({1, 3});
  while (bus.order_one(1) || bus.order_one(3) || bus.world.step()) {
  }
  bus.node(1).journal.release();
  bus.tell_one();  // Of 2's disk, which is no part of this view's majority.
  while (bus.order_one(1) || bus.order_one(3) || bus.world.step()) {
  }
  EXPECT_FALSE(answer);
  bus.node(3).journal.release();
  bus.run();
  EXPECT_TRUE(answer && *answer);
}

TEST(Replica, ALoneNodeIsItsOwnMajority) {
  TestBus bus(1);
  bus.view({1});
  bus.run();
  const auto& answer = bus.submit(1, make_primitive("a"));
  bus.run();
  ASSERT_TRUE(answer.value()) << answer->error().message;
}

TEST(Replica, AStatusChangeNeedsNoDisk) {
  TestBus bus(2);
  bus.view({1, 2});
  bus.run();
  bus.hold_disks = true;
  const auto& answer = bus.submit(1, status_change("1", "online"));
  bus.run();
  ASSERT_TRUE(answer && *answer);
  EXPECT_TRUE((*answer)->changed_status);
}

TEST(Replica, ARefusedChangeIsAnErrorForItsSubmitterAndNothingForOthers) {
  TestBus bus(2);
  bus.view({1, 2});
  bus.run();
  bus.submit(1, make_primitive("a"));
  const auto& answer = bus.submit(2, make_primitive("a"));
  bus.run();
  ASSERT_TRUE(answer);
  ASSERT_FALSE(*answer);
  EXPECT_EQ(answer->error().code, Errc::kExists);
  EXPECT_EQ(bus.digest(1), bus.digest(2));
}

TEST(Replica, AQueryAnswersAtOnceEvenWithoutAView) {
  TestBus bus(1);
  const auto& answer = bus.submit(1, Op{});
  ASSERT_TRUE(answer && *answer);
  EXPECT_NE((*answer)->answer.find("<configuration"), std::string::npos);
}

TEST(Replica, WhatIsSubmittedBeforeTheAgreementWaitsForIt) {
  TestBus bus(2);
  const auto& early = bus.submit(1, make_primitive("a"));
  bus.run();
  EXPECT_FALSE(early);
  bus.view({1, 2});
  const auto& during = bus.submit(2, make_primitive("b"));
  bus.run();
  EXPECT_TRUE(early && *early);
  EXPECT_TRUE(during && *during);
  EXPECT_EQ(bus.digest(1), bus.digest(2));
}

void count_from_one(TestBus& bus) {
  bus.view({1, 2, 3});
  bus.run();
  Op start = counting_change();
  start.xml.replace(start.xml.find("value++"), 7, "1");
  bus.submit(1, start);
  bus.run();
}

TEST(Replica, AnOperationWhoseViewEndsIsAppliedOnceInTheNext) {
  TestBus bus(3);
  count_from_one(bus);
  const auto& answer = bus.submit(1, counting_change());
  bus.view({1, 2});  // What was sent is ordered in the new view, before and after it is agreed.
  bus.run();
  ASSERT_TRUE(answer && *answer) << answer->error().message;
  EXPECT_EQ(bus.counter(1), "2");
  EXPECT_EQ(bus.counter(2), "2");
}

// Node 1 takes over what the others made of its changes in the rest of their view.
TEST(Replica, AChangeThatWasRefusedElsewhereIsNotAnsweredAsDone) {
  TestBus bus(3);
  bus.view({1, 2, 3});
  bus.run();
  bus.submit(2, make_primitive("a"));
  bus.run();
  Op other = make_primitive("a");
  other.xml = "<primitive id=\"a\" class=\"lsb\" type=\"x\"/>";
  const auto& refused = bus.submit(1, other);
  const auto& made = bus.submit(1, make_primitive("b"));
  for (int i = 0; i < 2; ++i) ASSERT_TRUE(bus.order_one(1, {2, 3}));
  bus.view({1, 2, 3});
  bus.run();
  EXPECT_EQ(bus.resources(1), "a b ");
  ASSERT_TRUE(refused && made);
  EXPECT_TRUE(*made) << made->error().message;
  ASSERT_FALSE(*refused);
  EXPECT_EQ(refused->error().code, Errc::kUnavailable);
}

// As crm configure commit sends it.
TEST(Replica, APatchThatWentWithAnothersDocumentIsAnsweredAsDone) {
  TestBus bus(3);
  bus.view({1, 2, 3});
  bus.run();
  auto later = Document::parse(bus.node(1).replica->document().serialize());
  ASSERT_TRUE(later);
  Op patch;
  patch.kind = Op::Kind::kPatch;
  patch.xml = apply(*later, make_primitive("a"))->patch;
  const auto& made = bus.submit(1, patch);
  ASSERT_TRUE(bus.order_one(1, {2, 3}));
  bus.view({1, 2, 3});
  bus.run();
  EXPECT_EQ(bus.resources(1), "a ");
  ASSERT_TRUE(made);
  EXPECT_TRUE(*made) << made->error().message;
}

// While node 1 takes over what the others have made, its own change is ordered.
TEST(Replica, WhatWaitedForTheAgreementKeepsItsResult) {
  TestBus bus(3);
  count_from_one(bus);
  bus.submit(2, make_primitive("a"));
  ASSERT_TRUE(bus.order_one(2, {2, 3}));
  const auto& counted = bus.submit(1, counting_change());
  bus.view({1, 2, 3});
  bus.run();
  EXPECT_EQ(bus.resources(1), "a ");
  EXPECT_EQ(bus.counter(1), "2");
  ASSERT_TRUE(counted);
  EXPECT_TRUE(*counted) << counted->error().message;
}

TEST(Replica, WhatADcAskedForIsNotSentAgainInALaterView) {
  TestBus bus(3);
  bus.view({1, 2, 3});
  bus.run();
  bus.refuse_sending = true;  // It waits here, not in the ring.
  Op op = status_change("2", "offline");
  op.of_dc = true;
  const auto& answer = bus.submit(1, op);
  const auto& another = bus.submit(1, status_change("3", "offline"));
  bus.refuse_sending = false;
  bus.view({1, 2, 3});
  bus.run();
  ASSERT_TRUE(answer && !*answer);
  EXPECT_EQ(answer->error().code, Errc::kUnavailable);
  EXPECT_TRUE(another && *another);
  EXPECT_EQ(bus.node(2).replica->document().serialize().find("id=\"2\""), std::string::npos);
}

TEST(Replica, TheRootsAttributesDoNotGrowWithoutEnd) {
  TestBus bus(1);
  bus.view({1});
  bus.run();
  Op op;
  op.kind = Op::Kind::kModify;
  op.xml = "<cib validate-with=\"none\" a=\"" + std::string(2 << 20, 'x') + "\"/>";
  const auto& first = bus.submit(1, op);
  bus.run();
  ASSERT_TRUE(first && *first) << first->error().message;
  op.xml = "<cib b=\"1\"/>";
  const auto& second = bus.submit(1, op);
  EXPECT_TRUE(second && !*second);
  op.of_dc = true;
  const auto& third = bus.submit(1, op);
  bus.run();
  EXPECT_TRUE(third && *third);
}

TEST(Replica, WaitsWhileTheRingTakesNothing) {
  TestBus bus(2);
  bus.view({1, 2});
  bus.run();
  bus.refuse_sending = true;
  const auto& answer = bus.submit(1, make_primitive("a"));
  bus.run();
  EXPECT_FALSE(answer);
  bus.refuse_sending = false;
  bus.run();
  EXPECT_TRUE(answer && *answer);
}

TEST(Replica, AFullDiskAtOneMemberDoesNotHoldTheOthersUp) {
  TestBus bus(3);
  bus.view({1, 2, 3});
  bus.run();
  bus.node(1).journal.full = true;
  const auto& answer = bus.submit(1, make_primitive("a"));
  bus.run();
  ASSERT_TRUE(answer && *answer) << answer->error().message;
  EXPECT_TRUE(bus.logged(1, "no space left"));
}

TEST(Replica, AFullDiskOfTheNodeWithMostVotesIsAnErrorAndNotWaitedFor) {
  TestBus bus(3);
  bus.node(1).replica->set_votes({{NodeId{1}, 1}, {NodeId{2}, 1}, {NodeId{3}, 3}});
  bus.view({1, 2, 3});
  bus.run();
  bus.node(3).journal.full = true;
  const auto& answer = bus.submit(1, make_primitive("a"));
  bus.run();
  ASSERT_TRUE(answer && !*answer);
  EXPECT_EQ(answer->error().code, Errc::kIo);
}

TEST(Replica, WithoutAMajorityOfDisksTheSubmitterIsToldWhatThatMeans) {
  TestBus bus(3);
  bus.view({1, 2, 3});
  bus.run();
  bus.node(2).journal.full = bus.node(3).journal.full = true;
  const auto& answer = bus.submit(1, make_primitive("a"));
  bus.run();
  ASSERT_TRUE(answer);
  ASSERT_FALSE(*answer);
  EXPECT_EQ(answer->error().code, Errc::kIo);
  EXPECT_NE(answer->error().message.find("in effect"), std::string::npos) << answer->error().message;
  EXPECT_NE(answer->error().message.find("no space left"), std::string::npos);
  EXPECT_EQ(bus.resources(2), "a ");

  bus.node(2).journal.full = bus.node(3).journal.full = false;  // Space returns: written without being asked.
  bus.run();
  EXPECT_TRUE(bus.node(2).journal.has(bus.node(2).replica->version(),
                                      bus.node(2).replica->document().configuration_digest()));
  const auto& later = bus.submit(1, make_primitive("b"));
  bus.run();
  EXPECT_TRUE(later && *later);
}

TEST(Replica, WhatChangesWhileADiskIsWrittenAgainIsWrittenToo) {
  TestBus bus(3);
  bus.view({1, 2, 3});
  bus.run();
  auto& journal = bus.node(1).journal;
  journal.full = true;
  bus.submit(2, make_primitive("a"));
  bus.run();
  journal.full = false;
  bus.hold_disks = true;  // What is written again stays on its way…
  bus.run();
  bus.submit(2, make_primitive("b"));  // …when this comes.
  bus.run();
  bus.hold_disks = false;
  for (unsigned id : {1U, 2U, 3U}) bus.node(id).journal.release();
  bus.run();
  EXPECT_TRUE(
      journal.has(bus.node(1).replica->version(), bus.node(1).replica->document().configuration_digest()));
}

TEST(Replica, AMajorityWhileADiskIsWrittenAgainIsRememberedToo) {
  TestBus bus(3);
  bus.view({1, 2, 3}, true);
  bus.run();
  auto& journal = bus.node(1).journal;
  journal.full = true;
  bus.submit(2, make_primitive("a"));
  bus.run();
  journal.full = false;
  bus.hold_disks = true;  // What is written again stays on its way…
  bus.run();
  bus.view({1, 2}, true);  // …when this comes.
  bus.run();
  bus.hold_disks = false;
  for (unsigned id : {1U, 2U, 3U}) bus.node(id).journal.release();
  bus.run();
  const Document kept = journal.load()->document.value().clone();
  const RingId last = bus.node(1).view.id;
  EXPECT_EQ(kept.root().attribute("update-quorum").value(),
            fmt::format("{}.{}.{}", last.sequence, raw(last.representative), kept.version().epoch));
}

TEST(Replica, TextIsRefusedBeforeTheOthersHearOfIt) {
  TestBus bus(1);
  bus.view({1});
  bus.run();
  for (const char* inside : {"x", "<![CDATA[x]]>", "&#32;", "<a><b/>x</a>"}) {
    Op op = status_change("9", "online");
    op.xml = "<node_state id=\"9\">" + std::string(inside) + "</node_state>";
    const auto& answer = bus.submit(1, op);
    ASSERT_TRUE(answer && !*answer) << inside;
    EXPECT_EQ(answer->error().code, Errc::kInvalidConfig);
  }
  Op patch;
  patch.kind = Op::Kind::kPatch;
  patch.xml =
      "<diff format=\"2\"><change operation=\"modify\" path=\"/cib/status\"><change-list><change-attr "
      "name=\"a b\" operation=\"set\" value=\"1\"/></change-list></change></diff>";
  const auto& answer = bus.submit(1, patch);
  EXPECT_TRUE(answer && !*answer);
}

TEST(Replica, AnXPathThatWouldHoldUpAllMembersIsRefused) {
  TestBus bus(1);
  bus.view({1});
  bus.run();
  const char* const path = "//*[count(//*[count(//*)<0])<0]";
  Op op;
  op.xpath = path;
  for (const Op::Kind kind : {Op::Kind::kQuery, Op::Kind::kDeleteAll}) {
    op.kind = kind;
    const auto& answer = bus.submit(1, op);
    ASSERT_TRUE(answer && !*answer);
    EXPECT_EQ(answer->error().code, Errc::kInvalidArgument);
  }
  Op patch;
  patch.kind = Op::Kind::kPatch;
  patch.xml = "<diff format=\"2\"><change operation=\"delete\" path=\"//*[count(//*)&lt;0]\"/></diff>";
  const auto& answer = bus.submit(1, patch);
  EXPECT_TRUE(answer && !*answer);
}

TEST(Replica, AVersionBehindWhichNothingCouldBeCountedIsRefused) {
  TestBus bus(1);
  bus.view({1});
  bus.run();
  for (const char* epoch : {"18446744073709551615", "99999999999999999999", "2147483649"}) {
    Op op;
    op.kind = Op::Kind::kModify;
    op.xml = "<cib epoch=\"" + std::string(epoch) + "\"/>";
    const auto& answer = bus.submit(1, op);
    EXPECT_TRUE(answer && !*answer) << epoch;
  }
  Op op;
  op.kind = Op::Kind::kModify;
  op.xml = "<cib epoch=\"2147483648\"/>";
  const auto& answer = bus.submit(1, op);
  bus.run();
  EXPECT_TRUE(answer && *answer);
}

TEST(Replica, ReplacingTheWholeCibKeepsWhatIsKnownOfRunningResources) {
  TestBus bus(1);
  bus.view({1});
  bus.run();
  bus.submit(1, status_change("1", "online"));
  bus.run();
  Op op;
  op.kind = Op::Kind::kReplace;
  op.force = true;
  op.xml = Document::empty().serialize();
  bus.submit(1, op);
  op = Op{};
  op.kind = Op::Kind::kErase;
  const auto& erased = bus.submit(1, op);
  bus.run();
  ASSERT_TRUE(erased && *erased) << erased->error().message;
  EXPECT_NE(bus.node(1).replica->document().serialize().find("node_state id=\"1\""), std::string::npos);
}

TEST(Replica, ANodeThatLeavesAnswersWhatStillWaits) {
  TestBus bus(1);
  const auto& answer = bus.submit(1, make_primitive("a"));
  bus.crash(1);
  ASSERT_TRUE(answer);
  ASSERT_FALSE(*answer);
  EXPECT_EQ(answer->error().code, Errc::kUnavailable);
}

TEST(Replica, WhatNeverComesDoesNotMakeTheTableOfAppliedOperationsGrow) {
  Sequences applied;
  applied.insert(1);
  for (std::uint64_t n = 5; n < 5 + 3 * kMaxPending; ++n) {  // 2 to 4 went with a document that lost.
    applied.insert(n);
    ASSERT_LE(applied.above.size(), kMaxPending);
    ASSERT_TRUE(applied.contains(n));
  }
  EXPECT_FALSE(applied.contains(5 + 3 * kMaxPending));
}

TEST(Replica, GarbageFromTheRingIsDroppedWithAWord) {
  TestBus bus(1);
  bus.view({1});
  bus.run();
  for (const char* garbage : {"", "W", "W\x09", "P", "X123", "W\x01\x02\x03", "P0123456789ab"})
    bus.node(1).replica->on_message(NodeId{1}, as_bytes(garbage));
  EXPECT_TRUE(bus.node(1).replica->synced());
  const auto& answer = bus.submit(1, make_primitive("a"));
  bus.run();
  EXPECT_TRUE(answer && *answer);
}

}  // namespace
}  // namespace systole::cib
