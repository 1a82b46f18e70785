// What the import concludes from its probes: tickets and promotion scores.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include <string>

#include "cli/crm/takeover/primaries.h"
#include "cli/crm/takeover/tickets.h"

namespace systole::crm::takeover {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr int kRuns = 0, kIdle = 7, kPromoted = 8, kFailedPrimary = 9;
constexpr const char* kGranted = R"(<ticket_state id="site" granted="true"/>)";

// Two nodes with a promotable clone. `first` and `second` are the results of its probes.
struct Probed {
  int first = kPromoted, second = kRuns;
  std::string constraints = {}, tickets = {}, scores_of_second = {};

  static std::string node(int id, int result, const std::string& scores) {
    return fmt::format(
        R"(<node_state id="{0}" uname="n{0}" in_ccm="true" crmd="online" join="member" expected="member">
           <transient_attributes id="{0}"><instance_attributes id="status-{0}">{2}</instance_attributes></transient_attributes>
           <lrm id="{0}"><lrm_resources><lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
           <lrm_rsc_op id="db_last_0" operation="monitor" operation_key="db_monitor_0" transition-key="1:1:7:x" call-id="1"
           rc-code="{1}" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
           </lrm_resource></lrm_resources></lrm></node_state>)",
        id, result, scores);
  }
  cib::Document document() const {
    return cib::Document::
        parse(fmt::format(
                  R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1">
      <configuration><crm_config><cluster_property_set id="p"><nvpair id="m" name="maintenance-mode" value="true"/>
      <nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
      <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>
      <clone id="dbs"><meta_attributes id="meta"><nvpair id="promotable" name="promotable" value="true"/></meta_attributes>
      <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/></clone></resources>
      <constraints>{}</constraints></configuration><status>{}{}<tickets>{}</tickets></status></cib>)",
                  constraints, node(1, first, ""), node(2, second, scores_of_second), tickets))
            .value();
  }
};

std::string needs_ticket(const char* more = "") {
  return fmt::format(R"(<rsc_ticket id="t" rsc="dbs" ticket="site" {}/>)", more);
}

RestoredTickets restored(const std::string& saved, const Probed& probed) {
  const cib::Document file = Probed{.constraints = probed.constraints, .tickets = saved}.document();
  return restored_tickets(convert(file.clone(), cib::Document::empty(), {}).value(), probed.document(), {});
}

TEST(ImportedTickets, ATicketIsGrantedIfTheFileAndARunningServiceAgree) {
  for (const char* more : {"", R"(rsc-role="Promoted")", R"(loss-policy="demote")"}) {
    const RestoredTickets result = restored(kGranted, {.constraints = needs_ticket(more)});
    EXPECT_THAT(result.states, ElementsAre(kGranted)) << more;
    EXPECT_THAT(result.warnings, IsEmpty()) << more;
  }
}

TEST(ImportedTickets, WhatCouldRunWithoutTheTicketProvesNothing) {
  for (const Probed& probed :
       {Probed{kIdle, kIdle, needs_ticket()}, Probed{kFailedPrimary, kIdle, needs_ticket()},
        Probed{kRuns, kRuns, needs_ticket(R"(rsc-role="Promoted")")},
        Probed{kRuns, kRuns, needs_ticket(R"(loss-policy="demote")")},
        Probed{.constraints = needs_ticket(R"(loss-policy="freeze")")}}) {
    const RestoredTickets result = restored(kGranted, probed);
    EXPECT_THAT(result.states, ElementsAre(HasSubstr(R"(granted="false")"))) << probed.constraints;
    EXPECT_THAT(result.warnings, ElementsAre(HasSubstr("crm_ticket --ticket site --grant")))
        << probed.constraints;
  }
}

TEST(ImportedTickets, AnUnmanagedServiceProvesNothing) {
  const cib::Document file = Probed{.constraints = needs_ticket(), .tickets = kGranted}.document();
  const cib::Document probed = Probed{.constraints = needs_ticket()}.document();
  pugi::xml_node pair =
      probed.section("resources").select_node("clone/meta_attributes").node().append_child("nvpair");
  pair.append_attribute("id") = "unmanaged";
  pair.append_attribute("name") = "is-managed";
  pair.append_attribute("value") = "false";
  EXPECT_THAT(restored_tickets(convert(file.clone(), cib::Document::empty(), {}).value(), probed, {}).states,
              ElementsAre(HasSubstr(R"(granted="false")")));
}

TEST(ImportedTickets, ARunningServiceAloneGrantsNothing) {
  const Probed probed{.constraints = needs_ticket()};
  constexpr const char* kRevoked = R"(<ticket_state id="site" granted="false" standby="true"/>)";
  EXPECT_THAT(restored(kRevoked, probed).states, ElementsAre(kRevoked));
  EXPECT_THAT(restored("", probed).states, IsEmpty());
  const cib::Document old = Probed{.constraints = needs_ticket(), .tickets = kGranted}.document();
  old.section("crm_config").remove_children();  // It was saved outside maintenance mode.
  const RestoredTickets result =
      restored_tickets(convert(old.clone(), cib::Document::empty(), {}).value(), probed.document(), {});
  EXPECT_THAT(result.states, IsEmpty());
  EXPECT_THAT(result.warnings, ElementsAre(HasSubstr("the file does not tell")));
}

TEST(ImportedTickets, BoothAndTheClustersOwnStateHaveTheLastWord) {
  const Probed booth{.constraints = needs_ticket(),
                     .tickets = R"(<ticket_state id="site" granted="true" owner="1" expires="4000000000"/>)"};
  EXPECT_THAT(restored(booth.tickets, {.constraints = needs_ticket()}).states, IsEmpty());
  EXPECT_THAT(convert(booth.document(), cib::Document::empty(), {}).value().warnings,
              ElementsAre(HasSubstr("only booth knows")));
  const Probed revoked{.constraints = needs_ticket(),
                       .tickets = R"(<ticket_state id="site" granted="false"/>)"};
  EXPECT_THAT(restored(kGranted, revoked).states, IsEmpty());
}

std::string scores_given(const Probed& probed) {
  std::string text;
  for (const cli::AttributeValue& each : scores_for_primaries(probed.document(), {}))
    text += fmt::format("{} {}={}", each.node, each.name, each.value);
  return text;
}

TEST(ImportedPrimaries, ThePrimaryThatWasFoundGetsTheLeadingScore) {
  EXPECT_EQ(scores_given({}), "n1 master-db=100");
  EXPECT_EQ(scores_given({.scores_of_second = R"(<nvpair id="s" name="master-db" value="500"/>)"}),
            "n1 master-db=501");
}

TEST(ImportedPrimaries, NoScoreIsInventedOrOverridden) {
  EXPECT_EQ(scores_given({kRuns, kRuns}), "");
  EXPECT_EQ(scores_given({kPromoted, kPromoted}), "");
  EXPECT_EQ(scores_given({kFailedPrimary, kRuns}), "");
  EXPECT_EQ(scores_given({.first = kRuns,
                          .second = kPromoted,
                          .scores_of_second = R"(<nvpair id="s" name="master-db" value="-1"/>)"}),
            "");
  EXPECT_EQ(scores_given(
                {.constraints = R"(<rsc_location id="l" rsc="dbs" role="Promoted" node="n1" score="50"/>)"}),
            "");
}

}  // namespace
}  // namespace systole::crm::takeover
