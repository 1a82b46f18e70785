#include "cli/crm/takeover/conversion.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "admin/session/session.h"
#include "cib/schema/schema.h"
#include "report/status/cluster_view.h"

namespace systole::crm::takeover {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

cib::Document pacemaker_cib(const char* maintenance) {
  return cib::Document::parse(fmt::format(R"(
<cib crm_feature_set="3.0.14" validate-with="pacemaker-2.10" admin_epoch="0" epoch="90" num_updates="2"><configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">
<nvpair id="m" name="maintenance-mode" value="{}"/><nvpair id="w" name="have-watchdog" value="true"/>
<nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="168430081" uname="Alpha"/><node id="168430082" uname="beta"/></nodes>
<resources><primitive id="d" class="ocf" provider="pacemaker" type="Dummy"/></resources>
<constraints><rsc_ticket id="t" rsc="d" ticket="site"/></constraints></configuration>
<status><node_state id="168430081" uname="Alpha"><transient_attributes id="168430081"><instance_attributes id="s">
<nvpair id="a" name="master-db" value="10"/><nvpair id="b" name="shutdown" value="1700000000"/>
</instance_attributes></transient_attributes></node_state></status></cib>)",
                                          maintenance))
      .value();
}

std::vector<cli::ClusterInfo::Node> members_named(const char* first, const char* second) {
  std::vector<cli::ClusterInfo::Node> members(2);
  members[0].id = 1;
  members[0].name = first;
  members[1].id = 2;
  members[1].name = second;
  return members;
}

TEST(Takeover, NodesGetThisClustersIdsAndKeepTheirScores) {
  const auto conversion =
      convert(pacemaker_cib("true"), cib::Document::empty(), members_named("alpha", "beta"));
  ASSERT_TRUE(conversion) << conversion.error().message;
  EXPECT_EQ(cib::to_xml(conversion->document.section("nodes")),
            R"(<nodes><node id="1" uname="alpha"/><node id="2" uname="beta"/></nodes>)");
  ASSERT_EQ(conversion->attributes.size(), 1U);
  EXPECT_EQ(conversion->attributes[0].node + " " + conversion->attributes[0].name, "alpha master-db");
  EXPECT_THAT(conversion->errors, IsEmpty());
  EXPECT_THAT(conversion->notes, testing::Contains(HasSubstr("ticket site")));
  EXPECT_EQ(cli::property(conversion->document, "have-watchdog"), "");
  EXPECT_THAT(cib::validate(conversion->document), IsEmpty());
}

// The cluster has gone back to Pacemaker, has failed over there, and is imported again.
TEST(Takeover, TheFileHasTheNewerStateOfAgents) {
  const auto with_status = [](const char* status) {
    cib::Document document = pacemaker_cib("true");
    pugi::xml_node set = document.section("nodes").first_child().append_child("instance_attributes");
    set.append_attribute("id") = "alpha";
    pugi::xml_node pair = set.append_child("nvpair");
    pair.append_attribute("id") = "alpha-status";
    pair.append_attribute("name") = "d-data-status";
    pair.append_attribute("value") = status;
    return document;
  };
  cib::Document file = with_status("DISCONNECT");
  file.section("constraints").append_child("rsc_location").append_attribute("id") =
      "drbd-fence-by-handler-r0-d";
  const auto conversion = convert(std::move(file), with_status("LATEST"), {});
  ASSERT_TRUE(conversion) << conversion.error().message;
  const std::string xml = cib::to_xml(conversion->document.root());
  EXPECT_THAT(xml, testing::AllOf(HasSubstr("DISCONNECT"), HasSubstr("drbd-fence-by-handler-r0-d")));
  EXPECT_THAT(conversion->warnings, testing::Contains(HasSubstr("d-data-status of node Alpha")));
}

TEST(Takeover, MaintenanceModeIsSetAndOlderScoresAreNotBelieved) {
  const auto conversion = convert(pacemaker_cib("false"), cib::Document::empty(), {});
  ASSERT_TRUE(conversion) << conversion.error().message;
  EXPECT_EQ(cli::property(conversion->document, "maintenance-mode"), "true");
  EXPECT_THAT(conversion->attributes, IsEmpty());
  EXPECT_THAT(conversion->notes,
              ElementsAre(HasSubstr("outside maintenance mode"), HasSubstr("ticket site")));
}

TEST(Takeover, ARenamedNodeIsAnError) {
  const auto conversion =
      convert(pacemaker_cib("true"), cib::Document::empty(), members_named("alpha", "beta.example"));
  ASSERT_TRUE(conversion) << conversion.error().message;
  EXPECT_THAT(conversion->errors, ElementsAre(HasSubstr("has beta, and corosync.conf has beta.example")));
}

TEST(Takeover, APartOfACibIsRefused) {
  EXPECT_FALSE(convert(cib::Document::parse("<cib><status/></cib>").value(), cib::Document::empty(), {}));
}

}  // namespace
}  // namespace systole::crm::takeover
