// What health, what-if and a commit say about configurations that look sound and are not.
#include <gmock/gmock.h>
#include "admin/findings/health.h"
#include "cli/crm/testing/cluster_test_support.h"
#include "cli/tools.h"

namespace systole::crm {
namespace {

using testing::AllOf, testing::HasSubstr, testing::IsEmpty, testing::Not;

class TrueAnswers : public ClusterShellTest {
 protected:
  void configure(const std::string& lines, std::vector<pengine::InjectedOp> failing = {}) {
    crm("configure\n" + lines + "\ncommit force\n");
    settle(std::move(failing));
  }
  void fence_by(const std::string& more, std::vector<pengine::InjectedOp> failing = {}) {
    configure(
        "property stonith-enabled=true\nprimitive f1 stonith:x params pcmk_host_list=node1,node2\n"
        "primitive f3 stonith:x params pcmk_host_list=node3\nprimitive app Dummy\nlocation home app 100: "
        "node3\n" +
            more,
        std::move(failing));
  }
  std::string found(cli::Finding::Kind kind) {
    auto findings = cli::gather_health(cluster_context(), *cluster_.session(), cluster_.info,
                                       cluster_.document, {.host = false});
    std::erase_if(findings, [&](const cli::Finding& each) { return each.kind != kind; });
    return cli::health_text(findings);
  }
  void expect_unfenceable(const std::string& cause, const std::string& remedy) {
    EXPECT_THAT(found(cli::Finding::Kind::kUnfenceable),
                AllOf(HasSubstr("WRONG  fencing  no device can fence node3"), HasSubstr(cause),
                      HasSubstr(remedy), Not(HasSubstr("fence node1"))));
    EXPECT_THAT(crm("whatif node3 dies"),
                AllOf(HasSubstr("node3 cannot be fenced: " + cause), HasSubstr("not survive")));
    EXPECT_THAT(crm("whatif --all-single"), HasSubstr("[cannot be fenced: node3]"));
    pengine::inject_node(cluster_.document, "node3", false, false);
    cluster_.info.nodes[2].member = false;
    EXPECT_THAT(crm("explain app"), AllOf(HasSubstr(cause), HasSubstr(remedy)));
    pengine::inject_node(cluster_.document, "node3", true, true);
  }
  // `validation` is the shell code of its validate-all.
  void install(const std::string& validation) {
    const auto file = folder_ / "ocf/resource.d/heartbeat/Strict";
    std::ofstream(file)
        << "#!/bin/sh\nif [ $1 = validate-all ]; then " << validation << "; exit; fi\n"
        << R"(echo '<resource-agent><parameters><parameter name="size"/><parameter name="password"/></parameters><actions>
<action name="validate-all"/><action name="promote" timeout="90s"/><action name="notify" timeout="90s"/></actions></resource-agent>')";
    ::chmod(file.c_str(), 0755);
  }
  std::string tool(const std::string& name, Words args) {
    cli::Context c = cluster_context();
    c.name = name;
    c.args = std::move(args);
    EXPECT_EQ(cli::find_tool(name)->run(c), 0) << console_.all;
    return console_.all;
  }
};

TEST_F(TrueAnswers, ADeviceInAStoppedGroupFencesNobody) {
  fence_by("group g3 f3");
  EXPECT_THAT(found(cli::Finding::Kind::kUnfenceable), IsEmpty());
  EXPECT_THAT(crm("resource stop g3"), HasSubstr("WARNING: no device can fence node3"));
  expect_unfenceable("device f3 is stopped with g3", "crm resource start g3");
  EXPECT_THAT(crm("resource stop app"), IsEmpty()) << "it is said once";
}

TEST_F(TrueAnswers, ADeviceThatIsBannedFromAllOthersFencesNobody) {
  fence_by("location a f3 -inf: node1\nlocation b f3 rule -inf: #uname eq node2");
  expect_unfenceable("device f3 is banned from node1, node2", "location constraints");
}

TEST_F(TrueAnswers, ADeviceThatFailedEverywhereIsWrongAndStillTried) {
  fence_by("",
           {{"f3", "start", "node1", 0, 1}, {"f3", "start", "node2", 0, 1}, {"f3", "start", "node3", 0, 1}});
  EXPECT_THAT(found(cli::Finding::Kind::kUnfenceable), IsEmpty());
  EXPECT_THAT(found(cli::Finding::Kind::kDeviceFailed),
              AllOf(HasSubstr("WRONG  fencing  device f3 has failed on node1, node2, node3"),
                    HasSubstr("no other way to fence node3"),
                    HasSubstr("crm fencing check tests it, and ends this")));
  EXPECT_THAT(crm("whatif node3 dies"),
              AllOf(HasSubstr("node3 cannot be fenced: the start of device f3 has failed"),
                    HasSubstr("1 service does not survive")));
  pengine::inject_node(cluster_.document, "node3", false, false);
  cluster_.info.nodes[2].member = false;
  EXPECT_THAT(crm("explain app"), HasSubstr("device f3 has failed on node1, node2 (start"));
  EXPECT_THAT(crm("whatif node1 online"),
              AllOf(HasSubstr("node3: UNCLEAN"), HasSubstr("still down then: app")));
  EXPECT_THAT(crm("configure\nprimitive more Dummy\ncommit --dry-run\n"),
              HasSubstr("assumes that node3 can be fenced, although device f3 has failed"));
}

TEST_F(TrueAnswers, AMoveWarnsWhileAFencingNeedsAFailedDevice) {
  fence_by("primitive other Dummy\nlocation first other 100: node1",
           {{"f3", "start", "node1", 0, 1}, {"f3", "start", "node2", 0, 1}, {"f3", "start", "node3", 0, 1}});
  EXPECT_THAT(crm("resource move other node2\nresource clear other"), Not(HasSubstr("will be stopped")));
  pengine::inject_node(cluster_.document, "node3", false, false);
  cluster_.info.nodes[2].member = false;
  EXPECT_THAT(crm("whatif --all-single"), HasSubstr("Not running even now: app"));
  EXPECT_THAT(crm("resource stop other\nresource start other"), Not(HasSubstr("will be stopped")));
  EXPECT_THAT(crm("configure property stop-all-resources=true\nconfigure property stop-all-resources=false"),
              Not(HasSubstr("will be stopped")));
  for (const char* commands :
       {"resource move other node2 --may-stop\nresource clear other", "node standby node1"})
    EXPECT_THAT(crm(commands),
                AllOf(HasSubstr("WARNING: other will be stopped by this change"),
                      HasSubstr("it waits for the fencing of node3"), Not(HasSubstr("app will"))));
}

TEST_F(TrueAnswers, AMoveOfAPrimaryWarnsWhileAFencingNeedsAFailedDevice) {
  fence_by(
      "primitive db Stateful\nclone dbs db meta promotable=true\n"
      "location first dbs role=Promoted 100: node1\nlocation second dbs role=Promoted 50: node2",
      {{"f3", "start", "node1", 0, 1}, {"f3", "start", "node2", 0, 1}, {"f3", "start", "node3", 0, 1}});
  pengine::inject_node(cluster_.document, "node3", false, false);
  cluster_.info.nodes[2].member = false;
  EXPECT_THAT(crm("node standby node1"), HasSubstr("will have no primary after this change"));
}

TEST_F(TrueAnswers, AFencingThatIsPendingWithAGoodDeviceIsOnlyInDoubt) {
  fence_by("primitive other Dummy\nlocation first other 100: node1");
  pengine::inject_node(cluster_.document, "node3", false, false);
  cluster_.info.nodes[2].member = false;
  EXPECT_THAT(crm("whatif node1 online"),
              AllOf(HasSubstr("that fencing succeeds"), Not(HasSubstr("still down"))));
  EXPECT_THAT(crm("whatif device f3 fails"), AllOf(HasSubstr("node3: UNCLEAN"), HasSubstr("not survive"),
                                                   HasSubstr("is where it would run")));
  EXPECT_THAT(crm("node standby node1"), HasSubstr("WARNING: other may stay stopped"));
}

TEST_F(TrueAnswers, AnUnfencingIsCalledThatAndItsFailureIsNamed) {
  crm("configure\nproperty stonith-enabled=true\nprimitive scsi stonith:x meta provides=unfencing\n"
      "primitive pool Dummy\ncommit force\n");
  cluster_.fencing = {{.target = "node1", .action = "on", .reason = "scsi: no reservation", .completed = 1}};
  EXPECT_THAT(crm("explain pool"),
              AllOf(HasSubstr("waits for unfencing of node"), Not(HasSubstr("confirmed down")),
                    HasSubstr("node1 could not be unfenced: scsi: no reservation")));
}

TEST_F(TrueAnswers, WhatIfSaysThatOnlyADeviceKnowsItsHosts) {
  configure("property stonith-enabled=true\nprimitive pdu stonith:x");
  for (const char* question : {"whatif node3 dies", "whatif --all-single"})
    EXPECT_THAT(crm(question), HasSubstr("assumed: device pdu can fence, although it has no pcmk_host_list"));
}

TEST_F(TrueAnswers, HealthFollowsAServiceThatLosesItsNodes) {
  using enum cli::Finding::Kind;
  configure("primitive a Dummy\nprimitive b Dummy\ngroup g a b");
  EXPECT_THAT(found(kNotSurvived) + found(kNotRunning), IsEmpty());
  EXPECT_THAT(crm("resource ban g node1\nnode standby node2"), Not(HasSubstr("WARNING")));
  settle();
  EXPECT_THAT(found(kNotSurvived), HasSubstr("if node3 dies, these are not recovered: a, b"));
  EXPECT_THAT(found(kStandby), HasSubstr("crm node online node2"));
  EXPECT_THAT(found(kMoveConstraint), HasSubstr("crm resource clear g"));
  EXPECT_THAT(crm("resource ban g node3"), HasSubstr("WARNING: a will be stopped by this change"));
  settle();
  EXPECT_THAT(found(kNotRunning), AllOf(HasSubstr("WRONG  resource a is down"),
                                        HasSubstr("cli-ban-g-on-node3"), HasSubstr("standby")));
  crm("resource stop g\nresource unmanage g");
  EXPECT_THAT(found(kNotRunning), IsEmpty());
  EXPECT_THAT(found(kUnmanaged), HasSubstr("crm resource manage g"));
  crm("maintenance on");
  EXPECT_THAT(found(kUnmanaged), HasSubstr("crm maintenance off"));
}

TEST_F(TrueAnswers, HealthFindsWhatFailuresKeepOffANode) {
  configure(
      "primitive replica Dummy\nclone replicas replica\n"
      "primitive hard Dummy op monitor interval=10s\nclone hards hard\n"
      "primitive absent Dummy\nclone absents absent\n"
      "primitive healing Dummy op monitor interval=10s meta migration-threshold=1 failure-timeout=1h\n"
      "primitive ignored Dummy op monitor interval=10s on-fail=ignore meta migration-threshold=1\n"
      "primitive recovered Dummy op monitor interval=10s\nlocation home { healing ignored recovered } 100: "
      "node1",
      {{"replica", "start", "node2", 0, 1}, {"absent", "monitor", "node2", 0, 5}});
  for (const auto& [id, rc] : {std::pair("hard", 5), {"healing", 7}, {"ignored", 7}, {"recovered", 7}})
    ASSERT_TRUE(
        pengine::inject_op(cluster_.document, {id, "monitor", "node1", 10'000, rc}, cluster_context().now()));
  settle();
  EXPECT_THAT(found(cli::Finding::Kind::kTooManyFailures),
              AllOf(HasSubstr("WRONG  resource replica runs, but its failures keep it off node2 (start"),
                    HasSubstr("crm resource cleanup replica node2"), HasSubstr("WRONG  resource hard runs"),
                    HasSubstr("note   resource healing runs"), Not(HasSubstr("absent")),
                    Not(HasSubstr("ignored")), Not(HasSubstr("recovered"))));
}

TEST_F(TrueAnswers, ADeviceThatFailedOnItsOwnTargetIsOnlyANote) {
  fence_by("location own f3 100: node3", {{"f3", "start", "node3", 0, 1}});
  EXPECT_THAT(found(cli::Finding::Kind::kDeviceFailed),
              HasSubstr("note   fencing  device f3 has failed on node3"));
  EXPECT_THAT(found(cli::Finding::Kind::kUnfenceable), IsEmpty());
}

TEST_F(TrueAnswers, ASiteWithoutItsTicketIsHealthy) {
  configure(
      "primitive a Dummy\nprimitive b Dummy\nprimitive c Dummy\ngroup g b c\ncolocation with inf: g "
      "a\nrsc_ticket t site: a");
  EXPECT_THAT(found(cli::Finding::Kind::kNotRunning),
              AllOf(HasSubstr("note   resource c"), Not(HasSubstr("WRONG"))));
}

TEST_F(TrueAnswers, AStopNamesWhatStopsWithIt) {
  configure("primitive db Dummy\nprimitive web Dummy\norder o Mandatory: db web");
  EXPECT_EQ(crm("resource stop db"),
            "WARNING: web will be stopped by this change: it needs db (order constraint o)\n");
}

TEST_F(TrueAnswers, AMissingPrimaryIsFoundUnlessItWasAskedFor) {
  configure("primitive db Dummy\nclone dbs db meta promotable=true");
  EXPECT_THAT(found(cli::Finding::Kind::kNoPrimary), HasSubstr("resource db has no primary"));
  crm("resource demote dbs");
  EXPECT_THAT(found(cli::Finding::Kind::kNoPrimary), IsEmpty());
  EXPECT_THAT(crm("resource promote dbs"),
              AllOf(HasSubstr("WARNING: db will have no primary after this change"),
                    HasSubstr("allows no promotion")));
}

TEST_F(TrueAnswers, TheAgentOfARunningResourceChecksNewParameters) {
  install(
      R"([ "$OCF_RESKEY_size" -gt 0 ] || { echo "ocf-exit-reason:bad size for $OCF_RESKEY_password" >&2; false; })");
  configure("rsc_template t Strict params size=1\nprimitive r @t params password=hunter22");
  const std::string before = crm("configure show");
  EXPECT_THAT(crm("resource param r set size big", 1),
              AllOf(HasSubstr("bad size for ***"), HasSubstr("crm -F")));
  EXPECT_THAT(crm("configure set t.size big", 1), HasSubstr("bad size"));
  EXPECT_EQ(crm("configure show"), before);
  EXPECT_THAT(crm("resource param r set size 2"), IsEmpty());
  EXPECT_THAT(crm("configure\nset r.size big\ncommit force"), IsEmpty());
  EXPECT_THAT(crm("resource param r set size huge"), HasSubstr("refuses the present ones here too"));
}

TEST_F(TrueAnswers, NoAgentRunsForAChangeThatAclsDeny) {
  install("touch " + path("validated"));
  configure("primitive r Strict\nrole viewer read cib\nacl_target bob viewer\nproperty enable-acl=true");
  crm("resource param r set size 2", 1, "bob");
  EXPECT_FALSE(std::filesystem::exists(path("validated")));
  crm("resource param r set size 2");
  EXPECT_TRUE(std::filesystem::exists(path("validated")));
}

TEST_F(TrueAnswers, AnOptionWithSeveralNamesIsOneOption) {
  EXPECT_THAT(crm("configure property stonith-enabled=true fencing-enabled=false"),
              HasSubstr("fencing-enabled=false is the same option"));
  EXPECT_THAT(tool("crm_verify", {"-LV"}), HasSubstr("stonith-enabled=true has no effect"));
  EXPECT_EQ(tool("crm_attribute", {"-n", "stonith-enabled", "-Gq"}), "false\n");
  configure("property stonith-enabled=true");
  EXPECT_EQ(cli::property(cluster_.document, "stonith-enabled"), "true");
  tool("crm_attribute", {"-n", "stonith-enabled", "-v", "false"});
  EXPECT_THAT(crm("configure show"), Not(HasSubstr("enabled=true")));
  configure("set cib-bootstrap-options.stonith-enabled true");
  EXPECT_THAT(crm("configure show"), Not(HasSubstr("enabled=false")));
  tool("crm_attribute", {"-n", "stonith-enabled", "-D"});
  EXPECT_THAT(crm("configure show"), Not(HasSubstr("enabled")));
}

TEST_F(TrueAnswers, TheClassicMistakesWithAPromotableCloneGetWarnings) {
  install("true");
  EXPECT_THAT(
      crm("configure\nprimitive drbd Strict\nprimitive fs Dummy op monitor interval=10s\ngroup nfs fs"),
      IsEmpty());
  EXPECT_THAT(crm("configure clone disks drbd meta promotable=true notify=true"),
              AllOf(testing::Not(HasSubstr("promote times out")), HasSubstr("notify times out after 20s")));
  EXPECT_THAT(crm("configure order o Mandatory: disks:promote fs:start"),
              HasSubstr("inf: fs disks:Promoted"));
  EXPECT_THAT(crm("configure colocation any-role inf: nfs disks\nconfigure verify"),
              HasSubstr("no colocation"));
  EXPECT_THAT(crm("configure colocation c inf: nfs disks:Promoted\nconfigure verify"),
              Not(HasSubstr("no colocation")));
}

TEST_F(TrueAnswers, TheImportRefusesWhatItWouldDamage) {
  paths_.conf = path("corosync.conf");
  const auto dry_run = [&](const std::string& resources, int status) {
    const cib::Document old = document_->clone();
    old.section("resources").append_buffer(resources.data(), resources.size());
    std::ofstream(path("old.xml")) << old.serialize();
    return crm("import pacemaker --dry-run " + path("old.xml"), status);
  };
  const auto primitive = [&](const char* type, const char* set = "meta", const char* name = "priority",
                             const char* value = "0") {
    write_agent(folder_ / "ocf/resource.d/pacemaker" / type, R"(<parameter name="fstype"/>)");
    return fmt::format(
        R"(<primitive id="r" class="ocf" provider="pacemaker" type="{0}"><{1}_attributes id="s"><nvpair id="p" name="{2}" value="{3}"/></{1}_attributes></primitive>)",
        type, set, name, value);
  };
  dry_run(primitive("Filesystem", "instance", "fstype", "xfs"), 0);
  for (const char* type : {"gfs2", "ocfs2"})
    EXPECT_THAT(dry_run(primitive("Filesystem", "instance", "fstype", type), 1),
                HasSubstr("ERROR: 1: r needs DLM"));
  for (const char* type : {"controld", "o2cb", "lvmlockd", "clvm"})
    EXPECT_THAT(dry_run(primitive(type), 1), HasSubstr("ERROR: 1: r needs DLM"));
  for (const std::string& remote : {primitive("remote"), primitive("Dummy", "meta", "remote-node", "guest")})
    EXPECT_THAT(dry_run(remote, 1), HasSubstr("ERROR: 1: r needs a remote or guest node"));
  EXPECT_THAT(dry_run(primitive("remote", "instance", "server", "192.0.2.7"), 1),
              HasSubstr("the host 192.0.2.7 needs the package systole-remote"));
  write_agent(folder_ / "agents/pacemaker/remote", R"(<parameter name="server"/>)");
  EXPECT_THAT(dry_run(primitive("remote", "meta", "target-role", "Stopped"), 0),
              HasSubstr("the host r needs the package systole-remote"));
  std::ofstream(paths_.conf)
      << "totem {\nversion: 2\ncluster_name: c\n}\nnodelist {\nnode {\nname: node1\nnodeid: 1\nring0_addr: "
         "127.0.0.1\n}\n"
         "node {\nname: node2\nnodeid: 2\nring0_addr: 127.0.0.2\n}\n}\nquorum {\nprovider: "
         "corosync_votequorum\ndevice {\nmodel: net\nvotes: 1\nnet {\nhost: 127.0.0.3\n}\n}\n}\n";
  EXPECT_THAT(dry_run("", 1), HasSubstr("start systole-qnetd there"));
  std::ofstream(paths_.conf, std::ios::app) << "systole {\nwait_for_consensus: no\n}\n";
  EXPECT_THAT(crm("import pacemaker --dry-run --systole-qnetd " + path("old.xml")),
              HasSubstr("6.6 s under Corosync, but only of 3.6 s under Systole"));
  std::ofstream(paths_.conf, std::ios::app) << "systole {\nprovider: corosync\n}\n";
  EXPECT_THAT(dry_run(primitive("controld"), 0), HasSubstr("stop only Pacemaker"));
}

}  // namespace
}  // namespace systole::crm
