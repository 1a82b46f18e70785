// A node remembers the voters under which it last had quorum.
#include <gmock/gmock.h>

#include "sim/testing/service_cluster.h"

namespace systole::sim {
namespace {

using testing::ElementsAre, testing::IsEmpty;

class RememberedVoters : public ServiceCluster {
 protected:
  // The file lists the nodes from `first` to `last`.
  void list(const std::string& name, std::size_t first, std::size_t last) {
    RingFiles& files = *machine(name).ring_files;
    ASSERT_TRUE(files.copy_conf(
        {.token = files.config().totem.token, .version = 1, .nodes = last, .skipped = first - 1}));
  }
  void restart_with(const std::vector<std::string>& names, std::size_t last) {
    for (const std::string& name : names) list(name, 1, last);
    for (const std::string& name : names) start(name);
    pass(Seconds(30));
  }
  void stop_all(unsigned nodes) {
    for (unsigned i = nodes; i > 0; --i) stop(fmt::format("n{}", i));
  }
  std::vector<std::string> missed(const std::string& name) {
    return machine(name).ring->status().missed_voters;
  }
  bool has_quorum(const std::string& name) { return node(name).quorum().quorate; }
};

TEST_F(RememberedVoters, AFileThatListsOnlyItsOwnNodeGivesNoQuorum) {
  run({.nodes = 3, .home = "n2"});
  stop("n1");
  restart_with({"n1"}, 1);
  pass(Seconds(100));
  EXPECT_FALSE(has_quorum("n1"));
  EXPECT_THAT(missed("n1"), ElementsAre("n2", "n3"));
  EXPECT_TRUE(has_quorum("n2") && has_quorum("n3"));
  node("n1").reload_ring([](const auto&) {});
  pass(Seconds(5));
  EXPECT_FALSE(has_quorum("n1")) << "a reload of that file agrees on nothing";
  stop("n1");
  restart_with({"n1"}, 3);
  EXPECT_TRUE(has_quorum("n1"));
}

TEST_F(RememberedVoters, AMajorityOfThemShrinksAStoppedClusterStepByStep) {
  run({.nodes = 5, .home = "n1"});
  stop_all(5);
  restart_with({"n1", "n2"}, 3);
  EXPECT_THAT(missed("n1"), ElementsAre("n3", "n4", "n5"));
  restart_with({"n3"}, 3);
  EXPECT_TRUE(has_quorum("n1"));
  stop_all(3);
  restart_with({"n1", "n2"}, 3);
  EXPECT_TRUE(has_quorum("n1")) << "the new list is remembered now";
}

TEST_F(RememberedVoters, AnAdministratorsWordOrALostRecordEndsTheWait) {
  run({.nodes = 3, .home = "n1"});
  stop_all(3);
  restart_with({"n1"}, 1);
  ASSERT_TRUE(machine("n1").ring->set_expected_votes(1));
  pass(Seconds(1));
  EXPECT_TRUE(has_quorum("n1"));
  stop("n1");
  restart_with({"n1"}, 1);
  EXPECT_THAT(missed("n1"), IsEmpty());
  stop("n1");
  ASSERT_TRUE(machine("n2").host->files().write_atomic("/var/lib/systole/quorum-voters",
                                                       as_bytes("systole-quorum-voters 1\nno"), 0640));
  list("n2", 2, 2);
  start("n2");
  pass(Seconds(5));
  EXPECT_TRUE(has_quorum("n2"));
}

}  // namespace
}  // namespace systole::sim
