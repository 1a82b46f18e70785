#include "cli/crm/takeover/host_settings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "admin/session/environment_files.h"

namespace systole::crm::takeover {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

Conversion checked_host(const PacemakerHost& host) {
  Conversion conversion{cib::Document::empty()};
  check_host_settings(host, conversion);
  return conversion;
}

TEST(PacemakerHostSettings, TheFilesAreReadAsSystemdReadsThem) {
  EXPECT_EQ(cli::parse_environment(
                "#A=1\n;B=2\n C = \"x y\" \nD='a\nE=b'\nF=one\\\ntwo\nexport G=1\nH=1\nH=it's\nI="),
            (lrmd::Environment{{"C", "x y"}, {"D", "a\nE=b"}, {"F", "onetwo"}, {"H", "it's"}, {"I", ""}}));
}

TEST(PacemakerHostSettings, EachVariableIsListedWithoutTheValuesOfAgents) {
  const Conversion found = checked_host({.variables = {{"PCMK_node_start_state", "standby"},
                                                       {"PCMK_debug", "yes"},
                                                       {"CIB_passwd", "secret"},
                                                       {"TOKEN", "secret"}}});
  EXPECT_THAT(found.notes, ElementsAre(StartsWith("Carried over: PCMK_node_start_state=standby"),
                                       "Carried over: TOKEN: agents inherit it", HasSubstr("every node")));
  EXPECT_THAT(found.warnings,
              ElementsAre(StartsWith("Lost: CIB_passwd: "), StartsWith("Lost: PCMK_debug=yes")));
}

TEST(PacemakerHostSettings, OneObstacleCostsAllSettingsOfTheUnit) {
  const std::string kept = "keeps After=iscsi.service in a.conf\n";
  EXPECT_THAT(checked_host({.unit_report = kept}).notes, Contains(StartsWith("Carried over once")));
  EXPECT_THAT(checked_host({.unit_report = kept + "blocks KillMode= in b.conf\n"}).warnings,
              ElementsAre(StartsWith("Lost until"), HasSubstr("KillMode= in b.conf")));
  EXPECT_THAT(checked_host({.unit_report = fail(Errc::kIo, "why")}).warnings,
              ElementsAre(HasSubstr("not checked: why")));
}

}  // namespace
}  // namespace systole::crm::takeover
