// Members that announce their release, and when a daemon leaves because of one that is too old.
#include "controller/release_watch.h"

#include <gmock/gmock.h>

#include "base/version.h"
#include "cib/document/member_release.h"
#include "controller/records/properties.h"
#include "controller/testing/cluster_fixture.h"

namespace systole::controller {
namespace {

using MembersReleases = ClusterTest;

TEST_F(MembersReleases, AreAnnouncedWithTheirLevel) {
  start(2);
  ASSERT_TRUE(cluster->settle());
  const auto release = cib::member_release(node_state(cluster->node("n1").cib().document(), "n2"));
  ASSERT_TRUE(release);
  EXPECT_EQ(release->name, SYSTOLE_VERSION);
  EXPECT_EQ(release->level, membership::kLevels.newest);
}

class TooOldDaemon : public ::testing::Test {
 protected:
  void configure(const char* fencing, const char* policy, const char* at_startup = "true") {
    document_ = cib::Document::parse(
                    fmt::format(R"(<cib><configuration><crm_config><cluster_property_set id="set">)"
                                R"(<nvpair id="a" name="stonith-enabled" value="{}"/>)"
                                R"(<nvpair id="b" name="no-quorum-policy" value="{}"/>)"
                                R"(<nvpair id="c" name="startup-fencing" value="{}"/>)"
                                R"(</cluster_property_set></crm_config></configuration><status/></cib>)",
                                fencing, policy, at_startup))
                    .value();
  }
  void SetUp() override { configure("true", "stop"); }
  void install(unsigned members, bool quorate) {
    view_.members.clear();
    for (unsigned id = 1; id <= members; ++id) view_.members.push_back({NodeId{id}, Incarnation{1}});
    quorum_.quorate = quorate;
    watch_.on_view({*document_, view_, quorum_, now_, {}});
  }
  void hear(bool gave_way = false) {
    watch_.on_too_old({*document_, view_, quorum_, now_, {}}, NodeId{3}, gave_way);
  }

  std::optional<cib::Document> document_;
  membership::View view_;
  membership::Quorum quorum_;
  Time now_{Seconds(100)};
  int left_ = 0;
  ReleaseWatch watch_{Logger(), now_, [this] { ++left_; }};
};

TEST_F(TooOldDaemon, DoesNotEndTheFirstOfAnUpgradedClusterToBoot) {
  install(1, false);
  hear();
  now_ += Seconds(5);
  install(2, true);
  EXPECT_EQ(left_, 0);
}

TEST_F(TooOldDaemon, EndsOneThatGetsQuorumAloneJustAfterItsStart) {
  install(1, false);
  hear();
  EXPECT_EQ(left_, 0);
  install(1, true);
  EXPECT_EQ(left_, 1);
}

TEST_F(TooOldDaemon, EndsAnyIfTheOldOneNeedsNoQuorumAndFencesNobodyAtItsStart) {
  install(2, true);
  configure("true", "ignore", "false");
  hear();
  EXPECT_EQ(left_, 1);
}

TEST_F(TooOldDaemon, EndsOneThatWouldActWithoutQuorumOnce) {
  configure("true", "ignore");
  hear();
  EXPECT_EQ(left_, 0) << "before the first view";
  install(1, false);
  EXPECT_EQ(left_, 1);
  hear();
  EXPECT_EQ(left_, 1);
}

TEST_F(TooOldDaemon, DoesNotEndOneThatJoinsAClusterWithQuorum) {
  hear();
  install(2, true);
  install(1, false);
  hear();
  EXPECT_EQ(left_, 0);
}

TEST_F(TooOldDaemon, EndsOneThatHasJustStartedAndHasQuorumAlone) {
  install(1, true);
  now_ += ReleaseWatch::kArrival;
  hear();
  EXPECT_EQ(left_, 1);
}

TEST_F(TooOldDaemon, DoesNotEndOneThatHasLongHadQuorumAlone) {
  install(1, true);
  now_ += ReleaseWatch::kArrival + Seconds(1);
  hear();
  EXPECT_EQ(left_, 0);
}

TEST_F(TooOldDaemon, EndsAnyIfNeitherFencingNorQuorumKeepsItFromTheServices) {
  install(2, true);
  configure("false", "stop");
  hear();
  configure("true", "ignore");
  hear();
  EXPECT_EQ(left_, 0);
  configure("false", "ignore");
  hear();
  EXPECT_EQ(left_, 1);
}

TEST_F(TooOldDaemon, EndsOneThatHasGivenWayEvenWithoutAView) {
  hear(true);
  EXPECT_EQ(left_, 1);
}

}  // namespace
}  // namespace systole::controller
