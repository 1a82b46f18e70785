#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cib/acl/operations.h"
#include "cib/document/check.h"

namespace systole::cib::acl {
namespace {

using testing::HasSubstr;
using testing::Not;
using OpKind = Op::Kind;

constexpr const char* kReadAll = R"(kind="read" xpath="/cib")";
constexpr const char* kWriteAll = R"(kind="write" xpath="/cib")";
constexpr const char* kDenyPasswords = R"(kind="deny" xpath="//nvpair[@name='passwd']")";
constexpr const char* kWriteTargetRole =
    R"(kind="write" xpath="//meta_attributes/nvpair[@name='target-role']")";
constexpr const char* kStopWeb =
    R"(<primitive id="web"><meta_attributes id="m"><nvpair id="t" name="target-role" value="Stopped"/>)"
    "</meta_attributes></primitive>";

Op op_of(OpKind kind, std::string xml, std::string xpath = {}, std::string section = {}) {
  return {.kind = kind, .section = std::move(section), .xpath = std::move(xpath), .xml = std::move(xml)};
}

class Acl : public testing::Test {
 protected:
  // A role with these permissions, for the user bob and the group ops.
  void grant(std::initializer_list<const char*> permissions) {
    std::string role;
    int number = 0;
    for (const char* attributes : permissions)
      role += fmt::format(R"(<acl_permission id="p{}" {}/>)", ++number, attributes);
    document =
        Document::parse(
            fmt::format(
                R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="5" num_updates="0" dc-uuid="1"><configuration>
           <crm_config/><nodes/><resources>
           <primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>
           <primitive id="db" class="ocf" provider="pacemaker" type="Dummy"><instance_attributes id="db-set">
           <nvpair id="db-passwd" name="passwd" value="sesame"/><nvpair id="db-port" name="port" value="5432"/>
           </instance_attributes></primitive></resources><constraints/>
           <acls><acl_target id="x" name="bob"><role id="r"/></acl_target><acl_group id="ops"><role id="r"/></acl_group>
           <acl_role id="r">{}</acl_role></acls></configuration><status/></cib>)",
                role))
            .value();
  }
  Permissions bobs() const { return permissions_of(document, {"bob", {}}); }
  std::string read(const std::string& xpath = {}) const {
    const auto answer = query(document, bobs(), op_of(OpKind::kQuery, "", xpath));
    return answer ? *answer : answer.error().message;
  }
  // "done" after applying it, or why not.
  std::string change(const Op& op) {
    const auto patch = authorize(document, bobs(), op);
    if (!patch) return (patch.error().code == Errc::kDenied ? "denied: " : "") + patch.error().message;
    const auto applied = apply(document, *patch);
    return applied ? "done" : applied.error().message;
  }

  Document document = Document::empty();
};

TEST_F(Acl, RolesGoToUsersByNameAndToGroups) {
  grant({kReadAll});
  EXPECT_EQ(bobs().size(), 1U);
  EXPECT_EQ(permissions_of(document, {"ann", {"users", "ops"}}).size(), 1U);
  EXPECT_TRUE(permissions_of(document, {"x", {"bob"}}).empty());
  EXPECT_TRUE(permissions_of(document, {"ops", {}}).empty());
}

TEST_F(Acl, WithoutAPermissionNothingIsAllowed) {
  grant({});
  EXPECT_EQ(read(), "may not read any part of the CIB");
  EXPECT_THAT(change(op_of(OpKind::kModify, kStopWeb)), HasSubstr("denied"));
}

TEST_F(Acl, ElementsAroundAReadableOneKeepOnlyTheirIds) {
  grant({R"(kind="read" reference="db-port")"});
  EXPECT_THAT(read(), testing::AllOf(HasSubstr(R"(<primitive id="db">)"), HasSubstr("5432"),
                                     HasSubstr(R"(epoch="5")"), Not(HasSubstr("passwd")),
                                     Not(HasSubstr("web")), Not(HasSubstr("dc-uuid"))));
}

TEST_F(Acl, ADeeperPermissionWinsAndOnOneElementDenyWins) {
  grant({kReadAll, R"(kind="deny" object-type="instance_attributes")", R"(kind="read" reference="db-port")",
         R"(kind="write" reference="web")", R"(kind="deny" reference="web")"});
  EXPECT_THAT(read(), testing::AllOf(HasSubstr("5432"), Not(HasSubstr("sesame")),
                                     Not(HasSubstr("<primitive id=\"web"))));
}

TEST_F(Acl, ReadTakesNoWriteAccessAway) {
  grant({kWriteAll, R"(kind="read" reference="web")"});
  EXPECT_EQ(change(op_of(OpKind::kModify, kStopWeb)), "done");
}

TEST_F(Acl, AnAttributeNarrowsAnObjectType) {
  grant({R"(kind="read" object-type="nvpair" attribute="id-ref")",
         R"(kind="read" object-type="primitive" attribute="x")"});
  EXPECT_EQ(read(), "may not read any part of the CIB");
}

TEST_F(Acl, AQueryCannotTestAHiddenValue) {
  grant({kReadAll, kDenyPasswords});
  EXPECT_THAT(read("//primitive[instance_attributes/nvpair/@value='sesame']"),
              HasSubstr("nothing in the CIB"));
}

TEST_F(Acl, AWritableElementComesAndGoesWithItsScaffolding) {
  grant({kReadAll, kWriteTargetRole});
  EXPECT_EQ(change(op_of(OpKind::kModify, kStopWeb)), "done");
  EXPECT_THAT(read(), HasSubstr("Stopped"));
  EXPECT_EQ(change(op_of(OpKind::kModify, R"(<nvpair id="t" name="is-managed"/>)")),
            "denied: may not change "
            "/cib/configuration/resources/primitive[@id='web']/meta_attributes[@id='m']/nvpair[@id='t']");
  EXPECT_THAT(change(op_of(OpKind::kModify, R"(<meta_attributes id="m" score="1"/>)")), HasSubstr("denied"));
  EXPECT_THAT(change(op_of(OpKind::kDelete, R"(<primitive id="web"/>)")),
              HasSubstr("denied: may not delete"));
  EXPECT_EQ(change(op_of(OpKind::kDelete, R"(<meta_attributes id="m"/>)")), "done");
}

TEST_F(Acl, EveryKindOfOperationIsJudgedByItsEffect) {
  grant({kReadAll, kWriteTargetRole});
  const std::string before = document.serialize();
  Document reordered = document.clone();
  reordered.section("resources").append_move(reordered.section("resources").first_child());
  for (const Op& op : {
           op_of(OpKind::kCreate, R"(<primitive id="new" class="lsb" type="x"/>)"),
           op_of(OpKind::kCreate, R"(<acl_target id="eve"><role id="r"/></acl_target>)", "", "acls"),
           op_of(OpKind::kModify, R"(<cib admin_epoch="9"/>)"),
           op_of(OpKind::kModify, R"(<cib epoch="99"/>)"),
           op_of(OpKind::kModify, R"(<cib dc-uuid="2"/>)"),
           op_of(OpKind::kModify, R"(<status><node_state id="1" uname="n1"/></status>)"),
           op_of(OpKind::kReplace, "<resources/>"),
           op_of(OpKind::kReplace, reordered.serialize()),
           op_of(OpKind::kPatch, diff(document, reordered, false)),
           op_of(OpKind::kDeleteAll, "", "//nvpair"),
           op_of(OpKind::kDelete, R"(<acl_role id="r"/>)"),  // Invalid too.
           op_of(OpKind::kErase, ""),
           op_of(OpKind::kBump, ""),
           op_of(OpKind::kUpgrade, ""),
       })
    EXPECT_THAT(change(op), testing::StartsWith("denied")) << op.xml << op.xpath;
  EXPECT_EQ(document.serialize(), before);
}

TEST_F(Acl, AReferenceGrantsNoOtherElementUnderItsId) {
  grant({kReadAll, R"(kind="write" reference="db-port")"});
  EXPECT_EQ(change(op_of(OpKind::kModify, R"(<nvpair id="db-port" value="1"/>)")), "done");
  EXPECT_THAT(change(op_of(OpKind::kCreate,
                           R"(<acl_target id="db-port" name="eve"><role id="r"/></acl_target>)", "", "acls")),
              HasSubstr("denied: may not create <acl_target"));
}

TEST_F(Acl, WritingBackWhatWasReadNeverDeletesWhatWasHidden) {
  grant({kWriteAll, kDenyPasswords});
  EXPECT_EQ(change(op_of(OpKind::kReplace, read())), "denied: may not change a hidden part of the CIB");
  EXPECT_THAT(change(op_of(OpKind::kDelete, R"(<primitive id="db"/>)")), HasSubstr("denied"));
  const Document seen = Document::parse(read()).value();
  Document edited = seen.clone();
  edited.root().select_node("//nvpair[@id='db-port']").node().attribute("value") = "1";
  edited.set_version({0, 6, 0});
  EXPECT_EQ(change(op_of(OpKind::kPatch, diff(seen, edited, true))), "done");
  EXPECT_THAT(document.serialize(), HasSubstr("sesame"));
}

TEST_F(Acl, OfAWholeCibThatIsGivenForOneSectionOnlyThatSectionIsJudged) {
  const auto replace_resources = [&] {
    const Document given = document.clone();
    pugi::xml_node primitive = given.section("resources").select_node(".//primitive").node();
    primitive.remove_attribute("description");
    primitive.append_attribute("description") = "new";
    given.section("acls").remove_children();
    return change(op_of(OpKind::kReplace, given.serialize(), "", "resources"));
  };
  grant({R"(kind="deny" xpath="/cib")", R"(kind="write" xpath="//resources")"});
  EXPECT_EQ(replace_resources(), "done");
  EXPECT_THAT(document.serialize(),
              testing::AllOf(HasSubstr(R"(description="new")"), HasSubstr("<acl_role")));
  grant({kWriteAll, kDenyPasswords});
  EXPECT_EQ(replace_resources(), "denied: may not change a hidden part of the CIB");
}

TEST_F(Acl, ARightGuessOfAHiddenValueIsAnsweredLikeAWrongOne) {
  grant({kWriteAll, kDenyPasswords});
  const auto attempts = [](const std::string& guess) {
    const std::string pair = fmt::format(R"(<nvpair id="db-passwd" name="passwd" value="{}"/>)", guess);
    const std::string owner = fmt::format("//primitive[instance_attributes/nvpair/@value='{}']", guess);
    const auto patch = [](const std::string& path, const std::string& name, const std::string& value) {
      return op_of(
          OpKind::kPatch,
          fmt::format(R"(<diff format="2"><change operation="modify" path="{}"><change-list>)"
                      R"(<change-attr name="{}" operation="set" value="{}"/></change-list></change></diff>)",
                      path, name, value));
    };
    return std::vector{
        op_of(OpKind::kModify, pair),
        op_of(OpKind::kReplace, pair),
        op_of(OpKind::kDelete, fmt::format(R"(<nvpair value="{}"/>)", guess)),
        op_of(OpKind::kModify, fmt::format(R"(<other value="{}"/>)", guess), "//nvpair[@name='passwd']"),
        op_of(OpKind::kModify, R"(<primitive description="d"/>)", owner),
        patch(owner, "description", "d"),
        patch("//nvpair[@id='db-passwd']", "value", guess)};
  };
  for (const char* guess : {"sesame", "barley"})
    for (const Op& op : attempts(guess))
      EXPECT_THAT(change(op), testing::StartsWith("denied")) << op.xml << op.xpath;
  EXPECT_EQ(change(op_of(OpKind::kDeleteAll, "", "//nvpair[@value='5432']")), "done");
}

TEST_F(Acl, AnAuthorizedChangeFitsNoLaterVersion) {
  grant({kReadAll, R"(kind="write" xpath="//primitive[@id='web']")"});
  const Op first = authorize(document, bobs(), op_of(OpKind::kDelete, "", "//primitive")).value();
  EXPECT_TRUE(apply(document, first));
  EXPECT_EQ(apply(document, first).error().code, Errc::kOld);
  EXPECT_THAT(read(), HasSubstr(R"(<primitive id="db")"));
}

TEST_F(Acl, ADenialThatCannotBeEvaluatedDeniesEverythingAndIsReported) {
  for (const char* denial :
       {R"(kind="deny" xpath="//nvpair[")", R"(kind="deny" xpath="//nvpair[//nvpair]")"}) {
    grant({kReadAll, denial});
    EXPECT_EQ(read(), "may not read any part of the CIB");
    ASSERT_EQ(check_configuration(document).size(), 1U);
    EXPECT_THAT(check_configuration(document)[0].message,
                HasSubstr("p2: this ACL permission denies its users all"));
  }
}

}  // namespace
}  // namespace systole::cib::acl
