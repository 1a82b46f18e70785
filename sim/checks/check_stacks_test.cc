// The checkers of stacks and notifications, on clusters whose configuration is not what the checkers take it
// to be.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

using testing::StartsWith;

class Stacked : public testing::Test {
 protected:
  void shape(Shape which) { workload_ = draw_cluster(1, 3, {}, {which, true}); }
  void change(const std::string& from, const std::string& to) {
    const std::size_t at = workload_.cib.find(from);
    ASSERT_NE(at, std::string::npos);
    workload_.cib.replace(at, from.size(), to);
  }
  void ban_everywhere(const std::string& resource) {
    change(
        "<constraints>",
        fmt::format(R"(<constraints><rsc_location id="no" rsc="{}"><rule id="no-r" score="-INFINITY">)"
                    R"(<expression id="no-e" attribute="#uname" operation="defined"/></rule></rsc_location>)",
                    resource));
  }
  // What the checkers say after two minutes.
  std::string verdict() {
    World world(1);
    Cluster cluster(world, {.cib = workload_.cib});
    cluster.real().habits = workload_.habits;
    cluster.real().local_faults = faults_;
    const Checkers checkers(cluster, workload_);
    world.run_for(Seconds(120));
    promoted_ = cluster.real().where_promoted("pg");
    return checkers.violation();
  }

  Workload workload_;
  std::map<std::pair<std::string, std::string>, LocalFault> faults_;
  std::vector<std::string> promoted_;
};

TEST_F(Stacked, TheAgentsScoresGetADatabasePromoted) {
  shape(Shape::kPostgres);
  EXPECT_EQ(verdict(), "");
  EXPECT_EQ(promoted_.size(), 1U);
}

TEST_F(Stacked, ADatabaseWithoutAPrimaryIsFound) {
  shape(Shape::kPostgres);
  workload_.habits.clear();
  EXPECT_THAT(verdict(), StartsWith("L14 stack runs: vip"));
}

TEST_F(Stacked, AMemberThatIsLeftStoppedIsFound) {
  shape(Shape::kNfs);
  ban_everywhere("nfs-ip");
  EXPECT_THAT(verdict(), StartsWith("L14 stack runs: nfs-ip is not served"));
}

// The third node is healthy, but has no copy of the disk.
TEST_F(Stacked, AStackNeedNotRunWhereEachNodeLacksAPart) {
  shape(Shape::kNfs);
  faults_ = {{{"n1", "fs"}, LocalFault::kCannotRun}, {{"n2", "export"}, LocalFault::kCannotRun}};
  EXPECT_EQ(verdict(), "");
}

TEST_F(Stacked, AMissingNotificationIsFound) {
  shape(Shape::kPostgres);
  change(R"(name="notify" value="true")", R"(name="notify" value="false")");
  EXPECT_THAT(verdict(), StartsWith("L15 notifications: pg on "));
}

TEST(Shapes, EachIsDrawnForAShareOfSeeds) {
  std::map<Shape, unsigned> seeds;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) ++seeds[draw_workload(seed, Profile::kMixed).shape];
  EXPECT_GT(seeds[Shape::kNone], 240U);
  for (const Shape shape : {Shape::kPostgres, Shape::kNfs, Shape::kMachines}) EXPECT_GT(seeds[shape], 15U);
}

}  // namespace
}  // namespace systole::sim
