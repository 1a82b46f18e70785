// Shared records on whole nodes: the fencing history stands for those in the journal.
#include "controller/sharing/shared_record.h"

#include <gmock/gmock.h>

#include "controller/availability/cluster_events.h"
#include "controller/availability/recorder.h"
#include "controller/fencing/history_keeper.h"
#include "controller/testing/cluster_fixture.h"

namespace systole::controller {
namespace {

using availability::Batch;
using availability::Record;
using availability::Recorder;
using testing::HasSubstr;
using testing::Not;

TEST(SharedRecordHolders, EachVersionOfAPartIsOwedByTheFirstThatGreetedWithIt) {
  using Digests = Holders::Digests;
  Holders holders;
  holders.add(NodeId{3}, {{1, 7}, {2, 8}});
  holders.add(NodeId{2}, {{1, 7}, {2, 8}});
  EXPECT_EQ(holders.owed_by(NodeId{3}), Digests());
  holders.add(NodeId{1}, {{1, 7}});
  EXPECT_EQ(holders.owed_by(NodeId{1}), Digests());
  EXPECT_EQ(holders.owed_by(NodeId{2}), Digests());
  EXPECT_EQ(holders.owed_by(NodeId{3}), (Digests{{2, 8}}));
  holders.add(NodeId{3}, {{1, 7}, {2, 8}});
  EXPECT_EQ(holders.owed_by(NodeId{2}), (Digests{{2, 8}}));
  EXPECT_EQ(holders.owed_by(NodeId{3}), Digests());
}

class SharedRecords : public testing::Test {
 protected:
  struct Machine {
    std::unique_ptr<LifeTimers> timers;
    std::unique_ptr<HistoryKeeper> history;
    std::unique_ptr<Recorder> recorder;
    std::map<std::string, Record> files;  // By the id with which they were opened.
    std::string opened;
  };

  void SetUp() override { begin_anew(); }
  void begin_anew() {
    machines.clear();
    cluster = std::make_unique<TestCluster>(3);
  }
  void boot(const std::string& name) {
    cluster->boot(name);
    Node& node = cluster->node(name);
    Machine& machine = machines[name];
    machine.recorder.reset();
    machine.timers = std::make_unique<LifeTimers>(cluster->loop);
    machine.history = std::make_unique<HistoryKeeper>(*machine.timers, Logger(), node);
    const auto open = [&machine](const std::string& set_aside, const std::function<void(Record)>& loaded) {
      Record stored;
      stored.merge(machine.files[machine.opened = set_aside].everything());
      loaded(std::move(stored));
    };
    machine.recorder = std::make_unique<Recorder>(
        Ports{&cluster->loop, machine.timers.get()}, Logger(), node,
        Recorder::File{open, [&machine](const Batch& batch) { machine.files[machine.opened].merge(batch); }});
    node.on_shared([this](NodeId, ByteView message) { heard.emplace_back(as_text(message)); });
  }
  void crash(const std::string& name) {
    machines.at(name).timers->end();
    cluster->crash_daemon(name);
  }
  void restart_alone(const std::string& name) {
    crash(name);
    cluster->partition({{name}});
    boot(name);
    pass();
  }
  void pass() { cluster->run_for(Seconds(3)); }

  // Puts `word` into both records of a node.
  void note(const std::string& name, const std::string& word) {
    ipc::FenceOutcome event;
    event.set_target(word);
    machines.at(name).history->record(cluster->loop.wall(), event, true);
    machines.at(name).recorder->note(availability::cleanup_entry(word, "", "root"));
  }
  Names history_of(const std::string& name) {
    Names words;
    for (const auto& event : machines.at(name).history->events()) words.insert(event.target());
    return words;
  }
  static Names words_in(const Record& record) {
    Names words;
    for (const Batch all = record.everything(); const auto& entry : all.entries)
      for (const char* word : {"former", "present", "later"})
        if (entry.exit_reason == word) words.insert(word);
    return words;
  }
  void expect_records(const std::string& name, const Names& words) {
    EXPECT_EQ(history_of(name), words) << name;
    EXPECT_EQ(words_in(machines.at(name).recorder->record()), words) << name;
  }
  void found_cluster(const std::vector<std::string>& names, const std::string& word) {
    for (const std::string& name : names) boot(name);
    pass();
    cluster->configure("crm_config", fmt::format(R"(<cluster_property_set id="{0}">)"
                                                 R"(<nvpair id="s" name="stonith-enabled" value="false"/>)"
                                                 R"(</cluster_property_set>)",
                                                 word));
    note(names.front(), word);
    pass();
  }
  // n3 is off, and has been a cluster of its own. The other two run.
  void prepare_reused_host() {
    found_cluster({"n3"}, "former");
    crash("n3");
    found_cluster({"n1", "n2"}, "present");
    heard.clear();
  }
  std::string history_set_aside(const std::string& name) {
    const cib::Replica& replica = cluster->node(name).cib();
    return replica.loaded_record("fencing-history.set-aside-" + replica.last_set_aside());
  }

  std::unique_ptr<TestCluster> cluster;
  std::map<std::string, Machine> machines;
  std::vector<std::string> heard;
};

TEST_F(SharedRecords, ANodeThatReturnsKeepsItsRecordsAndAllGetWhatTheyMissed) {
  found_cluster({"n1", "n2", "n3"}, "present");
  restart_alone("n3");
  expect_records("n3", {"present"});
  note("n3", "former");
  pass();
  note("n1", "later");
  pass();
  cluster->partition({});
  pass();
  for (const char* name : {"n1", "n2", "n3"}) {
    expect_records(name, {"former", "present", "later"});
    EXPECT_EQ(cluster->node(name).cib().last_set_aside(), "");
  }
  restart_alone("n2");
  expect_records("n2", {"former", "present", "later"});
}

TEST_F(SharedRecords, AReusedHostSendsNothingOfItsRecordsAndSetsThemAside) {
  prepare_reused_host();
  boot("n3");
  pass();
  for (const char* name : {"n1", "n2", "n3"}) expect_records(name, {"present"});
  EXPECT_THAT(heard, testing::Each(Not(HasSubstr("former"))));
  EXPECT_EQ(cluster->node("n3").cib().last_set_aside(), cluster->node("n1").cib().notices().at(0).id);
  note("n3", "later");
  pass();
  restart_alone("n3");
  expect_records("n3", {"present", "later"});
  EXPECT_THAT(history_set_aside("n3"), testing::AllOf(HasSubstr("former"), Not(HasSubstr("present"))));
  EXPECT_EQ(words_in(machines.at("n3").files.at("")), Names{"former"});
}

TEST_F(SharedRecords, WhatAReusedHostSendsAroundTheChangeOfViewIsNotTaken) {
  prepare_reused_host();
  cluster->partition({{"n3"}});
  boot("n3");
  pass();
  note("n3", "later");  // The ring delivers it in the next view.
  cluster->node("n3").on_view([this](const membership::View&) { note("n3", "later"); });
  cluster->partition({});
  pass();
  for (const char* name : {"n1", "n2", "n3"}) expect_records(name, {"present"});
}

TEST_F(SharedRecords, AfterACrashAtAnyMomentTheRecordsMatchTheConfiguration) {
  std::set<std::pair<bool, bool>> seen;
  for (const int after : {100, 400, 700, 1000, 1500, 3000, 10'000, 21'000, 22'000, 30'000}) {
    SCOPED_TRACE(after);
    begin_anew();
    prepare_reused_host();
    boot("n3");
    cluster->run_for(std::chrono::microseconds(after));
    restart_alone("n3");
    const bool is_former = !cluster->query("n3", "//cluster_property_set[@id='former']").empty();
    seen.emplace(is_former, !history_set_aside("n3").empty());
    if (is_former) expect_records("n3", {"former"});
    EXPECT_EQ(history_of("n3").contains("former"), is_former);
    EXPECT_EQ(words_in(machines.at("n3").recorder->record()).contains("former"), is_former);
    cluster->partition({});
    pass();
    for (const char* name : {"n1", "n3"}) expect_records(name, {"present"});
    restart_alone("n3");
    EXPECT_THAT(history_set_aside("n3"), HasSubstr("former"));
  }
  // Before the configuration was set aside, between that and the records, and afterwards.
  EXPECT_EQ(seen, (std::set<std::pair<bool, bool>>{{true, false}, {false, false}, {false, true}}));
}

// A member of the previous release greets as soon as the view begins, and may send before the sync.
TEST_F(SharedRecords, AGreetingAndAPageBeforeTheSyncAreAnsweredAndMerged) {
  prepare_reused_host();
  crash("n2");
  cluster->boot("n2");
  Node& early = cluster->node("n2");
  early.on_view([&](const membership::View& view) {
    FenceHistory history;
    ipc::FenceOutcome event;
    event.set_target("later");
    history.add(cluster->loop.wall(), event);
    EXPECT_TRUE(early.share(fmt::format("\x04{} 18446744073709551615", view.id.sequence)));
    EXPECT_TRUE(early.share("\x05" + history.text()));
  });
  pass();
  EXPECT_EQ(history_of("n1"), (Names{"present", "later"}));
  EXPECT_THAT(heard, testing::Contains(
                         testing::AllOf(testing::StartsWith("\x05<fencing-history"), HasSubstr("present"))));
}

TEST_F(SharedRecords, ANewerFormatIsNeitherOverwrittenNorLostWhenItIsSetAside) {
  const std::string newer = "<fencing-history format='2'/>";
  found_cluster({"n3"}, "former");
  cluster->node("n3").journal().store({{"fencing-history", newer}}, [](const Result<void>&) {});
  pass();
  restart_alone("n3");
  note("n3", "later");
  pass();
  crash("n3");
  cluster->partition({});
  found_cluster({"n1", "n2"}, "present");
  boot("n3");
  pass();
  restart_alone("n3");
  EXPECT_EQ(history_set_aside("n3"), newer);
  EXPECT_EQ(history_of("n3"), Names{"present"});
}

}  // namespace
}  // namespace systole::controller
