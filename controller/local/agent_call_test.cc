// By table: what follows an agent's answer, and what a result makes of a resource's record.
#include "controller/local/agent_call.h"

#include <gtest/gtest.h>

#include "controller/local/tasks.h"

namespace systole::controller {
namespace {

class AgentCallTest : public testing::Test {
 protected:
  using State = ResourceRecord::State;
  static constexpr int kNoAgent = -1;  // In place of an exit code.

  static wire::Action make(const std::string& task, const std::string& address = "new") {
    wire::Action made;
    made.set_resource("r");
    made.set_task(task);
    (*made.mutable_parameters())["ip"] = address;
    return made;
  }
  static lrmd::OpResult answer(int rc) {
    lrmd::OpResult result;
    result.executed = rc != kNoAgent;
    result.rc = result.executed ? rc : ocf::kNotInstalled;
    result.status = result.executed ? lrmd::OpStatus::kDone : lrmd::OpStatus::kNotInstalled;
    result.transition_key = "0:0:0:test";
    return result;
  }
  // Gives the answers one after the other. Returns each call with its address, and the reported exit code.
  static std::string play(ResourceRecord& record, const wire::Action& asked, AgentCall call,
                          const std::vector<int>& answers) {
    std::string story;
    for (const int rc : answers) {
      const wire::Action called = action_to_call(record, asked, call.purpose);
      story += fmt::format("{} {}, ", called.task(), called.parameters().at("ip"));
      const CallVerdict verdict = judge_answer(record, asked, call, answer(rc));
      record = verdict.record;
      if (!verdict.next) {
        const wire::Action done = record.fitted(asked);
        record.note_result(done, to_recorded(done, verdict.result), verdict.result.executed, nullptr);
        return story + std::to_string(verdict.result.rc);
      }
      call.purpose = *verdict.next;
      call.first = answer(rc);
    }
    return story;
  }

  const SharedAction same_ = shared_action(make("start")), old_ = shared_action(make("start", "old"));
  const ResourceRecord idle_{}, by_hand_{.left_alone = true}, running_{.started = same_, .doubtful = true},
      changed_{.started = old_, .doubtful = true}, primary_{.started = same_, .promoted = true},
      starting_{.started = same_, .unfinished = same_}, crashed_{.started = same_, .ran_at_crash = true},
      crashed_primary_{.started = same_, .promoted = true, .ran_at_crash = true},
      crashed_changed_{.started = old_, .ran_at_crash = true},
      interrupted_{.started = same_, .unfinished = same_, .interrupted = true, .doubtful = true},
      two_copies_{.started = old_, .other_copy = shared_action(make("monitor", "other"))};
};

TEST_F(AgentCallTest, EachAnswerLeadsToItsCallsItsReportAndItsState) {
  const AgentCall suspect{.suspect = true}, trial{.purpose = AgentCall::Purpose::kTrial};
  const struct {
    ResourceRecord record;
    const char* task;
    std::vector<int> answers;
    const char* story;
    State state;
    AgentCall call{};
  } rows[] = {
      {idle_, "monitor", {7}, "monitor new, 7", State::kIdleSinceBoot},
      {idle_, "monitor", {0}, "monitor new, 0", State::kActive},
      {idle_, "monitor", {1}, "monitor new, 1", State::kUnknown},
      {idle_, "monitor", {1, 0}, "monitor new, stop new, 1", State::kUnknown, suspect},
      {idle_, "monitor", {7}, "monitor new, 7", State::kIdleSinceBoot, suspect},
      {idle_, "monitor", {kNoAgent}, "monitor new, 5", State::kIdleSinceBoot, suspect},
      {idle_, "stop", {kNoAgent}, "stop new, 0", State::kIdleSinceBoot},
      {idle_, "stop", {1}, "stop new, 1", State::kUnknown},
      {by_hand_, "monitor", {1}, "monitor new, 1", State::kUnknown, suspect},
      {by_hand_, "monitor", {7}, "monitor new, 7", State::kStopped},
      {starting_, "start", {0}, "start new, 0", State::kActive},
      {starting_, "start", {1}, "start new, 1", State::kChanging},
      {starting_, "start", {kNoAgent}, "start new, 5", State::kIdleSinceBoot},
      {starting_, "start", {kNoAgent}, "start new, 5", State::kChanging, {.was_active = true}},
      {running_, "stop", {0}, "stop new, 0", State::kIdleSinceBoot},
      {running_, "stop", {kNoAgent}, "stop new, 5", State::kActive},
      {running_, "monitor", {kNoAgent}, "monitor new, 1", State::kActive},
      {primary_, "monitor", {1}, "monitor new, 9", State::kActive},
      {changed_, "stop", {0}, "stop old, 0", State::kIdleSinceBoot},
      {changed_, "monitor", {7, 0}, "monitor old, monitor new, 0", State::kActive},
      {changed_, "monitor", {6, 7}, "monitor old, monitor new, 7", State::kIdleSinceBoot},
      {changed_, "monitor", {0}, "monitor new, 0", State::kActive, trial},
      {changed_, "monitor", {7, 0}, "monitor new, monitor old, 0", State::kActive, trial},
      {crashed_, "monitor", {0}, "monitor new, 0", State::kActive},
      {crashed_, "monitor", {7}, "monitor new, 1", State::kUnknown},
      {crashed_primary_, "monitor", {7}, "monitor new, 9", State::kUnknown},
      {crashed_changed_, "monitor", {7, 0}, "monitor old, monitor new, 0", State::kActive},
      {crashed_changed_, "monitor", {7, 7}, "monitor old, monitor new, 1", State::kUnknown},
      {interrupted_, "monitor", {0}, "monitor new, 1", State::kUnknown},
      {interrupted_, "monitor", {7}, "monitor new, 1", State::kUnknown},
      {interrupted_, "stop", {0}, "stop new, 0", State::kIdleSinceBoot},
      {interrupted_, "stop", {1}, "stop new, 1", State::kChanging},
      {two_copies_, "stop", {0, 6}, "stop old, stop other, 0", State::kIdleSinceBoot},
      {two_copies_, "stop", {0, 1}, "stop old, stop other, 1", State::kActive},
      {two_copies_, "stop", {1}, "stop old, 1", State::kActive},
  };
  for (const auto& row : rows) {
    SCOPED_TRACE(fmt::format("row {}", &row - rows));
    ResourceRecord record = row.record;
    EXPECT_EQ(play(record, make(row.task), row.call, row.answers), row.story);
    EXPECT_EQ(record.state(), row.state);
    EXPECT_TRUE(record.check_invariants());
  }
}

TEST_F(AgentCallTest, TheNextStopUsesTheParametersWithWhichTheResourceMayRun) {
  const std::tuple<ResourceRecord, const char*, std::vector<int>, const char*> rows[] = {
      {changed_, "reload-agent", {0}, "stop new, 0"},
      {changed_, "reload", {0}, "stop new, 0"},
      {changed_, "reload-agent", {1}, "stop old, 0"},
      {changed_, "promote", {0}, "stop old, 0"},
      {crashed_changed_, "monitor", {7, 0}, "stop new, 0"},
      {crashed_changed_, "monitor", {1, 0}, "stop old, stop new, 0"},
      {crashed_changed_, "monitor", {7, 1}, "stop old, stop new, 0"},
  };
  for (auto [record, task, answers, story] : rows) {
    play(record, make(task), {}, answers);
    EXPECT_EQ(play(record, make("stop", "newest"), {}, {0, 0}), story) << task;
  }
}

TEST_F(AgentCallTest, AStartThatHasWaitedForAStopCountsAsActive) {
  ResourceRecord record = running_;
  record.note_result(make("stop"), to_recorded(make("stop"), answer(0)), true, same_.get());
  EXPECT_EQ(record.state(), State::kChanging);
  EXPECT_TRUE(record.has_parameters());
}

TEST_F(AgentCallTest, APrimaryThatWasFoundFailedKeepsItsRoleThroughAFailedDemotionAndStop) {
  ResourceRecord record = idle_;
  EXPECT_EQ(play(record, make("monitor"), {}, {9}), "monitor new, 9");
  EXPECT_EQ(play(record, make("demote"), {}, {1}), "demote new, 1");
  EXPECT_EQ(play(record, make("stop"), {}, {1}), "stop new, 9");
  EXPECT_EQ(play(record, make("demote"), {}, {0}), "demote new, 0");
  EXPECT_EQ(play(record, make("stop"), {}, {1}), "stop new, 1");
  EXPECT_TRUE(record.check_invariants());
}

}  // namespace
}  // namespace systole::controller
