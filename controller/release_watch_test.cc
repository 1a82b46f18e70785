// Members that announce their release, and members that are too old for this one.
#include "controller/release_watch.h"

#include <gmock/gmock.h>

#include "base/version.h"
#include "cib/document/member_release.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"
#include "controller/testing/cluster_fixture.h"

namespace systole::controller {
namespace {

class MembersReleases : public ClusterTest {
 protected:
  // Replaces the node's state by the one that an earlier release writes when it joins.
  void joins_as(const std::string& name, std::string_view release) {
    pugi::xml_document copy;
    pugi::xml_node state = copy.append_copy(node_state(cluster->node(name).cib().document(), name));
    state.remove_attribute(cib::kReleaseAttribute);
    state.remove_attribute(cib::kLevelAttribute);
    if (release == cib::kFirstRelease) state.remove_attribute("connects");
    cib::Op op;
    op.kind = cib::Op::Kind::kReplace;
    op.section = "status";
    op.xml = cib::to_xml(state);
    op.client = clients::kJoin;
    cluster->change(op);
    cluster->run_for(Seconds(30));
  }
  std::string release_of(const std::string& name) {
    const auto release = cib::member_release(node_state(cluster->node("n1").cib().document(), name));
    return release ? fmt::format("{} {}", release->name, release->level) : "none";
  }
};

TEST_F(MembersReleases, AreAnnouncedAndThePreviousOneStays) {
  start(3);
  ASSERT_TRUE(cluster->settle());
  joins_as("n3", cib::kPreviousRelease);
  EXPECT_EQ(release_of("n2"), SYSTOLE_VERSION " 4");
  EXPECT_EQ(release_of("n3"), "0.2.0 3");
  EXPECT_EQ(cluster->node("n1").view().members.size(), 3U);
}

TEST_F(MembersReleases, AMemberThatIsTooOldIsShutDownWithoutFencing) {
  start(3);
  cluster->primitive("r");
  ASSERT_TRUE(cluster->settle());
  joins_as("n3", cib::kFirstRelease);
  EXPECT_EQ(cluster->node("n1").view().members.size(), 2U);
  EXPECT_EQ(release_of("n3"), "none");
  EXPECT_THAT(cluster->fenced, ::testing::IsEmpty());
  EXPECT_EQ(cluster->where("r"), Names{"n1"});
}

TEST(ReleaseWatch, ADaemonThatArrivesAtAClusterThatIsTooOldLeavesItAlone) {
  const auto document = cib::Document::parse(
      R"(<cib><configuration/><status><node_state id="1" uname="n1" join="member" incarnation="7"/>)"
      R"(<node_state id="2" uname="n2" join="member" incarnation="7" release="0.3.0"/>)"
      R"(<node_state id="3" uname="n3" join="member" incarnation="7"/></status></cib>)");
  ASSERT_TRUE(document);
  std::vector<std::string> done;
  ReleaseWatch watch(Logger(), {[&] { done.emplace_back("leave"); },
                                [&](const std::string& node) { done.push_back("dismiss " + node); }});
  membership::View view;
  view.members = {{NodeId{1}, Incarnation{7}}, {NodeId{2}, Incarnation{7}}, {NodeId{3}, Incarnation{7}}};
  // What an earlier incarnation has written says nothing about this one, which has yet to join.
  for (NodeLife& member : view.members) {
    member.incarnation = Incarnation{8};
    watch.look(*document, view, true);
    member.incarnation = Incarnation{7};
  }
  EXPECT_THAT(done, ::testing::IsEmpty());
  watch.look(*document, view, true);
  watch.look(*document, view, true);
  EXPECT_THAT(done, ::testing::ElementsAre("leave"));
}

TEST(ReleaseWatch, ADaemonThatHasHadQuorumDismissesAMemberThatIsTooOldOnce) {
  const auto document = cib::Document::parse(
      R"(<cib><configuration/><status><node_state id="1" uname="n1" join="member" incarnation="7"/>)"
      R"(<node_state id="2" uname="n2" join="member" incarnation="9" release="0.3.0"/></status></cib>)");
  ASSERT_TRUE(document);
  std::vector<std::string> done;
  ReleaseWatch watch(Logger(), {[&] { done.emplace_back("leave"); },
                                [&](const std::string& node) { done.push_back("dismiss " + node); }});
  membership::View view;
  view.members = {{NodeId{2}, Incarnation{9}}};
  watch.look(*document, view, true);
  view.members.insert(view.members.begin(), {NodeId{1}, Incarnation{7}});
  watch.look(*document, view, true);
  watch.look(*document, view, true);
  EXPECT_THAT(done, ::testing::ElementsAre("dismiss n1"));
}

}  // namespace
}  // namespace systole::controller
