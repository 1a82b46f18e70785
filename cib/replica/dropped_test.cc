// Changes that are dropped at a merge are reported on every node, and nothing else is.
#include <gmock/gmock.h>

#include <array>
#include <random>

#include "cib/journal/notes.h"
#include "cib/testing/replica_test_bus.h"

namespace systole::cib {
namespace {

class DroppedChanges : public ::testing::Test {
 protected:
  using Nodes = std::vector<unsigned>;

  // `old_nodes` send no ancestry and no dropped changes.
  void start(unsigned count, const Nodes& old_nodes = {}) {
    bus_ = std::make_unique<TestBus>(count);
    for (unsigned id = 1; id <= count; ++id) {
      all_.push_back(id);
      bus_->shares = std::ranges::find(old_nodes, id) == old_nodes.end();
      restart(id);
    }
    bus_->shares = true;
    form(all_);
    set(1, "common", "0");
  }
  void restart(unsigned id) {
    bus_->crash(id);
    bus_->start(id);
  }
  void form(const Nodes& members) {
    bus_->view(members, 2 * members.size() > all_.size());
    bus_->run();
  }
  void form_with_device(const Nodes& members) {
    bus_->view(members, true);
    bus_->run();
  }
  void form_without_majority(const Nodes& members) {
    bus_->view(members, false);
    bus_->run();
  }
  // The journal gets one entry for all that was changed on `writer` while the disk of `id` was full.
  void set_on_full_disk(unsigned id, unsigned writer, const std::vector<std::string>& names) {
    bus_->node(id).journal.full = true;
    for (const std::string& name : names) {
      bus_->submit(writer, property(name, "1"));
      bus_->run();
    }
    bus_->node(id).journal.full = false;
    bus_->world.advance(Seconds(2));
    bus_->run();
  }
  void split(const Nodes& first, const Nodes& second) {
    form(first);
    form(second);
  }
  static Op property(const std::string& name, const std::string& value) {
    Op op = make_primitive("");
    op.kind = Op::Kind::kModify;
    op.section = "crm_config";
    op.allow_create = true;
    op.xml = fmt::format(
        R"(<cluster_property_set id="s"><nvpair id="{0}" name="{0}" value="{1}"/></cluster_property_set>)",
        name, value);
    return op;
  }
  void submit(unsigned id, Op op) {
    const auto& answer = bus_->submit(id, std::move(op));
    bus_->run();
    ASSERT_TRUE(answer && *answer);
  }
  void set(unsigned id, const std::string& name, const std::string& value) {
    submit(id, property(name, value));
  }
  std::vector<std::string> summaries(unsigned id) {
    std::vector<std::string> found;
    for (const DroppedChange& change : bus_->node(id).replica->dropped_changes())
      found.push_back(change.summary);
    return found;
  }
  void expect_everywhere(const std::vector<std::string>& expected) {
    for (const unsigned id : all_) {
      EXPECT_EQ(summaries(id), expected) << "on node " << id;
      if (!expected.empty()) {
        EXPECT_TRUE(bus_->logged(id, "was dropped when partitions merged: " + expected.front()));
      }
    }
  }
  bool is_kept_or_listed(unsigned id, const std::string& name) {
    const Replica& replica = *bus_->node(id).replica;
    const std::string pair = fmt::format("name=\"{}\"", name);
    const auto has = [&](const std::string& xml) { return xml.find(pair) != std::string::npos; };
    return has(replica.document().serialize()) ||
           std::ranges::any_of(replica.dropped_changes(), [&](const DroppedChange& change) {
             return has(change.after) && !has(change.before);
           });
  }
  void close_all(unsigned id) {
    std::vector<std::string> ids;
    for (const DroppedChange& change : bus_->node(id).replica->dropped_changes()) ids.push_back(change.id);
    bus_->node(id).replica->close_dropped(ids, [](const Result<void>& closed) { EXPECT_TRUE(closed); });
    bus_->run();
  }

  std::unique_ptr<TestBus> bus_;
  Nodes all_;
};

TEST_F(DroppedChanges, AreNamedOnEveryNodeWithoutTheirValues) {
  start(3);
  split({1, 2}, {3});
  set(3, "password", "secret");
  submit(3, make_primitive("web"));
  set(3, "common", "1");
  set(1, "major", "1");
  form(all_);
  expect_everywhere({"added nvpair password", "added primitive web", "changed nvpair common"});
  EXPECT_EQ(bus_->node(1).replica->dropped_changes()[0].author, "root@n3 via cibadmin");
  EXPECT_FALSE(bus_->logged(3, "secret"));
}

TEST_F(DroppedChanges, AreFoundWhenTheMajorityChangedNothing) {
  start(3);
  split({1, 2}, {3});
  set(3, "minor", "1");
  form(all_);
  expect_everywhere({"added nvpair minor"});
}

TEST_F(DroppedChanges, AreFoundWhenAllRestartBeforeTheMergeAndSurviveLaterRestarts) {
  start(3);
  split({1, 2}, {3});
  set(3, "minor", "1");
  set(1, "major", "1");
  for (int i = 0; i < 2; ++i) {
    for (const unsigned id : all_) restart(id);
    form({3});
    form(all_);
    expect_everywhere({"added nvpair minor"});
  }
}

TEST_F(DroppedChanges, AreFoundAfterACrashThatInterruptedTheSearch) {
  start(3);
  split({1, 2}, {3});
  set(3, "minor", "1");
  form(all_);
  for (const unsigned id : all_) {
    bus_->node(id).journal.records.clear();
    restart(id);
  }
  form(all_);
  expect_everywhere({"added nvpair minor"});
}

TEST_F(DroppedChanges, AreFoundWhenTheWinnerIsAnOlderRelease) {
  start(3, {1, 2});
  split({1, 2}, {3});
  set(3, "minor", "1");
  for (const char* value : {"1", "2", "3"}) set(1, "common", value);
  form(all_);
  EXPECT_THAT(summaries(3), testing::ElementsAre("added nvpair minor"));
}

TEST_F(DroppedChanges, OfAMajorityAreFoundWhenAnAdminEpochOverridesIt) {
  start(3);
  split({1, 2}, {3});
  set(1, "major", "1");
  Op override_all = property("", "");
  override_all.section.clear();
  override_all.xml = R"(<cib admin_epoch="1"/>)";
  submit(3, override_all);
  form(all_);
  expect_everywhere({"added nvpair major"});
}

TEST_F(DroppedChanges, OfAnEarlierMajorityAreFoundAfterAFullDiskAndARestartOfEitherSide) {
  for (const unsigned full : {1U, 2U}) {
    all_.clear();
    start(2);
    for (const unsigned id : all_) {
      form_with_device({id});
      set(id, fmt::format("on{}", id), "1");
      if (id == full) set_on_full_disk(id, id, {"refused", "refused-too"});
    }
    restart(full);
    form(all_);
    EXPECT_TRUE(is_kept_or_listed(2, "on1")) << "full disk on node " << full;
  }
}

TEST_F(DroppedChanges, OfAnEarlierMajorityAreFoundWhenTheWinnerAdoptedItsCibAndRestarted) {
  start(4);
  form_with_device({1, 2});
  set(1, "first", "1");
  form({4});
  for (const char* value : {"1", "2", "3"}) set(4, "second", value);
  form_with_device({3, 4});
  restart(3);
  form_with_device({3, 4});
  form(all_);
  expect_everywhere({"added nvpair first"});
}

TEST_F(DroppedChanges, AreNotReportedForANodeThatLeftWhileTheWinnersDiskWasFull) {
  start(3);
  bus_->node(1).journal.full = true;
  set(2, "common", "1");
  form({1, 2});
  set_on_full_disk(1, 2, {"later"});
  set(2, "common", "2");
  restart(1);
  form({1, 3});
  form(all_);
  expect_everywhere({});
}

TEST_F(DroppedChanges, AreFoundOnceTheLosersFullDiskHasRoom) {
  for (const bool restarts : {false, true}) {
    all_.clear();
    start(3);
    split({1, 2}, {3});
    set(3, "minor", "1");
    set(1, "major", "1");
    bus_->node(3).journal.full = true;
    form(all_);
    bus_->world.advance(Seconds(2));
    bus_->run();
    if (restarts) {
      restart(3);
      form(all_);
    }
    set_on_full_disk(3, 1, {"later"});
    expect_everywhere({"added nvpair minor"});
  }
}

TEST_F(DroppedChanges, OfAMinorityOfTwoAreListedOnce) {
  start(5);
  split({1, 2, 3}, {4, 5});
  set(4, "minor", "1");
  form(all_);
  expect_everywhere({"added nvpair minor"});
}

TEST_F(DroppedChanges, AreFoundAcrossAnEarlierMergeOfMinorities) {
  start(5);
  split({1, 2, 3}, {4, 5});
  set(4, "together", "1");
  split({4}, {5});
  set(4, "first", "1");
  for (const char* name : {"second", "third"}) set(5, name, "1");
  form({4, 5});
  form({1, 2, 3, 4});
  EXPECT_THAT(summaries(1), testing::ElementsAre("added nvpair together", "added nvpair first",
                                                 "added nvpair second, added nvpair third"));
}

TEST_F(DroppedChanges, AfterRandomSplitsAndRestartsEveryAcknowledgedChangeIsKeptOrListed) {
  for (unsigned seed = 1; seed <= 20; ++seed) {
    std::mt19937 random(seed);
    all_.clear();
    start(5);
    std::vector<std::string> names;
    for (int round = 0; round < 6; ++round) {
      std::map<std::uint64_t, Nodes> partitions;
      for (const unsigned id : all_) {
        if (random() % 4 == 0) restart(id);
        partitions[random() % 3].push_back(id);
      }
      for (const auto& [unused, members] : partitions) form(members);
      for (int i = 0; i < 2; ++i)
        set(all_[random() % all_.size()], names.emplace_back(fmt::format("p{}-{}", round, i)), "1");
    }
    form(all_);
    for (const std::string& name : names)
      EXPECT_TRUE(is_kept_or_listed(1, name)) << name << ", seed " << seed;
    for (const unsigned id : all_) EXPECT_EQ(summaries(id), summaries(1)) << "seed " << seed;
  }
}

TEST_F(DroppedChanges, WithADeviceThatVotesForAnyPartitionEveryAcknowledgedChangeIsKeptOrListed) {
  for (unsigned seed = 1; seed <= 40; ++seed) {
    std::mt19937 random(seed);
    all_.clear();
    start(2 + seed % 3);
    std::vector<std::string> names;
    for (int round = 0; round < 8; ++round) {
      std::array<Nodes, 2> sides;
      for (const unsigned id : all_) {
        if (random() % 3 == 0) restart(id);
        sides.at(random() % 2).push_back(id);
      }
      const unsigned full = random() % 8;  // At the merges of this round; mostly nobody.
      const bool is_full = full > 0 && full <= all_.size();
      if (is_full) bus_->node(full).journal.full = true;
      if (!sides[1].empty()) form_without_majority(sides[1]);
      if (!sides[0].empty()) form_with_device(sides[0]);
      if (is_full) set_on_full_disk(full, full, {});
      if (sides[0].empty()) continue;
      const unsigned id = sides[0][random() % sides[0].size()];
      set(id, names.emplace_back(fmt::format("p{}", round)), "1");
      if (random() % 3 == 0) set_on_full_disk(id, id, {fmt::format("a{}", round), fmt::format("b{}", round)});
    }
    form(all_);
    for (const std::string& name : names)
      EXPECT_TRUE(is_kept_or_listed(1, name)) << name << ", seed " << seed;
  }
}

TEST_F(DroppedChanges, AreNotReportedForANodeThatWasOnlyBehind) {
  for (const Nodes& old_nodes : {Nodes{}, Nodes{1, 2}}) {
    all_.clear();
    start(3, old_nodes);
    set(3, "common", "1");
    form({1, 2});
    restart(3);
    form({3});
    for (const char* value : {"2", "3"}) set(2, "common", value);
    form(all_);
    expect_everywhere({});
    EXPECT_FALSE(bus_->logged(3, "dropped"));
    const JournalEntry newest = bus_->node(3).journal.history(1).value().front();
    EXPECT_EQ(newest.note, fmt::format("taken over from node 1; for 0.3.0 to 0.4.0 see the history on {}",
                                       old_nodes.empty() ? "n2" : "node 1"));
    EXPECT_GT(newest.when, WallTime(Seconds(1700000000)));
    EXPECT_EQ(gap_in_note(newest.note).value().last, (Version{0, 4, 0}));
  }
}

TEST_F(DroppedChanges, AreNotReportedWhenTheWinnerDescendsFromChangesWithoutQuorum) {
  start(5);
  form({1, 2});
  set(2, "common", "1");
  form({1});
  set(1, "common", "2");
  form({1, 3, 4, 5});
  for (const unsigned id : all_) restart(id);
  form(all_);
  expect_everywhere({});
}

TEST_F(DroppedChanges, LeaveOutWhatIsInEffectUndoneOrTheClustersOwn) {
  start(3);
  split({1, 2}, {3});
  set(3, "both", "1");
  set(3, "common", "1");
  set(3, "common", "0");
  Op own = property("dc-version", "x");
  own.user = "hacluster";
  own.client = "crmd";
  submit(3, own);
  set(1, "both", "1");
  form(all_);
  expect_everywhere({});
}

TEST_F(DroppedChanges, LeaveOutAChangeThatIsSubmittedAgain) {
  start(3);
  split({1, 2}, {3});
  bus_->hold_disks = true;
  const auto& answer = bus_->submit(3, property("minor", "1"));
  bus_->run();
  ASSERT_FALSE(answer);
  bus_->hold_disks = false;
  form(all_);
  ASSERT_TRUE(answer && *answer);
  expect_everywhere({});
}

TEST_F(DroppedChanges, AreClosedAlsoOnANodeThatWasAwayAndAreReportedIfTheyRecur) {
  start(3);
  for (int i = 0; i < 2; ++i) {
    split({1, 2}, {3});
    set(3, "minor", "1");
    form(all_);
    expect_everywhere({"added nvpair minor"});
    form({1, 2});
    close_all(1);
    EXPECT_THAT(summaries(2), testing::IsEmpty());
    for (const unsigned id : all_) restart(id);
    form(all_);
    expect_everywhere({});
  }
}

}  // namespace
}  // namespace systole::cib
