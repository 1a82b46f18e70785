// Explanations name the root cause and its remedy.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "pengine/plan_fixtures.h"
#include "report/explain_text.h"
#include "report/whatif_text.h"

namespace systole::pengine {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

cib::Document two_nodes(const std::string& resources, const std::string& constraints,
                        const std::string& status) {
  return *cib::Document::parse(cib(nv("stonith-enabled", "false"), resources, constraints, status));
}

std::string explained(const cib::Document& document, const std::string& resource) {
  return report::explanation_text(explain(document, {}, resource).value());
}

std::string failed_start(const std::string& id, int code) {
  std::string history = started(id);
  const std::string_view ok = R"(rc-code="0")";
  return history.replace(history.find(ok), ok.size(),
                         fmt::format(R"(rc-code="{}" exit-reason="no interface eth9")", code));
}

TEST(RootCause, WhatIfSaysThatQuorumIsLostAndWhatHelps) {
  const cib::Document document =
      two_nodes(dummy("d"), "", online("1", started("d")) + online("2", stopped("d")));
  const std::string text =
      report::what_if_text(what_if(document, {}, {"n1 dies"}, {.two_node = false}).value());
  EXPECT_THAT(text, HasSubstr("n2 alone has no quorum: with no-quorum-policy=stop, resources stop"));
  EXPECT_THAT(text, HasSubstr("Bring n1 back"));
  EXPECT_THAT(text, HasSubstr("two_node"));
  EXPECT_THAT(text, HasSubstr("the start of d on n2 is not possible: n2 alone has no quorum"));
  EXPECT_THAT(report::what_if_text(what_if(document, {}, {"n1 dies"}).value()), Not(HasSubstr("no quorum")));
}

TEST(RootCause, AFatalExitCodeBarsAllNodesUntilTheParametersAreFixed) {
  const std::string text = explained(
      two_nodes(dummy("ip"), "", online("1", stopped("ip")) + online("2", failed_start("ip", 6))), "ip");
  EXPECT_THAT(text,
              HasSubstr("start of ip on n2 failed with exit code 6, 'not configured' (no interface eth9)"));
  EXPECT_THAT(text, HasSubstr("This exit code bars ip from all nodes. Fix its parameters first"));
  EXPECT_THAT(text,
              HasSubstr("if the parameters of ip are fixed and then its failures on n2 are cleaned up"));
  EXPECT_THAT(text, Not(HasSubstr("if the failures of ip")));
}

TEST(RootCause, AMissingProgramBarsOneNode) {
  const std::string text = explained(
      two_nodes(dummy("ip"), "", online("1", stopped("ip")) + online("2", failed_start("ip", 5))), "ip");
  EXPECT_THAT(text, HasSubstr("This exit code bars ip from n2. Install what it needs there first"));
  EXPECT_THAT(text, HasSubstr("is to run on n1"));
}

TEST(RootCause, ABlockedStartIsTracedToTheEndOfItsChain) {
  const std::string constraints =
      R"(<rsc_order id="ab" first="a" then="b"/><rsc_order id="bc" first="b" then="c"/>
      <rsc_location id="l1" rsc="a" node="n1" score="-INFINITY"/><rsc_location id="l2" rsc="a" node="n2" score="-INFINITY"/>)";
  const std::string text =
      explained(two_nodes(dummy("a") + dummy("b") + dummy("c"), constraints, online("1") + online("2")), "c");
  EXPECT_THAT(text, HasSubstr("it depends on the start of a, but no node can run a"));
}

TEST(RootCause, AScoreAloneIsOfferedForABannedNodeOnlyWithHowItEndsTheBan) {
  const auto text = [](const std::string& constraints) {
    return explained(two_nodes(dummy("a") + dummy("b"), constraints, online("1") + online("2")), "a");
  };
  EXPECT_THAT(text(R"(<rsc_location id="l" rsc="a" node="n2" score="-INFINITY"/>)"),
              Not(HasSubstr("* if a location constraint gives")));
  EXPECT_THAT(text(R"(<rsc_location id="l" rsc="b" node="n1" score="100"/>
                      <rsc_colocation id="k" rsc="a" with-rsc="b" score="INFINITY"/>)"),
              HasSubstr("gives a a score of 101 on n2, which ends the ban by moving b"));
}

TEST(RootCause, AGuestIsNotAskedToJoin) {
  const std::string vm =
      R"(<primitive id="vm" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="m">)" +
      nv("remote-node", "g1") + nv("target-role", "Stopped") + "</meta_attributes></primitive>";
  const std::string text = explained(two_nodes(vm + dummy("a"), "", online("1") + online("2")), "a");
  EXPECT_THAT(text, HasSubstr("Why not g1"));
  EXPECT_THAT(text, Not(HasSubstr("g1 joins")));
}

TEST(RootCause, AShortageIsToldInNumbers) {
  const auto needing = [](const std::string& id, const char* memory) {
    return fmt::format(
        R"(<primitive id="{0}" class="ocf" provider="pacemaker" type="Dummy"><utilization id="{0}-u">{1}</utilization></primitive>)",
        id, nv("memory", memory));
  };
  std::string xml = cib(nv("stonith-enabled", "false") + nv("placement-strategy", "utilization"),
                        needing("a", "3") + needing("b", "2"), "", online("1") + online("2"));
  xml.replace(xml.find(R"(uname="n1"/>)"), 12,
              R"(uname="n1"><utilization id="u">)" + nv("memory", "4") + "</utilization></node>");
  EXPECT_THAT(explained(*cib::Document::parse(xml), "b"), HasSubstr("(memory: 2 needed, 1 left)"));
}

TEST(RootCause, AMissingPromotionScoreIsNamed) {
  const std::string clone = R"(<clone id="c"><meta_attributes id="m">)" + nv("promotable", "true") +
                            "</meta_attributes>" + dummy("d") + "</clone>";
  EXPECT_THAT(explained(two_nodes(clone, "", online("1") + online("2")), "c"),
              HasSubstr("neither the agent nor a constraint has given it a promotion score"));
}

TEST(RootCause, NothingToDoIsSaidSo) {
  const cib::Document document =
      two_nodes(dummy("d"), "", online("1", started("d")) + online("2", stopped("d")));
  EXPECT_THAT(explained(document, "d"), HasSubstr("No action is planned for d."));
  EXPECT_THAT(report::survey_text(survey(document, {}), false),
              HasSubstr("2 nodes, 1 resource and 0 fencing devices"));
}

}  // namespace
}  // namespace systole::pengine
