// What health and a commit say about the health checks of resources.
#include "admin/findings/checks/check_mistakes.h"
#include "admin/testing/verdicts.h"
#include "cib/document/member_release.h"
#include "pengine/config/operations.h"

namespace systole::cli {
namespace {

using testing::AllOf, testing::ElementsAre, testing::HasSubstr, testing::IsEmpty, testing::Not;

class CheckFindings : public Verdicts {
 protected:
  std::vector<std::string> mistakes(const std::string& configuration) {
    configure(configuration);
    std::vector<std::string> texts;
    for (const crm::Note& note : crm::health_check_mistakes(document_, local_time(input_.now)))
      texts.push_back((note.severity == crm::Note::Severity::kError ? "error " : "warning ") + note.text);
    return texts;
  }
  // The variables that the scheduler gives an action, and its timeout.
  cib::rules::AttributeMap variables(const char* resource, const char* task, Seconds interval = {}) {
    const auto config = pengine::engine::read_configuration(document_, local_time(input_.now));
    const pengine::engine::Call call{config.find_resource(resource), {}, task, interval};
    auto found = pengine::engine::call_options(config, call);
    pengine::engine::add_monitor_options(config, call, found);
    return found;
  }
  static std::string checked_app(const std::string& meta) {
    return "primitive app Dummy op monitor interval=10s meta " + meta + "\n";
  }
  static std::string checked_address(const std::string& meta) {
    return "primitive vip IPaddr2 params ip=10.77.0.100 op monitor interval=10s meta " + meta + "\n";
  }
  const std::string address_ = "primitive vip IPaddr2 params ip=10.77.0.100\n";
};

TEST_F(CheckFindings, ACheckOfAnAddressThatStartsLaterNeedsToSaySo) {
  const std::string url = "health-check=http://10.77.0.100:8099/";
  EXPECT_THAT(mistakes(checked_app(url) + address_ + "primitive log Dummy\ngroup shop app log"), IsEmpty());
  EXPECT_THAT(mistakes("order late Mandatory: shop vip"),
              ElementsAre(AllOf(HasSubstr("error app:"), HasSubstr("health-check-after=vip"))));
  EXPECT_THAT(wrong(), testing::Contains("bad-option app"));
  EXPECT_THAT(mistakes(checked_app(url + " health-check-after=vip")), IsEmpty());
  EXPECT_THAT(mistakes(checked_app(url + " health-check-after=pdu")),
              ElementsAre(HasSubstr("error app: health-check-after names pdu, which is no resource that")));
}

TEST_F(CheckFindings, AnAddressCannotPassTheCheckOfAServerBehindIt) {
  EXPECT_THAT(mistakes(checked_address("health-check=http://10.77.0.100:8080/") +
                       "primitive fs Filesystem\nprimitive web Dummy\ngroup site fs vip web"),
              ElementsAre(AllOf(HasSubstr("error vip:"), HasSubstr("health-check-after=web"))));
  EXPECT_THAT(mistakes("primitive db Dummy\norder first Mandatory: db site"),
              ElementsAre(HasSubstr("warning vip: if web, which starts later, answers")));
  EXPECT_THAT(mistakes("primitive web Dummy params arguments=\"--port 8080\""),
              ElementsAre(HasSubstr("error vip:")));
  EXPECT_THAT(mistakes("primitive db Dummy params port=8080"), IsEmpty());
}

TEST_F(CheckFindings, ACheckThatNeedsThePromotionNeedsToSaySo) {
  const std::string galera = "primitive db galera op monitor interval=10s ",
                    url = "meta health-check=tcp://127.0.0.1:3306";
  EXPECT_THAT(mistakes(galera + url + " health-check-role=Promoted"),
              ElementsAre(HasSubstr("in no promotable clone")));
  EXPECT_THAT(mistakes("clone all db meta promotable=true"), ElementsAre(HasSubstr("role=Promoted`")));
  EXPECT_THAT(
      mistakes(galera + "op monitor interval=9s role=Promoted " + url + " health-check-role=Promoted"),
      IsEmpty());
  EXPECT_THAT(mistakes(galera + url),
              ElementsAre(AllOf(HasSubstr("error db:"), HasSubstr("health-check-role=Promoted"))));
}

TEST_F(CheckFindings, AnAddressThatFollowsThePromotionNeedsBothAttributes) {
  EXPECT_THAT(mistakes(checked_app("health-check=tcp://10.77.0.100:5432") + address_ +
                       "clone all app meta promotable=true\norder late Mandatory: all:promote vip:start"),
              ElementsAre(HasSubstr("health-check-after=vip and health-check-role=Promoted")));
}

TEST_F(CheckFindings, WhatAnOlderMemberCannotRunIsRefused) {
  const pugi::xml_node state = cib::node_state(document_, "n2");
  put(state, cib::kReleaseAttribute, "0.4.0");
  put(state, cib::kLevelAttribute, 5);
  put(state, "incarnation", 1);
  EXPECT_THAT(mistakes(checked_app("health-check=http://127.0.0.1/")), IsEmpty());
  for (const char* meta : {"health-check=http://me@127.0.0.1/", "health-check=sip://127.0.0.1",
                           "health-check=http://127.0.0.1/ health-check-strict=true"})
    EXPECT_THAT(mistakes(checked_app(meta)), ElementsAre(HasSubstr("needs a newer release of Systole on n2")))
        << meta;
  put(state, cib::kLevelAttribute, 6);
  EXPECT_THAT(mistakes(""), IsEmpty());
}

TEST_F(CheckFindings, APlainConnectionToMysqlIsAdvisedAgainstUnlessItIsOnLoopback) {
  EXPECT_THAT(mistakes(address_ + checked_app("health-check=tcp://10.77.0.100:3306")),
              ElementsAre(HasSubstr("use mysql:// or 127.0.0.1")));
  EXPECT_THAT(mistakes(checked_app("health-check=tcp://127.0.0.1:3306")), IsEmpty());
}

TEST_F(CheckFindings, HealthNamesACheckOnAGroup) {
  run("primitive app Dummy\ngroup g app meta health-check=http://127.0.0.1:1/");
  expect_wrong({"bad-option g"});
  EXPECT_THAT(text(), HasSubstr("g: health-check has no effect there"));
}

TEST_F(CheckFindings, AStartThatWaitsForACheckGetsTwoMinutesUnlessATimeoutIsSet) {
  configure(checked_app("health-check=tcp://127.0.0.1:1") + address_ + "group g app vip");
  EXPECT_EQ(variables("app", "start").get("timeout"), "120000");
  EXPECT_EQ(variables("app", "stop").get("timeout"), "20000");
  EXPECT_EQ(variables("vip", "start").get("timeout"), "20000");
  configure("op_defaults timeout=30s");
  EXPECT_EQ(variables("app", "start").get("timeout"), "30000");
}

TEST_F(CheckFindings, ACheckThatNeedsALaterResourceIsOffWhileThatIsStoppedOnPurpose) {
  configure(checked_app("health-check=tcp://10.77.0.100:1 health-check-after=vip") + address_ +
            "primitive log Dummy\ngroup g app log vip");
  const auto is_checked = [&] {
    return variables("app", "monitor", Seconds(10)).contains("CRM_meta_health_check");
  };
  EXPECT_EQ(variables("app", "start").get("timeout"), "20000");
  EXPECT_FALSE(variables("app", "start").contains("CRM_meta_health_check"));
  EXPECT_TRUE(is_checked());
  configure("primitive log Dummy meta target-role=Stopped");
  EXPECT_FALSE(is_checked());
  configure("primitive log Dummy\nprimitive vip IPaddr2 meta maintenance=true");
  EXPECT_FALSE(is_checked());
}

TEST_F(CheckFindings, ABusyServerIsNotDownAndFailsHealthOnlyIfThatLasts) {
  run(checked_app("health-check=mysql://me@127.0.0.1") + "location home app 10: n1");
  const pugi::xml_node monitor = entry("n1", "app_monitor_10000");
  put(monitor, "degraded", "true");
  put(monitor, "impairment", "busy");
  put(monitor, "exit-reason", "Too many connections");
  pass(3600);
  expect_wrong({});
  EXPECT_THAT(text(),
              AllOf(HasSubstr("app is degraded on n1: Too many connections"), HasSubstr("raise its limits")));
  put(monitor, "impairment-lasts", "true");
  expect_wrong({"degraded app"});
}

TEST_F(CheckFindings, HealthNotesACertificateWhileItsMonitorRuns) {
  run(checked_app("health-check=https://127.0.0.1") + "location home app 10: n1");
  put(entry("n1", "app_monitor_10000"), "certificate-expires", epoch_seconds(input_.now) + 60);
  expect_wrong({});
  EXPECT_THAT(text(), HasSubstr("the certificate that the health check of app gets on n1 expires at"));
  pass(61);
  EXPECT_THAT(text(), HasSubstr("on n1 has expired at"));
  result("app", "stop", "n1");
  EXPECT_THAT(text(), Not(HasSubstr("certificate")));
}

TEST_F(CheckFindings, HealthNamesTheLikelyCauseOfAStartThatPassesNowhere) {
  run(checked_app("health-check=http://127.0.0.1/") +
      "primitive proxy Dummy\ngroup g app proxy\nlocation home g 10: n1");
  result("app", "start", "n1", 1);
  EXPECT_THAT(text(), Not(HasSubstr("health-check-after")));
  put(entry("n1", "app_last_0"), "impairment", "unproven");
  EXPECT_THAT(text(), HasSubstr("such as proxy, set the meta attribute health-check-after=proxy"));
  result("app", "start", "n2");
  EXPECT_THAT(text(), Not(HasSubstr("health-check-after")));
}

}  // namespace
}  // namespace systole::cli
