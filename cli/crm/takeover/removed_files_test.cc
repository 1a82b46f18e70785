#include "cli/crm/takeover/removed_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace systole::crm::takeover {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

TEST(RemovedFiles, EachUseGetsTheVerdictOfItsFile) {
  using enum UsedFile::As;
  Conversion found{cib::Document::empty()};
  check_removed_files({{kAlertAgent, "traps", "/a/snmp"},
                       {kAlertAgent, "mine", "/a/mine"},
                       {kAgent, "director", "/a/unit"},
                       {kAgent, "old", "/a/agent"},
                       {kParameter, "caller", "/a/agent"}},
                      "keeps pacemaker /a/snmp\nkeeps ldirectord /a/unit\nloses pacemaker-cli /a/agent\n",
                      found);
  EXPECT_THAT(found.notes,
              ElementsAre("Kept when the package pacemaker is removed: the agent of alert traps, /a/snmp"));
  EXPECT_THAT(found.warnings,
              ElementsAre(StartsWith("Missing for a moment when the package ldirectord is removed"),
                          HasSubstr("the file in a parameter of caller")));
  EXPECT_THAT(
      found.errors,
      ElementsAre(StartsWith("Lost when the package pacemaker-cli is removed: the agent of old, /a/agent")));
}

TEST(RemovedFiles, AFailedCheckIsNotTakenForAGoodOne) {
  Conversion found{cib::Document::empty()};
  check_removed_files({{UsedFile::As::kAgent, "old", "/a/agent"}}, fail(Errc::kIo, "why"), found);
  EXPECT_THAT(found.warnings, ElementsAre(HasSubstr("not checked: why")));
}

}  // namespace
}  // namespace systole::crm::takeover
