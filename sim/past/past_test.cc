// The profile "past": its stories, a few of its seeds, and that its judge sees what it is there for.
#include <gtest/gtest.h>

#include "sim/past/other_cluster.h"
#include "sim/past/play.h"
#include "sim/testing/seeds.h"

namespace systole::sim {
namespace {

TEST(Past, TheFirstSeedsKeepTheirConfiguration) {
  for (std::uint64_t seed = 1; seed <= seed_count(12, 4, 1); ++seed) {
    const SeedResult result = run_seed(seed, {.profile = Profile::kPast});
    EXPECT_EQ(result.violation, "") << "seed " << seed << ": " << result.summary;
  }
}

TEST(Past, AHundredStoriesHaveEveryEventAndKeepTwoNodes) {
  std::set<Chapter::Event> events;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const Story story = draw_story(seed);
    for (const Chapter& chapter : story.chapters) {
      events.insert(chapter.event);
      EXPECT_GE(chapter.nodes, 2U);
      EXPECT_LE(chapter.nodes, story.workload.nodes);
    }
  }
  EXPECT_EQ(events.size(), static_cast<std::size_t>(Chapter::Event::kOlderRelease) + 1);
}

class PastJudgement : public testing::Test {
 protected:
  std::string play(Chapter::Event event) {
    return Play(workload, {.event = event, .nodes = 3, .draw = 1}, heritage, {}).go().violation;
  }
  void SetUp() override { ASSERT_EQ(play(Chapter::Event::kFounding), ""); }

  Workload workload = draw_story(1, {.nodes = 4}).workload;
  Heritage heritage;
};

TEST_F(PastJudgement, ItFindsThatAllDisksWentBackToABackup) {
  ASSERT_EQ(play(Chapter::Event::kNothing), "");
  for (auto& [node, disks] : heritage.disks) disks.pop_back();
  EXPECT_TRUE(play(Chapter::Event::kNothing).starts_with("P1 "));
}

TEST_F(PastJudgement, ItFindsAnObjectThatWasCommittedAndIsGone) {
  heritage.committed.objects["web"] = R"(<primitive id="web"/>)";
  EXPECT_EQ(play(Chapter::Event::kNothing),
            "P1 committed configuration: web is lost on n1, and nobody has asked for that");
}

TEST_F(PastJudgement, ItFindsThatTheClusterHasSetItselfAside) {
  heritage.disks["n2"].back().files[Paths().state + "/set-aside-1.xml"] =
      Bytes(workload.cib.begin(), workload.cib.end());
  EXPECT_TRUE(play(Chapter::Event::kNothing).starts_with("P3 "));
}

}  // namespace
}  // namespace systole::sim
