// What the API says of a roll, and of the harm that an action would do.
#include "admin/operations/roll/roll_record.h"
#include "cib/reading/roll.h"
#include "web/api/disruption/assessment.h"
#include "web/testing/api_test_support.h"

namespace systole::web {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class WebDisruptionTest : public ApiTest {
 protected:
  // It is node2's turn, and the roll holds it in standby.
  void set_roll(const std::string& halted, std::uint64_t age = 0) {
    cli::Context context = cluster_context();
    const auto session = cluster_.session();
    crm::Workspace workspace(context, session.get());
    const cib::roll::Record record{.id = "r1",
                                   .nodes = {"node3", "node2", "node1"},
                                   .turn = 1,
                                   .phase = cib::roll::Phase::kFailed,
                                   .since = get("overview")["time"].get<std::uint64_t>() - age,
                                   .limit = 600,
                                   .halted = halted,
                                   .holds_standby = true};
    ASSERT_TRUE(crm::roll::write_record(workspace, cluster_.document.clone(), record));
  }
  void become_dave(const std::string& role) {
    crm("configure\nrole team " + role + "\nacl_target dave team\nproperty enable-acl=true\n");
    user_ = "dave";
    sent_.clear();
  }
  void lose_node3() {
    crm("configure\nprimitive pdu stonith:fence_test params command=true pcmk_host_list=\"node1 node2 "
        "node3\"\n"
        "property stonith-enabled=true\ncommit force\n");
    settle();
    pengine::inject_node(cluster_.document, "node3", false, false);
  }

  const Json resume_{{"action", "resume-roll"}}, abandon_{{"action", "abandon-roll"}};
  const Json move_{{"action", "move"}, {"resource", "web"}, {"node", "node2"}};
};

TEST_F(WebDisruptionTest, TheOverviewHasTheRoll) {
  EXPECT_EQ(get("overview")["roll"], nullptr);
  set_roll("");
  Json roll = get("overview")["roll"];
  EXPECT_EQ(roll["node"], "node2");
  EXPECT_EQ(roll["phase"], "failed");
  EXPECT_EQ(roll["overdue"], false);
  set_roll("", 7200);
  EXPECT_EQ(get("overview")["roll"]["overdue"], true);
  set_roll("the command has failed", 7200);
  roll = get("overview")["roll"];
  EXPECT_EQ(roll["halted"], "the command has failed");
  EXPECT_EQ(roll["overdue"], false);
}

TEST_F(WebDisruptionTest, AHaltedRollIsResumedButTakesNoCommand) {
  refusal(resume_, 422);
  set_roll("the command has failed");
  EXPECT_EQ(item_with(get("overview")["findings"], "kind", "roll")["fixes"][0]["request"], resume_);
  refusal({{"action", "resume-roll"}, {"run", "id"}}, 400);
  const Json previewed = preview(resume_);
  EXPECT_EQ(previewed["command"], "crm cluster roll --resume");
  EXPECT_THAT(previewed["harms"], IsEmpty());
  EXPECT_NE(get("overview")["roll"]["halted"], "");
  confirm(resume_, previewed);
  EXPECT_EQ(get("overview")["roll"]["halted"], "");
}

TEST_F(WebDisruptionTest, AnAbandonedRollLeavesItsNodeInStandby) {
  set_roll("the command has failed");
  const Json outdated = preview(abandon_);
  set_roll("");
  confirm(abandon_, outdated, 409);
  const Json previewed = act(abandon_);
  EXPECT_THAT(previewed["harms"], IsEmpty());
  EXPECT_THAT(previewed.dump(), HasSubstr("node2 stays in standby"));
  EXPECT_EQ(get("overview")["roll"], nullptr);
  EXPECT_THAT(shown(), HasSubstr("standby=on"));
}

TEST_F(WebDisruptionTest, ARollHeedsTheAcls) {
  crm("configure primitive payroll Dummy");
  set_roll("payroll has failed");
  become_dave("deny ref:payroll read cib write ref:web");
  EXPECT_EQ(get("overview")["roll"]["halted"], "(hidden)");
  EXPECT_THAT(item_with(get("overview")["findings"], "kind", "roll")["text"].dump(),
              HasSubstr("the roll needs you"));
  refusal(resume_, 403);
  refusal(abandon_, 403);
  preview({{"action", "stop"}, {"resource", "web"}});
  EXPECT_THAT(sent_, Not(HasSubstr("payroll")));
}

TEST_F(WebDisruptionTest, HarmsAreTheFirstWarnings) {
  crm("configure\nprimitive shop Dummy\norder o Mandatory: web shop\n");
  settle();
  const Json previewed = act({{"action", "stop"}, {"resource", "web"}});
  ASSERT_EQ(previewed["harms"].size(), 1U);
  EXPECT_EQ(previewed["harms"][0]["object"], "shop");
  EXPECT_THAT(
      previewed["warnings"], ElementsAre(testing::Truly([&](const Json& warning) {
        return warning.get<std::string>().starts_with(previewed["harms"][0]["text"].get<std::string>());
      })));
}

TEST_F(WebDisruptionTest, TheHarmToHiddenServicesIsToldOnceAndWithoutNames) {
  crm("configure\nprimitive payroll Dummy\nprimitive ledger Dummy\norder o Mandatory: web payroll ledger\n");
  settle();
  become_dave("deny ref:payroll deny ref:ledger deny ref:o read cib write ref:web");
  const Json harms = preview({{"action", "stop"}, {"resource", "web"}})["harms"];
  ASSERT_EQ(harms.size(), 1U);
  EXPECT_EQ(harms[0]["text"], "a service may be down after this change");
  EXPECT_THAT(sent_, Not(testing::AnyOf(HasSubstr("payroll"), HasSubstr("ledger"))));
}

TEST_F(WebDisruptionTest, AMoveThatCannotStartIsRefusedUnlessItMayStop) {
  const Json earlier = preview(move_);
  lose_node3();
  const std::string before = shown();
  EXPECT_THAT(confirm(move_, earlier, 409).dump(), HasSubstr("node3"));
  const Json refused = preview(move_, 422)["error"]["refusal"];
  EXPECT_EQ(refused["harms"][0]["kind"], "start-held");
  EXPECT_EQ(refused["override"], "may_stop");
  cluster_.name_releases();
  EXPECT_EQ(preview({{"action", "restart"}, {"resource", "web"}}, 422)["error"]["refusal"]["override"],
            nullptr);
  EXPECT_EQ(shown(), before);

  Json accepted = move_;
  accepted["may_stop"] = true;
  run_in_shell(preview(accepted)["command"]);
  EXPECT_THAT(shown(), HasSubstr("cli-prefer-web"));
  crm("resource clear web");
  act(accepted);
  EXPECT_THAT(shown(), HasSubstr("cli-prefer-web"));
}

TEST_F(WebDisruptionTest, AMoveIsAlsoRefusedToAUserWhoSeesNoStates) {
  lose_node3();
  become_dave("write ref:web write xpath:/cib/configuration/constraints read xpath:/cib/configuration/nodes");
  EXPECT_THAT(refusal(move_, 422), HasSubstr("for a reason that your ACLs hide"));
}

TEST_F(WebDisruptionTest, AHiddenDeviceAnswersWithoutItsName) {
  crm("configure\nprimitive pdu stonith:fence_test params command=true\ncommit force\n");
  become_dave("deny ref:pdu read cib write ref:web");
  const auto sight = Sight::read(*cluster_.session("dave"), {"dave"},
                                 [this](const ipc::Identity&) { return cluster_.session(); });
  ASSERT_TRUE(sight);
  const cli::Finding on{cli::Finding::Grade::kWrong,  "fencing", "pdu says that node2 is on", "look there",
                        cli::Finding::Kind::kPowerOn, "node2"};
  Mask mask;
  const Json seen = assessment_json(visible_part(
      {.power = {{"node2", "pdu", crm::PowerReading::State::kOn}}, .refusal = on}, *sight, mask));
  EXPECT_EQ(seen["harms"][0]["text"], "a fencing device says that node2 is on");
  EXPECT_EQ(seen["power"][0]["state"], "on");
  EXPECT_THAT(seen.dump(), Not(HasSubstr("pdu")));
}

}  // namespace
}  // namespace systole::web
