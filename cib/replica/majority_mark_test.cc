// Merges in which the later majority lacks changes that an earlier one has acknowledged.
#include "cib/merge/majority_mark.h"

#include "cib/document/author.h"
#include "cib/merge/ancestry.h"
#include "cib/replica/wire.h"
#include "cib/testing/replica_test_bus.h"

namespace systole::cib {
namespace {

Op by_agent(Op op) {
  op.client = "crm_attribute " + with_agent_remark("", "pgsql");
  return op;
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

TEST_F(FewDaemons, WhatAnAgentHasWrittenThereStaysEvenAfterARestart) {
  change(2, by_agent(make_primitive("by-agent")));
  restart(2);
  meet({2});
  change_alone();
  meet({1, 2, 3});
  EXPECT_EQ(bus_.resources(1), "early by-agent a b c ");
  EXPECT_EQ(dropped(), 1U);
}

TEST_F(FewDaemons, WhatAnAgentHasWrittenThereWithoutQuorumStays) {
  meet({2}, false);
  change(2, by_agent(make_primitive("by-agent")));
  restart(2);
  meet({2});
  meet({1, 2, 3});
  EXPECT_EQ(bus_.resources(1), "early by-agent ");
}

TEST_F(FewDaemons, AValueThatAnAgentHasWrittenAgainThereStays) {
  Op again = by_agent(make_primitive("early"));
  again.kind = Op::Kind::kModify;
  const Version before = bus_.node(2).replica->document().version();
  change(2, again);
  ASSERT_EQ(bus_.node(2).replica->document().version(), before);
  change_alone();
  meet({1, 2, 3});
  EXPECT_EQ(bus_.resources(1), "early a b c ");
}

TEST(FewOfFiveDaemons, WhatAnAgentHasWrittenStaysWhenItsCibContinuesAnotherMinoritys) {
  TestBus bus(5);
  bus.shares = bus.over_corosync = true;
  const auto meet = [&](const std::vector<unsigned>& members) {
    bus.view(members, true);
    bus.run();
  };
  const auto change = [&](unsigned id, Op op) {
    bus.submit(id, std::move(op));
    bus.run();
  };
  for (const unsigned id : {1U, 2U, 3U, 4U, 5U}) {
    bus.crash(id);
    bus.start(id);
  }
  meet({1, 2, 3, 4, 5});
  change(1, make_primitive("early"));
  meet({3, 4, 5});
  change(3, make_primitive("acknowledged"));
  meet({1});
  change(1, by_agent(make_primitive("by-agent")));
  meet({2});
  meet({1, 2});
  meet({1, 2, 3});
  EXPECT_EQ(bus.resources(3), "early by-agent ");
}

// Release 0.2.0 has stored such marks.
TEST_F(FewDaemons, AMarkWithoutACountOfDaemonsOverrulesNothing) {
  bus_.over_corosync = false;
  meet({2});
  change_alone();
  bus_.over_corosync = true;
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
