// The situation from which the tests of decide() begin.
#pragma once

#include <gtest/gtest.h>

#include "agents/postgresql/decision/decision.h"

namespace systole::agents::postgresql {

using Phase = ServerFacts::Phase;
using Step = Decision::Step;
using Nodes = std::set<std::string>;

// This node is n2, a replica that is in sync with the primary n1.
class Deciding : public testing::Test {
 protected:
  Deciding() {
    at_.now = Time(Seconds(1000));
    at_.life = {2, 1};
    at_.cluster = {.self = "n2", .record = record_, .unix_time = 5000};
    at_.data = {DataFacts::Kind::kDatabase, "db", record_};
    at_.server = {.phase = Phase::kReplica, .position = {3, 900}, .newest_timeline = 3, .replayed_all = true};
    at_.cluster.peers["n1"] = {1, false,
                               Report{.state = State::kPrimary,
                                      .life = {1, 1},
                                      .system = "db",
                                      .record = record_,
                                      .position = {3, 0},
                                      .level = kLevel,
                                      .forks = {{1, 100}, {2, 500}},
                                      .rewindable = true}};
  }
  Report& peer() { return *at_.cluster.peers["n1"].report; }  // NOLINT(bugprone-unchecked-optional-access)
  void lose_peer(bool fenced) { at_.cluster.peers["n1"] = {.gone = fenced}; }
  void restart() { at_.life = {20, 1}; }
  void record(const Record& record) { at_.cluster.record = peer().record = record; }
  void leave_record() { record({{100, 2, 1}, "db", "n1", 2, 3, 800, {{"n1", {1, 1}}}}); }
  void become_primary() {
    record_.primary = "n2";
    at_.data.record = at_.cluster.record = peer().record = record_;
    at_.promoted = true;
    at_.server.phase = Phase::kPrimary;
    at_.server.senders["n1"] = {true, 900, 900};
    peer().state = State::kStreaming;
  }
  // Its server is down, and was the primary.
  void shut_down_cleanly() {
    become_primary();
    at_.promoted = false;
    at_.server = {};
    at_.data.clean = at_.data.was_primary = true;
    at_.data.wal = {{3, 900}, {{1, 100}, {2, 500}}, 3};
    peer().state = State::kWaiting;
    peer().position = {3, 900};
  }
  Decision after(Duration time = {}) {
    at_.now += time;
    Decision decision = decide(at_, memory_);
    at_.mark = decision.mark;
    return decision;
  }
  // As the keeper does when a write is confirmed.
  void confirm(const Decision& decision) { at_.data.record = at_.cluster.record = decision.write; }
  static Nodes holders(const std::optional<Record>& record) {
    Nodes nodes;
    for (const auto& [node, life] : record.value_or(Record{}).holders) nodes.insert(node);
    return nodes;
  }

  Record record_{{100, 2, 0}, "db", "n1", 2, 3, 800, {{"n1", {1, 1}}, {"n2", {2, 1}}}};
  Situation at_;
  Memory memory_;
};

}  // namespace systole::agents::postgresql
