// Options that few clusters set, each from the CIB to the plan; and the dot file of a plan.
#include "pengine/analysis/cluster_status.h"
#include "pengine/observed/cases.h"
#include "pengine/plan_fixtures.h"
#include "report/simulation_lines.h"

namespace systole::pengine::engine {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class RareOptions : public ClusterCase {
 protected:
  RareOptions() { resources_ = primitive("a"); }

  std::string xml() {
    std::string text = document();
    const std::string_view root = R"(<cib have-quorum="1">)";
    return text.replace(0, root.size(),
                        fmt::format(R"(<cib have-quorum="{:d}" execution-date="1000">)", quorate_));
  }
  Plan plan() { return plan_of(xml()); }
  // The nodes on which the plan has this task of the resource.
  std::vector<std::string> nodes_of(std::string_view resource, std::string_view task) {
    std::vector<std::string> nodes;
    for (const Action& action : plan().graph.actions)
      if (action.kind == Action::Kind::kResource && without_instance(action.resource) == resource &&
          action.task == task)
        nodes.push_back(action.node);
    std::ranges::sort(nodes);
    return nodes;
  }
  std::string attribute(std::string_view key, std::string_view name) {
    for (const Action& action : plan().graph.actions)
      for (const auto& [each, value] : action.attributes)
        if (action.key == key && each == name) return value;
    return "(none)";
  }
  void add_remote(const Pairs& parameters = {}) {
    resources_ += primitive(
        "far", set("instance_attributes", parameters) + op(R"(name="monitor" interval="10")"), kRemote);
    membership_["far"] = R"(remote_node="true")";
    ran("far", "n1", "start");
    ran("far", "n1", "monitor", {.rc = 1, .interval = 10'000});
  }

  bool quorate_ = true;
};

// The text is part of the container's digest: one changed byte restarts every container after an upgrade.
// These are the options that Pacemaker 2.1.5 gives the same bundles.
TEST_F(RareOptions, TheRunOptionsOfABundleAreFixedToTheByte) {
  resources_ =
      R"(<bundle id="web"><docker image="i" replicas="2" options="--log-driver=journald"/>)"
      R"(<network ip-range-start="192.0.2.1" host-interface="eth0">)"
      R"(<port-mapping id="p" port="80" internal-port="8080"/><port-mapping id="r" range="90-91"/></network>)"
      R"(<storage><storage-mapping id="s1" source-dir="/srv" target-dir="/data" options="ro"/>)"
      R"(<storage-mapping id="s2" source-dir-root="/logs" target-dir="/log"/></storage>)" +
      primitive("a") +
      R"(</bundle><bundle id="db"><podman image="i" network="host"/><network control-port="3123"/>)"
      R"(<storage><storage-mapping id="s3" source-dir="/l" target-dir="/var/log"/></storage>)" +
      primitive("b") + R"(</bundle><bundle id="bare"><docker image="i"/></bundle>)";
  EXPECT_EQ(attribute("web-docker-1_start_0", "run_opts"),
            " --restart=no -h web-1 -e PCMK_stderr=1 -e PCMK_remote_port=3121 -v /srv:/data:ro"
            " -v /logs/web-1:/log -v /etc/pacemaker/authkey:/etc/pacemaker/authkey"
            " -v /var/log/pacemaker/bundles/web-1:/var/log -p 192.0.2.2:80:8080 -p 192.0.2.2:90-91:90-91"
            " -p 192.0.2.2:3121:3121 --log-driver=journald  --add-host=web-0:192.0.2.1"
            " --add-host=web-1:192.0.2.2");
  EXPECT_EQ(attribute("db-podman-0_start_0", "run_opts"),
            " -e PCMK_stderr=1 --net=host -e PCMK_remote_port=3123 -v /l:/var/log"
            " -v /etc/pacemaker/authkey:/etc/pacemaker/authkey ");
  EXPECT_EQ(attribute("bare-docker-0_start_0", "run_opts"),
            " --restart=no -e PCMK_stderr=1 -e PCMK_remote_port=3121 ");
}

TEST_F(RareOptions, TerminateHasANodeFencedUntilItIsDown) {
  attributes_["n2"] = {{"terminate", "true"}};
  EXPECT_THAT(plan().fence, ElementsAre("n2"));
  membership_["n2"] = kGone;
  EXPECT_THAT(plan().fence, IsEmpty());
}

TEST_F(RareOptions, WithoutStartupFencingOnlyANodeThatWasSeenIsFenced) {
  membership_["n2"] = "";
  membership_["n3"] = kLost;
  EXPECT_THAT(plan().fence, testing::UnorderedElementsAre("n2", "n3"));
  properties_ = {{"startup-fencing", "false"}};
  EXPECT_THAT(plan().fence, ElementsAre("n3"));
}

TEST_F(RareOptions, AFailedConnectionWaitsForFencingAndThenForItsReconnectInterval) {
  const auto connects = [this](const char* interval, const char* fenced) {
    resources_.clear();
    history_.clear();
    add_remote({{"reconnect_interval", interval}});
    ran("far", "n1", "stop");
    membership_["far"] += fmt::format(R"( node_fenced="{}")", fenced);
    attributes_["n1"] = {{"fail-count-far#monitor_10000", "1"}, {"last-failure-far#monitor_10000", "900"}};
    return !nodes_of("far", "start").empty();
  };
  EXPECT_FALSE(connects("50s", "0"));
  EXPECT_THAT(plan().fence, ElementsAre("far"));
  EXPECT_FALSE(connects("200s", "910"));
  read();
  EXPECT_EQ(cluster_.observed.recheck_by, WallTime(Seconds(1101)));
  EXPECT_TRUE(connects("50s", "910"));
}

TEST_F(RareOptions, ACloneWaitsForOnlyOneAttemptToReachARemoteNodeThatIsDown) {
  resources_ = primitive("far", "", kRemote) + R"(<clone id="all">)" + primitive("a") + "</clone>";
  membership_["far"] = R"(remote_node="true" node_fenced="910")";
  EXPECT_THAT(nodes_of("a", "start"), testing::Contains("far"));
  ran("far", "n1", "start", {.rc = 1});
  attributes_["n1"] = {{"fail-count-far#start_0", "INFINITY"}};
  EXPECT_THAT(nodes_of("far", "start"), testing::SizeIs(1));
  EXPECT_THAT(nodes_of("a", "monitor"), testing::Not(testing::Contains("far")));
  EXPECT_THAT(nodes_of("a", "start"), testing::Not(testing::Contains("far")));
}

TEST_F(RareOptions, WithoutFencingAnOldFailedStartDoesNotGiveARemoteNodeUp) {
  properties_ = {{"stonith-enabled", "false"}};
  resources_ = primitive("far", "", kRemote) + primitive("a");
  membership_["far"] = R"(remote_node="true")";
  ran("far", "n1", "start", {.rc = 1});
  attributes_["n1"] = {{"fail-count-far#start_0", "INFINITY"}};
  EXPECT_THAT(nodes_of("a", "monitor"), testing::Contains("far"));
}

TEST_F(RareOptions, WithoutQuorumARemoteNodeIsFencedOnlyOnRequest) {
  add_remote();
  ran("a", "far", "start");
  quorate_ = false;
  EXPECT_THAT(plan().fence, IsEmpty());
  properties_ = {{"fence-remote-without-quorum", "true"}};
  EXPECT_THAT(plan().fence, ElementsAre("far"));
}

TEST_F(RareOptions, AClearedFailureDoesNotComeBackWithTheConnection) {
  resources_ = primitive("far", set("instance_attributes", {{"reconnect_interval", "50s"}}), kRemote);
  membership_["far"] = R"(remote_node="true")";
  ran("far", "n2", "migrate_from", {.rc = 1, .more = R"(migrate_source="n1" migrate_target="n2")"});
  ran("far", "n2", "stop");
  ran("far", "n1", "start", {.time = 990});
  EXPECT_THAT(plan().fence, IsEmpty());
}

TEST_F(RareOptions, AnExpiredFailedStartIsNotTakenForTheSuccessOfAnOlderMonitor) {
  resources_ = primitive("a", meta({{"failure-timeout", "50"}}) + op(R"(name="monitor" interval="10")"));
  ran("a", "n1", "monitor", {.interval = 10'000});
  ran("a", "n1", "start", {.rc = 1});
  EXPECT_THAT(nodes_of("a", "start"), testing::SizeIs(1));
}

TEST_F(RareOptions, WithoutQuorumNothingIsAskedOfARemoteNodeThatThisPartitionDoesNotHold) {
  resources_ += primitive("b") + primitive("far", "", kRemote);
  membership_["far"] = R"(remote_node="true")";
  quorate_ = false;
  EXPECT_THAT(nodes_of("a", "monitor"), ElementsAre("n1", "n2", "n3"));
  ran("far", "n3", "start");
  ran("a", "far", "start");
  ran("b", "n1", "start");
  membership_["n3"] = kLost;
  for (const Action& action : plan().graph.actions) EXPECT_NE(action.node, "far") << action.key;
  EXPECT_THAT(nodes_of("b", "stop"), ElementsAre("n1"));
}

TEST_F(RareOptions, AfterARestartOfAllMembersARemoteNodeThatCannotBeReachedIsFenced) {
  resources_ += primitive("far", "", kRemote);
  for (const char* member : {"n1", "n2", "n3"}) {
    ran("far", member, "start", {.rc = 1});
    ran("far", member, "stop");
    attributes_[member] = {{"fail-count-far#start_0", "INFINITY"}};
  }
  const auto fenced = [this] {
    std::string text = xml();
    return plan_of(text.insert(text.find("</nodes>"), R"(<node id="far" uname="far" type="remote"/>)")).fence;
  };
  EXPECT_THAT(plan().fence, IsEmpty()) << "it has never been connected";
  EXPECT_THAT(fenced(), ElementsAre("far"));
  properties_ = {{"startup-fencing", "false"}};
  EXPECT_THAT(fenced(), IsEmpty());
}

TEST_F(RareOptions, PromotedNodeMaxLimitsThePromotionsOnOneNode) {
  membership_["n2"] = membership_["n3"] = kGone;
  attributes_["n1"] = {{"master-a:0", "5"}, {"master-a:1", "5"}, {"master-a:2", "5"}};
  for (const std::size_t most : {1U, 2U}) {
    resources_ = clone(primitive("a"), {{"promotable", "true"},
                                        {"globally-unique", "true"},
                                        {"clone-node-max", "3"},
                                        {"promoted-max", "3"},
                                        {"promoted-node-max", std::to_string(most)}});
    EXPECT_EQ(nodes_of("a", "promote").size(), most);
  }
}

TEST_F(RareOptions, StopOnlyLeavesWhatWasActiveTwiceStopped) {
  resources_ = primitive("a", meta({{"multiple-active", "stop_only"}}));
  ran("a", "n1", "start");
  EXPECT_THAT(nodes_of("a", "stop"), IsEmpty());
  ran("a", "n2", "start");
  EXPECT_THAT(nodes_of("a", "stop"), ElementsAre("n1", "n2"));
  EXPECT_THAT(nodes_of("a", "start"), IsEmpty());
}

TEST_F(RareOptions, AResourceInAContainerIsToldItsHostAndMayKeepItsScoreThere) {
  const auto bundle = [](const Pairs& options) {
    return R"(<bundle id="b"><docker image="i" promoted-max="1"/><network control-port="3123"/>)" +
           primitive("a", meta(options)) + "</bundle>";
  };
  constraints_ = R"(<rsc_location id="l" rsc="b" node="n2" score="100"/>)";
  attributes_["n2"] = {{"master-a", "5"}};
  resources_ = bundle({});
  EXPECT_EQ(attribute("a:0_start_0", "CRM_meta_physical_host"), "n2");
  EXPECT_THAT(nodes_of("a", "promote"), IsEmpty());
  resources_ = bundle({{"container-attribute-target", "host"}});
  EXPECT_EQ(attribute("a:0_start_0", "CRM_meta_container_attribute_target"), "host");
  EXPECT_THAT(nodes_of("a", "promote"), ElementsAre("b-0"));
}

TEST_F(RareOptions, ANodeIsUnfencedAgainWhenTheDeviceDiffersFromItsDigests) {
  const auto device = [](const char* disks) {
    return primitive("scsi",
                     meta({{"provides", "unfencing"}}) + set("instance_attributes", {{"devices", disks}}),
                     R"(class="stonith" type="fence_scsi")");
  };
  const auto unfenced = [this] {
    std::vector<std::string> nodes;
    for (const Decision& decision : plan().decisions)
      if (decision.fence_action == "on") nodes.push_back(decision.from);
    return nodes;
  };
  membership_["n2"] = membership_["n3"] = kGone;
  resources_ = device("/dev/a");
  attributes_["n1"] = {{"#node-unfenced", "900"},
                       {"#digests-all", "scsi:fence_scsi:" + digest({{"devices", "/dev/a"}}) + ","}};
  EXPECT_THAT(unfenced(), IsEmpty());
  resources_ = device("/dev/a,/dev/b");
  EXPECT_THAT(unfenced(), ElementsAre("n1"));
}

TEST_F(RareOptions, EachHealthStrategyWeighsTheColorsItsOwnWay) {
  attributes_["n1"] = {{"#health-disk", "yellow"}, {"#health-cpu", "green"}};
  attributes_["n2"] = {{"#health-disk", "red"}};
  constraints_ = R"(<rsc_location id="l" rsc="a" node="n1" score="50"/>)";
  const struct {
    const char *strategy, *placed;
    int yellow, red;
  } rows[] = {{"migrate-on-red", "n1", 0, -kInfinity},
              {"only-green", "n3", -kInfinity, -kInfinity},
              {"progressive", "n3", 100 - 70 + 5, 100 - 300}};
  for (const auto& row : rows) {
    properties_ = {{"node-health-strategy", row.strategy},
                   {"node-health-base", "100"},
                   {"node-health-green", "5"},
                   {"node-health-yellow", "-70"},
                   {"node-health-red", "-300"}};
    const Configuration& config = read();
    EXPECT_EQ(std::pair(config[node("n1")].health, config[node("n2")].health), std::pair(row.yellow, row.red))
        << row.strategy;
    EXPECT_THAT(nodes_of("a", "start"), ElementsAre(row.placed)) << row.strategy;
  }
}

TEST_F(RareOptions, TheDotFileShowsActionsInBoldAndWhatIsBlockedDashed) {
  const auto dot = [this] {
    return report::dot_text(schedule_with_status(cib::Document::parse(xml()).value(), {}), false);
  };
  constraints_ = R"(<rsc_location id="l" rsc="a" node="n2" score="INFINITY"/>)";
  ran("a", "n1", "start");
  EXPECT_THAT(dot(),
              testing::AllOf(testing::StartsWith("digraph \"g\" {\n"), testing::EndsWith("}\n"),
                             HasSubstr(R"("a_stop_0 n1" [ style=bold color="green" fontcolor="black"])"),
                             HasSubstr(R"("a_stop_0 n1" -> "a_start_0 n2" [ style = bold])")));
  membership_["n1"] = kLost;
  quorate_ = false;
  EXPECT_THAT(dot(), HasSubstr(R"("a_stop_0 n1" [ style=dashed color="red" fontcolor="black"])"));
}

}  // namespace
}  // namespace systole::pengine::engine
