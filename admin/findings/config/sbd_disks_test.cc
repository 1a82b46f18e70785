#include "admin/findings/config/sbd_disks.h"

#include <gmock/gmock.h>

#include "admin/findings/finding_text.h"
#include "admin/findings/silence.h"
#include "cib/fencing/sbd_report.h"
#include "tests/fixtures/fixtures.h"

namespace systole::cli {
namespace {

class SbdFindings : public testing::Test {
 protected:
  using Report = cib::fencing::SbdReport;
  std::string text() const { return health_text(sbd_disk_findings(reported(), {}, {"n1", "n2"})); }
  cib::Document reported() const {
    cib::Document document =
        cib::Document::parse(
            fmt::format(
                R"(<cib><configuration><nodes/><resources>{}</resources></configuration><status/></cib>)",
                resources))
            .value();
    for (const auto& [node, report] : reports) {
      pugi::xml_node state = document.section("status").append_child("node_state");
      state.append_attribute("uname") = node.c_str();
      pugi::xml_node pair = state.append_child("transient_attributes")
                                .append_child("instance_attributes")
                                .append_child("nvpair");
      pair.append_attribute("name") = cib::fencing::kSbdAttribute;
      pair.append_attribute("value") = cib::fencing::sbd_report_text(report).c_str();
    }
    return document;
  }

  const Report good{Report::Reader::kSystole,
                    Report::Survival::kSurvives,
                    Seconds(20),
                    {{"/dev/a", cib::fencing::SbdDisk::State::kGood, "", "uuid", Seconds(5), Seconds(20)}}};
  std::map<std::string, Report> reports{{"n1", good}, {"n2", good}};
  std::string resources = R"(<primitive id="pill" class="stonith" type="sbd"/>)";
};

TEST_F(SbdFindings, TheStoredReportIsReadAndANewerOneIsNot) {
  std::string stored = fixtures::content("../sbd/report");
  EXPECT_EQ(cib::fencing::parse_sbd_report(stored), good);
  EXPECT_EQ(cib::fencing::sbd_report_text(good) + "\n", stored);
  EXPECT_FALSE(cib::fencing::parse_sbd_report(stored.replace(stored.find("\"1\""), 3, "\"2\"")));
}

TEST_F(SbdFindings, EachDiskIsShownOnEachNode) {
  reports["n2"].disks[0].state = cib::fencing::SbdDisk::State::kNoSlot;
  EXPECT_THAT(text(), testing::StartsWith(
                          "ok     sbd      disk /dev/a on n1: read by systoled; watchdog 5 s, msgwait 20 s\n"
                          "WRONG  sbd      disk /dev/a on n2: the node has no slot on it\n"));
  reports.clear();
  resources.clear();
  EXPECT_EQ(text(), "");
}

TEST_F(SbdFindings, ThePauseThatANodeSurvivesIsLimitedByItsWatchdog) {
  ClusterInfo info;
  info.nodes.resize(2);
  info.silence_limit_ms = 8000;
  const cib::Document guarded = reported();
  EXPECT_THAT(health_text(silence_findings(info, &guarded)),
              testing::HasSubstr("up to 8.0 s, unless its daemon"));
  reports.clear();
  const cib::Document plain = reported();
  EXPECT_THAT(health_text(silence_findings(info, &plain)), testing::HasSubstr("up to 8.0 s;"));
}

TEST_F(SbdFindings, WhatDefeatsAFencingIsNamed) {
  const std::pair<std::function<void(Report&)>, const char*> cases[] = {
      {[](Report& r) { r.reader = Report::Reader::kNobody; },
       "WRONG  sbd      nothing reads the SBD slots of n2"},
      {[](Report& r) { r.disks[0].uuid = "other"; },
       "WRONG  sbd      the nodes do not have the same SBD disks"},
      {[](Report& r) { r.disks[0].msgwait = Seconds(60); }, "WRONG  sbd      pill has a timeout of 60 s"},
      {[](Report& r) { r.survival = Report::Survival::kShortTimeouts; },
       "with their watchdog timeout, 20 s would do"},
      {[](Report& r) { r.survival = Report::Survival::kForeignDevice; },
       "replace it by a device of the type stonith:sbd"}};
  for (const auto& [change, words] : cases) {
    reports["n2"] = good;
    EXPECT_THAT(text(), testing::Not(testing::HasSubstr(words)));
    change(reports["n2"]);
    EXPECT_THAT(text(), testing::HasSubstr(words));
  }
  reports.erase("n2");
  EXPECT_THAT(text(), testing::HasSubstr("n2 has not reported who reads its SBD slots"));
}

}  // namespace
}  // namespace systole::cli
