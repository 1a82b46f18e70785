// Explanations name the root cause and its remedy.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "pengine/plan_fixtures.h"
#include "report/cause_text.h"
#include "report/explain_text.h"
#include "report/whatif_text.h"

namespace systole::pengine {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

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

std::string transition(const cib::Document& document) {
  Options options;
  options.reasons = true;
  const Plan plan = schedule(document, options);
  return report::transition_text(*plan.reasons, explain_actions(document, plan));
}

std::string replaced(std::string text, std::string_view from, std::string_view to) {
  return text.replace(text.find(from), from.size(), to);
}

std::size_t occurrences(const std::string& text, std::string_view part) {
  std::size_t count = 0;
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++count;
  return count;
}

// The start of svc has failed on both nodes. `others` is further history of n1.
std::string svc_failed_everywhere(const std::string& others = "") {
  const auto node = [](const std::string& id, const std::string& history) {
    return replaced(online(id, failed_start("svc", 1) + history), "<lrm ",
                    "<transient_attributes><instance_attributes>" + nv("fail-count-svc#start_0", "INFINITY") +
                        "</instance_attributes></transient_attributes><lrm ");
  };
  return node("1", others) + node("2", "");
}

std::string absent(const std::string& id, const std::string& expected) {
  return fmt::format(
      R"(<node_state id="{0}" uname="n{0}" in_ccm="false" crmd="offline" join="down" expected="{1}"/>)", id,
      expected);
}

std::string promotable_db() {
  return R"(<clone id="db-clone"><meta_attributes id="m">)" + nv("promotable", "true") +
         "</meta_attributes>" + dummy("db") + "</clone>";
}

constexpr const char* kSvcCannotRun =
    "which cannot run:\n  * n1, n2: its start failed with exit code 1, 'error' (no interface eth9)\n";
constexpr const char* kWebWithPromotedDb =
    R"(<rsc_colocation id="k" rsc="web" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>)";

TEST(RootCause, AFailedPrimaryComesFirst) {
  const cib::Document document = two_nodes(
      dummy("front") + dummy("svc"),
      R"(<rsc_colocation id="k" rsc="front" with-rsc="svc" score="INFINITY"/>)", svc_failed_everywhere());
  EXPECT_THAT(explained(document, "front"),
              StartsWith(std::string("front needs svc (colocation constraint k), ") + kSvcCannotRun));
  EXPECT_THAT(explained(document, "svc"), Not(HasSubstr(" needs ")));
}

TEST(RootCause, ChainsLeadThroughColocationsGroupsAndOrders) {
  const std::string resources =
      dummy("front") + dummy("cache") + R"(<group id="g">)" + dummy("svc") + dummy("app") + "</group>";
  const std::string constraints = R"(<rsc_colocation id="k" rsc="front" with-rsc="cache" score="INFINITY"/>
                                     <rsc_order id="o" first="app" then="cache"/>)";
  for (const std::string& history : {std::string(), started("cache") + started("front")}) {
    const std::string text =
        explained(two_nodes(resources, constraints, svc_failed_everywhere(history)), "front");
    EXPECT_THAT(text, StartsWith(std::string("front needs cache (colocation constraint k), which needs app "
                                             "(order constraint o), which needs svc (group g), ") +
                                 kSvcCannotRun));
  }
}

TEST(RootCause, AnOrderAfterACloneNamesItsPrimitiveAndWhatHelps) {
  const std::string text =
      explained(two_nodes(dummy("front") + R"(<clone id="c">)" + dummy("svc") + "</clone>",
                          R"(<rsc_order id="o" first="c" then="front"/>)", svc_failed_everywhere()),
                "front");
  EXPECT_THAT(text, StartsWith(std::string("front needs svc (order constraint o), ") + kSvcCannotRun));
  EXPECT_THAT(text, HasSubstr("crm resource cleanup svc n1"));
}

TEST(RootCause, OptionalAndNegativeConstraintsAreNoNeeds) {
  for (const char* constraint : {R"(<rsc_colocation id="k" rsc="front" with-rsc="svc" score="100"/>)",
                                 R"(<rsc_colocation id="k" rsc="front" with-rsc="svc" score="-INFINITY"/>)",
                                 R"(<rsc_order id="o" kind="Optional" first="svc" then="front"/>)"})
    EXPECT_THAT(
        explained(two_nodes(dummy("front") + dummy("svc"), constraint, svc_failed_everywhere()), "front"),
        Not(HasSubstr(" needs ")));
}

TEST(RootCause, AChainEndsAtWhatWasStoppedOnPurpose) {
  const std::string app = replaced(
      dummy("app"), "/>",
      R"(><meta_attributes id="m">)" + nv("target-role", "Stopped") + "</meta_attributes></primitive>");
  const std::string constraints = R"(<rsc_colocation id="k" rsc="front" with-rsc="app" score="INFINITY"/>
                                     <rsc_colocation id="l" rsc="app" with-rsc="svc" score="INFINITY"/>)";
  const std::string text = explained(
      two_nodes(dummy("front") + app + dummy("svc"), constraints, svc_failed_everywhere()), "front");
  EXPECT_THAT(text, StartsWith("front needs app (colocation constraint k), which cannot run:\n"));
  EXPECT_THAT(text, HasSubstr("its target-role forbids it"));
}

TEST(RootCause, AMissingPromotionIsARootCause) {
  for (const char* constraint :
       {kWebWithPromotedDb,
        R"(<rsc_order id="o" first="db-clone" first-action="promote" then="web" then-action="start"/>)"}) {
    const std::string text =
        explained(two_nodes(dummy("web") + promotable_db(), constraint, online("1") + online("2")), "web");
    EXPECT_THAT(text, StartsWith("web needs db in the promoted role ("));
    EXPECT_THAT(text, Not(HasSubstr("no node can run db")));
    EXPECT_THAT(text, HasSubstr("which cannot be promoted:\n  * n1, n2: neither the agent nor a constraint"));
  }
}

TEST(RootCause, DependentsAreNamedAsSuchAndOnceForEachScore) {
  const std::string constraints = std::string(kWebWithPromotedDb) +
                                  R"(<rsc_location id="l" rsc="ip" node="n1" score="100"/>
         <rsc_location id="p" rsc="db-clone" role="Promoted" node="n1" score="5"/>)";
  const std::string web = R"(<group id="web">)" + dummy("fs") + dummy("ip") + "</group>";
  const std::string text =
      explained(two_nodes(web + promotable_db(), constraints, online("1") + absent("2", "down")), "db-clone");
  EXPECT_THAT(text, HasSubstr("dependent resource ip counts +200")) << "dependents count twice for promotion";
  EXPECT_EQ(occurrences(text.substr(text.find("Why promoted")), "dependent resource ip"), 1U) << text;
  EXPECT_THAT(text, Not(HasSubstr("it must run with")));
  EXPECT_THAT(text, HasSubstr("  Why not n2:\n    * the node is offline\n\n"));
}

TEST(RootCause, AFailedStopIsReportedOnceAndAsABlock) {
  const std::string last = replaced(stopped("d"), R"(rc-code="0")", R"(rc-code="1")");
  const std::size_t begin = last.find("<lrm_rsc_op"), end = last.find("</lrm_resource>");
  const std::string failure = replaced(last.substr(begin, end - begin), "_last_0", "_last_failure_0");
  const std::string history = replaced(last, "</lrm_resource>", failure + "</lrm_resource>");
  const std::string text = explained(two_nodes(dummy("d"), "", online("1", history) + online("2")), "d");
  EXPECT_EQ(occurrences(text, "which bars it from this node"), 1U) << text;
  EXPECT_THAT(text, HasSubstr("it is blocked, so it stays on n1"));
  EXPECT_THAT(text, Not(HasSubstr("not managed")));
}

TEST(RootCause, AnIdleClusterWithoutQuorumSaysWhatIsBlocked) {
  const std::string device = R"(<primitive id="f" class="stonith" type="fence_test"/>)";
  const std::string xml =
      cib("", device + dummy("d"), "", online("1", stopped("d") + stopped("f")) + absent("2", "member"));
  const std::string text =
      transition(*cib::Document::parse(replaced(xml, R"(have-quorum="1")", R"(have-quorum="0")")));
  EXPECT_THAT(text, StartsWith("n1 alone has no quorum"));
  EXPECT_THAT(text, HasSubstr("n2 is unclean and cannot be fenced: n1 alone has no quorum.\n"));
  EXPECT_THAT(text, HasSubstr("The start of d on n1 is not possible: n1 alone has no quorum.\n"));
  EXPECT_THAT(text, Not(HasSubstr("nothing to do")));
  EXPECT_THAT(transition(*cib::Document::parse(xml)), Not(HasSubstr("cannot be fenced")));
}

TEST(RootCause, OnlyAHealthyClusterHasNothingToDo) {
  EXPECT_EQ(transition(two_nodes(dummy("d"), "", online("1", started("d")) + online("2", stopped("d")))),
            "The cluster has nothing to do.\n");
  EXPECT_THAT(transition(two_nodes(dummy("svc"), "", svc_failed_everywhere())),
              StartsWith("No node can run svc; see: crm explain svc\n"));
}

TEST(RootCause, QuorumIsNotListedBesideTheJoinThatRestoresIt) {
  const std::string xml = cib(nv("stonith-enabled", "false"), dummy("d"),
                              R"(<rsc_location id="l" rsc="d" node="n1" score="-INFINITY"/>)",
                              online("1", stopped("d")) + absent("2", "down"));
  const std::string text =
      explained(*cib::Document::parse(replaced(xml, R"(have-quorum="1")", R"(have-quorum="0")")), "d");
  EXPECT_THAT(text, HasSubstr("What decides (each alone):\n    * if n2 joins the cluster, it is on n2\n"));
  EXPECT_THAT(text, Not(HasSubstr("and the partition has quorum")));
}

TEST(RootCause, WhatIfSaysThatQuorumIsLostAndWhatHelps) {
  const cib::Document document =
      two_nodes(dummy("d"), "", online("1", started("d")) + online("2", stopped("d")));
  const std::string text =
      report::what_if_text(what_if(document, {}, {"n1 dies"}, {{.two_node = false}}).value());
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
  EXPECT_THAT(text, HasSubstr("This exit code bars ip from n2. Correct the reported fault first"));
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
