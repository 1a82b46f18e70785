// What crmsh, pcs and agents rely on in Pacemaker's tools.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "admin/language/input_text.h"
#include "admin/session/host.h"
#include "admin/session/node_list.h"
#include "cib/document/portable.h"
#include "cli/testing/tools_test_support.h"
#include "cli/tool/output.h"

namespace systole::cli::compatibility {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr std::string_view kTwoNodes =
    R"(<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="3" num_updates="0">
<configuration><crm_config/><nodes><node id="1" uname="alpha"/><node id="2" uname="Beta"/></nodes>
<resources><primitive id="d" class="ocf" provider="pacemaker" type="Dummy"/></resources>
<constraints><rsc_location id="l" rsc="d">
<rule id="past" score="1"><date_expression id="e1" operation="lt" end="2001-01-01"/></rule>
<rule id="future" score="1"><date_expression id="e2" operation="gt" start="2101-01-01"/></rule>
<rule id="over" score="1"><date_expression id="e3" operation="in_range" start="2001-01-01" end="2002-01-01"/></rule>
<rule id="now" score="1"><date_expression id="e4" operation="in_range" start="2001-01-01" end="2101-01-01"/></rule>
<rule id="plain" score="1"><expression id="e5" attribute="a" operation="defined"/></rule>
</rsc_location></constraints></configuration><status/></cib>)";

TEST(Compatibility, AFileThatTheCallerNamesIsWrittenInPlace) {
  namespace fs = std::filesystem;
  const std::string file = testing::TempDir() + "in-place-" + std::to_string(getpid()), link = file + ".link";
  ASSERT_TRUE(overwrite_file(file, std::string(kTwoNodes) + std::string(9000, ' ')));
  fs::permissions(file, fs::perms(0644));
  fs::create_symlink(file, link);
  std::ifstream held(file);
  auto session = open_session({.file = link}, Paths{}, "test");
  ASSERT_TRUE((*session)->set_attribute("alpha", "rack", "7"));
  const std::string seen(std::istreambuf_iterator<char>(held), {});
  EXPECT_THAT(seen, HasSubstr(R"(name="rack" value="7")"));
  EXPECT_TRUE(seen.ends_with("</cib>\n"));
  EXPECT_TRUE(fs::is_symlink(link));
  EXPECT_EQ(fs::status(file).permissions(), fs::perms(0644));
  fs::remove(link);
  fs::remove(file);
}

TEST(Compatibility, AclsCanBeTriedOnAFile) {
  const std::string file = testing::TempDir() + "acls-" + std::to_string(getpid());
  std::string xml(kTwoNodes);
  xml.replace(xml.find("<crm_config/>"), 13, R"(<crm_config><cluster_property_set id="o">
      <nvpair id="on" name="enable-acl" value="true"/></cluster_property_set></crm_config>
      <acls><acl_role id="r"><acl_permission id="p" kind="read" xpath="//nodes"/></acl_role>
      <acl_target id="ann"><role id="r"/></acl_target></acls>)");
  ASSERT_TRUE(overwrite_file(file, xml));
  auto session = open_session({.file = file, .user = "ann"}, Paths{}, "test");
  const auto seen = (*session)->document();
  ASSERT_TRUE(seen) << seen.error().message;
  EXPECT_TRUE(seen->section("nodes").first_child());
  EXPECT_FALSE(seen->section("resources").first_child());
  EXPECT_EQ((*session)->set_attribute("alpha", "rack", "7").error().code, Errc::kDenied);
  EXPECT_EQ(read_file(file).value(), xml);
  std::filesystem::remove(file);
}

TEST(Compatibility, TheExportedRootHasNothingThatPacemakerRefuses) {
  std::string xml =
      R"(<cib crm_feature_set="3.16.2" update-quorum="4.1.7" epoch="7"><a update-quorum="1"/></cib>)";
  cib::make_portable(xml);
  EXPECT_EQ(xml, R"(<cib crm_feature_set="3.16.1" epoch="7"><a update-quorum="1"/></cib>)");
  std::string part = R"(<node_state crm_feature_set="3.16.2"/>)";
  cib::make_portable(part);
  EXPECT_THAT(part, HasSubstr("3.16.2"));
}

TEST(Compatibility, TextThatCannotBeStoredIsRefusedByName) {
  for (const auto& [value, said] : {std::pair{"caf\xe9", R"("caf\xe9" is not UTF-8)"},
                                    std::pair{"a\x1b[0m", R"("a\x1b[0m" has a control character)"}}) {
    const std::string xml = fmt::format(R"(<primitive id="d" description="{}"/>)", value);
    for (const std::vector<std::string>& words :
         std::vector<std::vector<std::string>>{{"crm_resource", "-r", "d", "-p", "password", "-v", value},
                                               {"crm_attribute", "-n", "a", "-v", value},
                                               {"crm_attribute", "-n", value, "-v", "1"},
                                               {"attrd_updater", "-N", "alpha", "-n", "a", "-U", value},
                                               {"crm_ticket", "-t", "t", "-S", "a", "-v", value},
                                               {"cibadmin", "-M", "-o", "resources", "-X", xml}}) {
      Bench bench(kTwoNodes);
      const Outcome outcome = bench.run(words);
      EXPECT_NE(outcome.code, 0) << words.front();
      EXPECT_THAT(outcome.err, HasSubstr(said)) << words.front();
      EXPECT_EQ(bench.document.version().epoch, 3U);
    }
  }
}

TEST(Compatibility, ADeclaredEncodingIsConverted) {
  Bench bench(kTwoNodes);
  const Outcome outcome =
      bench.run({"cibadmin", "-M", "-o", "resources", "-p"},
                "<?xml version='1.0' encoding='iso-8859-1'?>\n<primitive id='d' description='caf\xe9'/>");
  EXPECT_EQ(outcome.err, "");
  EXPECT_THAT(bench.document.serialize(), HasSubstr("description=\"caf\xc3\xa9\""));
  EXPECT_EQ(decode_xml(std::string("\xFF\xFE<\0\xe9\0/\0>\0", 10)).value(), "<\xc3\xa9/>");
  EXPECT_EQ(decode_xml("\ufeff<?xml version='1.0' encoding='latin1'?><\u00e9/>").value(),
            "<?xml version='1.0' encoding='UTF-8'?><\u00e9/>");
  EXPECT_THAT(decode_xml("<?xml version='1.0' encoding='klingon'?><a/>").error().message,
              HasSubstr("klingon"));
}

TEST(Compatibility, TextBeforeTheRootIsRefusedAndTextAfterItIsNamed) {
  Bench bench(kTwoNodes);
  const std::string cib = bench.document.serialize();
  const Outcome clean =
      bench.run({"crm_verify", "-p"}, "\xEF\xBB\xBF<?xml version='1.0'?>\n<!-- a > b -->\n" + cib + "\n");
  EXPECT_THAT(clean.err, testing::Not(HasSubstr("XML element")));
  for (const char* head : {"\n", "<?xml version='1.0'?>\n", "<!-- saved -->\n"}) {
    const Outcome before = bench.run({"crm_verify", "-p"}, head + ("# cibadmin -Q\n" + cib));
    EXPECT_EQ(before.code, 78);
    EXPECT_THAT(before.err,
                HasSubstr("line 2, column 1: text before the first XML element: \"# cibadmin -Q\""));
  }
  EXPECT_NE(
      bench.run({"cibadmin", "-M", "-o", "resources", "-X", "x <primitive id='d' description='new'/>"}).code,
      0);
  EXPECT_EQ(bench.document.serialize(), cib);
  const Outcome after = bench.run({"crm_verify", "-p"}, cib + "\nlogout\n");
  EXPECT_EQ(after.code, clean.code);
  EXPECT_THAT(after.err, HasSubstr("column 1: text after the last XML element is ignored: \"logout\""));
}

TEST(Compatibility, WhatIsSetIsReadBack) {
  Bench bench(kTwoNodes);
  for (const char* scope : {"status", "nodes"}) {
    const auto attribute = [&](const char* name, const char* verb) {
      return bench.run({"crm_attribute", "-t", scope, "-N", "alpha", "-n", name, "-q", verb});
    };
    EXPECT_EQ(attribute("a#b", "-vone\ntwo\t\\x").code, 0);
    EXPECT_EQ(attribute("a:b", "-vfirst").code, 0);
    EXPECT_EQ(attribute("a:b", "-vother").code, 0);
    EXPECT_EQ(attribute("a#b", "-G").out, "one\ntwo\t\\x\n") << scope;
    EXPECT_EQ(attribute("a:b", "-G").out, "other\n") << scope;
  }
}

TEST(Compatibility, InstancesOfAUniqueCloneHaveTheirOwnPromotionScores) {
  Bench bench(kTwoNodes);
  bench.environment = {{"OCF_RESOURCE_INSTANCE", "u:1"},
                       {"OCF_RESKEY_CRM_meta_on_node", "alpha"},
                       {"OCF_RESKEY_CRM_meta_globally_unique", "true"}};
  EXPECT_EQ(bench.run({"crm_master", "-l", "reboot", "-v", "5"}).code, 0);
  EXPECT_EQ(bench.run({"crm_attribute", "-p", "u:0", "-v", "7"}).code, 0);
  EXPECT_EQ(bench.run({"crm_attribute", "-l", "reboot", "-n", "master-u:1", "-Gq"}).out, "5\n");
  EXPECT_EQ(bench.run({"crm_attribute", "-l", "reboot", "-n", "master-u:0", "-Gq"}).out, "7\n");
}

TEST(Compatibility, NodeNamesAreTakenInAnyLetterCase) {
  Bench bench(kTwoNodes);
  EXPECT_EQ(bench.run({"crm_standby", "-N", "BETA", "-v", "on"}).code, 0);
  EXPECT_EQ(bench.run({"crm_standby", "-N", "beta", "-G", "-Q"}).out, "on\n");
  EXPECT_EQ(bench.run({"attrd_updater", "-N", "ALPHA", "-n", "a", "-U", "1"}).code, 0);
  EXPECT_EQ(bench.run({"attrd_updater", "-N", "Alpha", "-n", "a", "-Q"}).out,
            "name=\"a\" host=\"alpha\" value=\"1\"\n");
  EXPECT_EQ(bench.run({"crm_resource", "-r", "d", "--ban", "-N", "beta"}).code, 0);
  EXPECT_THAT(bench.document.serialize(), HasSubstr(R"(node="Beta" score="-INFINITY")"));
  EXPECT_EQ(bench.run({"crm_resource", "-r", "d", "--clear", "-N", "BETA"}).out,
            "Removing constraint: cli-ban-d-on-Beta\n");
  EXPECT_EQ(bench.run({"crm_resource", "-r", "d", "--ban", "-N", "gamma"}).code, 105);
}

TEST(Compatibility, AResourceCanBeBannedForAWhileFromSeveralNodes) {
  Bench bench(kTwoNodes);
  for (const char* node : {"alpha", "Beta"})
    EXPECT_EQ(bench.run({"crm_resource", "-r", "d", "-B", "-N", node, "-u", "PT1H", "-Q"}).err, "");
  EXPECT_EQ(bench.run({"crm_rule", "-c", "-r", "cli-ban-d-on-Beta-rule"}).code, 0);
}

TEST(Compatibility, RulesAreJudgedByTheirDates) {
  Bench bench(kTwoNodes);
  for (const auto& [rule, code] : std::map<std::string, int>{
           {"past", 110}, {"future", 111}, {"over", 110}, {"now", 0}, {"plain", 3}, {"absent", 105}})
    EXPECT_EQ(bench.run({"crm_rule", "--check", "--rule", rule, "-X", "-"}, std::string(kTwoNodes)).code,
              code)
        << rule;
  EXPECT_EQ(bench.run({"crm_rule", "-c", "-r", "over", "-d", "2000-06-01"}).code, 111);
  EXPECT_EQ(bench.run({"crm_rule", "-c", "-r", "over", "-d", "1678-01-01"}).code, 111);
  EXPECT_EQ(bench.run({"crm_rule", "-c", "-r", "over", "-d", "2261-12-31"}).code, 110);
  for (const char* date : {"1677-12-31", "2262-01-01", "9999-12-31"}) {
    const auto refused = bench.run({"crm_rule", "-c", "-r", "over", "-d", date});
    EXPECT_NE(refused.code, 0) << date;
    EXPECT_NE(refused.err.find("outside the years 1678 to 2261"), std::string::npos) << refused.err;
  }
}

TEST(Compatibility, EachClusterPropertyIsDescribedByOneDaemon) {
  Bench bench(kTwoNodes);
  for (const auto& [daemon, option] : {std::pair{"pacemaker-based", "enable-acl"},
                                       {"pacemaker-controld", "dc-deadtime"},
                                       {"pacemaker-schedulerd", "no-quorum-policy"},
                                       {"pacemaker-fenced", "pcmk_host_list"}}) {
    const std::string metadata = bench.run({daemon, "metadata"}).out;
    EXPECT_THAT(metadata, HasSubstr(fmt::format("<parameter name=\"{}\"", option)));
    EXPECT_EQ(metadata.find("\"stonith-enabled\"") != std::string::npos,
              daemon == std::string("pacemaker-schedulerd"));
  }
  EXPECT_TRUE(bench.run({"pacemaker-controld", "version"}).out.starts_with("CRM Version: 2.1.5 "));
}

TEST(Compatibility, AnOldNodeListIsFittedToTheCluster) {
  const auto saved = cib::parse_xml(R"(<nodes><node id="2" uname="ALPHA"><instance_attributes id="nodes-2">
      <nvpair id="nodes-2-rack" name="rack" value="7"/></instance_attributes></node>
      <node id="9" uname="gone"/><node id="r" uname="r" type="remote"><instance_attributes id-ref="nodes-2"/></node></nodes>)");
  const auto current = cib::parse_xml(R"(<nodes><node id="1" uname="alpha"/>
      <node id="2" uname="beta"><instance_attributes id="nodes-2"/></node></nodes>)");
  std::vector<ClusterInfo::Node> members(2);
  members[0].name = "alpha";
  members[1].name = "beta";
  std::vector<std::string> told;
  for (const NodeListChange& change : fit_node_list(saved->first_child(), current->first_child(), members))
    told.push_back(change.node);
  EXPECT_THAT(told, ElementsAre("ALPHA", "gone", "beta"));
  EXPECT_EQ(cib::to_xml(saved->first_child()),
            R"(<nodes><node id="1" uname="alpha"><instance_attributes id="nodes-1">)"
            R"(<nvpair id="nodes-1-rack" name="rack" value="7"/></instance_attributes></node>)"
            R"(<node id="r" uname="r" type="remote"><instance_attributes id-ref="nodes-1"/></node>)"
            R"(<node id="2" uname="beta"><instance_attributes id="nodes-2"/></node></nodes>)");
}

TEST(Compatibility, AFailedStartIsListedOnlyWithFailures) {
  std::string xml(kTwoNodes);
  xml.replace(xml.find("<status/>"), std::string_view("<status/>").size(), R"(<status>
<node_state id="1" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1">
<lrm_resources><lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="d_last_failure_0" operation_key="d_start_0" operation="start" call-id="2" rc-code="1"
 op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:1;1:1:0:x"/>
<lrm_rsc_op id="d_last_0" operation_key="d_stop_0" operation="stop" call-id="3" rc-code="0"
 op-status="0" interval="0" transition-key="1:2:0:x" transition-magic="0:0;1:2:0:x"/>
</lrm_resource></lrm_resources></lrm></node_state></status>)");
  Bench bench(xml);
  EXPECT_EQ(bench.run({"crm_resource", "-O"}).out, "");  // As Pacemaker's tool.
  EXPECT_THAT(bench.run({"crm_resource", "-O", "--with-failures"}).out,
              testing::EndsWith("Stopped: d_start_0 (node=alpha, call=2, rc=1): complete\n"));
}

TEST(Compatibility, LongLinesAreWrappedAtWords) {
  EXPECT_THAT(wrapped("  * d start on n1 returned 'not configured'", 28),
              ElementsAre("  * d start on n1 returned", "      'not configured'"));
  EXPECT_THAT(wrapped("", 30), ElementsAre(""));
  EXPECT_THAT(wrapped("\xc3\xa9\xc3\xa9\xc3\xa9", 2), ElementsAre("\xc3\xa9\xc3\xa9", "\xc3\xa9"));
}

}  // namespace
}  // namespace systole::cli::compatibility
