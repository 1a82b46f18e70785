#include "cib/ops/formats.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cib/schema/schema.h"
#include "cib/schema/upgrade.h"

namespace systole::cib {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;

struct OldParts {
  std::string properties, resources, rest, schema = "pacemaker-1.2";
};

std::string nvpair(const std::string& name, const std::string& value) {
  return fmt::format(R"(<nvpair id="id-{0}" name="{0}" value="{1}"/>)", name, value);
}

Document old_cib(const OldParts& parts) {
  return *Document::parse(fmt::format(
      R"(<cib validate-with="{}" crm_feature_set="3.0.7" admin_epoch="0" epoch="4" num_updates="0"><configuration>
      <crm_config><cluster_property_set id="options">{}</cluster_property_set></crm_config>
      <nodes><node id="1" uname="n1" type="normal"/></nodes><resources>{}</resources><constraints/>{}
      </configuration><status/></cib>)",
      parts.schema, parts.properties, parts.resources, parts.rest));
}

std::string old_primitive(const std::string& inside) {
  return R"(<primitive id="a" class="ocf" provider="heartbeat" type="Dummy">)" + inside + "</primitive>";
}

// Upgrades as a tool does, and checks that the result is valid.
Document after_upgrade(const OldParts& parts) {
  Document document = old_cib(parts);
  const auto applied = apply(document, *with_formats_resolved(document, Op{.kind = Op::Kind::kUpgrade}));
  EXPECT_TRUE(applied) << applied.error().message;
  EXPECT_STREQ(document.root().attribute("validate-with").value(), kNewestSchema);
  for (const Finding& finding : validate(document)) ADD_FAILURE() << finding.message;
  return document;
}

std::string text_at(const Document& document, const std::string& path) {
  return pugi::xpath_query(("string(" + path + ")").c_str()).evaluate_string(document.root());
}

std::string setting(const Document& document, const std::string& below, const std::string& name) {
  return text_at(document, fmt::format("//{}/nvpair[@name='{}']/@value", below, name));
}

TEST(SchemaUpgrade, OldPropertiesBecomeDefaults) {
  const Document d = after_upgrade(
      {nvpair("default-action-timeout", "240s") + nvpair("default_resource_stickiness", "500") +
       nvpair("is-managed-default", "false") + nvpair("default-resource-failure-stickiness", "-INFINITY") +
       nvpair("stonith_enabled", "false") + nvpair("transition_idle_timeout", "77s") +
       nvpair("my_own", "1")});
  EXPECT_EQ(setting(d, "op_defaults/*", "timeout"), "240s");
  EXPECT_EQ(setting(d, "rsc_defaults/*", "resource-stickiness"), "500");
  EXPECT_EQ(setting(d, "rsc_defaults/*", "is-managed"), "false");
  EXPECT_EQ(setting(d, "rsc_defaults/*", "migration-threshold"), "1");
  EXPECT_EQ(setting(d, "crm_config/*", "stonith-enabled"), "false");
  EXPECT_EQ(setting(d, "crm_config/*", "cluster-delay"), "77s");
  EXPECT_EQ(setting(d, "crm_config/*", "my_own"), "1");
  EXPECT_EQ(text_at(d, "count(//crm_config//nvpair)"), "3");
  EXPECT_EQ(text_at(d, "//node/@type"), "member");
  EXPECT_EQ(d.version(), (Version{0, 5, 0}));
}

TEST(SchemaUpgrade, AConfiguredDefaultWinsAndTheLoserIsReported) {
  const OldParts parts{nvpair("default-resource-stickiness", "500"), "",
                       R"(<rsc_defaults><meta_attributes id="rd">)" + nvpair("resource-stickiness", "1") +
                           "</meta_attributes></rsc_defaults>"};
  EXPECT_EQ(setting(after_upgrade(parts), "rsc_defaults/*", "resource-stickiness"), "1");
  EXPECT_THAT(upgraded(old_cib(parts))->notes, Contains(HasSubstr("resource-stickiness=500")));
}

TEST(SchemaUpgrade, ADefaultKeepsItsRule) {
  const Document d = after_upgrade(
      {R"(<rule id="r" score="1"><date_expression id="e" operation="gt" start="2020-01-01"/></rule>)" +
       nvpair("default-resource-stickiness", "3")});
  EXPECT_EQ(setting(d, "rsc_defaults/*[rule/date_expression]", "resource-stickiness"), "3");
}

TEST(SchemaUpgrade, OperationOptionsGoWhereTheyAreReadToday) {
  const Document d =
      after_upgrade({"", old_primitive(
                             R"(<operations><op id="s" name="start" interval="0" requires="nothing"/>
         <op id="m" name="monitor" interval="10" requires="quorum"><instance_attributes id="i">)" +
                             nvpair("start-delay", "5") + nvpair("OCF_CHECK_LEVEL", "10") +
                             "</instance_attributes></op></operations>")});
  EXPECT_EQ(setting(d, "primitive/meta_attributes", "requires"), "nothing");
  EXPECT_EQ(setting(d, "op/meta_attributes", "start-delay"), "5");
  EXPECT_EQ(setting(d, "op/instance_attributes", "OCF_CHECK_LEVEL"), "10");
  EXPECT_EQ(text_at(d, "count(//op/@requires | //op//nvpair[@name='requires'] | //op[@id='s']/*)"), "0");
}

TEST(SchemaUpgrade, FencingCommandsAreRenamedAndAnIsolatedResourceIsDisabled) {
  const Document d =
      after_upgrade({"", old_primitive(R"(<instance_attributes id="i">)" + nvpair("pcmk_off_cmd", "down") +
                                       R"(</instance_attributes><meta_attributes id="m">)" +
                                       nvpair("isolation-wrapper", "docker") +
                                       nvpair("target-role", "Started") + "</meta_attributes>")});
  EXPECT_EQ(setting(d, "primitive/instance_attributes", "pcmk_off_action"), "down");
  EXPECT_EQ(setting(d, "primitive/meta_attributes", "target-role"), "Stopped");
}

TEST(SchemaUpgrade, OldAclsGrantTheSame) {
  const Document d = after_upgrade(
      {"", old_primitive(""),
       R"(<acls><acl_user id="u"><role_ref id="ro"/></acl_user><acl_user id="v"><read id="v1" xpath="/cib"/></acl_user>
         <acl_role id="ro"><write id="r1" tag="primitive" ref="a"/><deny id="r2" tag="nvpair"/><read id="r3" ref="a"/>
         </acl_role></acls>)"});
  EXPECT_EQ(text_at(d, "//acl_target[@id='u']/role/@id"), "ro");
  EXPECT_EQ(text_at(d, "//acl_role[@id=//acl_target[@id='v']/role/@id]/acl_permission[@kind='read']/@xpath"),
            "/cib");
  EXPECT_EQ(text_at(d, "//acl_permission[@id='r1'][@kind='write']/@xpath"), "//primitive[@id='a']");
  EXPECT_EQ(text_at(d, "//acl_permission[@id='r2'][@kind='deny']/@object-type"), "nvpair");
  EXPECT_EQ(text_at(d, "//acl_permission[@id='r3']/@reference"), "a");
}

TEST(SchemaUpgrade, CurrentSchemasAreNotRewritten) {
  for (const char* schema : {"pacemaker-3.0", "pacemaker-4.0", "none"})
    EXPECT_FALSE(upgraded(old_cib({nvpair("default-action-timeout", "1s"), "", "", schema}))) << schema;
}

TEST(NewerFormats, AreRefusedHoweverTheyCome) {
  const Document document = Document::empty();
  for (const auto& [name, value] :
       {std::pair("validate-with", "pacemaker-4.99"), std::pair("crm_feature_set", "9.0.0"),
        std::pair("crm_feature_set", "3.21.0")}) {
    Document newer = document.clone();
    newer.root().attribute(name) = value;
    for (const Op& op : {Op{.kind = Op::Kind::kReplace, .xml = newer.serialize()},
                         Op{.kind = Op::Kind::kModify, .xml = fmt::format(R"(<cib {}="{}"/>)", name, value)},
                         Op{.kind = Op::Kind::kPatch, .xml = diff(document, newer, false)}}) {
      const auto resolved = with_formats_resolved(document, op);
      ASSERT_FALSE(resolved) << op.xml;
      EXPECT_THAT(resolved.error().message, HasSubstr(value));
    }
    EXPECT_TRUE(with_formats_resolved(newer, Op{.kind = Op::Kind::kReplace, .xml = newer.serialize()}));
  }
  EXPECT_TRUE(with_formats_resolved(
      document, Op{.kind = Op::Kind::kModify,
                   .xml = R"(<cib validate-with="pacemaker-4.0" crm_feature_set="3.20.1"/>)"}));
}

}  // namespace
}  // namespace systole::cib
