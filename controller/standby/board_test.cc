#include "controller/standby/board.h"

#include <gmock/gmock.h>

namespace systole::controller::standby {
namespace {

using ipc::exam::Need;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

// The resource "app" runs on n1, and both nodes have its file /etc/app.conf.
class StandbyBoard : public ::testing::Test {
 protected:
  StandbyBoard() {
    active_.set_resource("app");
    Need& need = *active_.add_needs();
    need.set_name("/etc/app.conf");
    need.set_found(Need::PRESENT);
    need.set_weight(Need::REQUIRED);
    need.set_mount("/");
    need.add_entries()->set_path(need.name());
    need.mutable_entries(0)->set_sum("1");
    standby_ = active_;
    active_.set_runs(true);
    active_.add_standbys("n2");
  }

  std::vector<std::string> problems() {
    for (const auto& [node, report] : {std::pair("n1", &active_), std::pair("n2", &standby_)}) {
      ipc::exam::Results results;
      *results.add_reports() = *report;
      board_.take(node, results, 1);
    }
    return told();
  }
  std::vector<std::string> told() {
    ipc::Memory memory;
    board_.recall(memory, Board::Detail::kProblems);
    std::vector<std::string> all;
    for (const auto& drift : memory.drifts()) all.push_back(drift.problem());
    return all;
  }

  Board board_;
  ipc::exam::Report active_, standby_;
};

TEST_F(StandbyBoard, AFileOnAnotherMountMayBeProvidedByAnEarlierResource) {
  standby_.mutable_needs(0)->set_found(Need::MISSING);
  active_.mutable_needs(0)->set_mount("/etc");
  EXPECT_THAT(problems(), ElementsAre("/etc/app.conf is missing"));
  standby_.set_missing("pool");
  EXPECT_THAT(problems(), IsEmpty());
}

TEST_F(StandbyBoard, NoContentIsComparedInACloneOrWithoutASum) {
  standby_.mutable_needs(0)->mutable_entries(0)->set_sum("2");
  EXPECT_THAT(problems(), ElementsAre("/etc/app.conf has another content than on n1"));
  active_.set_cloned(true);
  EXPECT_THAT(problems(), IsEmpty());
  active_.set_cloned(false);
  active_.mutable_needs(0)->mutable_entries(0)->clear_sum();
  EXPECT_THAT(problems(), IsEmpty());
}

TEST_F(StandbyBoard, AVerdictNeedsBothNodesAndOneDefinition) {
  standby_.mutable_needs(0)->set_found(Need::MISSING);
  standby_.set_definition("new");
  EXPECT_THAT(problems(), IsEmpty());
  active_.set_definition("new");
  EXPECT_EQ(problems().size(), 1U);
  board_.forget("n1");
  EXPECT_THAT(told(), IsEmpty());
}

TEST_F(StandbyBoard, OnlyReplicationEndsTheTimeOfABrokenReplica) {
  const auto since_after = [&](ipc::exam::Server::State state, std::int64_t now) {
    ipc::exam::Results results;
    results.add_servers()->set_state(state);
    board_.take("n2", results, now);
    ipc::Memory memory;
    board_.recall(memory, Board::Detail::kProblems);
    return memory.copies(0).since();
  };
  EXPECT_EQ(since_after(ipc::exam::Server::BROKEN, 10), 10);
  EXPECT_EQ(since_after(ipc::exam::Server::SYNCING, 15), 10);
  EXPECT_EQ(since_after(ipc::exam::Server::BROKEN, 20), 10);
  EXPECT_EQ(since_after(ipc::exam::Server::REPLICATING, 25), 25);
}

TEST_F(StandbyBoard, AReplicaSynchronizesOnlyIfItsPrimarySaysSoToo) {
  ipc::exam::Results replica, primary;
  replica.add_servers()->set_state(ipc::exam::Server::SYNCING);
  replica.mutable_servers(0)->add_addresses("fd00::2");
  primary.add_servers()->set_state(ipc::exam::Server::PRIMARY);
  board_.take("n2", replica, 1);
  const auto state = [&] {
    board_.take("n1", primary, 1);
    ipc::Memory memory;
    board_.recall(memory, Board::Detail::kProblems);
    return memory.copies(1).state();
  };
  EXPECT_EQ(state(), ipc::Memory::Copy::BROKEN);
  (*primary.mutable_servers(0)->mutable_behind())["fd00::2"] = 100;
  EXPECT_EQ(state(), ipc::Memory::Copy::SYNCING);
}

}  // namespace
}  // namespace systole::controller::standby
