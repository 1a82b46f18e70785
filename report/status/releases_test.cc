#include "report/status/releases.h"

#include <gmock/gmock.h>

#include "base/version.h"
#include "report/status/status.h"

namespace systole::cli {
namespace {

using testing::HasSubstr;
using testing::Not;

class ReleasesTest : public testing::Test {
 protected:
  // `second` has the attributes by which n2 names its release.
  static cib::Document cluster(std::string_view second) {
    constexpr std::string_view kMember = R"(in_ccm="true" crmd="online" join="member" expected="member")";
    return cib::Document::parse(
               fmt::format(
                   R"(<cib dc-uuid="1" have-quorum="1"><configuration><nodes><node id="1" uname="n1"/>)"
                   R"(<node id="2" uname="n2"/></nodes></configuration><status>)"
                   R"(<node_state id="1" uname="n1" {0} incarnation="4" release="9.1.0"/>)"
                   R"(<node_state id="2" uname="n2" {0} {1}/></status></cib>)",
                   kMember, second))
        .value();
  }
  static std::string status(const cib::Document& document, StatusFormat format) {
    StatusInput input;
    input.document = &document;
    StatusOptions options;
    options.format = format;
    return render_status(input, options);
  }
};

TEST_F(ReleasesTest, StatusNamesThemWhileTheyDiffer) {
  const cib::Document mixed = cluster(R"(incarnation="5" release="0.3.0")");
  EXPECT_THAT(status(mixed, StatusFormat::kText), HasSubstr("Current DC: MIXED-VERSION n1"));
  EXPECT_THAT(status(mixed, StatusFormat::kText), HasSubstr("  * Releases: 0.3.0 on n2; 9.1.0 on n1\n"));
  EXPECT_THAT(status(mixed, StatusFormat::kXml), HasSubstr(R"(mixed_version="true")"));
  EXPECT_THAT(status(mixed, StatusFormat::kXml), Not(HasSubstr("release")));
  EXPECT_THAT(status(mixed, StatusFormat::kJson), HasSubstr(R"("0.3.0")"));
  const cib::Document alike = cluster(R"(incarnation="5" release="9.1.0")");
  EXPECT_THAT(status(alike, StatusFormat::kText), Not(testing::ContainsRegex("MIXED|Releases")));
}

TEST_F(ReleasesTest, OnlyMembersThatNameTheirReleaseHaveOne) {
  EXPECT_EQ(releases_of(cluster(R"(incarnation="5")"), nullptr).of("n2"), "");
  EXPECT_EQ(releases_of(cluster(R"(release="0.3.0")"), nullptr).of("n2"), "");
  EXPECT_EQ(releases_of(cluster(R"(incarnation="5" release="0.3.0" remote_node="true")"), nullptr).of("n2"),
            "");
  ClusterInfo info;
  info.nodes.resize(2);
  info.nodes[0].name = "n1";
  info.nodes[0].member = true;
  info.nodes[1].name = "n2";
  EXPECT_EQ(releases_of(cluster(R"(incarnation="5" release="0.3.0")"), &info).members_text(), "9.1.0 on n1");
}

TEST_F(ReleasesTest, OnlyADaemonThatIsOlderThanTheToolsIsOutdated) {
  ClusterInfo info;
  for (const auto& [daemon, outdated] :
       std::map<std::string, std::string>{{"0.2.0", "0.2.0"}, {SYSTOLE_VERSION, ""}, {"100.0.0", ""}}) {
    info.release = daemon;
    EXPECT_EQ(releases_of(cluster(""), &info).outdated_daemon, outdated);
  }
}

}  // namespace
}  // namespace systole::cli
