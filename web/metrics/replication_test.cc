// A replicated database in the overview and in the metrics.
#include "admin/testing/made_up_database.h"
#include "web/metrics/replication_metrics.h"
#include "web/metrics/routes.h"
#include "web/testing/api_test_support.h"

namespace systole::web {
namespace {

class ReplicationShown : public ApiTest {
 protected:
  void SetUp() override {
    ApiTest::SetUp();
    add_metrics_routes(routes_, [this](const ipc::Identity& who) {
      return cluster_.session(who.user.empty() ? "root" : who.user);
    });
    crm(
        fmt::format("configure\n{}primitive vault ocf:heartbeat:Db params password=hunter22\n"
                    "property stonith-enabled=false\ncommit force\n",
                    cli::MadeUpDatabase::kConfiguration));
    cli::MadeUpDatabase agent(cluster_.document);
    agent.replicate("node1", "node2");
    settle();
    agent.replicate("node1", "node2");
    agent.report("node3", {.state = cib::replication::State::kCopying,
                           .obstacle = cib::replication::Obstacle::kRepairFailed,
                           .detail = "hunter22 is wrong",
                           .done = 5,
                           .total = 20,
                           .kept = 1,
                           .checks = {.pending_restart = {"port"}},
                           .backlog = {.files = 4}});
  }

  std::string metrics() {
    const Request request{.path = "/metrics", .user = user_, .identity = {user_}};
    return routes_.find("GET", request.path)->handler(request, *cluster_.session(user_)).body;
  }
};

TEST(ServerCopyMetrics, ALagIsGivenOnlyInTheUnitThatTheServerTells) {
  using enum pengine::ServerCopy::State;
  Exposition out;
  collect_server_copies(
      out, {.copies = {{.resource = "maria", .node = "n2", .state = kReplicating, .lag_seconds = 7},
                       {.resource = "maria", .node = "n3", .state = kBroken}}});
  const std::string text = out.text();
  EXPECT_TRUE(text.contains("systole_server_copy_lag_seconds{node=\"n2\",resource=\"maria\"} 7\n")) << text;
  EXPECT_TRUE(text.contains("_info{node=\"n3\",resource=\"maria\",state=\"not-replicating\"} 1\n")) << text;
  EXPECT_FALSE(text.contains("_lag_seconds{node=\"n3\"") || text.contains("_lag_bytes")) << text;
}

TEST_F(ReplicationShown, InTheOverviewAndTheMetrics) {
  const Json database = get("overview")["replication"].at(0);
  EXPECT_EQ(database["failover"], "possible");
  EXPECT_EQ(database["successor"], "node2");
  EXPECT_EQ(database["writable"], true);
  EXPECT_EQ(database["copies"][1]["lag_bytes"], 2048);
  EXPECT_EQ(database["copies"][2]["total_bytes"], 20);
  EXPECT_THAT(sent_, testing::Not(testing::HasSubstr("hunter22")));
  const std::string text = metrics();
  for (const char* line :
       {R"(failover_possible{resource="db"} 1)", R"(writable{resource="db"} 1)",
        R"(lag_bytes{node="node2",resource="db"} 2048)", R"(holder{node="node3",resource="db"} 0)",
        R"(copy_info{node="node3",obstacle="repair-failed",resource="db",state="copying"} 1)",
        R"(pending_restart{node="node3",resource="db"} 1)",
        R"(unarchived_files{node="node3",resource="db"} 4)",
        R"(progress_bytes{node="node3",resource="db"} 5)",
        R"(kept_directories{node="node3",resource="db"} 1)"})
    EXPECT_THAT(text, testing::HasSubstr(fmt::format("\nsystole_replication_{}\n", line)));
}

TEST_F(ReplicationShown, ThePreviewOfARestartDoubtsThePrimary) {
  cluster_.name_releases();
  EXPECT_THAT(preview({{"action", "restart"}, {"resource", "db-clone"}})["assumptions"].dump(),
              testing::HasSubstr("the agent of db chooses the primary anew"));
}

TEST_F(ReplicationShown, NotToAUserWhoMayNotReadTheResourceOrTheReports) {
  for (const char* rule : {"deny ref:db-clone", "deny xpath://transient_attributes"}) {
    crm(fmt::format(
        "configure\nrole team {} read xpath:/cib\nacl_target dave team\nproperty enable-acl=true\n"
        "commit force\n",
        rule));
    user_ = "dave";
    EXPECT_EQ(get("overview")["replication"], Json::array()) << rule;
    EXPECT_THAT(metrics(), testing::Not(testing::HasSubstr("systole_replication_"))) << rule;
    crm("configure\ndelete dave\ndelete team\ncommit force\n");
  }
}

TEST_F(ReplicationShown, FindingsQuoteAReportOnlyToAUserWhoMayReadIt) {
  using testing::HasSubstr, testing::Not;
  const auto findings_with = [&](const char* rule) {
    crm(fmt::format(
        "configure\nrole team {} read xpath:/cib\nacl_target dave team\nproperty enable-acl=true\n"
        "commit force\n",
        rule));
    user_ = "dave";
    std::string said = get("health").dump() + get("overview").dump() + metrics();
    crm("configure\ndelete dave\ndelete team\ncommit force\n");
    return said;
  };
  const auto quotes = testing::AnyOf(HasSubstr("could not be rewound"), HasSubstr("/srv/pg"));
  EXPECT_THAT(findings_with("deny ref:vault"),
              testing::AllOf(HasSubstr("could not be rewound"), HasSubstr("/srv/pg.kept-*"),
                             Not(HasSubstr("hunter22"))));
  EXPECT_THAT(findings_with(R"(deny xpath:"//nvpair[@name='db-report']")"),
              testing::AllOf(HasSubstr("db needs attention, for a reason that your ACLs hide"), Not(quotes)));
  EXPECT_THAT(findings_with("deny ref:db-clone"),
              testing::AllOf(Not(HasSubstr("db needs attention")), Not(quotes)));
}

}  // namespace
}  // namespace systole::web
