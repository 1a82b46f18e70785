// The bounds of waits, on clusters that wait for longer than the checkers take their timeouts to be.
#include "sim/checks/waits.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

using testing::StartsWith;

// Two members that take turns, and a remote node. `timeout` is that of fencing and of the connection's
// monitor.
std::string configuration(const std::string& home, const std::string& timeout) {
  return fmt::format(
      R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>)"
      R"(<cluster_property_set id="p"><nvpair id="h" name="stonith-head-start" value="turns"/>)"
      R"(<nvpair id="t" name="stonith-timeout" value="{1}"/></cluster_property_set></crm_config>)"
      R"(<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>)"
      R"(<primitive id="fencing" class="stonith" type="fence_sim"/>)"
      R"(<primitive id="far" class="ocf" provider="pacemaker" type="remote"><operations>)"
      R"(<op id="m" name="monitor" interval="60s" timeout="{1}"/><op id="s" name="start" interval="0" timeout="15s"/>)"
      R"(</operations></primitive><primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/></resources>)"
      R"(<constraints><rsc_location id="l" rsc="web" node="{0}" score="100"/>)"
      R"(<rsc_location id="k" rsc="far" node="n2" score="100"/></constraints></configuration><status/></cib>)",
      home, timeout);
}

enum class Loss { kHost, kDaemon };

// What L14 says ten minutes after the node of `web` has died. It takes the timeouts to be 20 s.
std::string verdict_after_the_loss_of(const std::string& home, const std::string& real_timeout,
                                      Loss loss = Loss::kHost) {
  Workload workload;
  workload.nodes = 2;
  workload.takes_turns = true;
  workload.cib = configuration(home, "20s");
  workload.services = {{.id = "web", .top = "web"}};
  workload.rules.stacks = {{{"web"}}};
  World world(1);
  Cluster cluster(world, {.nodes = 2, .cib = configuration(home, real_timeout), .remotes = {{"far", ""}}});
  Bench bench{cluster, workload, "", {}};
  const std::unique_ptr<Checker> checker = check_stacks(bench);
  world.run_for(Seconds(30));
  EXPECT_TRUE(cluster.real().active(home, "web"));
  cluster.disturb();
  if (RemoteHosts::Remote* remote = cluster.remotes().find(home))
    cluster.remotes().crash_host(*remote);
  else if (loss == Loss::kHost)
    cluster.crash_host(cluster.machine(home));
  else
    cluster.crash_daemon(cluster.machine(home));
  world.run_for(Seconds(600));
  return bench.violation;
}

TEST(LongestWaits, FollowFromTheConfiguredTimeouts) {
  Workload workload;
  workload.nodes = 2;
  workload.cib = configuration("n1", "20s");
  const LongestWaits waits = longest_waits(workload);
  EXPECT_EQ(waits.turn, 3 * Seconds(20 + 17));
  EXPECT_EQ(waits.remote.at("far"), Seconds(20 + 2 * 15));
}

TEST(LongestWaits, ATurnThatDoesNotComeIsNoExcuse) {
  EXPECT_EQ(verdict_after_the_loss_of("n1", "100s"), "");
  EXPECT_THAT(verdict_after_the_loss_of("n1", "1h"), StartsWith("L14 stack runs: web"));
}

TEST(LongestWaits, TheTurnAfterADaemonsCrashIsBoundedAlike) {
  EXPECT_EQ(verdict_after_the_loss_of("n1", "100s", Loss::kDaemon), "");
  EXPECT_THAT(verdict_after_the_loss_of("n1", "1h", Loss::kDaemon), StartsWith("L14 stack runs: web"));
}

TEST(LongestWaits, ADeadRemoteNodeThatStaysConnectedIsNoExcuse) {
  EXPECT_EQ(verdict_after_the_loss_of("far", "100s"), "");
  EXPECT_THAT(verdict_after_the_loss_of("far", "1h"), StartsWith("L14 stack runs: web"));
}

}  // namespace
}  // namespace systole::sim
