#include "admin/findings/host/missing_secrets.h"

#include <gmock/gmock.h>

#include "admin/session/document_session.h"
#include "ipc/systole.pb.h"

namespace systole::cli {
namespace {

using testing::HasSubstr;

// The device has its secret from a template, and app by reference.
constexpr const char* kSecretsCib = R"(<cib><configuration><resources>
<template id="bmc" class="stonith" type="ipmi"><instance_attributes id="login">
<nvpair id="p" name="password" value="lrm://"/></instance_attributes></template>
<primitive id="bmc2" template="bmc"/>
<primitive id="bmc3" template="bmc"><instance_attributes id="own"><nvpair id="q" name="password" value="plain"/>
</instance_attributes></primitive>
<group id="g"><primitive id="app" class="ocf" type="Dummy"><instance_attributes id-ref="login"/></primitive></group>
</resources><constraints><rsc_location id="ban" rsc="bmc2" node="n4" score="-INFINITY"/></constraints>
</configuration><status/></cib>)";

// Its member n2 has every secret, and n3 is absent.
class SecretsSession : public DocumentSession {
 public:
  SecretsSession() : DocumentSession(Place::kLive, "live", {}, {}, "crm", "root") { n1.set_node("n1"); }

  Result<ipc::Response> ask_daemon(const ipc::Request& request, Duration /*timeout*/) override {
    asked.push_back(request.secret().resource());
    ipc::Response response;
    *response.add_answers() = n1;
    response.add_answers()->set_node("n2");
    response.add_answers()->set_state(ipc::NodeAnswer::ABSENT);
    response.MergeFrom(more);
    return response;
  }
  std::vector<Finding> findings() {
    return secret_findings(*this, cib::Document::parse(kSecretsCib).value());
  }

  ipc::NodeAnswer n1;
  ipc::Response more;
  std::vector<std::string> asked;
};

TEST(MissingSecretsTest, OnlySecretsAreCheckedAndAnAbsentNodeIsNoFault) {
  SecretsSession session;
  EXPECT_EQ(session.findings().at(0).grade, Finding::Grade::kGood);
  EXPECT_THAT(session.asked, testing::ElementsAre("bmc2", "app"));
  EXPECT_TRUE(secret_findings(session, cib::Document::empty()).empty());
}

TEST(MissingSecretsTest, AMissingSecretIsWrong) {
  SecretsSession session;
  session.n1.set_state(ipc::NodeAnswer::FAILED);
  const std::vector<Finding> findings = session.findings();
  ASSERT_EQ(findings.size(), 2U);
  EXPECT_EQ(findings[0].grade, Finding::Grade::kWrong);
  EXPECT_THAT(findings[0].text, HasSubstr("n1 cannot rely on secret password of fencing device bmc2"));
  EXPECT_THAT(findings[0].remedy, HasSubstr("(n2 has one): cibsecret sync"));
  EXPECT_EQ(findings[1].grade, Finding::Grade::kWrong);
}

TEST(MissingSecretsTest, ASilentMemberEndsTheCheckWithANote) {
  SecretsSession session;
  session.n1.set_state(ipc::NodeAnswer::FAILED);
  session.n1.set_timed_out(true);
  const std::vector<Finding> findings = session.findings();
  ASSERT_EQ(findings.size(), 1U);
  EXPECT_THAT(findings[0].text, HasSubstr("not checked"));
  EXPECT_EQ(session.asked.size(), 1U);
}

TEST(MissingSecretsTest, ASilentMemberDoesNotHideWhatAnotherLacks) {
  SecretsSession session;
  session.n1.set_state(ipc::NodeAnswer::FAILED);
  ipc::NodeAnswer& silent = *session.more.add_answers();
  silent.set_state(ipc::NodeAnswer::FAILED);
  silent.set_timed_out(true);
  const std::vector<Finding> findings = session.findings();
  ASSERT_EQ(findings.size(), 2U);
  EXPECT_EQ(findings[0].grade, Finding::Grade::kWrong);
  EXPECT_THAT(findings[1].text, HasSubstr("not checked"));
}

TEST(MissingSecretsTest, NoHolderIsNamedIfValuesDiffer) {
  SecretsSession session;
  session.n1.set_state(ipc::NodeAnswer::FAILED);
  session.more.add_items("n1");
  EXPECT_EQ(
      session.findings().at(0).remedy,
      "the members' values differ, so store the right one again: crm resource secret bmc2 set password");
}

TEST(MissingSecretsTest, ANodeThatIsBannedFromTheDeviceIsOnlyANote) {
  SecretsSession session;
  session.n1.set_node("n4");
  session.n1.set_state(ipc::NodeAnswer::FAILED);
  EXPECT_EQ(session.findings().at(0).grade, Finding::Grade::kNote);
}

}  // namespace
}  // namespace systole::cli
