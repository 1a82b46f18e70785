#include "admin/findings/host/remote_keys.h"

#include <gmock/gmock.h>

#include "ipc/systole.pb.h"

namespace systole::cli {
namespace {

using testing::ElementsAre;

class RemoteKeyFindings : public testing::Test {
 protected:
  void member(const std::string& name, const std::vector<std::uint64_t>& keys) {
    ipc::RemoteKeys::Member& added = *answer_.mutable_remote_keys()->add_members();
    added.set_name(name);
    added.set_path("/key");
    added.mutable_keys()->Add(keys.begin(), keys.end());
  }
  void node(const std::string& name, const std::string& holder, std::uint64_t accepts,
            const std::string& problem = "") {
    ipc::RemoteKeys::Node& added = *answer_.mutable_remote_keys()->add_nodes();
    added.set_name(name);
    added.set_holder(holder);
    added.set_accepts(accepts);
    added.set_problem(problem);
  }
  std::vector<std::string> verdicts() const {
    std::vector<std::string> all;
    for (const Finding& each : remote_key_findings(answer_))
      all.push_back(each.grade_name() + (" " + each.object));
    return all;
  }

  ipc::Response answer_;
};

TEST_F(RemoteKeyFindings, TheKeyThatTheNodesAcceptIsTheRightOneEvenInAMinority) {
  member("n1", {1});
  member("n2", {1});
  member("n3", {2});
  EXPECT_THAT(verdicts(), ElementsAre("wrong n3"));
  node("r1", "n3", 2);
  EXPECT_THAT(verdicts(), ElementsAre("wrong n1", "wrong n2"));
  EXPECT_EQ(remote_key_findings(answer_)[0].remedy,
            "run on n3: tar -cP '/key' | ssh n1 tar -xP && crm_resource --cleanup -N n1");
}

TEST_F(RemoteKeyFindings, AHolderWhoseKeyIsRefusedIsNotCopiedFrom) {
  member("n1", {1});
  member("n2", {2});
  node("r1", "n1", 0, "refused");
  EXPECT_THAT(verdicts(), ElementsAre("wrong n1", "wrong r1"));
  EXPECT_EQ(remote_key_findings(answer_)[1].remedy, "first give all members the same key");
}

TEST_F(RemoteKeyFindings, ARotationIsANoteWhileEveryMemberAcceptsEveryKey) {
  member("n1", {2, 1});
  member("n2", {1, 2});
  node("r1", "n1", 1);
  node("r2", "n1", 2);
  EXPECT_THAT(verdicts(), ElementsAre("note "));
  member("n3", {2});
  EXPECT_THAT(verdicts(), ElementsAre("wrong n3", "note "));
}

TEST_F(RemoteKeyFindings, WhatWasNotCheckedIsNotCalledGood) {
  member("n1", {1});
  EXPECT_THAT(verdicts(), ElementsAre("ok "));
  node("r1", "n1", 0);
  answer_.add_answers()->set_state(ipc::NodeAnswer::FAILED);
  answer_.mutable_answers(0)->set_node("n2");
  member("n3", {});
  EXPECT_THAT(verdicts(), ElementsAre("wrong n3", "note r1", "note n2"));
}

}  // namespace
}  // namespace systole::cli
